// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.api;

import org.jspecify.annotations.Nullable;

/// The append-only file, as commands see it.
///
/// Thread: called on the node's loop.
public interface AppendOnly {
    /// The answer to a request for a rewrite.
    enum Rewrite {
        STARTED,
        /// The rewrite starts after the work that blocks it: the current transaction, another
        /// snapshot, or the first base file.
        SCHEDULED,
        IN_PROGRESS
    }

    /// {@return whether the node keeps an append-only file (`appendonly`)}
    boolean isOn();

    /// BGREWRITEAOF: writes the data set as the new base file. With `appendonly no` no later write is appended, so the base has the data as
    /// it is now. Otherwise it begins at the end of this turn.
    ///
    /// @param mayStart false within a transaction: the rewrite may begin only after it
    Rewrite rewrite(boolean mayStart);

    /// {@return the log offset up to which everything is synced to disk; 0 until the first base
    /// file is complete, -1 without an append-only file}
    long syncedOffset();

    /// DEBUG LOADAOF: empties the node and loads the file.
    ///
    /// @param onDone called on the loop with null when the data is loaded, else with the reason of the failure
    void reload(Done onDone);

    /// Called when an operation has ended.
    @FunctionalInterface
    interface Done {
        /// @param problem null after success
        void accept(@Nullable String problem);
    }

    /// {@return the facts that INFO shows}
    PersistenceFacts.Aof facts(long steadyMs);
}
