// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;

/// Rebuilds the end of the replication stream from the last increment of an append-only file. A follower that lacks the last writes
/// before a crash can then continue.
///
/// Line ends stand for the records that the file leaves out. Readers of the stream skip and count them.
///
/// Thread: the one that reads the files.
public final class LogEnd {
    private static final int BYTES_MAX = 8 << 20;
    private static final int RUNS_MAX = 1 << 16;

    /// Bytes that are the same in the file and in the stream.
    private record Run(long position, long offset, long bytes) {}

    private final ArrayDeque<Run> runs = new ArrayDeque<>();

    void add(long position, long offset, long bytes) {
        if (bytes > 0) {
            runs.add(new Run(position, offset, bytes));
        }
        while (runs.size() > RUNS_MAX
                || (!runs.isEmpty() && offset + bytes - runs.getFirst().offset() > BYTES_MAX)) {
            runs.removeFirst();
        }
    }

    void clear() {
        runs.clear();
    }

    /// {@return the last bytes of the stream before `endOffset`}
    public byte[] read(Path increment, long endOffset) throws IOException {
        runs.removeIf(run -> endOffset - run.offset() > BYTES_MAX);
        if (runs.isEmpty()) {
            return new byte[0];
        }
        long first = runs.getFirst().offset();
        byte[] stream = new byte[(int) (endOffset - first)];
        Arrays.fill(stream, (byte) '\n');
        try (FileChannel file = FileChannel.open(increment)) {
            for (Run run : runs) {
                ByteBuffer rest =
                        ByteBuffer.wrap(stream, (int) (run.offset() - first), (int) run.bytes())
                                .slice();
                while (rest.hasRemaining()) {
                    if (file.read(rest, run.position() + rest.position()) < 0) {
                        throw new EOFException(increment + " has become shorter");
                    }
                }
            }
        }
        return stream;
    }
}
