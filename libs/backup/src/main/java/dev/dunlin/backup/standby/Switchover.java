// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import dev.dunlin.backup.feed.ClusterReport;
import dev.dunlin.backup.feed.ClusterWatch;
import dev.dunlin.backup.feed.Cursor;
import dev.dunlin.backup.feed.NodeReport;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.feed.FeedReport;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.StandbyPosition;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// `clusterctl standby switchover`: the own cluster becomes active, and the one of `--from` becomes its standby. No write is lost.
///
/// 1. Every active shard is demoted, also on its replicas and its disk.
/// 2. The standby and its replicas get the rest of the logs.
/// 3. The standby is promoted, the shard of slot 0 first. That decides: before it the switchover can be undone, after it only finished.
/// 4. The old cluster becomes a standby that has everything.
///
/// The roles in the shards are the only record, so running the command again finishes it from any machine, and never switches back.
///
/// Thread: the caller's.
public final class Switchover {
    private static final Duration POLL_PERIOD = Duration.ofMillis(5);

    /// How long writes may be refused before the switchover is undone.
    private static final Duration CATCH_UP_TIME_MAX = Duration.ofSeconds(5);

    private static final long LAG_MS_MAX = 2000;

    /// @param active a primary of the cluster that is active at the end
    /// @param pauseMs for how long neither cluster has accepted all writes; -1 if that began in an earlier run
    public record Outcome(String active, long generation, long pauseMs) {}

    /// Is asked before anything changes, and throws to prevent that.
    @FunctionalInterface
    public interface Approval {
        void require(PairStatus active, PairStatus standby);
    }

    private final ClusterPair clusters;
    private final Progress progress;
    private final Consumer<String> stateNow;

    private final List<ShardLink> old;
    private final List<ShardLink> standby;

    /// That of the old cluster while it is demoted.
    private final Pairing demoted;

    private Switchover(
            ClusterPair clusters, Resources open, Progress progress, Consumer<String> stateNow)
            throws IOException {
        this.clusters = clusters;
        this.progress = progress;
        this.stateNow = stateNow;
        ClusterReport own = clusters.at(PairRules.Side.OWN).awaitWhole(progress);
        ClusterReport other = clusters.at(PairRules.Side.OTHER).awaitWhole(progress);
        ClusterPair.requireApart(own, other);
        requirePair(own, other);
        old = ShardLink.openAll(clusters.at(PairRules.Side.OTHER).servers(), other, open);
        standby = ShardLink.openAll(clusters.at(PairRules.Side.OWN).servers(), own, open);
        demoted =
                old.stream()
                        .map(shard -> shard.report().pairing())
                        .min(Comparator.comparingLong(Pairing::generation))
                        .orElseThrow()
                        .as(Pairing.Role.DEMOTED);
    }

    /// @param stateNow is told what a failure would leave behind
    public static Outcome run(
            Servers own,
            Servers other,
            Approval approval,
            Progress progress,
            Consumer<String> stateNow)
            throws IOException {
        try (var clusters = new ClusterPair(own, other);
                var open = new Resources()) {
            return new Switchover(clusters, open, progress, stateNow).run(approval);
        }
    }

    /// Makes the old cluster active again, after a switchover that has ended before its promotion.
    public static Outcome undo(
            Servers own, Servers other, Progress progress, Consumer<String> stateNow)
            throws IOException {
        try (var clusters = new ClusterPair(own, other);
                var open = new Resources()) {
            var switchover = new Switchover(clusters, open, progress, stateNow);
            if (!has(switchover.old, Pairing.Role.DEMOTED)
                    || has(switchover.standby, Pairing.Role.ACTIVE)) {
                throw new BackupException(
                        BackupException.Kind.PRECONDITION,
                        "no switchover is waiting for its promotion",
                        "clusterctl standby status; a switchover that has promoted can only be finished");
            }
            return switchover.resumeOld(switchover.fenceStandby());
        }
    }

    private static void requirePair(ClusterReport own, ClusterReport other) throws BackupException {
        Pairing mine = PairRules.roleOf(own);
        if (mine.equals(Pairing.NONE) || !mine.id().equals(PairRules.roleOf(other).id())) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the two clusters are not a pair",
                    "clusterctl standby follow --from HOST:PORT");
        }
        if (has(own, Pairing.Role.DEMOTED)) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "this cluster is demoted",
                    "after a forced promotion: clusterctl standby rejoin; to finish or undo a switchover, run this command on the other cluster");
        }
    }

    private static boolean has(ClusterReport cluster, Pairing.Role role) {
        return cluster.owners().stream().anyMatch(shard -> shard.pairing().role() == role);
    }

    private static boolean has(List<ShardLink> shards, Pairing.Role role) {
        return has(reportOf(shards), role);
    }

    private static ClusterReport reportOf(List<ShardLink> shards) {
        return ClusterReport.of(shards.stream().map(ShardLink::report).toList(), null);
    }

    private Outcome run(Approval approval) throws IOException {
        if (!has(standby, Pairing.Role.STANDBY)
                && !has(old, Pairing.Role.ACTIVE)
                && !has(old, Pairing.Role.DEMOTED)) {
            progress.note(
                    "note: this cluster is active already. To switch back, run the command on the other cluster");
            return outcome(standby, -1);
        }
        Pairing promoted = demoted.next(Pairing.Role.ACTIVE, false);
        boolean begun = has(old, Pairing.Role.DEMOTED);
        boolean decided = has(standby, Pairing.Role.ACTIVE);
        requireRoles(decided ? promoted : demoted.as(Pairing.Role.STANDBY));
        approval.require(PairStatus.of(reportOf(old)), PairStatus.of(reportOf(standby)));
        if (!begun) {
            var _ = clusters.copyUsers(PairRules.Side.OWN);
            requireReady();
        }
        long beganNs = System.nanoTime();
        if (!decided) {
            catchUpOrUndo(begun);
        }
        stateNow.accept(
                "the old cluster refuses writes, and the standby may be promoted in part; the same command finishes the switchover");
        progress.begin("promoting", 0);
        var _ = standby.getFirst().beginChange(promoted, StandbyPosition.NONE);
        var _ =
                ShardLink.each(
                        standby.subList(1, standby.size()),
                        shard -> shard.beginChange(promoted, StandbyPosition.NONE));
        long pauseMs = begun ? -1 : Duration.ofNanos(System.nanoTime() - beganNs).toMillis();
        var _ = ShardLink.each(standby, ShardLink::awaitDurable);
        ShardLink.requireAllSlots(standby);
        progress.begin("reversing", 0);
        Pairing following = promoted.as(Pairing.Role.STANDBY);
        var _ =
                ShardLink.each(
                        old,
                        shard ->
                                shard.change(
                                        following,
                                        PairRules.toStandby(
                                                        PairRules.Side.OTHER,
                                                        shard.refresh(),
                                                        following)
                                                .position()));
        return outcome(standby, pauseMs);
    }

    private static Outcome outcome(List<ShardLink> active, long pauseMs) {
        NodeReport first = active.getFirst().report();
        return new Outcome(first.address().toString(), first.pairing().generation(), pauseMs);
    }

    private void requireRoles(Pairing ofStandby) throws BackupException {
        Pairing now = PairRules.roleOf(reportOf(standby));
        if (now.role() == ofStandby.role()
                && now.generation() == ofStandby.generation()
                && !(now.forced() && now.role() == Pairing.Role.ACTIVE)) {
            return;
        }
        throw now.role() == Pairing.Role.ACTIVE
                ? new BackupException(
                        BackupException.Kind.PRECONDITION,
                        "one cluster has stepped down, and does not follow the other",
                        "clusterctl standby rejoin on that cluster")
                : new BackupException(
                        BackupException.Kind.PRECONDITION,
                        "the clusters are in different generations: a switchover has not been undone to its end",
                        "clusterctl standby switchover --undo");
    }

    private void requireReady() throws IOException {
        List<ShardLink> all = Stream.concat(old.stream(), standby.stream()).toList();
        for (NodeReport shard : ShardLink.each(all, ShardLink::refresh)) {
            FeedReport.Shape shape = shard.feed().shape();
            if (shape.migrating()) {
                throw Servers.unsettled(shard.address() + " is migrating slots");
            }
            if (!shape.lossless() && shape.replicasOnline() < shape.replicas()) {
                throw new BackupException(
                        BackupException.Kind.PRECONDITION,
                        "a replica of "
                                + shard.address()
                                + " is not in sync, and could be elected with the old role",
                        "start it, or remove it with clusterctl remove-node");
            }
        }
        PairStatus status = PairStatus.of(reportOf(standby));
        if (!status.uniform()
                || !PairRules.isUniform(reportOf(old))
                || status.incompleteSlots() > 0
                || status.lagMs() > LAG_MS_MAX) {
            throw new BackupException(
                    BackupException.Kind.PRECONDITION,
                    "the standby is not in sync: " + status.summary(),
                    "check that clusterctl standby follow runs, and read its warnings");
        }
        // It changes nothing, but fails for a user who could demote these shards and not undo that.
        var _ =
                ShardLink.each(
                        old, shard -> shard.change(shard.report().pairing(), StandbyPosition.NONE));
    }

    /// @param begun whether an earlier run has demoted a shard
    private void catchUpOrUndo(boolean begun) throws IOException {
        stateNow.accept(
                "the old cluster may refuse writes; the same command finishes the switchover, and --undo takes it back");
        progress.begin("demoting", 0);
        try {
            // All at once, and each to its end, so that none is still under way when this is
            // undone.
            List<Optional<IOException>> failures = ShardLink.each(old, this::demote);
            for (Optional<IOException> failure : failures) {
                if (failure.isPresent()) {
                    throw failure.get();
                }
            }
            ShardLink.requireAllSlots(old);
            awaitCaughtUp();
            var _ = ShardLink.each(old, ShardLink::awaitDurable);
            var _ = ShardLink.each(standby, ShardLink::awaitReplicas);
        } catch (BackupException e) {
            if (!begun) {
                undoAfter(e);
            }
            throw e;
        }
    }

    private Optional<IOException> demote(ShardLink shard) {
        try {
            var _ = shard.beginChange(demoted, StandbyPosition.NONE);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e);
        }
    }

    private void awaitCaughtUp() throws IOException {
        progress.begin("catching up", 0);
        long beganNs = System.nanoTime();
        while (ShardLink.each(standby, this::hasEverything).contains(false)) {
            if (System.nanoTime() - beganNs > CATCH_UP_TIME_MAX.toNanos()) {
                throw new BackupException(
                        BackupException.Kind.FAILED,
                        "the standby has not got the last writes within "
                                + CATCH_UP_TIME_MAX.toSeconds()
                                + " s",
                        "check that clusterctl standby follow runs, and read its warnings");
            }
            Parallel.pause(POLL_PERIOD);
        }
        ShardLink.requireAllSlots(standby);
    }

    private boolean hasEverything(ShardLink shard) throws IOException {
        NodeReport report = shard.refresh();
        List<Cursor> cursors = report.cursors();
        return report.feed().position().incomplete(report.state().owned()).isEmpty()
                && cursors.stream()
                        .allMatch(cursor ->
                                old.stream()
                                        .allMatch(
                                                source -> cursor.hasAllOf(source.report().feed())));
    }

    // ---- Undo ----

    /// This run has promoted nothing. So the old cluster resumes even if the standby cannot be reached.
    private void undoAfter(BackupException cause) {
        try {
            Pairing active = demoted.as(Pairing.Role.ACTIVE);
            try {
                active = fenceStandby();
            } catch (BackupException e) {
                if (!e.mayPass() || has(standby, Pairing.Role.ACTIVE)) {
                    throw e;
                }
            }
            var _ = resumeOld(active);
            stateNow.accept(
                    "the switchover is undone: the old cluster accepts writes again, and nothing is lost");
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }

    /// Begins a generation in which no promotion of the last one can succeed. {@return the role of the old cluster in it}
    private Pairing fenceStandby() throws IOException {
        Pairing next = demoted.next(Pairing.Role.STANDBY, false);
        for (ShardLink shard : standby) {
            if (shard.refresh().pairing().role() != Pairing.Role.STANDBY) {
                throw new BackupException(
                        BackupException.Kind.PRECONDITION,
                        "the standby has been promoted",
                        "clusterctl standby switchover");
            }
            var _ = shard.beginChange(next, StandbyPosition.NONE);
        }
        var _ = ShardLink.each(standby, ShardLink::awaitDurable);
        return next.as(Pairing.Role.ACTIVE);
    }

    /// It takes new connections, because a primary may have been replaced.
    private Outcome resumeOld(Pairing active) throws IOException {
        ClusterWatch cluster = clusters.at(PairRules.Side.OTHER);
        try (var open = new Resources()) {
            List<ShardLink> shards =
                    ShardLink.openAll(cluster.servers(), cluster.awaitWhole(progress), open);
            var _ = ShardLink.each(shards, shard -> shard.change(active, StandbyPosition.NONE));
            return outcome(shards, -1);
        }
    }
}
