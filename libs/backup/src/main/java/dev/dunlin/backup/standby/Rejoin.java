// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import dev.dunlin.backup.Backup;
import dev.dunlin.backup.feed.ClusterReport;
import dev.dunlin.backup.feed.ClusterWatch;
import dev.dunlin.backup.feed.FeedRules;
import dev.dunlin.backup.feed.Follower;
import dev.dunlin.backup.feed.NodeReport;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Notices;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.store.Store;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.StandbyPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// `clusterctl standby rejoin`: after a forced promotion, the old cluster is saved and then becomes the standby of the new one.
///
/// Thread: the caller's.
public final class Rejoin {
    static final String UNSHIPPED = "unshipped.aof";

    private static final Duration SILENCE_MAX = Duration.ofSeconds(30);

    /// @param unshipped the address of the file with the writes that the active cluster has not got
    /// @param unknownSlots those whose unshipped writes are only in the backup, because the log no longer has them
    public record Outcome(
            Backup.Made backup, String unshipped, long commands, String unknownSlots) {}

    private final ClusterPair clusters;
    private final Store store;
    private final Path scratch;
    private final Progress progress;

    private Rejoin(ClusterPair clusters, Store store, Path scratch, Progress progress) {
        this.clusters = clusters;
        this.store = store;
        this.scratch = scratch;
        this.progress = progress;
    }

    /// @param approval throws to prevent it
    /// @param stateNow is told what a failure would leave behind
    public static Outcome run(
            Servers own,
            Servers active,
            Store store,
            Path scratch,
            Runnable approval,
            Progress progress,
            Consumer<String> stateNow)
            throws IOException {
        try (var clusters = new ClusterPair(own, active)) {
            return new Rejoin(clusters, store, scratch, progress).run(own, approval, stateNow);
        }
    }

    private Outcome run(Servers servers, Runnable approval, Consumer<String> stateNow)
            throws IOException {
        ClusterWatch own = clusters.at(PairRules.Side.OWN);
        ClusterReport old = own.awaitWhole(progress);
        ClusterReport active = clusters.at(PairRules.Side.OTHER).awaitWhole(progress);
        ClusterPair.requireApart(old, active);
        Pairing next = requireReplaced(old, active);
        approval.run();
        stateNow.accept("this cluster refuses writes, and has all its data");
        try (var open = new Resources()) {
            List<ShardLink> shards = ShardLink.openAll(own.servers(), old, open);
            List<NodeReport> ends =
                    ShardLink.each(
                            shards,
                            shard ->
                                    shard.change(
                                            next.as(Pairing.Role.DEMOTED), StandbyPosition.NONE));
            Backup.Made backup = Backup.take(servers, store, false, progress);
            backup.stored().verify(progress);
            Outcome outcome = export(backup, active, ends);
            stateNow.accept(
                    "the data of this cluster is saved in "
                            + backup.stored().address()
                            + ", and some of its shards may be a standby; clusterctl standby follow finishes that");
            clusters.apply(
                    own.awaitWhole(progress).owners().stream()
                            .map(shard -> PairRules.toStandby(PairRules.Side.OWN, shard, next))
                            .toList());
            return outcome;
        }
    }

    /// {@return the role that the old cluster gets}
    private static Pairing requireReplaced(ClusterReport old, ClusterReport active)
            throws BackupException {
        Pairing mine = PairRules.roleOf(old);
        Pairing theirs = PairRules.roleOf(active);
        if (mine.role() == Pairing.Role.STANDBY) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "this cluster is a standby already",
                    "clusterctl standby follow --from HOST:PORT");
        }
        if (!mine.id().equals(theirs.id())
                || theirs.role() != Pairing.Role.ACTIVE
                || theirs.generation() < mine.generation()) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the cluster of --from has not replaced this one",
                    "run rejoin on the old cluster, and name the promoted one with --from; clusterctl standby status shows both");
        }
        PairRules.requireFit(old, active);
        return theirs.as(Pairing.Role.STANDBY);
    }

    /// Follows the old cluster from where the active one had stopped, up to the end of its logs.
    private Outcome export(Backup.Made backup, ClusterReport active, List<NodeReport> ends)
            throws IOException {
        progress.begin("saving the unshipped writes", 0);
        FeedRules rules = active.rules();
        String path = backup.stored().name() + "/" + UNSHIPPED;
        try (Store.Upload file = store.write(path)) {
            var sink = new UnshippedWrites(file);
            try (var follower =
                    new Follower(
                            clusters.at(PairRules.Side.OWN),
                            rules,
                            sink,
                            scratch,
                            new Notices(new Progress(_ -> {})))) {
                follow(follower, rules, sink, ends);
            }
            file.commit();
            return new Outcome(
                    backup, store.address(path), sink.commands(), sink.unknown().toString());
        }
    }

    private static void follow(
            Follower follower, FeedRules rules, UnshippedWrites sink, List<NodeReport> ends)
            throws IOException {
        long commands = 0;
        long progressNs = System.nanoTime();
        while (!rules.cursors(SlotSet.ALL).stream()
                .allMatch(cursor -> ends.stream().allMatch(end -> cursor.hasAllOf(end.feed())))) {
            follower.advance();
            progressNs = sink.commands() == commands ? progressNs : System.nanoTime();
            commands = sink.commands();
            if (System.nanoTime() - progressNs > SILENCE_MAX.toNanos()) {
                throw Servers.unsettled("the logs of this cluster cannot be read to their end");
            }
        }
    }
}
