// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.snapshot;

import dev.dunlin.store.offheap.Allocator;

/// A large value that is a table.
///
/// ```
/// head                     | elements of the table, by scan cursor         | early
/// key, expiry, type, count | only those without a mark, which they get now | elements that were about to change
/// ```
///
/// Its elements are not marked yet. The snapshot finds it by the root of the table, which does not change.
///
/// Thread: owned by the node's loop.
final class LargeTable extends LargeValue {
    /// Old states of elements that have changed since.
    final DeferredBytes early;

    /// Whether the key is left out of the file, so that its elements are only marked.
    boolean skipped;

    boolean scanned;
    long cursor;

    private int root;
    private boolean owned;

    LargeTable(Spill spill, int database, int kind, int root, int count) {
        super(spill, database, kind, count);
        this.early = new DeferredBytes(spill);
        this.root = root;
    }

    /// {@return the root of the table, or [Allocator#NULL] when the table is gone and its elements are not needed any more}
    int root() {
        return root;
    }

    /// {@return whether the entry was deleted, so that the snapshot has to free the table}
    boolean owned() {
        return owned;
    }

    void own() {
        owned = true;
    }

    /// The table does not belong to the snapshot any more.
    void forget() {
        root = Allocator.NULL;
        owned = false;
    }

    @Override
    void release() {
        super.release();
        early.release();
    }
}
