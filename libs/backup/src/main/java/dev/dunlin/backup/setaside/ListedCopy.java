// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.setaside;

import dev.dunlin.backup.load.model.ChosenSlots;
import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.base.cluster.SlotSet;
import org.jspecify.annotations.Nullable;

/// A copy on a node, or the data that a lost node still has in memory. Times are Unix times in milliseconds, 0 if unknown.
///
/// @param node `HOST:PORT`
/// @param keys -1 if it is not known
/// @param slots as CLUSTER NODES prints them
/// @param merge null if none is recorded
public record ListedCopy(
        String node,
        String name,
        String reason,
        long setAsideMs,
        long dataMs,
        long keys,
        long bytes,
        String slots,
        SetAsideCopy.@Nullable Merge merge) {
    /// The name of the data in the memory of a lost node.
    public static final String MEMORY = "memory";

    static ListedCopy of(String node, SetAsideCopy copy) {
        return new ListedCopy(
                node,
                copy.name(),
                copy.reason(),
                copy.setAsideMs(),
                copy.dataMs(),
                copy.keys(),
                copy.bytes(),
                copy.slots().toString(),
                copy.merge());
    }

    public ChosenSlots chosenSlots() {
        return new ChosenSlots(SlotSet.parse(slots));
    }

    public boolean isMemory() {
        return name.equals(MEMORY);
    }
}
