// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.replay;

import static java.util.Objects.requireNonNull;

import dev.dunlin.backup.load.model.OmissionKind;
import dev.dunlin.backup.load.write.Pipelines;
import dev.dunlin.backup.log.LogRecord;
import dev.dunlin.backup.log.ReceivedLog;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.BlockInput;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.run.ScratchFile;
import dev.dunlin.backup.server.LogLink;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.backup.server.ShardSnapshots;
import dev.dunlin.backup.server.Snapshot;
import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.formats.rdb.RdbFormatException;
import dev.dunlin.formats.replication.ProtocolViolation;
import dev.dunlin.formats.replication.RedisJsonMark;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/// The data of one running primary. Its snapshot is kept on disk, so that it can be checked first
/// and the source is done with it early.
///
/// Thread: [#receiveWrites], [#acknowledge] and [#follow] each have one, and end only by an
/// exception.
public final class ServerInput implements Input {

    private static final Duration ACK_PERIOD = Duration.ofMillis(100);
    private static final long NOT_LOADED = -1;

    private final Snapshot snapshot;
    private final ScratchFile file;
    private final ReceivedLog log;

    /// From which offsets on the log comes from Redis, or not. In a mixed cluster, a failover can change that.
    private final NavigableMap<Long, Boolean> ofRedis = new ConcurrentSkipListMap<>();

    private volatile LogLink writes;
    private volatile Shard shard;
    private long bytes;
    private volatile long applied = NOT_LOADED;

    private boolean hasJsonWrites;

    private ServerInput(Snapshot snapshot, Path scratch, Resources open) throws IOException {
        this.snapshot = snapshot;
        this.file = open.add(new ScratchFile(scratch));
        this.log = open.add(new ReceivedLog(snapshot.position().offset(), scratch));
        this.writes = snapshot.writes();
        this.shard = snapshot.shard();
        open.add(() -> writes.close());
    }

    /// {@return an input for each shard, without its later writes}
    public static List<ServerInput> download(
            Servers source, Path scratch, Resources open, Progress progress) throws IOException {
        try (var cluster = ShardSnapshots.take(source, ShardSnapshots.Content.DATA, progress)) {
            return download(cluster, scratch, open, progress, _ -> {});
        }
    }

    /// {@return an input for each shard, once its snapshot is on disk}
    ///
    /// @param then gets each input as soon as it has its snapshot
    public static List<ServerInput> download(
            ShardSnapshots cluster,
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

    /// Makes [#receiveWrites] reconnect if the shard has another primary now.
    public void requirePrimary(Shard present) {
        if (!present.equals(shard)) {
            writes.close();
        }
    }

    public boolean isLoaded() {
        return applied != NOT_LOADED;
    }

    /// {@return the offset of the replication stream up to which the target has everything}
    public long applied() {
        return applied;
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

    /// After a lost connection or a failover, it continues where the stream has ended.
    public void receiveWrites(Servers source, Progress progress) throws IOException {
        while (true) {
            ofRedis.put(log.receivedOffset(), writes.isOfRedis());
            try {
                // A primary whose clients are paused sends no pings.
                writes.copy(log::add, Duration.ZERO);
            } catch (BackupException e) {
                requireLost(e);
                writes.close();
                writes = source.withRetries(progress, () -> resume(source));
                progress.note("the slots " + slots() + " continue from " + name());
            }
        }
    }

    private LogLink resume(Servers source) throws IOException {
        shard = primaryIn(source.shards());
        return LogLink.resume(
                source.connect(shard.address()),
                new LogPosition(writes.history(), log.receivedOffset()),
                false);
    }

    /// {@return the shard with the slots of this input}
    public Shard primaryIn(List<Shard> shards) throws BackupException {
        return shards.stream()
                .filter(each -> each.slots().equals(slots()))
                .findAny()
                .orElseThrow(() ->
                        new BackupException(
                                BackupException.Kind.PRECONDITION,
                                "slots have moved in the cluster of " + name(),
                                "import again when no slot migration is running"));
    }

    private static void requireLost(BackupException failure) throws IOException {
        Parallel.giveWay();
        if (failure.kind() != BackupException.Kind.LOST) {
            throw failure;
        }
    }

    public void acknowledge() throws IOException {
        while (true) {
            try {
                writes.acknowledge(Math.max(0, applied));
            } catch (BackupException e) {
                // The thread that receives reconnects.
                requireLost(e);
            }
            Parallel.pause(ACK_PERIOD);
        }
    }

    /// Writes the snapshot to the target, and then whatever arrives.
    public void follow(Pass pass, Progress.Phase phase, Progress progress) throws IOException {
        try (var out = new Pipelines(pass.target())) {
            var replay = new Replay(pass, this, out);
            read(replay, phase);
            file.close();
            long sent = snapshot.position().offset();
            while (true) {
                out.drain();
                applied = sent;
                for (LogRecord record : log.take()) {
                    if (requireNonNull(ofRedis.lowerEntry(record.endOffset())).getValue()) {
                        markJson(record, pass, progress);
                    }
                    replay.log().accept(record);
                    sent = record.endOffset();
                }
            }
        } catch (ProtocolViolation e) {
            throw snapshot.unreadable(e);
        }
    }

    /// The import may run for hours, so the user learns at once what its end will say.
    private void markJson(LogRecord record, Pass pass, Progress progress) {
        for (List<byte[]> command : record.commands()) {
            if (RedisJsonMark.put(command) && !hasJsonWrites) {
                hasJsonWrites = true;
                pass.tally().losses().add(OmissionKind.JSON_RESULTS, name());
                progress.note(
                        "warning: "
                                + name()
                                + " has sent JSON writes, which can have other results here, so the copy is inexact without --accept "
                                + OmissionKind.JSON_RESULTS
                                + "; --scan copies the finished documents instead");
            }
        }
    }
}
