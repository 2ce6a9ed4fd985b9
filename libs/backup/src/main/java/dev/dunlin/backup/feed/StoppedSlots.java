// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import dev.dunlin.base.cluster.Fields;
import dev.dunlin.base.cluster.SlotSet;

/// Slots that follow no feed at present.
///
/// @param timeMs they have every write up to this Unix time, or had them before a copy began; 0 if they never had any
/// @param token with which a feed may take them over without a copy; [#NO_HANDOVER] or [#INTERRUPTED] if none can
/// @param complete false from the beginning of a copy to its end
public record StoppedSlots(SlotSet slots, long timeMs, String token, boolean complete) {
    /// Their owner has given them away, but not in an atomic migration.
    static final String NO_HANDOVER = "?";

    /// The log of their owner cannot be continued.
    static final String INTERRUPTED = "!";

    StoppedSlots within(SlotSet wanted) {
        return new StoppedSlots(slots.intersect(wanted), timeMs, token, complete);
    }

    static StoppedSlots parse(String text) {
        String[] parts = Fields.split(text, ",", 4);
        return new StoppedSlots(
                SlotSet.parse(parts[0]),
                Long.parseLong(parts[1]),
                parts[2],
                Boolean.parseBoolean(parts[3]));
    }

    /// {@return the stored form} Release 1.3.0 reads it, so it cannot get another part.
    String encode() {
        return slots + "," + timeMs + "," + token + "," + complete;
    }
}
