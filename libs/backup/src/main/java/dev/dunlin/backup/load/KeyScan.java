// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.backup.log.CommandText;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.ServerInfo;
import dev.dunlin.formats.rdb.PayloadFile;
import dev.dunlin.formats.rdb.RdbFormatException;
import dev.dunlin.formats.rdb.RdbRecord;
import dev.dunlin.formats.rdb.ValueCommands;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// Reads the keys of one server, with SCAN and DUMP.
///
/// Thread: one at a time.
final class KeyScan {
    static final int BATCH_KEYS_MAX = 512;

    /// The source holds the replies to a batch in its memory. So large values get small batches.
    private static final long BATCH_BYTES = 4 << 20;

    private static final String ABSOLUTE = "PEXPIRETIME";
    private static final long NO_TTL = -1;
    private static final long NO_KEY = -2;

    private final Link link;
    private String ttlCommand = "";
    private int selected;

    KeyScan(Link link) {
        this.link = link;
    }

    /// {@return the databases to read} Some services list none.
    static SortedSet<Integer> databases(ServerInfo info) {
        var databases = new TreeSet<>(info.databases().keySet());
        databases.add(0);
        return databases;
    }

    /// {@return how many keys the next batch may have, after one of this size}
    static int nextCount(int count, long bytes) {
        return Math.clamp(
                count * BATCH_BYTES / (bytes + 1), 1, Math.min(2 * count, BATCH_KEYS_MAX));
    }

    /// Writes all functions and keys into a file, and counts the keys in the present phase. {@return the [#functions]}
    byte[] dumpAll(ServerInfo info, PayloadFile file, Progress progress) throws IOException {
        byte[] functions = functions();
        if (functions.length > 0) {
            file.functions(functions);
        } else if (ScanRules.hasFunctions(info)) {
            progress.note(
                    "warning: "
                            + link.address()
                            + " refuses FUNCTION DUMP, so its functions are left out;"
                            + " load them with clusterctl function set FILE");
        }
        Progress.Phase phase = progress.phase();
        for (int database : databases(info)) {
            forEachBatch(
                    database,
                    keys -> {
                        long bytes = dump(database, keys, file);
                        phase.done().add(keys.size());
                        phase.bytes().add(bytes);
                        return bytes;
                    });
        }
        return functions;
    }

    /// {@return the reply to FUNCTION DUMP; empty if the server refuses it}
    byte[] functions() throws IOException {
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

    /// @param copy gets the names of each batch, and returns the size of their payloads
    void forEachBatch(int database, Parallel.Task<List<byte[]>, Long> copy) throws IOException {
        String cursor = "0";
        int count = 1;
        do {
            Parallel.giveWay();
            select(database);
            if (!(link.call("SCAN", cursor, "COUNT", count) instanceof List<?> page)
                    || page.size() != 2
                    || !(page.getLast() instanceof List<?> names)) {
                throw link.notRedis();
            }
            cursor = page.getFirst().toString();
            count = nextCount(count, copy.run(names.stream().map(KeyScan::bytes).toList()));
        } while (!cursor.equals("0"));
    }

    /// Some services have no SELECT, so database 0 needs none at first.
    private void select(int database) throws IOException {
        if (database != selected) {
            link.call("SELECT", database);
            selected = database;
        }
    }

    /// {@return those of the keys that do not exist}
    List<byte[]> missing(int database, List<byte[]> keys) throws IOException {
        select(database);
        for (byte[] key : keys) {
            link.send(ValueCommands.words("PTTL", key));
        }
        link.flush();
        List<byte[]> missing = new ArrayList<>();
        for (byte[] key : keys) {
            if (number(reply("PTTL", key)) == NO_KEY) {
                missing.add(key);
            }
        }
        return missing;
    }

    /// Writes those of the keys that exist into a file. {@return the size of the payloads}
    long dump(int database, List<byte[]> keys, PayloadFile file) throws IOException {
        select(database);
        file.selectDb(database);
        if (ttlCommand.isEmpty() && !keys.isEmpty()) {
            // Servers before Redis 7.0 only have the relative time.
            ttlCommand =
                    link.attempt(ABSOLUTE, keys.getFirst()) instanceof Link.Refusal
                            ? "PTTL"
                            : ABSOLUTE;
        }
        for (byte[] key : keys) {
            link.send(ValueCommands.words("DUMP", key));
            link.send(ValueCommands.words(ttlCommand, key));
        }
        link.flush();
        long bytes = 0;
        for (byte[] key : keys) {
            byte[] payload = bytes(reply("DUMP", key));
            long time = number(reply(ttlCommand, key));
            if (payload.length > 0 && time != NO_KEY) {
                write(file, key, time, payload);
            }
            bytes += payload.length;
        }
        return bytes;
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
            reply = link.reply();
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

    static byte[] bytes(Object reply) {
        return reply.toString().getBytes(ISO_8859_1);
    }
}
