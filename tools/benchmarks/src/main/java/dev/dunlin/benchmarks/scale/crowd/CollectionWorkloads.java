// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.crowd;

import dev.dunlin.benchmarks.scale.data.Request;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/// The workloads that read, replace or trim one large collection.
final class CollectionWorkloads {
    private CollectionWorkloads() {}

    record HashReads(Items items) implements Workload {
        @Override
        public Stream<Request> create() {
            return items.add(
                    List.of("HSET", items.name()),
                    item -> List.of(field(item), items.value(item, 0)));
        }

        @Override
        public Stream<Request> requests(int client, int round) {
            return Stream.of(Items.command("HGETALL", items.name()));
        }

        @Override
        public long replyBytes(int client) {
            return (long) items.count() * (field(0).length() + items.itemBytes());
        }

        @Override
        public Stream<Request> read() {
            List<String> start = List.of("HMGET", items.name());
            return Stream.concat(
                    Stream.of(Items.command("HLEN", items.name()).expecting(items.count())),
                    items.chunks(
                            0,
                            (first, end) ->
                                    Items.command(start, first, end, item -> List.of(field(item)))
                                            .expecting(items.values(first, end, 0))));
        }

        @Override
        public int keys() {
            return 1;
        }

        /// All fields have as many digits.
        private static String field(int item) {
            return Integer.toString(100_000_000 + item);
        }
    }

    /// A round of several replacements is a transaction.
    record Replacements(Load load, Items items) implements Workload {
        @Override
        public Stream<Request> create() {
            return items.add(List.of("SADD", items.name()), item -> List.of(items.value(item, 0)));
        }

        @Override
        public Stream<Request> requests(int client, int round) {
            return load.batch() == 1
                    ? complete(client)
                    : Items.transaction(Collections.nCopies(load.batch(), replace()).stream());
        }

        @Override
        public Stream<Request> complete(int client) {
            return Stream.of(replace());
        }

        @Override
        public Stream<Request> read() {
            return Stream.concat(read(items.name()), read(view()));
        }

        @Override
        public int keys() {
            return 2;
        }

        private Stream<Request> read(String key) {
            List<String> start = List.of("SMISMEMBER", key);
            return Stream.concat(
                    Stream.of(Items.command("SCARD", key).expecting(items.count())),
                    items.chunks(
                            0,
                            (first, end) ->
                                    Items.command(
                                                    start,
                                                    first,
                                                    end,
                                                    item -> List.of(items.value(item, 0)))
                                            .expecting(Collections.nCopies(end - first, 1))));
        }

        private Request replace() {
            return Items.command("SUNIONSTORE", view(), items.name());
        }

        private String view() {
            return items.name() + "-view";
        }
    }

    /// A member's score is its number. Each round removes the lowest, and some are left at the end.
    record Trims(Load load, Items items) implements Workload {
        @Override
        public Stream<Request> create() {
            return items.add(
                    List.of("ZADD", items.name()), item -> List.of(item, items.value(item, 0)));
        }

        @Override
        public Stream<Request> requests(int client, int round) {
            int end = (round + 1) * load.batch();
            return Stream.of(Items.command("ZREMRANGEBYSCORE", items.name(), 0, end - 1));
        }

        @Override
        public Stream<Request> complete(int client) {
            return requests(client, load.rounds() - 1);
        }

        @Override
        public Stream<Request> read() {
            int removed = load.rounds() * load.batch();
            return Stream.concat(
                    Stream.of(
                            Items.command("ZCARD", items.name())
                                    .expecting(items.count() - removed)),
                    items.chunks(
                            removed,
                            (first, end) ->
                                    Items.command("ZRANGEBYSCORE", items.name(), first, end - 1)
                                            .expecting(items.values(first, end, 0))));
        }

        @Override
        public int keys() {
            return 1;
        }
    }
}
