// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.base.cluster.SlotHold;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Supplier;

/// Finds the fields of `INFO` whose parsers throw, so that one node's odd value cannot break all that reads a snapshot. Pure.
final class UnreadableFields {
    private UnreadableFields() {}

    /// {@return the names to leave out} Without its held slots, a node counts as one that cannot hold any. Its serial alone
    /// would read as the release of the hold.
    static List<String> of(Map<String, String> info) {
        var names = new TreeSet<String>();
        if (fails(() -> SlotHold.of(info))) {
            names.addAll(List.of(SlotHold.SLOTS_FIELD, SlotHold.SERIAL_FIELD));
        }
        info.forEach((name, value) -> {
            if (name.startsWith(SetAsideCopy.FIELD_PREFIX)
                    && fails(() -> SetAsideCopy.of(Map.of(name, value)))) {
                names.add(name);
            }
        });
        return List.copyOf(names);
    }

    static Map<String, String> without(Map<String, String> info, List<String> names) {
        var rest = new HashMap<>(info);
        names.forEach(rest::remove);
        return rest;
    }

    private static boolean fails(Supplier<?> parser) {
        try {
            var _ = parser.get();
            return false;
        } catch (IllegalArgumentException _) {
            return true;
        }
    }
}
