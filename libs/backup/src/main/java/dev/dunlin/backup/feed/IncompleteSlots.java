// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import dev.dunlin.base.cluster.Fields;
import dev.dunlin.base.cluster.SlotSet;
import java.util.List;

/// Slots that lack keys in the source itself, because that is a standby whose copy of them has not ended.
///
/// @param sinceMs the Unix time before which they had all keys
public record IncompleteSlots(SlotSet slots, long sinceMs) {
    /// {@return what the entries say about these slots alone}
    static List<IncompleteSlots> within(List<IncompleteSlots> entries, SlotSet wanted) {
        return entries.stream()
                .filter(entry -> entry.slots.intersects(wanted))
                .map(entry -> new IncompleteSlots(entry.slots.intersect(wanted), entry.sinceMs))
                .toList();
    }

    static IncompleteSlots parse(String text) {
        String[] parts = Fields.split(text, ",", 2);
        return new IncompleteSlots(SlotSet.parse(parts[0]), Long.parseLong(parts[1]));
    }

    /// {@return the stored form}
    String encode() {
        return slots + "," + sinceMs;
    }
}
