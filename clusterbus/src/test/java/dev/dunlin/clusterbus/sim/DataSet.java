// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import dev.dunlin.base.cluster.HistoryStamp;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/// What a node has in memory or in a file at one instant. Only a few slots have keys.
///
/// @param id the replication id
/// @param slots the history of each of [#SLOTS]
/// @param moving the slots that whole-slot migrations have marked
record DataSet(String id, long offset, List<Write> slots, SlotSet moving) {
    private static final int COUNT = 12;
    private static final int STEP = Slot.COUNT / COUNT;

    /// The slots that have keys.
    static final List<Integer> SLOTS = IntStream.range(0, COUNT).mapToObj(i -> i * STEP).toList();

    static final DataSet EMPTY =
            new DataSet("0".repeat(40), 0, Collections.nCopies(COUNT, Write.NONE), SlotSet.EMPTY);

    HistoryStamp stamp() {
        return HistoryStamp.ofReplicationId(id);
    }

    Write of(int slot) {
        return slots.get(slot / STEP);
    }

    /// {@return the data set after the log has recorded `bytes` that leave `slot` with this history}
    DataSet with(int slot, Write history, long bytes) {
        var changed = new ArrayList<>(slots);
        changed.set(slot / STEP, history);
        return new DataSet(id, offset + bytes, changed, moving);
    }

    DataSet withMoving(SlotSet marked) {
        return new DataSet(id, offset + 1, slots, marked);
    }

    DataSet withId(String newId) {
        return new DataSet(newId, offset, slots, moving);
    }
}
