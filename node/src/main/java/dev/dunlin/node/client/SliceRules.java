// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

/// Counts the encrypted copies that [SlicedWrites] has made for all clients, and makes its slices smaller as they add up.
///
/// Thread: owned by the node's loop.
final class SliceRules {
    /// With the overhead of its TLS record, it fits into a buffer of 4 KiB.
    private static final int SLICE_BYTES_MIN = 4000;

    private static final int SLICE_BYTES_MAX = 1 << 20;

    /// A slice takes this part of the memory that is left for slices.
    private static final int SLICE_PART = 64;

    private final long clientBytes;
    private long encryptedBytes;

    /// @param clientBytes what the buffers of all clients may take
    SliceRules(long clientBytes) {
        this.clientBytes = clientBytes;
    }

    /// Notes a change of the slices of [SlicedWrites] that their sockets have not taken yet.
    void encrypted(long moreBytes) {
        encryptedBytes += moreBytes;
    }

    /// {@return how many bytes the next slice may have}
    int sliceBytes() {
        return Math.clamp(
                (clientBytes / 4 - encryptedBytes) / SLICE_PART, SLICE_BYTES_MIN, SLICE_BYTES_MAX);
    }
}
