// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.planner;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Decides which slots move so that each shard has its share of a load, such as commands or memory.
///
/// It goes through the slots once, the heaviest first, and decides the final owner of each:
///
/// - A slot must leave if its shard would be over its share with this slot and the heavier ones alone. It goes where the load is lowest.
///   That shard may then give away lighter slots in turn.
/// - Otherwise a slot leaves only if its shard has that much too much, and another shard has that much too little.
///
/// So few heavy slots move, and not many light ones. Light slots are taken in the order of their numbers, which keeps ranges whole.
/// The same input always gives the same result.
public final class LoadPlanner {
    /// A slot is light if it has less than this part of a shard's mean load.
    private static final double LIGHT = 0.005;

    /// How far a shard may end above its share, so that slots do not move for a tiny gain.
    private static final double TOLERANCE = 0.01;

    /// A shard that takes part.
    ///
    /// @param roomBytes how much more data it may get; negative if it may get no slots at all
    public record Shard(ShardSlots slots, long roomBytes) {}

    /// @param loadsAfter in the order of the shards
    /// @param lackedRoom whether a slot could not go to the best shard because of that shard's limits
    public record Result(
            List<PlannedMigration> moves, List<Double> loadsAfter, boolean lackedRoom) {}

    /// A shard while the plan is being made.
    private static final class Account {
        private final ShardSlots shard;
        private final double share;
        private long roomBytes;

        /// The load of the slots that are decided to end here.
        private double decided;

        /// The same, with its own slots that are not decided yet.
        private double expected;

        Account(Shard given, double share, double load) {
            this.shard = given.slots();
            this.share = share;
            this.roomBytes = given.roomBytes();
            this.expected = load;
        }

        double shortfall() {
            return share - expected;
        }

        boolean holds(double load) {
            return share > 0 && decided + load <= share * (1 + TOLERANCE);
        }

        double fullnessWith(double load) {
            return share > 0 ? (decided + load) / share : Double.POSITIVE_INFINITY;
        }
    }

    private final double[] loads;
    private final long[] bytes;
    private final List<Account> accounts = new ArrayList<>();
    private final @Nullable Account[] owners = new Account[Slot.COUNT];
    private final @Nullable Account[] targets = new Account[Slot.COUNT];
    private final double lightLoad;
    private boolean lackedRoom;

    private LoadPlanner(List<Shard> shards, double[] loads, long[] bytes) {
        this.loads = loads;
        this.bytes = bytes;
        double weights = shards.stream().mapToDouble(shard -> shard.slots().weight()).sum();
        if (!(weights > 0)) {
            throw new IllegalArgumentException("at least one shard needs a weight above 0");
        }
        double total =
                shards.stream().mapToDouble(shard -> load(shard.slots().slots(), loads)).sum();
        lightLoad = LIGHT * total / shards.size();
        for (Shard shard : shards) {
            var account =
                    new Account(
                            shard,
                            total * shard.slots().weight() / weights,
                            load(shard.slots().slots(), loads));
            accounts.add(account);
            shard.slots().slots().forEach(slot -> owners[slot] = account);
        }
    }

    /// {@return the migrations that balance the load} Throws `IllegalArgumentException` when all weights are 0.
    ///
    /// @param loads the load of each slot
    /// @param bytes the memory of each slot
    public static Result plan(List<Shard> shards, double[] loads, long[] bytes) {
        return new LoadPlanner(shards, loads, bytes).run();
    }

    /// {@return the sum of the loads of these slots}
    public static double load(SlotSet slots, double[] loads) {
        double sum = 0;
        for (int slot = slots.next(0); slot >= 0; slot = slots.next(slot + 1)) {
            sum += loads[slot];
        }
        return sum;
    }

    private Result run() {
        List<Integer> order =
                IntStream.range(0, Slot.COUNT)
                        .filter(slot -> owners[slot] != null)
                        .boxed()
                        .sorted(
                                Comparator.comparingDouble((Integer slot) ->
                                                loads[slot] < lightLoad ? 0 : loads[slot])
                                        .thenComparingInt(slot -> slot)
                                        .reversed())
                        .toList();
        for (int slot : order) {
            Account owner = Objects.requireNonNull(owners[slot]);
            Account target = targetOf(slot, owner);
            targets[slot] = target;
            target.decided += loads[slot];
            if (!target.equals(owner)) {
                owner.expected -= loads[slot];
                target.expected += loads[slot];
                target.roomBytes -= bytes[slot];
            }
        }
        return new Result(
                moves(), accounts.stream().map(account -> account.decided).toList(), lackedRoom);
    }

    private Account targetOf(int slot, Account owner) {
        double load = loads[slot];
        boolean mustLeave = !owner.holds(load) && (load > 0 || owner.share == 0);
        boolean mayLeave = load <= -owner.shortfall();
        if (!mustLeave && !mayLeave) {
            return owner;
        }
        Account neighbour = targetOfNeighbour(slot, owner);
        if (neighbour != null
                && load < lightLoad
                && neighbour.shortfall() >= load
                && neighbour.roomBytes >= bytes[slot]) {
            return neighbour;
        }
        if (!mustLeave
                && (load == 0
                        || (load < lightLoad && -owner.shortfall() <= TOLERANCE * owner.share))) {
            return owner;
        }
        Account emptiest = best(slot, owner, account -> -account.shortfall());
        if (emptiest != null
                && (emptiest.shortfall() >= load || (mustLeave && emptiest.holds(load)))) {
            return emptiest;
        }
        Account lowest =
                mustLeave ? best(slot, owner, account -> account.fullnessWith(load)) : null;
        return lowest != null && lowest.fullnessWith(load) < owner.fullnessWith(load)
                ? lowest
                : owner;
    }

    /// {@return the shard to which the next slot of the same owner moves, if it moves}
    private @Nullable Account targetOfNeighbour(int slot, Account owner) {
        return slot + 1 < Slot.COUNT
                        && owner.equals(owners[slot + 1])
                        && !owner.equals(targets[slot + 1])
                ? targets[slot + 1]
                : null;
    }

    /// {@return the other shard with the lowest cost that has room for the slot}
    private @Nullable Account best(int slot, Account owner, ToDoubleFunction<Account> cost) {
        Account best = null;
        double bestCost = Double.POSITIVE_INFINITY;
        double refusedCost = Double.POSITIVE_INFINITY;
        for (Account account : accounts) {
            if (account.share > 0 && !account.equals(owner)) {
                double its = cost.applyAsDouble(account);
                if (account.roomBytes < bytes[slot]) {
                    refusedCost = Math.min(refusedCost, its);
                } else if (its < bestCost) {
                    best = account;
                    bestCost = its;
                }
            }
        }
        lackedRoom |= refusedCost < bestCost;
        return best;
    }

    private List<PlannedMigration> moves() {
        var slotsByEnds = new LinkedHashMap<List<NodeId>, SlotSet.Builder>();
        for (int slot = 0; slot < Slot.COUNT; slot++) {
            Account owner = owners[slot];
            Account target = targets[slot];
            if (owner != null && target != null && !owner.equals(target)) {
                slotsByEnds
                        .computeIfAbsent(
                                List.of(owner.shard.primary(), target.shard.primary()),
                                _ -> SlotSet.builder())
                        .add(slot);
            }
        }
        return slotsByEnds.entrySet().stream()
                .map(move ->
                        new PlannedMigration(
                                move.getKey().getFirst(),
                                move.getKey().getLast(),
                                move.getValue().build()))
                .toList();
    }
}
