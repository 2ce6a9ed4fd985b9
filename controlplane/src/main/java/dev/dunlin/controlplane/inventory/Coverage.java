// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.inventory;

/// What replication offsets and records prove about the writes of a copy that is outside the cluster's data.
public sealed interface Coverage {
    /// No offsets connect the copy with the cluster's data.
    record Unknown() implements Coverage {}

    /// The cluster has applied every write of the copy.
    record Whole() implements Coverage {}

    /// Offsets do not prove that, but an operator has merged the copy into this cluster.
    ///
    /// @param whole whether with all its keys
    record Merged(long timeMs, boolean whole) implements Coverage {}

    /// The cluster has applied the writes of the copy, except for those at the end of its replication stream.
    ///
    /// @param tailBytes the length of that end
    /// @param deletedKeysMin at least so many keys of the copy have been in the cluster, and are gone
    record Partial(long tailBytes, long deletedKeysMin) implements Coverage {
        /// A new key takes at least its name and one more word in the stream.
        private static final int KEY_BYTES_MIN = 12;

        /// @param surplusKeys how many more keys the copy has than the owners of its slots
        static Partial of(long tailBytes, long surplusKeys) {
            return new Partial(tailBytes, Math.max(0, surplusKeys - tailBytes / KEY_BYTES_MIN));
        }

        /// {@return whether a merge would certainly bring back more deleted keys than lost ones}
        public boolean isMostlyDeleted() {
            return deletedKeysMin > tailBytes / KEY_BYTES_MIN;
        }
    }
}
