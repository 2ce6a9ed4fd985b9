// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import java.util.function.IntConsumer;

/// Sees data before it changes, so that a snapshot can write the old state first.
///
/// No call may take longer than writing a small value: anything larger is only noted or kept, and written later in slices.
///
/// Thread: called on the node's loop.
public interface SnapshotHook {
    /// The entry is about to be changed, moved or deleted; or, if its value is a table or a chain, to gain or lose elements. If
    /// nodes of a chain must stay as they are, the snapshot has to pin them before it returns
    /// ([dev.dunlin.store.offheap.NodeChain]).
    ///
    /// @param offset with `bytes`, the part of the value that may be overwritten in place; it may reach beyond the value's end
    void beforeChange(int database, int ref, int offset, int bytes);

    /// The entry's expiry is about to be set or removed. Its value stays as it is.
    void beforeExpiryChange(int database, int ref);

    /// The entry has moved to another block. The bytes of its value have kept their offsets.
    void moved(int ref, int newRef);

    /// The block of an entry is no longer in use.
    ///
    /// @return whether the snapshot still needs it. If so it frees it later with [Keyspace#freeKeptEntry]
    boolean keepsEntry(int ref);

    /// An element of a value that is a table is about to be changed, or to be removed and freed. [#beforeChange] was called for
    /// the entry first.
    ///
    /// @param root the value's table
    void beforeElementChange(int root, int element);

    /// The entry whose value is this table was removed, after [#beforeChange] was called for it.
    ///
    /// @return whether the snapshot still needs the table. If so it owns the table from then on, and disposes of it later
    boolean keepsTable(int root);

    /// All entries of the slot were dropped, and nothing else refers to its table.
    ///
    /// @return whether the snapshot still needs the table. If so it owns the table, and disposes of it later with
    /// [Keyspace#dispose]
    boolean keepsSlot(int database, int slot, int root, IntConsumer freeEntry);

    /// The whole data set is about to be dropped, so the rest of the snapshot is not needed.
    void beforeDataSetGoes();

    /// Two databases have exchanged their entries.
    void swapped(int left, int right);

    /// The keyspace is about to be closed: the snapshot must release everything that it keeps.
    void keyspaceCloses();
}
