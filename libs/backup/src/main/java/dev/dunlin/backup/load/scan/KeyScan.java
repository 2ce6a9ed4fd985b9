// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.scan;

import static dev.dunlin.base.advice.Advice.clusterctl;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.backup.follow.Counters;
import dev.dunlin.backup.log.CommandText;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.source.BudgetedLink;
import dev.dunlin.backup.source.DumpSizes;
import dev.dunlin.backup.source.PartSize;
import dev.dunlin.backup.source.ReadBudgetRules;
import dev.dunlin.backup.source.ValueSizes;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.formats.rdb.PayloadFile;
import dev.dunlin.formats.rdb.RdbFormatException;
import dev.dunlin.formats.rdb.RdbRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/// Reads the keys of one server, with SCAN and DUMP.
///
/// Thread: one at a time.
public final class KeyScan {
    public static final int BATCH_KEYS_MAX = 1024;

    /// With very many databases, the replies to the probes would add up.
    private static final int PROBES_MAX = 16 * BATCH_KEYS_MAX;

    private static final String ABSOLUTE = "PEXPIRETIME";
    private static final long NO_TTL = -1;
    private static final long NO_KEY = -2;

    /// Takes the names of a page of a scan.
    @FunctionalInterface
    public interface Pages {
        /// {@return whether the scan goes on}
        boolean accept(List<byte[]> names) throws IOException;
    }

    /// A name in one database.
    private static final class Key {
        final int database;
        final int index;
        final byte[] name;
        long bytes = ValueSizes.UNKNOWN;

        Key(int database, int index, byte[] name) {
            this.database = database;
            this.index = index;
            this.name = name;
        }
    }

    @FunctionalInterface
    private interface Step {
        void run(Key key) throws IOException;
    }

    private final BudgetedLink source;
    private final Link link;
    private final ValueSizes sizes;
    private final PartSize unsized;
    private final DumpSizes replies;
    private String ttlCommand = "";
    private int selected;
    private int written = -1;

    /// @param replies may come from an earlier connection to the server
    public KeyScan(BudgetedLink source, DumpSizes replies) {
        this.replies = replies;
        this.source = source;
        this.link = source.link();
        this.sizes = new ValueSizes(source);
        this.unsized = PartSize.ofValues(source.rules());
    }

    /// Writes all functions and keys into a file, and counts the keys in the present phase. {@return the [#functions]}
    public byte[] dumpAll(Counters server, PayloadFile file, Progress progress) throws IOException {
        byte[] functions = functions();
        if (functions.length > 0) {
            file.functions(functions);
        } else if (ScanRules.hasFunctions(server.info())) {
            progress.note(
                    Advice.of(
                            "warning: "
                                    + link.address()
                                    + " refuses FUNCTION DUMP, so its functions are left out;"
                                    + " load them with ",
                            clusterctl("function set FILE")));
        }
        Progress.Phase phase = progress.phase();
        for (int database : server.databases()) {
            forEachBatch(
                    database,
                    keys -> {
                        long bytes = LongStream.of(dump(List.of(database), keys, file)).sum();
                        phase.done().add(keys.size());
                        phase.bytes().add(bytes);
                        return true;
                    });
        }
        // Evictions by the last pipelines would go unreported.
        source.observe();
        return functions;
    }

    /// {@return how long the server has worked for this scan since the last call}
    public Duration takeBusyTime() throws IOException {
        return source.takeBusyTime();
    }

    /// {@return the reply to FUNCTION DUMP; empty if the server refuses it}
    public byte[] functions() throws IOException {
        Object reply = link.attempt("FUNCTION", "DUMP");
        if (reply instanceof Link.Refusal refusal) {
            BackupException failure = link.error("FUNCTION DUMP", refusal);
            if (failure.mayPass()) {
                throw failure;
            }
            return new byte[0];
        }
        return bytes(reply);
    }

    public void forEachBatch(int database, Pages pages) throws IOException {
        var size = PartSize.ofNames(source.rules());
        String cursor = "0";
        List<byte[]> names;
        do {
            Parallel.giveWay();
            if (database != selected) {
                link.call("SELECT", database);
                selected = database;
            }
            int count = size.count();
            Object reply = source.attempt("SCAN", cursor, "COUNT", count);
            if (reply instanceof Link.Refusal refusal) {
                throw link.error("SCAN", refusal);
            }
            if (!(reply instanceof List<?> page)
                    || page.size() != 2
                    || !(page.getLast() instanceof List<?> found)) {
                throw link.notRedis();
            }
            cursor = page.getFirst().toString();
            names = found.stream().map(KeyScan::bytes).toList();
            size.adapt(count, names.stream().mapToLong(name -> name.length).sum());
        } while (pages.accept(names) && !cursor.equals("0"));
    }

    /// {@return those of the keys that do not exist}
    public List<byte[]> missing(int database, List<byte[]> names) throws IOException {
        List<Key> keys = keys(List.of(database), names);
        findAbsent(keys);
        return keys.stream()
                .filter(key -> key.bytes == ValueSizes.ABSENT)
                .map(key -> key.name)
                .toList();
    }

    /// Writes the keys of these names into a file, from each of the databases that has them. {@return the size of each name's payloads}
    public long[] dump(List<Integer> databases, List<byte[]> names, PayloadFile file)
            throws IOException {
        List<Key> existing = new ArrayList<>();
        for (List<Key> some : ReadBudgetRules.groups(keys(databases, names), _ -> 1, PROBES_MAX)) {
            probe(some, databases.size() > 1);
            some.stream().filter(key -> key.bytes != ValueSizes.ABSENT).forEach(existing::add);
        }
        long[] payloadBytes = new long[names.size()];
        written = -1;
        boolean sized = existing.stream().noneMatch(key -> key.bytes == ValueSizes.UNKNOWN);
        for (int from = 0; from < existing.size(); ) {
            List<Key> left = existing.subList(from, existing.size());
            List<Key> next =
                    sized
                            ? source.rules().nextPipeline(left, key -> key.bytes)
                            : left.subList(0, Math.min(unsized.count(), left.size()));
            requireRoom(next.getFirst());
            unsized.adapt(next.size(), dump(next, file, payloadBytes));
            from += next.size();
        }
        return payloadBytes;
    }

    /// {@return whether the server has room for a large key, as it was when it was last read} If not, it warns. It asks the server nothing.
    public boolean canDump(List<Integer> databases, byte[] name) {
        for (int database : databases) {
            long bytes = replies.last(database, name).orElse(0);
            if (!source.allowsWhole(bytes)) {
                source.warn(
                        link.address()
                                + " no longer has room below its maxmemory for a copy of the key "
                                + CommandText.shown(name)
                                + ", so a switch would fail; raise its maxmemory before you stop the writers");
                return false;
            }
        }
        return true;
    }

    private static List<Key> keys(List<Integer> databases, List<byte[]> names) {
        List<Key> keys = new ArrayList<>();
        for (int database : databases) {
            for (int i = 0; i < names.size(); i++) {
                keys.add(new Key(database, i, names.get(i)));
            }
        }
        return keys;
    }

    /// Finds the sizes of the keys. Without them, it at least finds the absent ones if those are likely to be most.
    private void probe(List<Key> keys, boolean mostlyAbsent) throws IOException {
        if (sizes.areShown()) {
            pipeline(keys, key -> sizes.sendEstimate(key.name), this::readSize);
            for (List<Key> doubtful :
                    ReadBudgetRules.groups(
                            keys.stream().filter(key -> ValueSizes.needsCount(key.bytes)).toList(),
                            key -> key.bytes,
                            ValueSizes.COUNTED_BYTES_MAX)) {
                count(doubtful);
            }
        } else if (mostlyAbsent) {
            findAbsent(keys);
        }
    }

    private void count(List<Key> keys) throws IOException {
        pipeline(keys, key -> sizes.sendCount(key.name), this::readSize);
    }

    private void readSize(Key key) throws IOException {
        key.bytes = sizes.of(source.reply());
    }

    private void findAbsent(List<Key> keys) throws IOException {
        pipeline(
                keys,
                key -> source.send("PTTL", key.name),
                key -> {
                    if (number(reply("PTTL", key.name)) == NO_KEY) {
                        key.bytes = ValueSizes.ABSENT;
                    }
                });
    }

    /// An estimate can be far off in both directions, so it does not decide. Counting takes less time than the DUMP.
    private void requireRoom(Key key) throws IOException {
        if (key.bytes > ValueSizes.COUNTED_BYTES_MAX && source.rules().isLimited()) {
            count(List.of(key));
        }
        if (!source.admitWhole(replies.expected(key.database, key.name, key.bytes))) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the key "
                            + CommandText.shown(key.name)
                            + " takes "
                            + size(key.bytes)
                            + ", and "
                            + link.address()
                            + " has only "
                            + size(source.rules().freeBytes())
                            + " free below its maxmemory. The reply to DUMP could make it evict keys or refuse writes",
                    "raise the source's maxmemory until "
                            + size(key.bytes * 3 / 2)
                            + " are free, or import an RDB file that the service has exported; to take the risk, import with --skip-memory-check");
        }
    }

    private static String size(long bytes) {
        return bytes < 10 << 20 ? (bytes >> 10) + " KiB" : (bytes >> 20) + " MiB";
    }

    /// {@return the size of the payloads} It also adds each to `payloadBytes`.
    private long dump(List<Key> keys, PayloadFile file, long[] payloadBytes) throws IOException {
        if (ttlCommand.isEmpty()) {
            // Servers before Redis 7.0 only have the relative time.
            ttlCommand =
                    link.attempt(ABSOLUTE, keys.getFirst().name) instanceof Link.Refusal
                            ? "PTTL"
                            : ABSOLUTE;
        }
        byte[] dumpWord = bytes("DUMP");
        byte[] ttlWord = bytes(ttlCommand);
        long before = LongStream.of(payloadBytes).sum();
        pipeline(
                keys,
                key -> {
                    source.send(List.of(dumpWord, key.name));
                    source.send(List.of(ttlWord, key.name));
                },
                key -> {
                    byte[] payload = bytes(reply("DUMP", key.name));
                    long time = number(reply(ttlCommand, key.name));
                    if (payload.length > 0 && time != NO_KEY) {
                        if (key.database != written) {
                            file.selectDb(key.database);
                            written = key.database;
                        }
                        write(file, key.name, time, payload);
                    }
                    replies.onDumped(key.database, key.name, key.bytes, payload.length);
                    payloadBytes[key.index] += payload.length;
                });
        return LongStream.of(payloadBytes).sum() - before;
    }

    /// Asks about keys of any databases, in one round trip. Some services have no SELECT, so database 0 needs none at first.
    private void pipeline(List<Key> keys, Step send, Step read) throws IOException {
        int database = selected;
        for (Key key : keys) {
            if (key.database != database) {
                database = key.database;
                source.send("SELECT", database);
            }
            send.run(key);
        }
        source.flush();
        for (Key key : keys) {
            if (key.database != selected) {
                if (source.reply() instanceof Link.Refusal refusal) {
                    throw link.error("SELECT", refusal);
                }
                selected = key.database;
            }
            read.run(key);
        }
    }

    private void write(PayloadFile file, byte[] key, long time, byte[] payload) throws IOException {
        long sinceMs = ttlCommand.equals(ABSOLUTE) ? 0 : System.currentTimeMillis();
        try {
            file.entry(key, time == NO_TTL ? RdbRecord.Entry.NEVER : sinceMs + time, payload);
        } catch (RdbFormatException e) {
            throw uncopied(key, e.reason());
        }
    }

    private Object reply(String command, byte[] key) throws IOException {
        Object reply;
        try {
            reply = source.reply();
        } catch (BackupException e) {
            throw e.kind() == BackupException.Kind.FAILED
                    ? uncopied(
                            key,
                            "the reply to " + command + " is longer than 512 MiB, or not valid")
                    : e;
        }
        if (reply instanceof Link.Refusal refusal) {
            throw link.error(command + " of " + CommandText.shown(key), refusal);
        }
        return reply;
    }

    private BackupException uncopied(byte[] key, String reason) {
        return new BackupException(
                BackupException.Kind.PRECONDITION,
                "cannot copy the key "
                        + CommandText.shown(key)
                        + " of "
                        + link.address()
                        + ": "
                        + reason,
                "delete the key, or import an RDB file that the service has exported");
    }

    private long number(Object reply) throws BackupException {
        try {
            return Long.parseLong(reply.toString());
        } catch (NumberFormatException _) {
            throw link.notRedis();
        }
    }

    public static byte[] bytes(Object reply) {
        return reply.toString().getBytes(ISO_8859_1);
    }
}
