// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import org.jspecify.annotations.Nullable;

/// One write to a slot, with all writes before it: the history of that slot. Each write sets or deletes one of eight keys.
@SuppressWarnings("ReferenceEquality") // Each write exists once.
final class Write {
    /// The history of an empty slot.
    static final Write NONE = new Write(null, 0, 0);

    static final int KEYS = 8;

    private final @Nullable Write previous;
    final int count;

    /// A bit for each key that exists after this write.
    final int keys;

    private Write(@Nullable Write previous, int count, int keys) {
        this.previous = previous;
        this.count = count;
        this.keys = keys;
    }

    /// {@return the write that sets `key` if it does not exist, and deletes it otherwise}
    Write toggle(int key) {
        return new Write(this, count + 1, keys ^ (1 << key));
    }

    boolean contains(Write other) {
        return commonWith(other) == other;
    }

    /// {@return the last write that both histories have}
    Write commonWith(Write other) {
        Write mine = this;
        Write theirs = other;
        while (mine != theirs) {
            if (mine.count >= theirs.count) {
                mine = mine.before();
            } else {
                theirs = theirs.before();
            }
        }
        return mine;
    }

    private Write before() {
        return previous == null ? NONE : previous;
    }
}
