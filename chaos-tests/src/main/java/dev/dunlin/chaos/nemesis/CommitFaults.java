// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import static dev.dunlin.chaos.nemesis.NotInjectedException.require;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.DurabilityStatus;
import dev.dunlin.chaos.cluster.Link;
import dev.dunlin.chaos.cluster.Network.Channel;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.history.Event;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Faults aimed at the time between a write and its commit. Each holds some members of a shard back, and then takes the others away.
///
/// The others stay away until the rest has taken over, or has had the time for it. If they returned sooner, their data would hide a loss.
/// No fault here destroys data: without `appendfsync always`, no process is killed. Thread: the fault's own.
final class CommitFaults {
    /// How members are taken away.
    private enum Removal {
        KILL,
        PAUSE,
        ISOLATE
    }

    private final FaultContext context;
    private final Cluster cluster;
    private final ChaosNode primary;
    private final List<ChaosNode> members;

    /// How long a primary waits for a member that makes no progress.
    private final long lagMs;

    /// The faults that are in place, the latest first.
    private final Deque<Fault> active = new ArrayDeque<>();

    private CommitFaults(FaultContext context) {
        this.context = context;
        cluster = context.cluster;
        context.useAnyFreeShard();
        members = context.reserveShard();
        require(members.size() > 1, "shard " + context.shard + " has no replica");
        require(
                Deadline.in(FaultContext.WAIT_MS)
                        .retry(() -> context.admin.hasSecondCopy(context.primary())),
                "no replica is in sync in shard " + context.shard);
        primary = context.primary();
        lagMs = context.nodeTimeoutMs() / 4;
        context.holdFor(0);
    }

    static Fault replicaLink(FaultContext context) {
        var shard = new CommitFaults(context);
        List<ChaosNode> held = shard.heldReplicas();
        return shard.pair(held, "the link", () -> shard.begin(shard.cutReplication(held)));
    }

    /// The replicas restart with what they had synced.
    static Fault replicaDisk(FaultContext context) {
        var shard = new CommitFaults(context);
        return shard.diskPair(shard.heldReplicas());
    }

    /// The replicas have the writes, but their acknowledgements do not arrive.
    static Fault primaryLink(FaultContext context) {
        var shard = new CommitFaults(context);
        List<ChaosNode> held = shard.primaryAndVoters();
        Set<Link> links =
                Grudge.deaf(List.of(shard.primary.name()), Fault.names(shard.allBut(held)));
        return shard.pair(held, "the link", () -> shard.begin(shard.drop(links, Channel.DATA)));
    }

    static Fault primaryDisk(FaultContext context) {
        var shard = new CommitFaults(context);
        return shard.diskPair(shard.primaryAndVoters());
    }

    /// The primary wants to drop its replicas while it still has its lease, but cannot reach the keepers.
    static Fault keepers(FaultContext context) {
        var shard = new CommitFaults(context);
        List<ChaosNode> replicas = shard.allBut(List.of(shard.primary));
        return shard.fault(
                shard.primary + " is cut off, and its replicas disconnect",
                () -> {
                    shard.begin(shard.isolate(List.of(shard.primary)));
                    shard.disconnectReplicas();
                    Deadline.sleep(shard.lagMs / 4);
                    shard.noteLoss(shard.uncommittedBytes());
                    Takeover.await(context, replicas);
                });
    }

    /// A replica that was cut off from all nodes does not know that it was dropped.
    static Fault dropped(FaultContext context) {
        var shard = new CommitFaults(context);
        List<ChaosNode> held = shard.heldReplicas();
        boolean unaware = context.random.nextBoolean() && !shard.cluster.settings().isOneShard();
        Removal removal = shard.removal();
        return shard.fault(
                "%s dropped, then %s".formatted(Fault.names(held), shard.describe(removal, held)),
                () -> {
                    shard.begin(shard.cutReplication(held));
                    Fault unawareness = shard.isolate(held);
                    if (unaware) {
                        shard.begin(unawareness);
                    }
                    shard.disconnectReplicas();
                    Deadline.sleep(2 * shard.lagMs);
                    shard.takeAway(shard.allBut(held), removal);
                    if (shard.active.remove(unawareness)) {
                        var _ = unawareness.heal().getAsBoolean();
                    }
                    Takeover.await(context, held);
                });
    }

    /// A replica that has disconnected is dropped at once, and may join again after [#lagMs]. Its link is cut at about that time.
    static Fault joining(FaultContext context) {
        var shard = new CommitFaults(context);
        List<ChaosNode> held = shard.heldReplicas();
        long joiningMs = shard.partOfLag(0.4, 1.4);
        return shard.pair(
                held,
                "the return",
                () -> {
                    shard.disconnectReplicas();
                    Deadline.sleep(joiningMs);
                    shard.begin(shard.cutReplication(held));
                });
    }

    /// The replicas get the first of two writes of a key. It needs no network faults.
    static Fault secondWrite(FaultContext context) {
        var shard = new CommitFaults(context);
        List<ChaosNode> held = shard.allBut(List.of(shard.primary));
        String tag = context.busyTagOf(shard.primary);
        Removal removal =
                context.random.nextBoolean() && context.isDurable() ? Removal.KILL : Removal.PAUSE;
        return shard.fault(
                "hold back the second write of a key, read it, then "
                        + shard.describe(removal, held),
                () -> {
                    try (var writes = new SecondWrite(context, shard.primary, held, tag)) {
                        writes.play(() -> shard.takeAway(List.of(shard.primary), removal));
                        Takeover.await(context, held);
                    }
                });
    }

    private Fault pair(List<ChaosNode> held, String what, Runnable holdBack) {
        Removal removal = removal();
        long windowMs = partOfLag(0.3, 0.6);
        return fault(
                "hold back %s of %s, then %s"
                        .formatted(what, Fault.names(held), describe(removal, held)),
                () -> {
                    holdBack.run();
                    Deadline.sleep(windowMs);
                    takeAway(allBut(held), removal);
                    Takeover.await(context, held);
                });
    }

    /// Only a power cut shows that a node has acknowledged a write which its disk did not have.
    private Fault diskPair(List<ChaosNode> held) {
        boolean durable = context.isDurable();
        Removal removal = durable ? Removal.KILL : Removal.PAUSE;
        List<ChaosNode> stalled = held.contains(primary) ? List.of(primary) : held;
        long windowMs = partOfLag(0.2, 0.5);
        return fault(
                "stall the disk of %s, then %s%s"
                        .formatted(
                                Fault.names(stalled),
                                describe(removal, held),
                                durable ? ", then cut the power of " + Fault.names(stalled) : ""),
                () -> {
                    List<Fault> stalls = stalled.stream().map(DiskFaults::stall).toList();
                    stalls.forEach(stall -> stall.inject().run());
                    Deadline.sleep(windowMs);
                    takeAway(allBut(held), removal);
                    if (durable) {
                        Fault cut = DiskFaults.powerCut(cluster, running(stalled));
                        cut.inject().run();
                        var _ = cut.heal().getAsBoolean();
                    }
                    for (Fault stall : stalls) {
                        var _ = stall.heal().getAsBoolean();
                    }
                    Takeover.await(context, held);
                });
    }

    private Fault fault(String detail, Runnable inject) {
        return new Fault(
                "commit", String.join(",", Fault.names(members)), detail, inject, this::heal);
    }

    private void begin(Fault fault) {
        fault.inject().run();
        active.push(fault);
    }

    /// Links are healed first, so that a node that starts is not cut off.
    private boolean heal() {
        boolean effective = false;
        while (!active.isEmpty()) {
            effective |= active.removeLast().heal().getAsBoolean();
        }
        return effective;
    }

    /// {@return all replicas, or one of them if the other shards can elect it}
    private List<ChaosNode> heldReplicas() {
        List<ChaosNode> replicas = allBut(List.of(primary));
        return cluster.settings().isOneShard() || context.random.nextBoolean()
                ? replicas
                : List.of(context.pick(replicas));
    }

    /// {@return the primary; in a cluster with one shard also the replicas that it needs for a majority}
    private List<ChaosNode> primaryAndVoters() {
        return cluster.settings().isOneShard()
                ? allBut(List.of(context.pick(allBut(List.of(primary)))))
                : List.of(primary);
    }

    private List<ChaosNode> allBut(List<ChaosNode> nodes) {
        return members.stream().filter(node -> !nodes.contains(node)).toList();
    }

    /// A node that has ended by itself is left alone, so that the run reports it.
    private static List<ChaosNode> running(List<ChaosNode> nodes) {
        return nodes.stream().filter(ChaosNode::isRunning).toList();
    }

    private long partOfLag(double from, double to) {
        return (long) (lagMs * context.random.nextDouble(from, to));
    }

    private Removal removal() {
        Removal removal = context.pick(List.of(Removal.values()));
        return removal == Removal.KILL && !context.isDurable() ? Removal.PAUSE : removal;
    }

    private String describe(Removal removal, List<ChaosNode> held) {
        return removal.name().toLowerCase(Locale.ROOT) + " " + Fault.names(allBut(held));
    }

    private Fault cutReplication(List<ChaosNode> replicas) {
        return drop(Grudge.isolate(List.of(primary.name()), Fault.names(replicas)), Channel.DATA);
    }

    /// Clients still reach these nodes.
    private Fault isolate(List<ChaosNode> nodes) {
        List<String> rest = new ArrayList<>(Fault.names(cluster.nodes()));
        rest.removeAll(Fault.names(nodes));
        return drop(Grudge.isolate(Fault.names(nodes), rest), Channel.ALL);
    }

    private Fault drop(Set<Link> links, Channel channel) {
        return NetworkFaults.drop(cluster, links, channel);
    }

    private void disconnectReplicas() {
        context.admin.invoke(primary, "CLIENT", "KILL", "TYPE", "replica");
    }

    private void takeAway(List<ChaosNode> nodes, Removal removal) {
        long uncommitted = uncommittedBytes();
        switch (removal) {
            case KILL -> begin(ProcessFaults.kill(cluster, running(nodes)));
            case PAUSE -> running(nodes).forEach(node -> begin(ProcessFaults.pause(node)));
            case ISOLATE -> begin(isolate(nodes));
        }
        noteLoss(uncommitted);
    }

    /// {@return how much of the primary's log waits for another member; 0 if it does not answer at once}
    private long uncommittedBytes() {
        if (!context.admin.isLossless()) {
            return 0;
        }
        try (NodeProbe probe = cluster.probe(primary, Duration.ofMillis(lagMs / 3))) {
            DurabilityStatus status = probe.durability();
            return status.memberCount() > 1 ? status.uncommittedBytes() : 0;
        }
    }

    private void noteLoss(long uncommittedBytes) {
        if (uncommittedBytes > 0) {
            context.nemesis.observe(
                    Event.MEMBER_LOST, primary.name(), Long.toString(uncommittedBytes));
        }
    }
}
