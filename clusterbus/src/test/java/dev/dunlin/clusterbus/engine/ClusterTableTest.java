// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.state.ClusterTable;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.testkit.Seeds;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Compares the table, which works on ranges, with a model that changes one slot at a time.
class ClusterTableTest {
    private static final int STEPS = 20;

    @Test
    void givenRandomChanges_whenSlotsAreBoundByRanges_thenEachSlotAgreesWithTheModel() {
        Seeds.forEach(
                30,
                random -> {
                    List<Node> nodes = Stream.generate(() -> primary(random)).limit(3).toList();
                    var table = new ClusterTable(nodes.getFirst());
                    nodes.stream().skip(1).forEach(table::add);
                    var model = new Model();
                    for (int step = 0; step < STEPS; step++) {
                        change(table, model, nodes.get(random.nextInt(nodes.size())), random);
                        model.check(table);
                        model.checkRuns(table, randomSlots(random));
                    }
                });
    }

    private static void change(ClusterTable table, Model model, Node node, RandomGenerator random) {
        SlotSet slots = randomSlots(random);
        switch (random.nextInt(4)) {
            case 0 -> {
                table.unbind(slots);
                slots.forEach(slot -> model.bind(slot, null));
            }
            case 1 -> {
                SlotSet owned = slots.intersect(node.slots());
                table.relinquish(owned);
                owned.forEach(slot -> model.unclaimed[slot] = true);
            }
            default -> {
                table.bind(slots, node);
                slots.forEach(slot -> model.bind(slot, node));
            }
        }
    }

    private static Node primary(RandomGenerator random) {
        return new Node(
                NodeId.random(random),
                ShardId.random(random),
                NodeFlags.PRIMARY,
                NodeAddress.NONE,
                0);
    }

    private static SlotSet randomSlots(RandomGenerator random) {
        var slots = SlotSet.builder();
        for (int i = random.nextInt(5); i > 0; i--) {
            int first = Math.max(0, random.nextInt(-2000, Slot.COUNT));
            int last =
                    Math.min(
                            Slot.COUNT - 1,
                            first + random.nextInt(random.nextBoolean() ? 3 : 6000));
            IntStream.rangeClosed(first, last).forEach(slots::add);
        }
        return slots.build();
    }

    private static final class Model {
        final @Nullable Node[] owners = new Node[Slot.COUNT];
        final boolean[] unclaimed = new boolean[Slot.COUNT];

        void bind(int slot, @Nullable Node owner) {
            owners[slot] = owner;
            unclaimed[slot] = false;
        }

        void check(ClusterTable table) {
            assertThat(
                            IntStream.range(0, Slot.COUNT)
                                    .filter(slot -> !agrees(table, slot))
                                    .findFirst())
                    .isEmpty();
            for (Node node : table.nodes()) {
                int[] owned =
                        IntStream.range(0, Slot.COUNT)
                                .filter(slot -> owners[slot] == node)
                                .toArray();
                assertThat(node.slots()).isEqualTo(SlotSet.of(owned));
                assertThat(node.slotCount()).isEqualTo(owned.length);
            }
        }

        private boolean agrees(ClusterTable table, int slot) {
            return table.owner(slot) == owners[slot]
                    && table.find(table.ownersView().owner(slot)) == owners[slot]
                    && table.isUnclaimed(slot) == (owners[slot] == null || unclaimed[slot]);
        }

        /// The runs cover the slots, and end exactly where something changes.
        void checkRuns(ClusterTable table, SlotSet slots) {
            List<SlotRange> runs = table.runsOf(slots);
            int[] firsts =
                    IntStream.range(0, Slot.COUNT)
                            .filter(slot -> slots.contains(slot) && !continuesRun(slots, slot))
                            .toArray();
            assertThat(runs.stream().mapToInt(SlotRange::first).toArray()).isEqualTo(firsts);
            assertThat(runs.stream().mapToInt(SlotRange::count).sum()).isEqualTo(slots.count());
        }

        private boolean continuesRun(SlotSet slots, int slot) {
            return slot > 0
                    && slots.contains(slot - 1)
                    && owners[slot] == owners[slot - 1]
                    && unclaimed[slot] == unclaimed[slot - 1];
        }
    }
}
