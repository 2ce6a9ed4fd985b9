// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base;

import java.util.function.LongSupplier;

/// Divides the Java heap of the process. No other class of the node reads its size.
///
/// ```
/// 0 ................. 1/3 ........................... 2/3 ............... the whole heap
///   state that is kept  |  what a running command needs  |  never given to clients
///   (HeapAccount)       |  (hasRoom)                     |
/// ```
///
/// The last third is the young generation. A large array must fit into the old one, and code that is not counted needs room too.
///
/// Thread: any.
public final class HeapBudget {
    /// Less than this always fits into the part that is reserved, so callers need not ask.
    public static final int UNCHECKED_BYTES = 1 << 20;

    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory();
    private static final long USABLE_BYTES_MAX = MAX_BYTES / 3 * 2;

    private static volatile LongSupplier useBytesMax = () -> Long.MAX_VALUE;

    private HeapBudget() {}

    /// Lowers [#usableBytes] while the process lacks the memory for its whole heap.
    public static void limitUse(LongSupplier bytesMax) {
        useBytesMax = bytesMax;
    }

    /// {@return the limit of the heap}
    public static long maxBytes() {
        return MAX_BYTES;
    }

    /// {@return how much is in use, garbage included}
    public static long usedBytes() {
        Runtime runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory();
    }

    /// {@return how much may be in use while a command runs}
    public static long usableBytes() {
        return Math.min(USABLE_BYTES_MAX, useBytesMax.getAsLong());
    }

    /// {@return how much a command may still take without a collection; negative when too much is in use}
    public static long freeBytes() {
        return usableBytes() - usedBytes();
    }

    /// {@return how much a node may keep between commands: subscriptions, watched and tracked keys, users, scripts}
    public static long keptBytesMax() {
        return MAX_BYTES / 3;
    }

    /// {@return the limit of one queue or cache that has no [dev.dunlin.node.heap.HeapAccount], because another thread fills it}
    public static long queueBytesMax() {
        return MAX_BYTES / 8;
    }

    /// {@return how many arguments a request may have} Each takes 12 bytes here, and up to three times that in a replica.
    public static long argumentsMax() {
        return MAX_BYTES / 64;
    }

    /// {@return how many arguments a command of the primary may have; more than [#argumentsMax]} Each takes 20 bytes in arrays that
    /// double, and together they may fill two thirds of the heap.
    public static long replicatedArgumentsMax() {
        return Long.highestOneBit(maxBytes() / 30) - 1;
    }

    /// {@return how much the JVM has taken from the system for the heap}
    public static long committedBytes() {
        return Runtime.getRuntime().totalMemory();
    }

    /// {@return whether so many bytes may be taken now} Collects garbage before it returns false.
    public static boolean hasRoom(long bytes) {
        return hasRoom(bytes, 0);
    }

    /// {@return how much of the last third a replicated command may take}
    public static long replicaReserveBytes() {
        return MAX_BYTES / 8;
    }

    /// Same as [#hasRoom(long)], if `reserveBytes` of the last third may be taken too. That is for a write which was already accepted, so
    /// [#limitUse] does not hold for it.
    public static boolean hasRoom(long bytes, long reserveBytes) {
        if (bytes < UNCHECKED_BYTES) {
            return true;
        }
        long bytesMax = reserveBytes > 0 ? USABLE_BYTES_MAX + reserveBytes : usableBytes();
        if (bytes <= bytesMax - usedBytes()) {
            return true;
        }
        if (bytes > bytesMax) {
            return false;
        }
        collectGarbage();
        return bytes <= bytesMax - usedBytes();
    }

    /// Stops the process until all garbage is collected. The JVM then returns unused heap to the system.
    public static void collectGarbage() {
        System.gc();
    }
}
