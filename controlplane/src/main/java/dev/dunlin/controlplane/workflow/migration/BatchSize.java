// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.migration;

/// How many keys one MIGRATE takes.
///
/// MIGRATE blocks the source's clients while it runs. Batches grow while that is short, which suits
/// small keys, and shrink when it gets long. What any request takes at the moment does not count:
/// on a busy machine or a slow network smaller batches would only mean more of them.
final class BatchSize {
    private static final int KEYS_START = 32;
    private static final int KEYS_MAX = 256;
    private static final long BLOCKED_GOAL_NS = 5_000_000;

    private int keys = KEYS_START;

    int keys() {
        return keys;
    }

    /// Takes account of the last batch.
    ///
    /// @param tookNs how long MIGRATE took
    /// @param questionNs how long a simple question to the source took just before; MIGRATE waits
    ///     as long for the target again
    void moved(int keysMoved, long tookNs, long questionNs) {
        long blockedNs = tookNs - 2 * questionNs;
        if (blockedNs > BLOCKED_GOAL_NS) {
            keys = Math.max(1, keys / 2);
        } else if (keysMoved == keys && blockedNs < BLOCKED_GOAL_NS / 4) {
            keys = Math.min(KEYS_MAX, keys * 2);
        }
    }
}
