// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The writes of a simulated drill are numbered from 1. Most create a key of that number. From the second round on, a quarter delete an
/// earlier key, and a quarter overwrite one. Pure.
final class DrillWrites {
    static final int PER_ROUND = 12;

    private DrillWrites() {}

    static int slotOf(int write) {
        return keyOf(write) * 2749 % Slot.COUNT;
    }

    static Set<Integer> in(Set<Integer> writes, SlotSet slots) {
        return writes.stream()
                .filter(write -> slots.contains(slotOf(write)))
                .collect(Collectors.toSet());
    }

    static SlotSet slotsOf(Set<Integer> writes) {
        var slots = SlotSet.builder();
        writes.forEach(write -> slots.add(slotOf(write)));
        return slots.build();
    }

    /// {@return the keys that exist after these writes}
    static Set<Integer> keys(Set<Integer> writes) {
        Set<Integer> keys =
                writes.stream()
                        .map(DrillWrites::keyOf)
                        .collect(Collectors.toCollection(TreeSet::new));
        keys.removeAll(deletedKeys(writes));
        return keys;
    }

    static Set<Integer> deletedKeys(Set<Integer> writes) {
        return writes.stream()
                .filter(DrillWrites::deletes)
                .map(DrillWrites::keyOf)
                .collect(Collectors.toSet());
    }

    /// {@return whether its loss brings back a deleted key or an older value}
    static boolean changesAKey(int write) {
        return keyOf(write) != write;
    }

    private static boolean deletes(int write) {
        return write > PER_ROUND && write % 4 == 0;
    }

    static int keyOf(int write) {
        if (deletes(write)) {
            return write - PER_ROUND - 3;
        }
        return write > PER_ROUND && write % 4 == 3 ? write - PER_ROUND - 1 : write;
    }
}
