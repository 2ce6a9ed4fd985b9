// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.memory;

/// How much data a node may hold when its `maxmemory` does not fit the memory limit. That depends on the memory that is really in use.
///
/// Data may grow until only the headroom is free, and then stays at its size. It must shrink only if the process goes on growing, into
/// the second half of the headroom. So a node keeps what it has loaded, and fragmentation, which eviction may not reduce, cannot empty it.
///
/// Thread: owned by the node's loop.
public final class CeilingRules {
    private static final long GROWING = -1;

    private long heldDataBytes = GROWING;

    /// With less free memory than this, the data shrinks.
    private long freeBytesMin;

    /// {@return how large the data may be until the next call}
    ///
    /// @param freeBytes what the limit really leaves, if clients had no buffers
    public long next(long dataBytes, long freeBytes, long headroomBytes) {
        if (freeBytes >= headroomBytes) {
            reset();
            return dataBytes + freeBytes - headroomBytes;
        }
        if (heldDataBytes == GROWING) {
            heldDataBytes = dataBytes;
            freeBytesMin = Math.min(freeBytes, headroomBytes / 2);
        }
        return heldDataBytes - Math.max(0, freeBytesMin - freeBytes);
    }

    /// Forgets the size of the data, which has grown regardless, as it does on a replica.
    public void reset() {
        heldDataBytes = GROWING;
    }
}
