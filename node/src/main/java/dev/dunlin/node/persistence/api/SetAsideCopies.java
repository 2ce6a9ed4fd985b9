// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.api;

import dev.dunlin.base.cluster.SlotSet;
import java.util.Map;
import java.util.function.Consumer;

/// The data that the node sets aside, as commands and slot migrations see it (ADR 68).
///
/// Thread: called on the node's loop, and so are all callbacks, after the running command.
public interface SetAsideCopies {
    /// The most that [#read] returns.
    int READ_BYTES_MAX = 1 << 20;

    /// The keys of slots that another shard has claimed without a migration. They stay in memory until they are set aside.
    interface Claimed {
        /// {@return the slots whose keys must not be deleted yet}
        SlotSet slots();

        void add(SlotSet claimed);

        /// The keys of these slots need no copy any more, because they stay in the shard.
        void remove(SlotSet kept);
    }

    Claimed claimedKeys();

    /// Begins to set the data in memory aside, unless it is empty, has a copy, or one is being written. See also [dev.dunlin.base.cluster.SetAsideCopy#DAMAGED].
    void save(String reason);

    /// {@return whether the node was declared lost, and has data of which it keeps no copy yet}
    boolean mustSaveLostData();

    /// Sets that data aside. Only allowed if [#mustSaveLostData].
    void saveLostData(AppendOnly.Done onDone);

    /// @param onFiles gets the names and sizes of a copy's files
    void files(String copy, Consumer<Map<String, Long>> onFiles, Consumer<String> onProblem);

    /// @param onBytes gets no bytes at the end of the file
    void read(
            String copy,
            String file,
            long offset,
            Consumer<byte[]> onBytes,
            Consumer<String> onProblem);

    /// Stores a [dev.dunlin.base.cluster.SetAsideCopy.Merge] with the present time.
    void noteMerge(
            String copy,
            boolean whole,
            String clusterId,
            Runnable onStored,
            Consumer<String> onProblem);

    void delete(String copy, Runnable onDeleted, Consumer<String> onProblem);
}
