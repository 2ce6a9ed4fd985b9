// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.log;

import dev.dunlin.backup.run.ScratchFile;
import dev.dunlin.formats.replication.ProtocolViolation;
import dev.dunlin.formats.replication.ReplicaStreamParser;
import dev.dunlin.formats.replication.ReplicatedCommand;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Keeps a replication stream on disk as it arrives, and splits it into records when the target can take them.
///
/// Thread: one that adds and one that takes.
public final class ReceivedLog implements Closeable {
    private static final long SPOOL_BYTES = 16L << 30;
    private static final int BATCH_BYTES = 256 << 10;

    private final ScratchFile file;
    private final Spool spool;
    private final Records records = new Records();
    private final ReplicaStreamParser parser;
    private final byte[] piece = new byte[BATCH_BYTES];
    private long receivedOffset;

    /// @param offset that of the stream before the first byte
    /// @param scratch the directory for temporary files
    public ReceivedLog(long offset, Path scratch) throws IOException {
        this(offset, new ScratchFile(scratch));
    }

    /// Same, with a file that it takes over.
    public ReceivedLog(long offset, ScratchFile file) {
        this.file = file;
        spool = new Spool(file, SPOOL_BYTES);
        parser = new ReplicaStreamParser(offset, ReplicaStreamParser.HELD_BYTES_MAX, records);
        receivedOffset = offset;
    }

    public void add(byte[] bytes, int index, int count) throws IOException {
        spool.add(bytes, index, count);
        receivedOffset += count;
    }

    /// {@return the offset after the last byte that was added} Only for the thread that adds.
    public long receivedOffset() {
        return receivedOffset;
    }

    /// {@return whether [#take] would wait}
    public boolean isEmpty() {
        return spool.isEmpty();
    }

    /// Waits for bytes. {@return the records that they complete, which may be none}
    public List<LogRecord> take() throws IOException, ProtocolViolation {
        parser.feed(Unpooled.wrappedBuffer(piece, 0, spool.take(piece)));
        List<LogRecord> complete = records.complete;
        records.complete = new ArrayList<>();
        return complete;
    }

    @Override
    public void close() throws IOException {
        parser.close();
        file.close();
    }

    private final class Records implements ReplicaStreamParser.Handler {
        private List<LogRecord> complete = new ArrayList<>();
        private List<List<byte[]>> commands = new ArrayList<>();
        private boolean transaction;

        @Override
        public void onCommand(ReplicatedCommand command) {
            List<byte[]> words = new ArrayList<>(command.argumentCount());
            for (int i = 0; i < command.argumentCount(); i++) {
                words.add(command.bytes(i));
            }
            commands.add(words);
        }

        @Override
        public void onTransactionStart() {
            transaction = true;
        }

        @Override
        public void onApplied(ByteBuf buffer, int index, int length) {
            complete.add(new LogRecord(commands, transaction, parser.appliedOffset()));
            commands = new ArrayList<>(1);
            transaction = false;
        }
    }
}
