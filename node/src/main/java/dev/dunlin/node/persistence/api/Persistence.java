// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.api;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The data set on disk, as commands see it.
///
/// Thread: called on the node's loop.
public interface Persistence {
    /// The answer to a request to save the data set.
    enum Start {
        STARTED,
        /// It begins when a copy has been set aside, or a cancelled snapshot has been cleaned up.
        STARTING,
        /// It begins when the rewrite of the append-only file has ended.
        SCHEDULED,
        /// Another snapshot is being saved, or sent to replicas.
        SAVE_IN_PROGRESS,
        /// The append-only file is being rewritten.
        REWRITE_IN_PROGRESS
    }

    /// BGSAVE: saves the data set as it is now. Not within a transaction.
    ///
    /// @param mayWait whether the save may begin later if the append-only file is being rewritten
    /// @param onBegin called after the running command when the save has begun or was cancelled, but only if the answer is [Start#STARTING]
    Start saveInBackground(boolean mayWait, Runnable onBegin);

    /// BGSAVE within a transaction: saves when the transaction has ended.
    void scheduleSave();

    /// BGSAVE CANCEL: cancels a background save, whether it runs or is scheduled. A save that a client or a shutdown waits for goes on.
    ///
    /// @return whether there was one to cancel
    boolean cancelBackgroundSave();

    /// SAVE: same as BGSAVE, but the caller is notified of the end.
    ///
    /// @param onEnd called after the running command with whether the save succeeded, but only if the answer is [Start#STARTED]
    Start save(Consumer<Boolean> onEnd);

    /// Called before a command deletes all data. Cancels a save that is under way, because it would keep the deleted data.
    void beforeEmptying();

    /// Called after a command has deleted all data. If there are save points, saves the empty data set, so
    /// that the next start does not load the old data.
    ///
    /// @param onEnd called after the running command with whether the save succeeded; may be null
    /// @return whether a save follows; if not, `onEnd` is never called
    boolean saveEmptied(@Nullable Consumer<Boolean> onEnd);

    /// How DEBUG RELOAD ended.
    enum Reload {
        DONE,
        NOT_SAVED,
        NOT_LOADED
    }

    /// DEBUG RELOAD: saves and loads the data set, and blocks the loop until that is done.
    ///
    /// @param save whether the file is written first
    /// @param flush whether the data in memory is deleted before the file is loaded
    /// @param merge whether the keys in the file replace existing ones; if not, an existing key is an error
    Reload reload(boolean save, boolean flush, boolean merge);

    /// {@return Unix time in milliseconds of the last successful save, or of the node's start}
    long lastSaveMs();

    /// {@return the facts that INFO shows}
    PersistenceFacts facts(long unixMs);
}
