// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.base.feed.FeedMarks;
import dev.dunlin.base.file.DataFiles;
import dev.dunlin.base.receipt.Receipt;
import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.rdb.DumpPayload;
import dev.dunlin.formats.rdb.LongString;
import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.RdbReader;
import dev.dunlin.formats.rdb.RdbRecord;
import dev.dunlin.formats.rdb.RdbSource;
import dev.dunlin.formats.rdb.RdbValue;
import dev.dunlin.formats.rdb.ValueCommands;
import dev.dunlin.formats.rdb.VectorElements;
import dev.dunlin.store.keyspace.MigratingSlots;
import dev.dunlin.store.keyspace.OpenSlots;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;

/// Converts an RDB file into commands that create the same data, as in the append-only files of Redis 6 and older: `SET`,
/// `RPUSH`, `SADD`, `ZADD`, `HMSET`, `XADD`... with up to 64 items each, and `PEXPIREAT` after each key that expires.
///
/// Thread: one that may wait for the disk. Memory: one command, one payload, and the pending
/// deliveries of one group of a stream.
public final class BaseText {
    private static final int BUFFER_BYTES = 256 << 10;

    /// The longest stream that is written with RESTORE too. Its payload is in the Java heap.
    private static final int PAYLOAD_BYTES_MAX = 4 << 20;

    /// The fields of a file that a mark in the log can set too.
    private static final Set<String> OF_DATA_SET =
            Set.of(
                    MigratingSlots.NAME,
                    OpenSlots.NAME,
                    FeedMarks.STATE,
                    FeedMarks.POSITION,
                    Receipt.FIELD,
                    Receipt.HORIZON_FIELD);

    private final Path rdb;
    private final OutputStream out;
    private final ValueCommands commands = new ValueCommands(this::append);
    private boolean exact = true;

    private BaseText(Path rdb, OutputStream out) {
        this.rdb = rdb;
        this.out = out;
    }

    /// Writes the commands to `text`, and makes the file durable.
    ///
    /// @param annotation the first line with its end, or empty
    /// @return false if commands cannot create a large stream exactly; `text` is incomplete then
    public static boolean convert(Path rdb, Path text, int databases, String annotation)
            throws IOException {
        try (InputStream input = Files.newInputStream(rdb);
                FileChannel file = DataFiles.open(text, StandardOpenOption.TRUNCATE_EXISTING)) {
            var out = new BufferedOutputStream(Channels.newOutputStream(file), BUFFER_BYTES);
            out.write(annotation.getBytes(US_ASCII));
            var limits = new RdbLimits(RdbLimits.STRING_BYTES_MAX, databases, true, true);
            try (var reader = new RdbReader(RdbSource.of(input, Files.size(rdb)), limits)) {
                reader.keepPayloads(PAYLOAD_BYTES_MAX);
                if (!new BaseText(rdb, out).write(reader)) {
                    return false;
                }
            }
            out.flush();
            file.force(true);
            return true;
        }
    }

    private boolean write(RdbReader reader) throws IOException {
        while (exact) {
            switch (reader.next()) {
                case RdbRecord.SelectDb(int db) -> commands.command("SELECT", db);
                case RdbRecord.Function(byte[] source) ->
                        commands.command("FUNCTION", "LOAD", source);
                case RdbRecord.Entry entry -> entry(entry, reader);
                case RdbRecord.End _ -> {
                    return true;
                }
                case RdbRecord.Aux(String name, String value)
                        when name.equals(Receipt.HORIZON_FIELD) && value.equals("0") -> {}
                case RdbRecord.Aux(String name, String value) when OF_DATA_SET.contains(name) ->
                        commands.command(
                                "REPLCONF", "capa", (name + ":" + value).getBytes(ISO_8859_1));
                case RdbRecord.Aux _, RdbRecord.ResizeDb _, RdbRecord.ModuleAux _ -> {}
            }
        }
        return false;
    }

    private void entry(RdbRecord.Entry entry, RdbReader reader) throws IOException {
        byte[] key = entry.key();
        switch (entry.value()) {
            case RdbValue.StringBytes(byte[] value) -> commands.command("SET", key, value);
            case LongString string -> {
                while (string.hasNext()) {
                    commands.command(string.position() == 0 ? "SET" : "APPEND", key, string.next());
                }
            }
            case RdbValue.Sketch sketch -> commands.restore(key, DumpPayload.of(sketch));
            case RdbValue.Json json -> commands.restore(key, DumpPayload.of(json));
            case VectorElements elements -> commands.restore(key, elements.payload(rdb));
            case RdbValue.Collection collection -> commands.collection(key, collection);
            case RdbValue.StreamParts parts -> stream(key, parts, reader);
            case RdbValue.Opaque value ->
                    throw new IOException("a value of type " + value.type() + " has no commands");
        }
        if (entry.expireAtMs() != RdbRecord.Entry.NEVER) {
            commands.command("PEXPIREAT", key, entry.expireAtMs());
        }
    }

    /// Only RESTORE creates pending entries and idempotent ids of deleted entries. It follows the commands, because
    /// those parts are read last. XSETID can hide a deletion, so any pending entry counts.
    private void stream(byte[] key, RdbValue.StreamParts parts, RdbReader reader)
            throws IOException {
        if (!commands.stream(key, List.of(), parts) && !commands.streamHadPending()) {
            return;
        }
        byte[] payload = reader.payload();
        if (payload == null) {
            exact = false;
        } else {
            commands.command("RESTORE", key, 0, payload, "REPLACE");
        }
    }

    private void append(List<Blob> arguments) throws IOException {
        line('*', arguments.size());
        for (Blob argument : arguments) {
            line('$', argument.bytes());
            for (int at = 0; at < argument.bytes(); at += BUFFER_BYTES) {
                out.write(
                        argument.slice(at, Math.min(BUFFER_BYTES, argument.bytes() - at)).array());
            }
            out.write('\r');
            out.write('\n');
        }
    }

    private void line(char prefix, int number) throws IOException {
        var line = new ByteArrayOutputStream();
        line.write(prefix);
        line.writeBytes(Integer.toString(number).getBytes(ISO_8859_1));
        line.write('\r');
        line.write('\n');
        line.writeTo(out);
    }
}
