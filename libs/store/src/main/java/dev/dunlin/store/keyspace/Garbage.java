// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

/// A large structure that nothing refers to any more, to be freed in slices.
///
/// Thread: the node's loop.
public interface Garbage {
    /// Frees about `entriesMax` entries.
    ///
    /// @return whether everything is freed
    boolean free(int entriesMax);

    /// {@return how many entries are waiting to be freed; what they contain is not counted}
    default long pendingEntries() {
        return 0;
    }
}
