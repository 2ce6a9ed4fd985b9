// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

import dev.dunlin.backup.run.BlockInput;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.run.ScratchFile;
import dev.dunlin.backup.server.ClusterSnapshot;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.backup.server.Snapshot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.formats.rdb.RdbFormatException;
import dev.dunlin.formats.replication.ProtocolViolation;
import dev.dunlin.formats.replication.ReplicaStreamParser;
import dev.dunlin.formats.replication.ReplicatedCommand;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// The data of one running primary. Its snapshot is kept on disk, so that it can be checked first
/// and the source is done with it early.
///
/// Thread: [#receiveWrites], [#acknowledge] and [#follow] each have one, and end only by an
/// exception.
final class ServerInput implements Input {
    private static final long SPOOL_BYTES = 16L << 30;
    private static final int BATCH_BYTES = 256 << 10;
    private static final Duration ACK_PERIOD = Duration.ofMillis(100);
    private static final long NOT_LOADED = -1;

    private final Snapshot snapshot;
    private final ScratchFile file;
    private final Spool spool;
    private long bytes;
    private volatile long applied = NOT_LOADED;

    private ServerInput(Snapshot snapshot, Path scratch, Resources open) throws IOException {
        this.snapshot = snapshot;
        this.file = open.add(new ScratchFile(scratch));
        this.spool = new Spool(open.add(new ScratchFile(scratch)), SPOOL_BYTES);
    }

    /// {@return an input for each shard, once its snapshot is on disk}
    ///
    /// @param then gets each input as soon as it has its snapshot
    static List<ServerInput> download(
            ClusterSnapshot cluster,
            Path scratch,
            Resources open,
            Progress progress,
            Consumer<ServerInput> then)
            throws IOException {
        var phase = progress.begin("fetching", cluster.keys());
        return Parallel.map(
                cluster.snapshots(),
                cluster.snapshots().size(),
                snapshot -> {
                    var input = new ServerInput(snapshot, scratch, open);
                    input.download(phase);
                    then.accept(input);
                    return input;
                });
    }

    /// [Replay] decides whether a newer version is accepted.
    private void download(Progress.Phase phase) throws IOException {
        snapshot.copy(
                (piece, index, count) -> {
                    file.write(bytes, piece, index, count);
                    bytes += count;
                },
                phase,
                true);
    }

    Shard shard() {
        return snapshot.shard();
    }

    boolean isLoaded() {
        return applied != NOT_LOADED;
    }

    /// {@return the offset of the replication stream up to which the target has everything}
    long applied() {
        return applied;
    }

    @Override
    public String name() {
        return shard().address().toString();
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public SlotSet slots() {
        return shard().slots();
    }

    @Override
    public void read(Replay replay, Progress.Phase phase) throws IOException {
        try {
            replay.snapshot(
                    BlockInput.tapped(file.read(0, bytes), (_, _, count) -> phase.addBytes(count)),
                    bytes,
                    true);
        } catch (RdbFormatException e) {
            throw snapshot.unreadable(e);
        }
    }

    void receiveWrites() throws IOException {
        snapshot.copyWrites(spool::add);
    }

    void acknowledge() throws IOException {
        while (true) {
            snapshot.acknowledge(Math.max(0, applied));
            Parallel.pause(ACK_PERIOD);
        }
    }

    /// Writes the snapshot to the target, and then whatever arrives.
    void follow(Pass pass, Progress.Phase phase) throws IOException {
        var batch = new Batch();
        try (var out = new Pipelines(pass.target());
                var parser =
                        new ReplicaStreamParser(
                                snapshot.offset(), ReplicaStreamParser.HELD_BYTES_MAX, batch)) {
            var replay = new Replay(pass, this, out);
            read(replay, phase);
            file.close();
            byte[] piece = new byte[BATCH_BYTES];
            while (true) {
                out.drain();
                applied = parser.appliedOffset();
                parser.feed(Unpooled.wrappedBuffer(piece, 0, spool.take(piece)));
                while (!batch.steps.isEmpty()) {
                    batch.steps.remove().run(replay.log());
                }
            }
        } catch (ProtocolViolation e) {
            throw snapshot.unreadable(e);
        }
    }

    /// The commands that one piece of the stream completes.
    private static final class Batch implements ReplicaStreamParser.Handler {
        private interface Step {
            void run(LogReplay log) throws IOException;
        }

        final Queue<Step> steps = new ArrayDeque<>();

        @Override
        public void onCommand(ReplicatedCommand command) {
            List<byte[]> words =
                    IntStream.range(0, command.argumentCount()).mapToObj(command::bytes).toList();
            steps.add(log -> log.accept(words));
        }

        @Override
        public void onTransactionStart() {
            steps.add(LogReplay::beginTransaction);
        }

        @Override
        public void onTransactionEnd() {
            steps.add(LogReplay::endTransaction);
        }

        @Override
        public void onApplied(ByteBuf buffer, int index, int length) {}
    }
}
