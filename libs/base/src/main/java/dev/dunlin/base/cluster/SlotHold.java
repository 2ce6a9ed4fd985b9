// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import java.util.Map;

/// The slots that wait for their keys from a backup. A node serves them only to the client that loads them (ADR 58).
///
/// @param serial rises with each attempt to load. A release has the serial of its hold, and no slots
public record SlotHold(long serial, SlotSet slots) {
    public static final SlotHold NONE = new SlotHold(0, SlotSet.EMPTY);

    /// Other servers lack this field of INFO.
    public static final String SERIAL_FIELD = "held_slots_serial";

    public static final String SLOTS_FIELD = "held_slots";

    /// Which command holds the slots: [#RESTORE], `recover`, or nothing. A node with this field also keeps their keys from expiring.
    public static final String COMMAND_FIELD = "held_slots_by";

    public static final String RESTORE = "restore";

    /// The held slots that a key-by-key migration has brought keys into. Those keys are newer than any backup.
    public static final String KEPT_FIELD = "held_slots_kept";

    /// {@return whether a node's INFO says that `clusterctl restore` holds its slots, and not `clusterctl recover`}
    public static boolean isOfRestore(Map<String, String> info) {
        return RESTORE.equals(info.get(COMMAND_FIELD));
    }

    /// {@return the hold that a node's INFO reports}
    public static SlotHold of(Map<String, String> info) {
        return new SlotHold(
                Info.number(info, SERIAL_FIELD, 0),
                SlotSet.parse(info.getOrDefault(SLOTS_FIELD, "").strip()));
    }

    public boolean isNewerThan(SlotHold other) {
        return serial > other.serial
                || (serial == other.serial && slots.isEmpty() && !other.slots.isEmpty());
    }
}
