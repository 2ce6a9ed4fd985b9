// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.memory;

import java.util.OptionalInt;

/// Divides the memory limit of a process.
///
/// ```
/// | the JVM | Java heap | reserve | data, garbage, the log, old values | buffers of clients | free |
///                                 |<------------------------- usable ---------------------------->|
/// ```
///
/// The reserve is for sockets, files, replication and operators, and for what is allocated between two checks. The chart repeats
/// [#fittingBytes], and `MemorySumTest` compares the two.
///
/// @param heapBytesMax the limit of the Java heap
public record BudgetRules(long limitBytes, long heapBytesMax) {
    private static final long MIB = 1 << 20;

    /// Compiled code, compilers, classes and stacks take some 55 MiB, and the JVM's files must stay in the page cache.
    private static final long JVM_BYTES_MIN = 88 * MIB;

    private static final long JVM_BYTES_MAX = 128 * MIB;
    private static final long HEAP_BYTES_MIN = 128 * MIB;
    private static final int HEAP_PART = 8;
    private static final int RESERVE_PART = 32;
    private static final int FRAGMENTATION_PART = 8;
    private static final long FRAGMENTATION_BYTES_MIN = 16 * MIB;

    /// What the JVM's files need in the page cache at the very least.
    private static final long CACHE_BYTES_MIN = 8 * MIB;

    /// What the node itself and a small script need of the heap.
    private static final long HEAP_USE_BYTES_MIN = 24 * MIB;

    /// What a script gets however short memory is, because one that fails halfway may lose the jobs that it has claimed.
    private static final long SCRIPT_BYTES_MIN = 16 * MIB;

    private static final long SMALL_LIMIT_BYTES = 1024 * MIB;
    private static final long TLS_CONNECTION_BYTES = 17 << 10;

    /// The size at which Linux starts a receive buffer. With less, it drops packets that its first window has allowed, and uploads stall.
    private static final long SOCKET_BYTES_MIN = 128 << 10;

    private static final long SOCKET_BYTES_UNLIMITED = 2 * MIB;

    /// A value exists three times while it is written: as the request, as data and in the log.
    private static final int REQUEST_COPIES = 3;

    /// {@return the largest `maxmemory` that fits, for all nodes together} Such data leaves room for the whole heap, and for
    /// [#clientBytesMin]. Its fragmentation may use the part of the heap that is lent.
    public long fittingBytes() {
        long besideWholeHeap = usableBytes(heapBytesMax) - clientBytesMin();
        long residentBytes = usableBytes(0) - clientBytesMin();
        long fragmentationBytes =
                Math.max(FRAGMENTATION_BYTES_MIN, residentBytes / (FRAGMENTATION_PART + 1));
        return Math.max(0, Math.min(besideWholeHeap, residentBytes - fragmentationBytes))
                / MIB
                * MIB;
    }

    /// {@return what data and buffers may take together}
    long usableBytes(long committedHeapBytes) {
        return limitBytes - jvmBytes() - heapBytes(committedHeapBytes) - reserveBytes();
    }

    long reserveBytes() {
        return limitBytes / RESERVE_PART;
    }

    /// {@return how much of the reserve clients may take} The other half is for socket buffers.
    long clientExcessBytesMax() {
        return reserveBytes() / 2;
    }

    /// {@return what socket buffers take from the usable memory}
    long socketExcessBytes(long socketBytes) {
        return Math.max(0, socketBytes - (reserveBytes() - clientExcessBytesMax()));
    }

    /// {@return what the kernel may buffer in each direction for a new connection} The first few connections have no limit.
    ///
    /// @param connections how many are open, with the new one
    OptionalInt socketBytesMax(int connections) {
        // On a small node, the minimum of many connections takes most of what there is.
        long sharedBytes = limitBytes < SMALL_LIMIT_BYTES ? reserveBytes() / 4 : reserveBytes();
        long bytes = Math.max(SOCKET_BYTES_MIN, sharedBytes / connections);
        return bytes >= SOCKET_BYTES_UNLIMITED ? OptionalInt.empty() : OptionalInt.of((int) bytes);
    }

    /// {@return how many connections a node with TLS may have} On a small node, their native memory must fit into a sixteenth of the
    /// limit, which the JVM leaves unused. A larger one has to be sized for them.
    long tlsConnectionsMax() {
        return limitBytes < SMALL_LIMIT_BYTES
                ? limitBytes / 16 / TLS_CONNECTION_BYTES
                : Long.MAX_VALUE;
    }

    /// {@return what must really stay free, for clients and the page cache; see [CeilingRules]}
    long headroomBytes() {
        return clientBytesMin() + clientExcessBytesMax() + CACHE_BYTES_MIN;
    }

    /// {@return what clients may add in an emergency, by the memory that is really free} It is negative if they must give some back.
    /// The other half is for what grows before the next measurement.
    long emergencyBytes(long reallyFreeBytes) {
        return (reallyFreeBytes - CACHE_BYTES_MIN - clientExcessBytesMax()) / 2;
    }

    /// {@return the size to which the heap may grow now} It gets back what it has lent only as far as that is free.
    ///
    /// @param takenBytes by data and buffers
    long heapBytesAllowed(long takenBytes) {
        return heapBytes(heapBytes(0) + usableBytes(0) - takenBytes);
    }

    /// {@return how much of the heap may be in use, so that it stays within `allowedBytes`} The JVM makes the heap up to 2.5 times as
    /// large as its content, but touches only the content and the young generation.
    ///
    /// @param keptBytes the state that outlives commands
    long heapUseBytesMax(long allowedBytes, long keptBytes) {
        return Math.max(
                HEAP_USE_BYTES_MIN + Math.min(SCRIPT_BYTES_MIN, heapBytesMax / 8) + keptBytes,
                Math.max(allowedBytes / 5 * 2, allowedBytes - heapBytesMax / 3));
    }

    /// {@return what clients may take even when nothing is free} A node without room for any request could not be helped.
    long clientBytesMin() {
        return Math.max(sixteenthWithin(16 * MIB, 32 * MIB), reserveBytes());
    }

    /// {@return the number from which the fixed limits follow, such as those of one script or of the log in memory}
    long shareBytes(long maxMemoryBytes) {
        return Math.max(shareBytesMin(), spareBytes(maxMemoryBytes) / 2);
    }

    /// {@return the largest request} It fits on a full node too, so a peer can rely on it for a whole copy.
    long requestBytes(long maxMemoryBytes) {
        return Math.max(shareBytesMin() / 4, spareBytes(maxMemoryBytes) / REQUEST_COPIES);
    }

    private long spareBytes(long maxMemoryBytes) {
        return usableBytes(0) + reserveBytes() - Math.min(maxMemoryBytes, limitBytes);
    }

    private long shareBytesMin() {
        return sixteenthWithin(16 * MIB, 64 * MIB);
    }

    private long jvmBytes() {
        return sixteenthWithin(JVM_BYTES_MIN, JVM_BYTES_MAX);
    }

    /// A small heap always counts whole. Of a larger one, what exceeds an eighth of the limit is lent until the heap needs it.
    private long heapBytes(long committedBytes) {
        long keptBytes = Math.max(HEAP_BYTES_MIN, limitBytes / HEAP_PART);
        return Math.min(heapBytesMax, Math.max(committedBytes, keptBytes));
    }

    private long sixteenthWithin(long bytesMin, long bytesMax) {
        return Math.clamp(limitBytes / 16, bytesMin, bytesMax);
    }
}
