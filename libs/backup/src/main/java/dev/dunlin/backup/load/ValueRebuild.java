// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

import dev.dunlin.backup.log.CommandText;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.rdb.DumpPayload;
import dev.dunlin.formats.rdb.LongString;
import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.RdbReader;
import dev.dunlin.formats.rdb.RdbType;
import dev.dunlin.formats.rdb.RdbValue;
import dev.dunlin.formats.rdb.StreamPart;
import dev.dunlin.formats.rdb.ValueCommands;
import dev.dunlin.formats.rdb.VectorElements;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Turns the values of an RDB file into commands. They have a limited size, so neither the size of a value nor the version of the file
/// matters to the target.
///
/// Thread: that of the file's reader.
public final class ValueRebuild {
    /// What a reader must keep for the values that are sent with RESTORE.
    public static final int PAYLOAD_BYTES_MAX = RdbLimits.DEFAULT.stringBytesMax();

    /// The server that gets the commands.
    @FunctionalInterface
    public interface Recipient {
        boolean hasCommand(String name) throws IOException;
    }

    private final ValueCommands commands;
    private final String source;
    private final Recipient target;
    private final int wholeStreamBytesMax;
    private final Runnable onInexact;

    /// @param source the name of the file, for errors
    /// @param wholeStreamBytesMax up to this size a stream is sent with RESTORE, which also keeps pending deliveries of deleted entries
    /// @param onInexact called for each stream that may have lost some
    public ValueRebuild(
            ValueCommands commands,
            String source,
            Recipient target,
            int wholeStreamBytesMax,
            Runnable onInexact) {
        this.commands = commands;
        this.source = source;
        this.target = target;
        this.wholeStreamBytesMax = wholeStreamBytesMax;
        this.onInexact = onInexact;
    }

    /// Passes on the commands for the value that `reader` has just read.
    public void write(byte[] key, RdbValue value, RdbReader reader) throws IOException {
        switch (value) {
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
                restore(key, reader);
                return;
            }
            // The reader frees a long node when it moves on.
            taken.add(
                    part instanceof StreamPart.Node(long ms, long seq, Blob listpack)
                            ? new StreamPart.Node(ms, seq, Blob.of(listpack.array()))
                            : part);
            bytes += part.bytes();
        }
        reader.dropPayload();
        if (commands.stream(key, taken, parts)) {
            onInexact.run();
        }
    }

    private void restore(byte[] key, RdbReader reader) throws IOException {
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
        // RESTORE refuses an inconsistent value, and RESTORE-ASKING repairs it.
        commands.command(reader.hasRepaired() ? "RESTORE-ASKING" : "RESTORE", key, 0, payload);
    }
}
