// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.configuration.UserCopy;
import dev.dunlin.backup.feed.ClusterWatch;
import dev.dunlin.backup.feed.NodeReport;
import dev.dunlin.backup.feed.PrimaryReports;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.standby.PairRules.RoleChange;
import dev.dunlin.backup.standby.PairRules.Side;
import dev.dunlin.backup.standby.SwitchoverAction.Wait;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.Ids;
import java.io.Closeable;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// `clusterctl standby switchover`: the own cluster becomes active, and the one of `--from` becomes its standby.
/// It carries out what [SwitchoverRules] decide.
///
/// Thread: the caller's.
public final class Switchover implements Closeable {
    /// @param active a primary of the cluster that is active at the end
    /// @param pauseMs for how long neither cluster has accepted all writes; -1 if that began in an earlier run
    /// @param warnings those of the plan
    public record Outcome(String active, long generation, long pauseMs, List<Advice> warnings) {}

    /// @param warnings in what the standby's durability is weaker
    public record Plan(PairStatus active, PairStatus standby, List<Advice> warnings) {}

    private final ClusterPair clusters;
    private final Consumer<Plan> approval;
    private final Progress progress;
    private final Consumer<Advice> stateNow;
    private final Resources open = new Resources();
    private final Map<Side, List<ShardLink>> links = new EnumMap<>(Side.class);
    private List<Advice> warnings = List.of();

    private Switchover(
            Servers own,
            Servers other,
            Consumer<Plan> approval,
            Progress progress,
            Consumer<Advice> stateNow) {
        this.clusters = open.add(new ClusterPair(own, other));
        this.approval = approval;
        this.progress = progress;
        this.stateNow = stateNow;
    }

    /// @param approval is asked before anything changes, and throws to prevent that
    /// @param stateNow is told what a failure would leave behind
    public static Outcome run(
            Servers own,
            Servers other,
            Consumer<Plan> approval,
            Progress progress,
            Consumer<Advice> stateNow)
            throws IOException {
        try (var switchover = new Switchover(own, other, approval, progress, stateNow)) {
            return switchover.drive(new SwitchoverRules(false, Ids.random(new SecureRandom())));
        }
    }

    /// Makes the old cluster active again, after a switchover that has ended before its promotion.
    public static Outcome undo(
            Servers own, Servers other, Progress progress, Consumer<Advice> stateNow)
            throws IOException {
        try (var switchover = new Switchover(own, other, _ -> {}, progress, stateNow)) {
            return switchover.drive(new SwitchoverRules(true, ""));
        }
    }

    private Outcome drive(SwitchoverRules rules) throws IOException {
        SwitchoverAction action = rules.first();
        while (true) {
            announce(rules.state());
            try {
                switch (action) {
                    case SwitchoverAction.Connect(List<Side> sides) -> connect(sides);
                    case SwitchoverAction.Read(List<Side> sides, long delayMs) ->
                            read(sides, delayMs);
                    case SwitchoverAction.Approve() -> approve();
                    case SwitchoverAction.CopyUsers() -> copyUsers();
                    case SwitchoverAction.Claim(String run, Wait until) ->
                            links(Side.OWN).getFirst().claim(run, until == Wait.DISK);
                    case SwitchoverAction.Change change ->
                            onEach(
                                    change.changes().getFirst().side(),
                                    shard -> change(shard, change));
                    case SwitchoverAction.Await(Side side) -> onEach(side, ShardLink::awaitDurable);
                    case SwitchoverAction.Finish finish -> {
                        return outcome(finish);
                    }
                    case SwitchoverAction.Fail(BackupException cause) -> throw cause;
                }
                action = rules.onDone(view(), nowMs());
            } catch (BackupException e) {
                if (action instanceof SwitchoverAction.Fail) {
                    throw e;
                }
                Parallel.giveWay();
                action = rules.onFailed(e, view(), nowMs());
            }
        }
    }

    private static long nowMs() {
        return Duration.ofNanos(System.nanoTime()).toMillis();
    }

    private void announce(SwitchoverRules.State state) {
        switch (state) {
            case FENCE_FIRST, DEMOTE ->
                    stateNow.accept(
                            Advice.of(
                                    "the old cluster may refuse writes;"
                                            + " the same command finishes the switchover, and --undo takes it back."
                                            + " If the standby is lost: ",
                                    clusterctl("standby promote").forOtherCluster()));
            case PROMOTE_FIRST ->
                    stateNow.accept(
                            Advice.of(
                                    "the old cluster refuses writes, and the standby may be promoted in part;"
                                            + " the same command finishes the switchover"));
            case UNDONE ->
                    stateNow.accept(
                            Advice.of(
                                    "the switchover is undone: the old cluster accepts writes again, and nothing is lost"));
            default -> {}
        }
        String phase =
                switch (state) {
                    case DEMOTE -> "demoting";
                    case CATCH_UP -> "catching up";
                    case PROMOTE_FIRST -> "promoting";
                    case REVERSE -> "reversing";
                    case FIND_OLD -> "undoing";
                    default -> progress.phase().name();
                };
        if (!phase.equals(progress.phase().name())) {
            progress.begin(phase, 0);
        }
    }

    private List<ShardLink> links(Side side) {
        return links.getOrDefault(side, List.of());
    }

    private PrimaryReports report(Side side) {
        return PrimaryReports.of(links(side).stream().map(ShardLink::report).toList(), null);
    }

    private SwitchoverView view() {
        return new SwitchoverView(report(Side.OWN), report(Side.OTHER));
    }

    private void connect(List<Side> sides) throws IOException {
        for (Side side : sides) {
            ClusterWatch cluster = clusters.at(side);
            links.put(
                    side, ShardLink.openAll(cluster.servers(), cluster.awaitWhole(progress), open));
        }
        ClusterPair.requireApart(report(Side.OWN), report(Side.OTHER));
    }

    private void read(List<Side> sides, long delayMs) throws IOException {
        Parallel.pause(Duration.ofMillis(delayMs));
        for (Side side : sides) {
            onEach(side, ShardLink::refresh);
        }
    }

    private void approve() throws IOException {
        warnings = DurabilitySettings.warnings(durability(Side.OTHER), durability(Side.OWN));
        approval.accept(
                new Plan(
                        PairStatus.of(report(Side.OTHER)),
                        PairStatus.of(report(Side.OWN)),
                        warnings));
    }

    private List<DurabilitySettings> durability(Side side) throws IOException {
        return ShardLink.each(
                links(side),
                shard -> DurabilitySettings.of(shard.report().feed().shape(), shard.link().info()));
    }

    private void copyUsers() throws IOException {
        Servers standby = clusters.at(Side.OWN).servers();
        standby.knownNodes(report(Side.OWN).addresses());
        UserCopy.runBesideFollowers(
                clusters.at(Side.OTHER).servers(),
                report(Side.OTHER).addresses(),
                standby,
                report(Side.OWN).addresses());
    }

    private static NodeReport change(ShardLink shard, SwitchoverAction.Change action)
            throws IOException {
        for (RoleChange change : action.changes()) {
            if (change.shard().address().equals(shard.report().address())) {
                shard.beginChange(
                        change.next(), change.position(), action.until() != Wait.REPLICAS);
                return action.until() == Wait.DEFERRED ? shard.report() : shard.awaitDurable();
            }
        }
        return shard.report();
    }

    /// Runs each request to its end, so that none is still under way when the switchover is undone.
    private void onEach(Side side, Parallel.Task<ShardLink, NodeReport> request)
            throws IOException {
        for (Optional<BackupException> failure :
                ShardLink.each(links(side), shard -> attempt(shard, request))) {
            if (failure.isPresent()) {
                throw failure.get();
            }
        }
        ShardLink.requireAllSlots(links(side));
    }

    private static Optional<BackupException> attempt(
            ShardLink shard, Parallel.Task<ShardLink, NodeReport> request) throws IOException {
        try {
            var _ = request.run(shard);
            return Optional.empty();
        } catch (BackupException e) {
            if (e.kind() == BackupException.Kind.LOST) {
                // A late reply must not count for the next request.
                shard.link().close();
            }
            return Optional.of(e);
        }
    }

    private Outcome outcome(SwitchoverAction.Finish finish) {
        if (!finish.changed()) {
            progress.note(
                    "note: this cluster is active already. To switch back, run the command on the other cluster");
        }
        NodeReport first = links(finish.active()).getFirst().report();
        return new Outcome(
                first.address().toString(),
                first.pairing().generation(),
                finish.pauseMs(),
                warnings);
    }

    @Override
    public void close() throws IOException {
        open.close();
    }
}
