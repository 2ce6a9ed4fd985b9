// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.replay;

import dev.dunlin.backup.log.CommandText;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.rdb.DumpPayload;
import dev.dunlin.formats.rdb.LongString;
import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.RdbReader;
import dev.dunlin.formats.rdb.RdbRecord;
import dev.dunlin.formats.rdb.RdbType;
import dev.dunlin.formats.rdb.RdbValue;
import dev.dunlin.formats.rdb.StreamPart;
import dev.dunlin.formats.rdb.StreamPlaceholders;
import dev.dunlin.formats.rdb.ValueCommands;
import dev.dunlin.formats.rdb.VectorElements;
import dev.dunlin.formats.replication.RequestLimit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Turns the values of an RDB file into commands. They have a limited size, so neither the size of a value nor the version of the file
/// matters to the target. But an element, a JSON document, a vector set and a sketch cannot be divided. They are refused if they exceed
/// the target's [RequestLimit].
///
/// Thread: that of the file's reader.
public final class ValueRebuild {
    /// What a reader must keep for the values that are sent with RESTORE.
    public static final int PAYLOAD_BYTES_MAX = RdbLimits.DEFAULT.stringBytesMax();

    /// At least what a RESTORE takes besides the bytes of its key and its payload.
    private static final long RESTORE_WORDS_BYTES = 128;

    /// The server that gets the commands.
    @FunctionalInterface
    public interface Recipient {
        boolean hasCommand(String name) throws IOException;
    }

    /// Asked only for a command that some server might refuse.
    @FunctionalInterface
    public interface Limits {
        RequestLimit of(int slot) throws IOException;
    }

    private final ValueCommands commands = new ValueCommands(this::send);
    private final ValueCommands.Sink sink;
    private final Limits limits;
    private final String source;
    private final Recipient target;
    private final int wholeStreamBytesMax;
    private final Runnable onInexact;

    /// The key that is being written.
    private byte[] sourceKey = {};

    /// @param source the name of the file, for errors
    /// @param wholeStreamBytesMax up to this size a stream is sent with RESTORE, if the target allows that
    /// @param onInexact called for each stream with pending entries or idempotent ids that no command can create
    public ValueRebuild(
            ValueCommands.Sink sink,
            String source,
            Recipient target,
            Limits limits,
            int wholeStreamBytesMax,
            Runnable onInexact) {
        this.sink = sink;
        this.limits = limits;
        this.source = source;
        this.target = target;
        this.wholeStreamBytesMax = wholeStreamBytesMax;
        this.onInexact = onInexact;
    }

    /// Passes on the commands for the entry that `reader` has just read.
    public void write(RdbRecord.Entry entry, RdbReader reader) throws IOException {
        byte[] key = entry.key();
        sourceKey = key;
        switch (entry.value()) {
            case RdbValue.StringBytes(byte[] bytes) -> commands.command("SET", key, bytes);
            case LongString string -> {
                // The last byte comes first, so that the target allocates once.
                commands.command("SETRANGE", key, string.bytes() - 1, new byte[1]);
                while (string.hasNext()) {
                    commands.command("SETRANGE", key, string.position(), string.next());
                }
            }
            case RdbValue.Sketch _, VectorElements _ -> restore(key, reader);
            case RdbValue.Json document -> json(key, document);
            case RdbValue.Collection collection -> commands.collection(key, collection);
            case RdbValue.StreamParts parts -> stream(key, parts, reader);
            case RdbValue.Opaque(String module) ->
                    throw new BackupException(
                            BackupException.Kind.PRECONDITION,
                            "the key "
                                    + CommandText.shown(key)
                                    + " of "
                                    + source
                                    + " belongs to a module that Dunlin does not have ("
                                    + module
                                    + ")",
                            "--skip-modules leaves such keys out");
        }
    }

    private void send(List<Blob> command) throws IOException {
        long bytes = 0;
        for (Blob word : command) {
            bytes += (long) RequestLimit.WORD_OVERHEAD_BYTES + word.bytes();
        }
        if (!fits(bytes)) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the key "
                            + CommandText.shown(sourceKey)
                            + " of "
                            + source
                            + " needs a request of "
                            + bytes
                            + " bytes, which cannot be divided",
                    limits.of(Slot.ofKey(sourceKey)).advice());
        }
        sink.accept(command);
    }

    private boolean fits(long requestBytes) throws IOException {
        return RequestLimit.LOWEST.allows(requestBytes)
                || limits.of(Slot.ofKey(sourceKey)).allows(requestBytes);
    }

    /// RESTORE also takes a document that is deeper than JSON.SET allows.
    private void json(byte[] key, RdbValue.Json document) throws IOException {
        if (!target.hasCommand("JSON.SET")) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the key "
                            + CommandText.shown(key)
                            + " of "
                            + source
                            + " is a JSON document, which the target cannot store",
                    "upgrade the target; --skip-modules leaves such keys out");
        }
        commands.restore(key, DumpPayload.of(document));
    }

    private void stream(byte[] key, RdbValue.StreamParts parts, RdbReader reader)
            throws IOException {
        List<StreamPart> taken = new ArrayList<>();
        long bytes = 0;
        // These commands came with the releases of Redis that can read the newer forms.
        boolean readable =
                parts.type().code() < RdbType.STREAM_3.code()
                        || target.hasCommand(
                                parts.type() == RdbType.STREAM_3 ? "WAITAOF" : "XNACK");
        while (readable && bytes <= wholeStreamBytesMax) {
            if (reader.hasRepaired()) {
                // XADD cannot add entries that are out of order.
                restore(key, reader);
                return;
            }
            StreamPart part = parts.next();
            if (part == null) {
                byte[] payload = payload(key, reader);

                if (reader.hasRepaired()
                        || (!parts.isRefusedByRedis()
                                && fits(RESTORE_WORDS_BYTES + key.length + payload.length))) {
                    restore(key, payload, reader);
                    return;
                }
                break;
            }
            // The reader frees a long node when it moves on.
            taken.add(
                    part instanceof StreamPart.Node(long ms, long seq, Blob listpack)
                            ? new StreamPart.Node(ms, seq, Blob.of(listpack.array()))
                            : part);
            bytes += part.bytes();
        }
        reader.dropPayload();
        rebuild(key, taken, parts);
    }

    /// @param taken parts that were already read from `parts`
    private void rebuild(byte[] key, List<StreamPart> taken, RdbValue.StreamParts parts)
            throws IOException {
        var placeholders = new StreamPlaceholders();
        try (var spool = new StreamSpool()) {
            for (StreamPart part : taken) {
                placeholders.note(part);
                spool.add(part);
            }
            taken.clear();
            for (StreamPart part = parts.next(); part != null; part = parts.next()) {
                placeholders.note(part);
                spool.add(part);
            }
            if (commands.stream(key, spool.read(), placeholders)) {
                onInexact.run();
            }
        }
    }

    private void restore(byte[] key, RdbReader reader) throws IOException {
        restore(key, payload(key, reader), reader);
    }

    private byte[] payload(byte[] key, RdbReader reader) throws IOException {
        byte[] payload = reader.payload();
        if (payload == null) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the key "
                            + CommandText.shown(key)
                            + " of "
                            + source
                            + " must be sent in one piece, and is longer than 512 MB",
                    "start a node with that file as its dump.rdb");
        }
        return payload;
    }

    private void restore(byte[] key, byte[] payload, RdbReader reader) throws IOException {
        // RESTORE refuses an inconsistent value, and RESTORE-ASKING repairs it.
        commands.command(reader.hasRepaired() ? "RESTORE-ASKING" : "RESTORE", key, 0, payload);
    }
}
