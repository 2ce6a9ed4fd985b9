// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import static dev.dunlin.chaos.nemesis.NotInjectedException.require;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.DurabilityStatus;
import dev.dunlin.chaos.cluster.NodeLine;
import dev.dunlin.chaos.cluster.NodeProbe;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Faults that lossless mode must get through while they last, and not only once they are healed.
///
/// That can be demanded only of a cluster that nothing else disturbs. Beside other faults they still test its safety. Thread: the fault's own.
final class EnduranceFaults {
    /// For a failover, in node timeouts.
    private static final int FAILOVER_TIMEOUTS = 6;

    /// About three times as many stalls as get a replica dropped.
    private static final int STALLS_MAX = 20;

    /// A primary counts waits from 250 ms on, and may miss a tenth of a second at each end.
    private static final long COUNTED_STOP_MS = 450;

    private final FaultContext context;
    private final Cluster cluster;
    private final long lagMs;
    private final List<String> missed = new ArrayList<>();

    private EnduranceFaults(FaultContext context) {
        this.context = context;
        cluster = context.cluster;
        lagMs = context.nodeTimeoutMs() / 4;
        context.holdFor(0);
    }

    /// The two nodes belong to different shards, so that each shard keeps a copy.
    static Fault twoNodes(FaultContext context) {
        var faults = new EnduranceFaults(context);
        Cluster cluster = context.cluster;
        context.reserve(Reservations.ALL_NODES);
        require(cluster.nodes().stream().allMatch(ChaosNode::isRunning), "a node is not running");
        ChaosNode first = context.primary();
        context.shard = (context.shard + 1) % cluster.settings().primaries();
        List<ChaosNode> victims = List.of(first, context.victim());
        List<Fault> parts =
                context.isDurable()
                        ? List.of(ProcessFaults.kill(cluster, victims))
                        : victims.stream().map(ProcessFaults::pause).toList();
        return faults.during(
                victims,
                context.isDurable() ? "SIGKILL" : "SIGSTOP",
                parts,
                () -> {
                    boolean due =
                            faults.mayLoseANode()
                                    && victims.stream().allMatch(context.admin::hasSecondCopy)
                                    && faults.allVote();
                    return () -> {
                        List<ChaosNode> left =
                                cluster.nodes().stream()
                                        .filter(node -> !victims.contains(node))
                                        .toList();
                        faults.expect(
                                due,
                                "a shard does not serve without these two nodes",
                                faults.soon(() ->
                                        left.stream().filter(faults::serves).count()
                                                >= cluster.settings().primaries()));
                    };
                });
    }

    /// Each stop is too short for the primary to drop the replica at once.
    static Fault stutter(FaultContext context) {
        var faults = new EnduranceFaults(context);
        context.useAnyFreeShard();
        context.reserveShard();
        ChaosNode primary = context.primary();
        ChaosNode replica = context.replica();
        String id = context.admin.require(replica).id();
        return faults.during(
                List.of(replica),
                "SIGSTOP for most of the time",
                List.of(),
                () ->
                        () -> {
                            int stalls = 0;
                            for (int stop = 0;
                                    stop < STALLS_MAX && faults.waitsFor(primary, id);
                                    stop++) {
                                replica.pause();
                                try {
                                    Deadline.sleep(faults.lagMs / 5);
                                    stalls += faults.status(primary).uncommittedBytes() > 0 ? 1 : 0;
                                    Deadline.sleep(faults.lagMs * 3 / 5);
                                } finally {
                                    replica.resume();
                                }
                                Deadline.sleep(faults.lagMs / 10);
                            }
                            faults.expect(
                                    faults.mayLoseANode()
                                            && faults.lagMs * 4 / 5 >= COUNTED_STOP_MS,
                                    "commits still wait for it after " + stalls + " stalls",
                                    stalls < STALLS_MAX - 2);
                        });
    }

    /// As when storage that all machines share pauses. A failover would gain nothing.
    static Fault allDisks(FaultContext context) {
        var faults = new EnduranceFaults(context);
        context.reserve(Reservations.ALL_NODES);
        List<ChaosNode> nodes = context.cluster.nodes();
        require(nodes.stream().allMatch(ChaosNode::isRunning), "a node is not running");
        return faults.during(
                nodes,
                "the file systems are frozen",
                nodes.stream().map(DiskFaults::stall).toList(),
                () -> {
                    List<ChaosNode> primaries = nodes.stream().filter(faults::leads).toList();
                    return () -> {
                        Deadline.sleep(5 * context.nodeTimeoutMs() / 2);
                        faults.expect(
                                true,
                                "a primary has given up its shard",
                                primaries.stream().allMatch(faults::leads));
                    };
                });
    }

    static Fault primaryDisk(FaultContext context) {
        var faults = new EnduranceFaults(context);
        context.useAnyFreeShard();
        List<ChaosNode> members = context.reserveShard();
        ChaosNode primary = context.primary();
        return faults.during(
                List.of(primary),
                "the file system is frozen until a failover",
                List.of(DiskFaults.stall(primary)),
                () ->
                        () -> {
                            boolean replaced =
                                    Deadline.in(3 * context.nodeTimeoutMs())
                                            .retry(() ->
                                                    FaultContext.others(primary, members).stream()
                                                            .anyMatch(faults::leads));
                            faults.expect(
                                    true,
                                    "it has not learned that it was replaced",
                                    !replaced
                                            || faults.soon(() ->
                                                    context.admin
                                                            .myself(primary)
                                                            .filter(line -> !line.leads())
                                                            .isPresent()));
                        });
    }

    /// A node that is alone in its in-sync set has every acknowledged write on its disk, whatever `appendfsync` is.
    static Fault lastCopy(FaultContext context) {
        var faults = new EnduranceFaults(context);
        require(context.admin.isLossless(), "it needs lossless mode");
        context.useAnyFreeShard();
        List<ChaosNode> members = context.reserveShard();
        ChaosNode primary = context.primary();
        List<Fault> pauses =
                FaultContext.others(primary, members).stream().map(ProcessFaults::pause).toList();
        return faults.during(
                members,
                "pause the replicas, then cut the power of " + primary + " if it goes on alone",
                pauses,
                () ->
                        () -> {
                            if (Deadline.in(context.nodeTimeoutMs())
                                    .retry(() -> faults.status(primary).isAlone())) {
                                Deadline.sleep(faults.lagMs);
                                Fault cut = DiskFaults.powerCut(faults.cluster, List.of(primary));
                                cut.inject().run();
                                var _ = cut.heal().getAsBoolean();
                            }
                        });
    }

    /// @param before runs before the parts are injected, and returns what runs while they are in place
    private Fault during(
            List<ChaosNode> subject, String detail, List<Fault> parts, Supplier<Runnable> before) {
        Runnable inject =
                () -> {
                    BooleanSupplier undisturbed = context.nemesis.watchForOthers();
                    boolean settled =
                            cluster.nodes().stream()
                                    .allMatch(node -> status(node).problem(List.of()).isEmpty());
                    Runnable meanwhile = before.get();
                    parts.forEach(part -> part.inject().run());
                    meanwhile.run();
                    if (!settled || !undisturbed.getAsBoolean()) {
                        missed.clear();
                    }
                };
        return Fault.alwaysEffective(
                "endure",
                String.join(",", Fault.names(subject)),
                detail,
                inject,
                () -> {
                    parts.forEach(part -> {
                        var _ = part.heal().getAsBoolean();
                    });
                    if (!missed.isEmpty()) {
                        throw new NotHealedException(missed.getFirst());
                    }
                });
    }

    private void expect(boolean due, String problem, boolean met) {
        if (due && !met) {
            missed.add(problem);
        }
    }

    private boolean soon(BooleanSupplier condition) {
        return Deadline.in(FAILOVER_TIMEOUTS * context.nodeTimeoutMs()).retry(condition);
    }

    private boolean mayLoseANode() {
        return IntStream.range(0, cluster.settings().primaries())
                .allMatch(shard ->
                        cluster.members(shard).size() > cluster.settings().options().minCopies());
    }

    private boolean allVote() {
        try (NodeProbe probe = cluster.probe(cluster.nodes().getFirst())) {
            return probe.field("cluster_voters", "INFO", "cluster").equals(Optional.of("all"));
        }
    }

    private boolean waitsFor(ChaosNode primary, String id) {
        return !context.admin.isLossless() || status(primary).hasMember(id);
    }

    private boolean leads(ChaosNode node) {
        return context.admin.myself(node).filter(NodeLine::leads).isPresent();
    }

    private boolean serves(ChaosNode node) {
        return leads(node)
                && (!context.admin.isLossless() || status(node).problem(List.of()).isEmpty());
    }

    private DurabilityStatus status(ChaosNode node) {
        return context.admin.durability(node);
    }
}
