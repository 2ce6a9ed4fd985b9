// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

/// Chooses how many elements to ask for, so that a reply has about a megabyte.
///
/// Thread: one at a time.
final class PartSize {
    static final int BYTES = 1 << 20;
    private static final int COUNT_MAX = 512;

    private int count = 1;

    int count() {
        return count;
    }

    /// @param bytes the size of the reply to the present count
    void adapt(long bytes) {
        count = Math.clamp((long) count * BYTES / (bytes + 1), 1, Math.min(4 * count, COUNT_MAX));
    }
}
