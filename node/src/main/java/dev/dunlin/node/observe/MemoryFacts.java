// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

/// The memory of a node, for INFO, the MEMORY commands and the metrics. Sizes are in bytes.
///
/// @param used data, its index, the log and the clients' buffers
/// @param resident the process's resident set, including the JVM
/// @param overhead the part of `used` that is not data
/// @param startup `used` when the node had started
/// @param allocated live blocks of the data set, including the bytes by which their sizes are rounded up
/// @param allocatorResident what the data set's allocator has taken from the system
/// @param effectiveMax `max`, or less if the memory limit of the process will be reached first; 0 if there is neither
/// @param notCounted the part of `used` that does not count towards `max`: the log of lagging replicas, data that only a snapshot needs, and borrowed buffers
/// @param pendingEntries entries that were dropped and are still being freed in the background
/// @param freedEntries large values and tables that were freed in the background
/// @param defragPercent CPU time that defragmenting may take now, 0 when it does not run
public record MemoryFacts(
        long used,
        long peak,
        long resident,
        long overhead,
        long startup,
        long allocated,
        long allocatorResident,
        long system,
        long limit,
        long fitting,
        long max,
        long effectiveMax,
        String policy,
        long log,
        long replicaClients,
        long normalClients,
        long notCounted,
        long pendingEntries,
        long freedEntries,
        int defragPercent,
        long receipts,
        long receiptBytes,
        Scripts scripts) {
    /// Each size of block has a slab that is only partly used. That is no fragmentation, but it is many times a tiny data set. So
    /// waste is measured against at least this much data.
    private static final long MEASURED_BYTES_MIN = 32 << 20;

    /// {@return how many times as much memory the allocator takes as the data needs}
    public double allocatorFragmentation() {
        return 1
                + (double) (allocatorResident - allocated)
                        / Math.max(allocated, MEASURED_BYTES_MIN);
    }

    /// {@return how many times as much memory the process takes as it needs}
    ///
    /// Redis divides the resident memory by the used memory, which there includes what the program itself takes. Here it does not,
    /// and would make a small data set look badly fragmented. So it is added.
    public double fragmentation() {
        return needed() == 0 ? 0 : (double) resident / needed();
    }

    /// {@return how many bytes the process takes but does not need}
    public long fragmentationBytes() {
        return resident - needed();
    }

    private long needed() {
        long outsideAllocator = used - allocated;
        return used + Math.max(0, resident - allocatorResident - outsideAllocator);
    }

    /// @param scripts how many scripts of EVAL and SCRIPT LOAD are known
    public record Scripts(
            int scripts, long scriptBytes, int functions, int libraries, long libraryBytes) {}
}
