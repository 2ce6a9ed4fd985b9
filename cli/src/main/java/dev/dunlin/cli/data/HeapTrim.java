// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

/// Keeps the heap small. Its limit is high for the rare huge element, and the serial collector
/// would fill it with dead values before it collected any: some 60 MB for each gigabyte of large
/// ones.
///
/// Thread: a timer's.
final class HeapTrim implements Runnable {
    private static final long SLACK_BYTES = 48 << 20;

    private long liveBytes = usedBytes();

    @Override
    public void run() {
        if (usedBytes() > 2 * liveBytes + SLACK_BYTES) {
            System.gc();
            liveBytes = usedBytes();
        }
    }

    private static long usedBytes() {
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
