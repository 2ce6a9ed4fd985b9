// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.crowd;

import dev.dunlin.benchmarks.scale.data.Keys;
import dev.dunlin.benchmarks.scale.data.Request;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The workloads whose data is many keys.
final class StringWorkloads {
    private StringWorkloads() {}

    /// Strings that keep their values.
    interface Unchanged extends Workload {
        Items items();

        @Override
        default Stream<Request> create() {
            return items().createStrings();
        }

        @Override
        default Stream<Request> read() {
            return items().readStrings(0);
        }

        @Override
        default int keys() {
            return items().count();
        }
    }

    /// The first client runs a script in a slot that never migrates. The others read one value.
    record Fast(Items items) implements Unchanged {
        @Override
        public Stream<Request> requests(int client, int round) {
            return client == 0
                    ? Stream.of(Request.of(0, "EVAL", "return 1", 1, Keys.inEmptySlot()))
                    : items.gets(1);
        }

        @Override
        public long replyBytes(int client) {
            return client == 0 ? 0 : items.itemBytes();
        }
    }

    record Reads(Load load, Items items) implements Unchanged {
        @Override
        public Stream<Request> requests(int client, int round) {
            return load.kind() == Load.Kind.EXPORT && round == load.rounds() - 1
                    ? Stream.concat(items.gets(load.batch()), Stream.of(Items.command("QUIT")))
                    : items.gets(load.batch());
        }

        @Override
        public long replyBytes(int client) {
            return (long) load.batch() * items.itemBytes();
        }
    }

    /// After each GET, a client sets one byte of a string of its own.
    record ReadsAndWrites(Load load, Items items) implements Unchanged {
        @Override
        public Stream<Request> requests(int client, int round) {
            return IntStream.range(0, load.batch())
                    .boxed()
                    .flatMap(i ->
                            Stream.of(
                                    Items.command("GET", items.key(i % items.count())),
                                    Items.command("SETRANGE", written(client), i, "x")));
        }

        @Override
        public long replyBytes(int client) {
            return (long) load.batch() * items.itemBytes();
        }

        @Override
        public Stream<Request> complete(int client) {
            return Stream.of(Items.command("SET", written(client), "x".repeat(load.batch())));
        }

        @Override
        public Stream<Request> read() {
            return Stream.concat(
                    items.readStrings(0),
                    IntStream.range(0, load.clients())
                            .mapToObj(client ->
                                    Items.command("GET", written(client))
                                            .expecting("x".repeat(load.batch()))));
        }

        @Override
        public int keys() {
            return items.count() + load.clients();
        }

        private String written(int client) {
            return items.name() + "-written" + client;
        }
    }

    record Renewals(Load load, Items items) implements Unchanged {
        /// In the year 2100.
        private static final long EXPIRY_MS = 4_102_444_800_000L;

        @Override
        public Stream<Request> requests(int client, int round) {
            return Items.transaction(Stream.concat(renew(round), items.gets(load.batch())));
        }

        @Override
        public long replyBytes(int client) {
            return (long) load.batch() * items.itemBytes();
        }

        @Override
        public Stream<Request> complete(int client) {
            return renew(load.rounds() - 1);
        }

        @Override
        public Stream<Request> read() {
            return Stream.concat(
                    items.readStrings(0),
                    IntStream.range(0, items.count())
                            .mapToObj(item ->
                                    Items.command("PEXPIRETIME", items.key(item))
                                            .expecting(EXPIRY_MS + load.rounds() - 1)));
        }

        private Stream<Request> renew(int round) {
            return IntStream.range(0, items.count())
                    .mapToObj(
                            item -> Items.command("PEXPIREAT", items.key(item), EXPIRY_MS + round));
        }
    }

    /// The clients replace a few strings, so that their requests take memory and the data does not grow.
    ///
    /// @param values the new value of each string, which its clients share
    record Uploads(Items items, List<byte[]> values) implements Workload {
        Uploads(Items items) {
            this(items, items.values(0, items.count(), 1));
        }

        @Override
        public Stream<Request> create() {
            return items.createStrings();
        }

        @Override
        public Stream<Request> requests(int client, int round) {
            return Stream.of(set(client));
        }

        /// {@return a SET, of all strings in turn}
        Request set(int turn) {
            int item = turn % items.count();
            return Items.command("SET", items.key(item), values.get(item));
        }

        /// One client for each string is enough.
        @Override
        public Stream<Request> complete(int client) {
            return client < items.count() ? requests(client, 0) : Stream.empty();
        }

        @Override
        public Stream<Request> read() {
            return items.readStrings(1);
        }

        @Override
        public int keys() {
            return items.count();
        }
    }

    /// In a transaction, a client replaces shared strings as in [Uploads], and stores the round in a key of its own.
    record Batches(Load load, Uploads uploads) implements Workload {
        @Override
        public Stream<Request> create() {
            return uploads.create();
        }

        @Override
        public Stream<Request> requests(int client, int round) {
            return Items.transaction(
                    Stream.concat(
                            sets(client * load.batch(), load.batch()),
                            Stream.of(mark(client, round))));
        }

        @Override
        public Stream<Request> complete(int client) {
            return Stream.concat(
                    sets(client * load.batch(), Math.min(load.batch(), uploads.keys())),
                    Stream.of(mark(client, load.rounds() - 1)));
        }

        @Override
        public Stream<Request> read() {
            return Stream.concat(
                    uploads.read(),
                    IntStream.range(0, load.clients())
                            .mapToObj(client ->
                                    Items.command("GET", roundKey(client))
                                            .expecting(Integer.toString(load.rounds() - 1))));
        }

        @Override
        public int keys() {
            return uploads.keys() + load.clients();
        }

        private Stream<Request> sets(int first, int count) {
            return IntStream.range(first, first + count).mapToObj(uploads::set);
        }

        private Request mark(int client, int round) {
            return Items.command("SET", roundKey(client), round);
        }

        private String roundKey(int client) {
            return uploads.items().name() + "-round" + client;
        }
    }

    /// A script decodes a JSON array of small objects, which takes many times its length in the heap, and returns the last name.
    record Decodes(Items items) implements Workload {
        private static final String NAME = "user0001234";
        private static final String OBJECT =
                "{\"id\":1234,\"name\":\"" + NAME + "\",\"tags\":[\"a\",\"b\"],\"score\":1851.5}";
        private static final String SCRIPT =
                "local all = cjson.decode(redis.call('get', KEYS[1])) return all[#all].name";

        @Override
        public Stream<Request> create() {
            return Stream.of(Items.command("SET", items.name(), text()));
        }

        @Override
        public Stream<Request> requests(int client, int round) {
            return Stream.of(Items.command("EVAL", SCRIPT, 1, items.name()));
        }

        @Override
        public long replyBytes(int client) {
            return NAME.length();
        }

        @Override
        public Stream<Request> read() {
            return Stream.of(Items.command("GET", items.name()).expecting(text()));
        }

        @Override
        public int keys() {
            return 1;
        }

        private String text() {
            int objects = items.itemBytes() / (OBJECT.length() + 1);
            return "[" + String.join(",", Collections.nCopies(objects, OBJECT)) + "]";
        }
    }

    /// Each round sets the version of one document.
    ///
    /// @param json whether the server has JSON; if not, it gets the same text as a string
    record Documents(Load load, Items items, boolean json) implements Workload {
        private static final String START = "{\"version\":";

        /// All versions have as many digits.
        private static final int FIRST_VERSION = 1_000_000;

        @Override
        public Stream<Request> create() {
            String text = text(FIRST_VERSION);
            return IntStream.range(0, items.count())
                    .mapToObj(item ->
                            json
                                    ? Items.command("JSON.SET", items.key(item), "$", text)
                                    : Items.command("SET", items.key(item), text));
        }

        @Override
        public Stream<Request> requests(int client, int round) {
            String key = items.key(round % items.count());
            int version = FIRST_VERSION + 1 + round / items.count();
            return Stream.of(
                    json
                            ? Items.command("JSON.SET", key, "$.version", version)
                            : Items.command("SETRANGE", key, START.length(), version));
        }

        @Override
        public Stream<Request> complete(int client) {
            return IntStream.range(0, load.rounds())
                    .boxed()
                    .flatMap(round -> requests(client, round));
        }

        @Override
        public Stream<Request> read() {
            return IntStream.range(0, items.count())
                    .mapToObj(item -> {
                        int updates = Math.ceilDiv(load.rounds() - item, items.count());
                        return Items.command(json ? "JSON.GET" : "GET", items.key(item))
                                .expecting(text(FIRST_VERSION + updates));
                    });
        }

        @Override
        public int keys() {
            return items.count();
        }

        private String text(int version) {
            String line = "\"" + "x".repeat(97) + "\"";
            return START
                    + version
                    + ",\"lines\":["
                    + String.join(",", Collections.nCopies(items.itemBytes() / 100, line))
                    + "]}";
        }
    }
}
