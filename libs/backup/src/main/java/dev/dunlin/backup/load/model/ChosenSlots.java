// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.model;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.base.cluster.SlotSet;

/// The slots that a user has chosen for a restore.
public record ChosenSlots(SlotSet set) {
    public static final ChosenSlots ALL = new ChosenSlots(SlotSet.ALL);

    /// @param text such as `0-99,5461`
    public static ChosenSlots parse(String text) throws BackupException {
        String problem = "--slots needs slots from 0 to 16383, and ranges of them";
        try {
            SlotSet chosen = SlotSet.parse(text.replace(',', ' '));
            if (!chosen.isEmpty()) {
                return new ChosenSlots(chosen);
            }
        } catch (IllegalArgumentException _) {
            problem += ", not " + text;
        }
        throw new BackupException(BackupException.Kind.USAGE, problem, "--slots 0-99,5461");
    }

    /// {@return those of the slots in a text like `0-99 5461` that are chosen, in the same form}
    public String among(String slots) {
        return SlotSet.parse(slots).intersect(set).toString();
    }
}
