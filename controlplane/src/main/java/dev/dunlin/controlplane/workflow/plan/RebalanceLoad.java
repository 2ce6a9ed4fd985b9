// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.NodeMemory;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.controlplane.load.Metric;
import dev.dunlin.controlplane.load.ShardUsage;
import dev.dunlin.controlplane.load.Usage;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.planner.LoadPlanner;
import dev.dunlin.controlplane.planner.PlannedMigration;
import dev.dunlin.controlplane.planner.ShardSlots;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/// Gives each primary its share of a measured load.
public final class RebalanceLoad {
    /// With fewer commands in the window, the differences between slots are chance.
    private static final int COMMANDS_MIN = 1000;

    /// The plan says why if the busiest shard stays this far above its share.
    private static final double GOAL = 1.1;

    private final ClusterSnapshot snapshot;
    private final Metric metric;
    private final double[] loads = new double[Slot.COUNT];
    private final long[] bytes = new long[Slot.COUNT];
    private final List<Advice> warnings = new ArrayList<>();
    private double commandsPerSecond;

    public RebalanceLoad(ClusterSnapshot snapshot, Metric metric, List<ShardUsage> usage)
            throws Refused {
        this.snapshot = snapshot;
        this.metric = metric;
        for (ShardUsage shard : usage) {
            Map<Integer, Usage> slots = shard.slots();
            if (slots == null) {
                throw new Refused(
                        Refused.Code.PRECONDITION,
                        "the load cannot be measured: " + shard.problem(),
                        Advice.of(clusterctl("check"), " (or rebalance --by slots)"));
            }
            slots.forEach((slot, used) -> {
                if (shard.primary().slots().contains(slot)) {
                    loads[slot] = metric.of(used);
                    bytes[slot] = used.memoryBytes();
                    commandsPerSecond += used.commands();
                }
            });
        }
    }

    /// @param threshold nothing moves unless the busiest shard gains this part of its share
    /// @param windowSeconds how long the load was measured
    public Plan plan(
            List<ShardSlots> shards, Set<NodeId> drained, double threshold, double windowSeconds)
            throws Refused {
        List<Double> before =
                shards.stream().map(shard -> LoadPlanner.load(shard.slots(), loads)).toList();
        var unchanged = new LoadPlanner.Result(List.of(), before, false);
        if (metric != Metric.MEMORY && commandsPerSecond * windowSeconds < COMMANDS_MIN) {
            warnings.add(
                    Advice.of(
                            "fewer than "
                                    + COMMANDS_MIN
                                    + " commands ran while the load was measured, which is too few to plan by; try a longer --window"));
            return plan(shards, before, unchanged);
        }
        LoadPlanner.Result result;
        try {
            result =
                    LoadPlanner.plan(
                            shards.stream()
                                    .map(shard ->
                                            new LoadPlanner.Shard(shard, room(shard, drained)))
                                    .toList(),
                            loads,
                            bytes);
        } catch (IllegalArgumentException e) {
            throw RebalanceSlots.invalid(e);
        }
        boolean emptiesShard =
                shards.stream().anyMatch(shard -> shard.weight() == 0 && !shard.slots().isEmpty());
        boolean lackedRoom = result.lackedRoom();
        if (!emptiesShard
                && !(worst(shards, before) - worst(shards, result.loadsAfter()) > threshold)) {
            result = unchanged;
        }
        if (worst(shards, result.loadsAfter()) > GOAL) {
            explain(shards, result, lackedRoom);
        }
        return plan(shards, before, result);
    }

    /// {@return how many bytes a shard may get; negative if it may get no slots}
    private long room(ShardSlots shard, Set<NodeId> drained) {
        ClusterNode primary = snapshot.topology().node(shard.primary()).orElseThrow();
        if (snapshot.isInOneZone(primary)) {
            warnings.add(
                    Advice.of(
                            "the shard of "
                                    + primary.name()
                                    + " gets no slots, because all its nodes are in one zone"));
            return -1;
        }
        return drained.contains(primary.id())
                ? -1
                : snapshot.topology().shardOf(primary).stream()
                        .mapToLong(node -> NodeMemory.of(snapshot.infoOf(node)).roomBytes())
                        .min()
                        .orElse(0);
    }

    /// {@return each shard's load as a multiple of its share; 0 for one that is to be emptied}
    private static double[] ratios(List<ShardSlots> shards, List<Double> loads) {
        double perWeight =
                loads.stream().mapToDouble(Double::doubleValue).sum()
                        / shards.stream().mapToDouble(ShardSlots::weight).sum();
        return IntStream.range(0, shards.size())
                .mapToDouble(i ->
                        loads.get(i) > 0 && shards.get(i).weight() > 0
                                ? loads.get(i) / (perWeight * shards.get(i).weight())
                                : 0)
                .toArray();
    }

    private static double worst(List<ShardSlots> shards, List<Double> loads) {
        return Arrays.stream(ratios(shards, loads)).max().orElse(0);
    }

    /// Names what keeps the busiest shard above its share.
    private void explain(List<ShardSlots> shards, LoadPlanner.Result result, boolean lackedRoom) {
        double[] ratios = ratios(shards, result.loadsAfter());
        int busiest =
                IntStream.range(0, ratios.length)
                        .boxed()
                        .max(Comparator.comparingDouble(i -> ratios[i]))
                        .orElseThrow();
        NodeId id = shards.get(busiest).primary();
        var slots = shards.get(busiest).slots().toBuilder();
        for (PlannedMigration move : result.moves()) {
            if (move.source().equals(id)) {
                slots.removeAll(move.slots());
            } else if (move.target().equals(id)) {
                slots.addAll(move.slots());
            }
        }
        int heaviest =
                IntStream.range(0, Slot.COUNT)
                        .filter(slots::contains)
                        .boxed()
                        .max(Comparator.comparingDouble(slot -> loads[slot]))
                        .orElseThrow();
        double part = loads[heaviest] / result.loadsAfter().get(busiest);
        warnings.add(
                Advice.of(
                        String.format(
                                Locale.ROOT,
                                "%s stays %.0f%% above its share: slot %d has %.0f%% of its load, and a slot cannot be split",
                                snapshot.topology().node(id).orElseThrow().name(),
                                100 * (ratios[busiest] - 1),
                                heaviest,
                                100 * part),
                        "; see ",
                        clusterctl(metric == Metric.MEMORY ? "big-keys" : "top")));
        if (lackedRoom) {
            warnings.add(
                    Advice.of(
                            "some shards could not take more slots, because they are nearly full, drained or in one zone"));
        }
    }

    private Plan plan(List<ShardSlots> shards, List<Double> before, LoadPlanner.Result result) {
        var positions = new HashMap<NodeId, Integer>();
        IntStream.range(0, shards.size()).forEach(i -> positions.put(shards.get(i).primary(), i));
        List<Plan.ShardChange> table =
                SlotChanges.table(snapshot.topology(), result.moves()).stream()
                        .map(row ->
                                Optional.ofNullable(positions.get(row.primary()))
                                        .map(i ->
                                                new Plan.ShardChange(
                                                        row.primary(),
                                                        row.address(),
                                                        row.slotsBefore(),
                                                        row.slotsAfter(),
                                                        before.get(i),
                                                        result.loadsAfter().get(i)))
                                        .orElse(row))
                        .toList();
        long[] moved = {0};
        result.moves().forEach(move -> move.slots().forEach(slot -> moved[0] += bytes[slot]));
        return RebalanceSlots.plan(snapshot.topology(), result.moves(), table)
                .withWarnings(warnings)
                .withLoad(metric, 0, moved[0]);
    }
}
