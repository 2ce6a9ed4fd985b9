// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.replay;

import dev.dunlin.backup.run.BlockInput;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.ScratchFile;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.backup.server.Snapshot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.formats.rdb.PayloadFile;
import dev.dunlin.formats.rdb.RdbFormatException;
import dev.dunlin.formats.rdb.RdbReader;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;

/// Keys that were read from one primary with DUMP. They are kept on disk as an RDB file, so that they can be checked first.
///
/// Thread: one at a time.
public final class PayloadSpool implements Input, Closeable {
    /// Writes the content.
    @FunctionalInterface
    public interface Filler<T> {
        T fill(PayloadFile rdb) throws IOException;
    }

    private final Shard shard;
    private final ScratchFile file;
    private long bytes;

    public PayloadSpool(Shard shard, Path scratch) throws IOException {
        this.shard = shard;
        this.file = new ScratchFile(scratch);
    }

    /// Replaces the content. {@return the result of `filler`}
    public <T> T fill(Filler<T> filler) throws IOException {
        bytes = RdbReader.MAGIC_BYTES;
        var rdb = new PayloadFile(new BufferedOutputStream(new Appender()));
        T result = filler.fill(rdb);
        rdb.end();
        file.write(0, rdb.header(), 0, RdbReader.MAGIC_BYTES);
        return result;
    }

    @Override
    public String name() {
        return shard.address().toString();
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public SlotSet slots() {
        return shard.slots();
    }

    @Override
    public boolean repeatsKeys() {
        return true;
    }

    @Override
    public void read(Replay replay, Progress.Phase phase) throws IOException {
        read(replay, (_, _, count) -> phase.addBytes(count));
    }

    public void read(Replay replay, BlockInput.Tap tap) throws IOException {
        try {
            replay.snapshot(BlockInput.tapped(file.read(0, bytes), tap), bytes, false);
        } catch (RdbFormatException e) {
            throw Snapshot.unreadable(shard, e);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    private final class Appender extends OutputStream {
        @Override
        public void write(byte[] piece, int index, int count) throws IOException {
            file.write(bytes, piece, index, count);
            bytes += count;
        }

        @Override
        public void write(int one) throws IOException {
            write(new byte[] {(byte) one}, 0, 1);
        }
    }
}
