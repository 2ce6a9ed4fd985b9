// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.snapshot;

/// A value that is too large for one slice. First its head is written, then its parts.
///
/// Head and count are those of the cut, because this object is created before its entry is changed for the first time. From then
/// on the entry is marked, and this object knows the parts, even if the key is renamed.
///
/// Thread: owned by the node's loop.
abstract sealed class LargeValue permits LargeTable, LargeChain, LargeBlob {
    final int database;
    final int kind;

    /// How many parts the head announces. Invariant: `written <= count`, and equal at the end.
    final int count;

    /// The encoded head: key, expiry, type and count.
    final DeferredBytes head;

    /// See [EntryWriter#elementForm]. It is set with the head.
    long elementForm;

    int written;

    LargeValue(Spill spill, int database, int kind, int count) {
        this.head = new DeferredBytes(spill);
        this.database = database;
        this.kind = kind;
        this.count = count;
    }

    /// Releases what was encoded and will not be written.
    void release() {
        head.release();
    }
}
