// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.staging;

import dev.dunlin.backup.compare.LaterWrites;
import dev.dunlin.backup.load.replay.EarlierValues;
import dev.dunlin.backup.load.replay.Pass;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import java.io.IOException;

/// Hands each key that an undo would change in the target to [LaterWrites], once, however often its part is replayed.
///
/// Thread: that of the replay.
final class UndoCheck {
    private final Pass load;
    private final LaterWrites later;
    private SlotSet checked = SlotSet.EMPTY;

    /// @param load has the target, and the options that choose keys
    UndoCheck(Pass load, LaterWrites later) {
        this.load = load;
        this.later = later;
    }

    /// Takes the replay of some slots.
    void check(EarlierValues values, SlotSet slots) throws IOException {
        if (checked.containsAll(slots)) {
            return;
        }
        checked = checked.union(slots);
        values.forEachUndone((key, logged) -> {
            byte[] name = key.bytes();
            int database = load.database(key.database());
            if (database != Pass.LEFT_OUT
                    && load.target().takesKeys(Slot.ofKey(name))
                    && load.options().takes(name)) {
                later.add(
                        new LaterWrites.Databases(
                                EarlierValues.FIRST_COPY_DATABASE + key.database(),
                                key.database(),
                                database),
                        name,
                        logged);
            }
        });
        later.finish();
    }
}
