// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.backup.log.CommandText;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Link;
import dev.dunlin.formats.rdb.PayloadFile;
import dev.dunlin.formats.rdb.RdbFormatException;
import dev.dunlin.formats.rdb.RdbRecord;
import dev.dunlin.formats.rdb.ValueCommands;
import java.io.IOException;
import java.util.List;

/// Copies the keys of one server into a file, with SCAN and DUMP.
///
/// Thread: that of its input.
final class KeyScan {
    /// The source holds the replies to a batch in its memory. So large values get small batches.
    private static final long BATCH_BYTES = 4 << 20;

    private static final int BATCH_KEYS_MAX = 512;
    private static final String ABSOLUTE = "PEXPIRETIME";
    private static final long NO_TTL = -1;
    private static final long NO_KEY = -2;

    private final Link link;
    private final PayloadFile file;
    private final Progress.Phase phase;
    private String ttlCommand = "";

    /// @param phase counts keys
    KeyScan(Link link, PayloadFile file, Progress.Phase phase) {
        this.link = link;
        this.file = file;
        this.phase = phase;
    }

    /// Call it for database 0 first, because some services have no SELECT.
    void copy(int database) throws IOException {
        if (database != 0) {
            link.call("SELECT", database);
        }
        file.selectDb(database);
        String cursor = "0";
        int count = 1;
        do {
            Parallel.giveWay();
            if (!(link.call("SCAN", cursor, "COUNT", count) instanceof List<?> page)
                    || page.size() != 2
                    || !(page.getLast() instanceof List<?> names)) {
                throw link.notRedis();
            }
            cursor = page.getFirst().toString();
            long bytes = copyBatch(names.stream().map(KeyScan::bytes).toList());
            count =
                    Math.clamp(
                            count * BATCH_BYTES / (bytes + 1),
                            1,
                            Math.min(2 * count, BATCH_KEYS_MAX));
        } while (!cursor.equals("0"));
    }

    /// {@return the size of the payloads}
    private long copyBatch(List<byte[]> keys) throws IOException {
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
                write(key, time, payload);
            }
            bytes += payload.length;
        }
        phase.done().add(keys.size());
        phase.bytes().add(bytes);
        return bytes;
    }

    private void write(byte[] key, long time, byte[] payload) throws IOException {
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
