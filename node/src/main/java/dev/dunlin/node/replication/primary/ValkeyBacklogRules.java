// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.primary;

/// From which offset on the log has no write that may leave other data in Valkey (ADR 80). A Valkey replica that lacks
/// such a write needs a snapshot.
///
/// Thread: the node's loop.
final class ValkeyBacklogRules {
    private long safeOffset;

    /// A write reaches the log after it has run, so its end is known only at the end of the turn.
    private boolean endUnknown;

    /// @param offset of the log, while the write runs
    void onUnsafeWrite(long offset) {
        safeOffset = offset + 1;
        endUnknown = true;
    }

    void onEndOfTurn(long offset) {
        // A full sync can lower the offset.
        safeOffset = endUnknown ? Math.max(safeOffset, offset) : Math.min(safeOffset, offset + 1);
        endUnknown = false;
    }

    /// {@return whether Valkey may get the log after this offset}
    boolean isSafeAfter(long offset) {
        return !endUnknown && offset >= safeOffset;
    }
}
