// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.memory;

/// Divides the memory limit of a process.
///
/// ```
/// | the JVM | Java heap | reserve | data, garbage, the log, old values | buffers of clients | free |
///                                 |<------------------------- usable ---------------------------->|
/// ```
///
/// The reserve is for sockets, files, replication and operators, and for what is allocated between two checks.
///
/// @param heapBytesMax the limit of the Java heap
public record BudgetRules(long limitBytes, long heapBytesMax) {
    private static final long JVM_BYTES = 128L << 20;
    private static final int HEAP_PART = 8;
    private static final int RESERVE_PART = 32;
    private static final long CLIENT_BYTES_MIN = 32L << 20;
    private static final long SHARE_BYTES_MIN = 64L << 20;

    /// A value exists three times while it is written: as the request, as data and in the log.
    private static final int REQUEST_COPIES = 3;

    /// {@return what data and buffers may take together} The heap counts with an eighth of the limit until it is larger.
    long usableBytes(long committedHeapBytes) {
        return limitBytes - JVM_BYTES - heapBytes(committedHeapBytes) - reserveBytes();
    }

    long reserveBytes() {
        return limitBytes / RESERVE_PART;
    }

    /// {@return what clients may take even when nothing is free} A node without room for any request could not be helped.
    long clientBytesMin() {
        return Math.max(CLIENT_BYTES_MIN, reserveBytes());
    }

    /// {@return the number from which the fixed limits follow, such as those of one script or of the log in memory}
    long shareBytes(long maxMemoryBytes) {
        return Math.max(SHARE_BYTES_MIN, spareBytes(maxMemoryBytes) / 2);
    }

    /// {@return the largest request} It fits on a full node too, so a peer can rely on it for a whole copy.
    long requestBytes(long maxMemoryBytes) {
        return Math.max(SHARE_BYTES_MIN / 4, spareBytes(maxMemoryBytes) / REQUEST_COPIES);
    }

    private long spareBytes(long maxMemoryBytes) {
        return limitBytes - JVM_BYTES - heapBytes(0) - Math.min(maxMemoryBytes, limitBytes);
    }

    private long heapBytes(long committedBytes) {
        return Math.min(heapBytesMax, Math.max(committedBytes, limitBytes / HEAP_PART));
    }
}
