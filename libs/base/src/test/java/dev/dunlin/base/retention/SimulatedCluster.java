// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.retention;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.retention.Incident.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;

/// The key counts of a cluster with two databases, and what its nodes remember. Its times are the true ones.
final class SimulatedCluster {
    static final int NODES = 3;

    /// The keys are in this many slots, which is enough to move some between shards.
    static final int SLOTS = 12;

    record Remembered(int node, Kind kind, long trueMs) {}

    final List<Remembered> memory = new ArrayList<>();

    /// The losses that were restored or given up.
    final Set<Remembered> resolved = new HashSet<>();

    /// The time at which each node went down; 0 while it is up.
    final long[] downSinceMs = new long[NODES];

    final int[] owners = IntStream.range(0, SLOTS).map(slot -> slot % NODES).toArray();
    private final long[][] keys = new long[SLOTS][2];

    void fill() {
        Arrays.setAll(keys, slot -> new long[] {1000L * (slot + 1), 200});
    }

    void change(LongUnaryOperator count) {
        for (int database = 0; database < 2; database++) {
            changeDatabase(database, count);
        }
    }

    void changeDatabase(int database, LongUnaryOperator count) {
        for (long[] slot : keys) {
            slot[database] = count.applyAsLong(slot[database]);
        }
    }

    void emptyShard(int node) {
        IntStream.range(0, SLOTS)
                .filter(slot -> owners[slot] == node)
                .forEach(slot -> Arrays.fill(keys[slot], 0));
    }

    boolean hasOutage() {
        return Arrays.stream(downSinceMs).anyMatch(time -> time != 0);
    }

    boolean hasUnresolvedLoss() {
        return memory.stream().anyMatch(each -> each.kind == Kind.LOSS && !resolved.contains(each));
    }

    void resolveLosses(int node) {
        visible().stream()
                .filter(each -> each.node == node && each.kind == Kind.LOSS)
                .forEach(resolved::add);
    }

    List<Integer> keysBySlot() {
        return Arrays.stream(keys).map(slot -> Math.toIntExact(slot[0] + slot[1])).toList();
    }

    boolean hasNoKeysIn(SlotSet slots) {
        return IntStream.range(0, SLOTS)
                .filter(slots::contains)
                .allMatch(slot -> keys[slot][0] + keys[slot][1] == 0);
    }

    List<Remembered> visible() {
        return memory.stream().filter(each -> downSinceMs[each.node] == 0).toList();
    }

    Census census() {
        List<Map.Entry<SlotSet, Map<Integer, Long>>> shards = new ArrayList<>();
        for (int node = 0; node < NODES; node++) {
            var slots = SlotSet.builder();
            Map<Integer, Long> databases = new TreeMap<>();
            for (int slot = 0; slot < SLOTS; slot++) {
                if (owners[slot] == node) {
                    slots.add(slot);
                    databases.merge(0, keys[slot][0], Long::sum);
                    databases.merge(1, keys[slot][1], Long::sum);
                }
            }
            shards.add(Map.entry(slots.build(), databases));
        }
        return Census.of(0, shards);
    }

    /// @param errorMs how far the clock of the backup's machine is ahead
    ClusterReport report(long errorMs) {
        List<Incident> incidents = new ArrayList<>();
        for (Remembered each : visible()) {
            incidents.add(
                    new Incident(
                            each.kind,
                            each.toString(),
                            each.trueMs + errorMs,
                            "",
                            resolved.contains(each)));
        }
        Arrays.stream(downSinceMs)
                .filter(time -> time != 0)
                .forEach(time -> incidents.add(new Incident(Kind.OUTAGE, "down " + time, 0, "")));
        return new ClusterReport(incidents, -errorMs);
    }
}
