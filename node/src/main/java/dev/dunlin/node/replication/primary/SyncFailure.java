// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.primary;

import java.util.Locale;

/// Why a primary has given up on a replica, a backup or a follower.
///
/// @param detail one sentence for the operator
public record SyncFailure(Reason reason, String detail) {
    /// The control plane chooses its remedy by these names.
    public enum Reason {
        OUTPUT_BUFFER_LIMIT,
        SPILL_LIMIT,
        SPILL_FAILED,
        SNAPSHOT_FAILED,
        STALLED;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
