// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.replay;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.base.cluster.SlotSet;
import java.util.List;

/// Refuses inputs that write to the same slot. It is unknown which value is newer, and the DEL of a slot's old owner would delete the key
/// of its new one. Pure.
public final class InputOverlap {
    private InputOverlap() {}

    /// @param slots those that each input writes to, in the same order
    public static void requireNone(List<? extends Input> inputs, List<SlotSet> slots)
            throws BackupException {
        for (int i = 0; i < inputs.size(); i++) {
            for (int j = 0; j < i; j++) {
                if (slots.get(i).intersects(slots.get(j))) {
                    throw new BackupException(
                            BackupException.Kind.PRECONDITION,
                            inputs.get(j).name()
                                    + " and "
                                    + inputs.get(i).name()
                                    + " both write to slot "
                                    + slots.get(i).intersect(slots.get(j)).next(0),
                            "name one file for each shard, saved or rewritten after slots last moved; import unrelated servers one by one with --merge");
                }
            }
        }
    }
}
