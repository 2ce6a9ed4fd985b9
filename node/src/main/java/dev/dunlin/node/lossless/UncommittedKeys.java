// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.lossless;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The keys that uncommitted writes have changed. While a primary cannot commit, it answers reads of all other keys.
///
/// It keeps the hashes of the keys in the order of the log. If it cannot name the keys of a write, or has no room for them, all keys count
/// as changed until that write is committed.
///
/// Thread: owned by the node's loop. Adding a key allocates nothing.
public final class UncommittedKeys {
    /// A power of two.
    static final int KEYS_MAX = 1 << 14;

    private static final long UNSET = Long.MAX_VALUE;

    /// Two rings. An offset is that of the log after the write; entries from `unset` on have none yet.
    private long[] hashes = {};

    private long[] offsets = {};
    private long first;
    private long unset;
    private long end;
    private boolean isOn;

    /// All keys count as changed until this offset is committed.
    private long allUntilOffset;

    private long committed;

    /// The hashes in order, from the first question after a change.
    private long @Nullable [] sorted;

    /// {@return whether this node is a lossless primary} Only then may keys be added.
    public boolean isOn() {
        return isOn;
    }

    /// Begins with a log whose writes up to `logOffset` are unknown.
    void start(long logOffset) {
        if (hashes.length == 0) {
            hashes = new long[KEYS_MAX];
            offsets = new long[KEYS_MAX];
        }
        isOn = true;
        first = end;
        unset = end;
        sorted = null;
        allUntilOffset = logOffset;
        committed = -1;
    }

    void stop() {
        isOn = false;
    }

    public void add(long keyHash) {
        if (end - first == KEYS_MAX) {
            addAll();
        } else {
            hashes[index(end++)] = keyHash;
            sorted = null;
        }
    }

    /// A write may have changed any key.
    public void addAll() {
        allUntilOffset = UNSET;
    }

    /// Forgets the keys whose writes are committed. Must not be called in the middle of a command.
    void advance(long logOffset, long committedOffset) {
        committed = committedOffset;
        if (allUntilOffset == UNSET) {
            allUntilOffset = logOffset;
        }
        for (; unset < end; unset++) {
            offsets[index(unset)] = logOffset;
        }
        for (; first < end && offsets[index(first)] <= committed; first++) {
            sorted = null;
        }
    }

    /// {@return whether an uncommitted write may have changed a key with this hash}
    public boolean mayContain(long keyHash) {
        if (committed < allUntilOffset) {
            return true;
        }
        if (sorted == null) {
            sorted = new long[(int) (end - first)];
            Arrays.setAll(sorted, i -> hashes[index(first + i)]);
            Arrays.sort(sorted);
        }
        return Arrays.binarySearch(sorted, keyHash) >= 0;
    }

    private static int index(long position) {
        return (int) (position & (KEYS_MAX - 1));
    }
}
