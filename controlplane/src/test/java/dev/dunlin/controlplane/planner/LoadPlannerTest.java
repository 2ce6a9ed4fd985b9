// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.planner;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoadPlannerTest {
    private static final long[] NO_BYTES = new long[Slot.COUNT];

    private static List<LoadPlanner.Shard> shards(int count) {
        return IntStream.range(0, count)
                .mapToObj(i ->
                        new LoadPlanner.Shard(
                                new ShardSlots(
                                        new NodeId(String.format("%040x", i)),
                                        SlotSet.of(
                                                new SlotRange(
                                                        i * Slot.COUNT / count,
                                                        (i + 1) * Slot.COUNT / count - 1)),
                                        1),
                                Long.MAX_VALUE))
                .toList();
    }

    /// The key of rank r gets traffic in proportion to 1 / r^exponent.
    private static double[] zipf(long seed, double exponent) {
        var random = new Random(seed);
        double[] loads = new double[Slot.COUNT];
        for (int rank = 1; rank <= 50_000; rank++) {
            loads[random.nextInt(Slot.COUNT)] += Math.pow(rank, -exponent);
        }
        return loads;
    }

    /// {@return the slots of each shard after the moves} It fails if a move takes slots that its source does not own.
    private static List<SlotSet> apply(
            List<LoadPlanner.Shard> shards, List<PlannedMigration> moves) {
        var owned = new LinkedHashMap<NodeId, SlotSet>();
        shards.forEach(shard -> owned.put(shard.slots().primary(), shard.slots().slots()));
        for (PlannedMigration move : moves) {
            assertThat(owned.getOrDefault(move.source(), SlotSet.EMPTY).containsAll(move.slots()))
                    .isTrue();
            owned.merge(move.source(), move.slots(), SlotSet::minus);
            owned.merge(move.target(), move.slots(), SlotSet::union);
        }
        return List.copyOf(owned.values());
    }

    @ParameterizedTest
    @CsvSource({
        "3, 0.99",
        "3, 1.3",
        "5, 0.8",
        "5, 1.2",
        "10, 0.99",
        "10, 1.1",
        "40, 0.7",
        "40, 0.99",
        "1000, 0.4",
        "1000, 0.99"
    })
    void givenZipfTraffic_whenPlanned_thenTheBusiestShardIsWithinATenthOfTheMeanOrOfTheHottestSlot(
            int count, double exponent) {
        for (long seed = 1; seed <= (count > 100 ? 1 : 10); seed++) {
            double[] loads = zipf(seed, exponent);
            List<LoadPlanner.Shard> shards = shards(count);

            LoadPlanner.Result result = LoadPlanner.plan(shards, loads, NO_BYTES);

            double busiest =
                    apply(shards, result.moves()).stream()
                            .mapToDouble(slots -> LoadPlanner.load(slots, loads))
                            .max()
                            .orElseThrow();
            double best =
                    Math.max(
                            Arrays.stream(loads).sum() / count,
                            Arrays.stream(loads).max().orElseThrow());
            assertThat(busiest / best).as("seed %d", seed).isLessThan(1.1);
            assertThat(Collections.max(result.loadsAfter()) / busiest).isBetween(0.999, 1.001);
            assertThat(LoadPlanner.plan(shards, loads, NO_BYTES)).isEqualTo(result);
        }
    }

    @Test
    void givenEvenSlotsAndANewShard_whenPlanned_thenItGetsAFewWholeRanges() {
        var random = new Random(1);
        double[] loads = random.doubles(Slot.COUNT, 50, 150).toArray();
        var shards = new ArrayList<>(shards(3));
        shards.add(
                new LoadPlanner.Shard(
                        new ShardSlots(new NodeId("f".repeat(40)), SlotSet.EMPTY, 1),
                        Long.MAX_VALUE));

        SlotSet added = apply(shards, LoadPlanner.plan(shards, loads, NO_BYTES).moves()).getLast();

        assertThat(added.count()).isBetween(4000, 4200);
        assertThat(added.ranges()).hasSizeLessThan(10);
    }

    @Test
    void givenShardsWithLittleRoomOrNone_whenPlanned_thenTheyGetNoMoreThanFits() {
        double[] loads = new double[Slot.COUNT];
        Arrays.fill(loads, 0, 3000, 1);
        long[] bytes = new long[Slot.COUNT];
        Arrays.fill(bytes, 10);
        List<LoadPlanner.Shard> even = shards(3);
        var shards =
                List.of(
                        even.get(0),
                        new LoadPlanner.Shard(even.get(1).slots(), 1000),
                        new LoadPlanner.Shard(even.get(2).slots(), -1));

        LoadPlanner.Result result = LoadPlanner.plan(shards, loads, bytes);

        assertThat(result.loadsAfter()).containsExactly(2900.0, 100.0, 0.0);
        assertThat(result.lackedRoom()).isTrue();
    }

    @Test
    void givenAWeightOfZero_whenPlanned_thenEvenItsIdleSlotsLeave() {
        var shards = new ArrayList<>(shards(3));
        shards.set(
                0,
                new LoadPlanner.Shard(
                        new ShardSlots(
                                shards.getFirst().slots().primary(),
                                shards.getFirst().slots().slots(),
                                0),
                        Long.MAX_VALUE));

        assertThat(
                        apply(shards, LoadPlanner.plan(shards, zipf(1, 0.99), NO_BYTES).moves())
                                .getFirst()
                                .isEmpty())
                .isTrue();
    }
}
