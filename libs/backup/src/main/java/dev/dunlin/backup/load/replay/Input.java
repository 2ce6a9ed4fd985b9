// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.replay;

import dev.dunlin.backup.run.Progress;
import dev.dunlin.base.cluster.SlotOrigin;
import dev.dunlin.base.cluster.SlotSet;
import java.io.IOException;
import java.util.List;

/// The data of one shard or server. It is read twice: to check it, and to write it.
public interface Input {
    String name();

    long bytes();

    /// {@return the slots whose keys count} Other keys are copies that a slot migration has made.
    SlotSet slots();

    /// {@return whether a key can come twice, as with SCAN} The later value counts.
    default boolean repeatsKeys() {
        return false;
    }

    /// {@return whether it is a log that names writes to undo, with [LogReplay#saveForUndo]} Only a merge can take its result.
    default boolean undoesWrites() {
        return false;
    }

    /// {@return whether a temporary node has made its snapshot} The time in that says nothing about the age of the data.
    default boolean isStaged() {
        return false;
    }

    /// Passes everything to `replay`, and counts the bytes in `phase`.
    void read(Replay replay, Progress.Phase phase) throws IOException;

    /// {@return up to where in the source's logs it has the writes of its slots; empty if that is not known}
    default List<SlotOrigin> origins() {
        return List.of();
    }
}
