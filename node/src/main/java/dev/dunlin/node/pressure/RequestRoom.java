// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pressure;

/// Decides how large the buffer of a long request becomes.
public final class RequestRoom {
    /// So much of a long request is added for what arrives with its end, such as options, which is not worth another copy.
    private static final int SPARE_SHARE = 64;

    /// Room for the end of a short request that has arrived in part.
    public static final int INCOMPLETE_BYTES_MIN = 1024;

    private RequestRoom() {}

    /// {@return the size that the buffer needs before more is read} It holds the whole argument that is arriving, so that a client
    /// which has got it needs no further memory to finish.
    ///
    /// @param bytesThere what has arrived so far
    /// @param bytesNeeded where the argument that is arriving ends, or 0 if that is not known
    /// @param bytesMax the longest request
    public static int bytes(int capacity, int bytesThere, long bytesNeeded, long bytesMax) {
        if (capacity - Math.max(bytesThere, bytesNeeded) >= capacity / SPARE_SHARE / 2) {
            return capacity;
        }
        // When the argument ends soon, others may follow: then its end says little about that of
        // the request.
        boolean endsLater = bytesNeeded - bytesThere > bytesThere / 4;
        long bytes = endsLater ? bytesNeeded : Math.min(2L * bytesThere, bytesMax);
        return Math.clamp(bytes + bytes / SPARE_SHARE, capacity, Integer.MAX_VALUE);
    }

    /// {@return the memory that it takes to replace a buffer} Both exist while it is copied, but a long one gets its pages only as they are
    /// written.
    public static long growthBytes(long capacity, long newCapacity) {
        return newCapacity > capacity ? Math.max(capacity, newCapacity - capacity) : 0;
    }

    /// {@return the size for bytes that have been read already, and so cannot wait for room}
    public static int forReceived(long bytes) {
        return (int) Math.min(Integer.MAX_VALUE, bytes + Math.max(INCOMPLETE_BYTES_MIN, bytes / 8));
    }
}
