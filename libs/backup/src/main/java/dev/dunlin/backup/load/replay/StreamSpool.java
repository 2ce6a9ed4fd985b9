// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.replay;

import dev.dunlin.backup.run.ScratchFile;
import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.rdb.StreamPart;
import dev.dunlin.formats.rdb.ValueCommands;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// Keeps the parts of one stream, so that they can be read a second time. The entries and the pending entries of a large stream go
/// to a temporary file.
///
/// Thread: one.
final class StreamSpool implements Closeable {
    private static final int BUFFER_BYTES = 1 << 20;

    // What precedes each part.
    private static final int NODE = 0;
    private static final int PENDING = 1;
    private static final int OWNED = 2;
    private static final int RELEASED = 3;
    private static final int IN_MEMORY = 4;

    private final Queue<StreamPart> inMemory = new ArrayDeque<>();
    private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();
    private final DataOutputStream out = new DataOutputStream(buffer);
    private @Nullable ScratchFile file;
    private long fileBytes;

    void add(StreamPart part) throws IOException {
        switch (part) {
            case StreamPart.Node(long ms, long seq, Blob listpack) -> {
                write(NODE, listpack.array());
                write(new long[] {ms, seq});
            }
            case StreamPart.Pending pending -> {
                write(PENDING, pending.group());
                write(pending.ids());
                write(pending.deliveredMs());
                write(pending.deliveries());
            }
            case StreamPart.Owned owned -> {
                write(OWNED, owned.group());
                write(owned.consumer());
                write(owned.ids());
            }
            case StreamPart.Released released -> {
                write(RELEASED, released.group());
                write(released.ids());
            }
            default -> {
                out.writeByte(IN_MEMORY);
                inMemory.add(part);
            }
        }
        if (buffer.size() >= BUFFER_BYTES) {
            if (file == null) {
                file = ScratchFile.inTemporaryDirectory();
            }
            file.write(fileBytes, buffer.toByteArray(), 0, buffer.size());
            fileBytes += buffer.size();
            buffer.reset();
        }
    }

    private void write(int tag, byte[] first) throws IOException {
        out.writeByte(tag);
        write(first);
    }

    private void write(byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private void write(long[] numbers) throws IOException {
        out.writeInt(numbers.length);
        for (long number : numbers) {
            out.writeLong(number);
        }
    }

    /// {@return the parts that were added} Call it once.
    ValueCommands.Parts read() {
        InputStream rest = new ByteArrayInputStream(buffer.toByteArray());
        var in =
                new DataInputStream(
                        file == null
                                ? rest
                                : new BufferedInputStream(
                                        new SequenceInputStream(file.read(0, fileBytes), rest)));
        return () -> next(in);
    }

    private @Nullable StreamPart next(DataInputStream in) throws IOException {
        return switch (in.read()) {
            case NODE -> {
                Blob listpack = Blob.of(bytes(in));
                long[] id = numbers(in);
                yield new StreamPart.Node(id[0], id[1], listpack);
            }
            case PENDING ->
                    new StreamPart.Pending(bytes(in), numbers(in), numbers(in), numbers(in));
            case OWNED -> new StreamPart.Owned(bytes(in), bytes(in), numbers(in));
            case RELEASED -> new StreamPart.Released(bytes(in), numbers(in));
            case IN_MEMORY -> inMemory.remove();
            default -> null;
        };
    }

    private static byte[] bytes(DataInputStream in) throws IOException {
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return bytes;
    }

    private static long[] numbers(DataInputStream in) throws IOException {
        long[] numbers = new long[in.readInt()];
        for (int i = 0; i < numbers.length; i++) {
            numbers[i] = in.readLong();
        }
        return numbers;
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }
}
