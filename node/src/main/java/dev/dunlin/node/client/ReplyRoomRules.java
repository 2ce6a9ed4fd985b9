// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

/// Counts two kinds of memory that grow with the number of clients, and decides how much more of them a client may take.
///
/// Thread: owned by the node's loop.
final class ReplyRoomRules {
    /// With the overhead of its TLS record, it fits into a buffer of 4 KiB.
    private static final int SLICE_BYTES_MIN = 4000;

    private static final int SLICE_BYTES_MAX = 1 << 20;

    /// A slice takes this part of the memory that is left for slices.
    private static final int SLICE_PART = 64;

    private final long clientBytes;
    private long queuedBytes;
    private long encryptedBytes;

    /// @param clientBytes what the buffers of all clients may take
    ReplyRoomRules(long clientBytes) {
        this.clientBytes = clientBytes;
    }

    /// Notes a change of the replies that wait for the end of the turn, a commit, the disk or the lease.
    void queued(long moreBytes) {
        queuedBytes += moreBytes;
    }

    /// {@return whether a read may add more than a short reply to those} No client can keep this false by not reading.
    boolean mayQueueMore() {
        return queuedBytes <= clientBytes / 2;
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
