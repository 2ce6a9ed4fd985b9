// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

/// Decides what happens when the memory that only a snapshot needs takes a node beyond `maxmemory`, which does not count that memory.
///
/// *Held* bytes are encoded old values. *Kept* bytes are removed data that stays in the keyspace's memory, and are a part of the *used* bytes.
///
/// @param maxmemory 0 for no limit
/// @param heldBytesMax the snapshot's share of buffer memory
record SnapshotMemoryRules(long maxmemory, long heldBytesMax) {
    /// {@return whether writes wait for a disk that is behind} They need not while the old values fit below `maxmemory`.
    boolean waitsForDisk(long usedBytes, long heldBytes) {
        return usedBytes + heldBytes > maxmemory;
    }

    /// {@return whether kept data goes to disk without waiting for the receiver}
    boolean writesAhead(long usedBytes, long keptBytes) {
        return maxmemory > 0
                && keptBytes > heldBytesMax / 4
                && usedBytes > maxmemory - maxmemory / 8;
    }

    long excessBytesMax() {
        return Math.max(heldBytesMax, maxmemory / 8);
    }

    /// {@return whether the snapshot must fail, to free its memory}
    boolean fails(long usedBytes, long keptBytes, long heldBytes) {
        return maxmemory > 0
                && Math.min(usedBytes - maxmemory, keptBytes) + heldBytes > excessBytesMax();
    }
}
