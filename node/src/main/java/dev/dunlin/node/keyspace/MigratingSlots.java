// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.keyspace;

import dev.dunlin.clusterbus.model.SlotSet;

/// The slots that are migrated atomically (CLUSTER MIGRATESLOTS), so that two nodes have their
/// keys. Those of the slot's owner count; the others are copies, which must be deleted when the
/// migration is over, by whichever node has this data set then.
///
/// That is why the set belongs to the data set. It is in dump files, in the append-only file, and in the stream to replicas.
///
/// Thread: owned by the node's loop.
public final class MigratingSlots {
    /// Its name in files, and the beginning of the words that change it in the log.
    public static final String NAME = "moving-slots";

    private SlotSet slots = SlotSet.EMPTY;

    public SlotSet slots() {
        return slots;
    }

    public void slots(SlotSet now) {
        slots = now;
    }

    /// {@return the set as text, such as `0-5 8`}
    public String text() {
        return slots.toString();
    }

    /// Takes over what [#text] has returned on another node. Anything else is ignored, because it comes from another program.
    public void read(String text) {
        try {
            slots = SlotSet.parse(text);
        } catch (IllegalArgumentException notOurs) {
            // Then this data set has no such slots.
        }
    }
}
