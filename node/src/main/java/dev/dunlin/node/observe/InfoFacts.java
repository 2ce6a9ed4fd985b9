// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import dev.dunlin.base.cluster.SetAsideCopy;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The facts about memory and files, which INFO shares with the metrics and the MEMORY commands.
public interface InfoFacts {
    /// Sizes are in bytes.
    ///
    /// @param used data, its index, the log and the clients' buffers
    /// @param resident the process's resident set, including the JVM
    /// @param overhead the part of `used` that is not data
    /// @param startup `used` when the node had started
    /// @param allocated live blocks of the data set, including the bytes by which their sizes are rounded up
    /// @param allocatorResident what the data set's allocator has taken from the system
    /// @param notCounted the part of `used` that does not count towards `max`: the log of lagging replicas, data that only a snapshot needs, and borrowed buffers
    /// @param pendingEntries entries that were dropped and are still being freed in the background
    /// @param freedEntries large values and tables that were freed in the background
    /// @param defragPercent CPU time that defragmenting may take now, 0 when it does not run
    record Memory(
            long used,
            long peak,
            long resident,
            long overhead,
            long startup,
            long allocated,
            long allocatorResident,
            long system,
            long limit,
            long max,
            String policy,
            long log,
            long replicaClients,
            long normalClients,
            long notCounted,
            long pendingEntries,
            long freedEntries,
            int defragPercent,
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
    }

    /// @param scripts how many scripts of EVAL and SCRIPT LOAD are known
    record Scripts(
            int scripts, long scriptBytes, int functions, int libraries, long libraryBytes) {}

    /// @param loading null when no data set is being loaded
    record Persistence(Rdb rdb, @Nullable Loading loading, Files files) {}

    /// @param checks completed background checks of the node's files
    /// @param damaged how often a file was found damaged, at startup or by such a check
    /// @param awaitingRepair whether the node has started without data because of that, and waits for a full sync
    /// @param failedWrites commands of the append-only file that have failed at its load
    record Files(
            long checks,
            long damaged,
            boolean awaitingRepair,
            long failedWrites,
            SetAside setAside) {}

    /// @param lastProblem why the last attempt to set data aside has failed, or null
    record SetAside(boolean inProgress, @Nullable String lastProblem, List<SetAsideCopy> copies) {
        public static final SetAside NONE = new SetAside(false, null, List.of());

        public long bytes() {
            return copies.stream().mapToLong(SetAsideCopy::bytes).sum();
        }
    }

    /// The append-only file. Times are in seconds, -1 for none.
    ///
    /// @param bytes size of all its files
    /// @param baseBytes the size from which their growth is measured
    /// @param waitingBytes how many bytes are waiting to be written
    /// @param syncing whether a sync is under way
    /// @param delayed how often writes had to wait too long for the disk
    record Aof(
            boolean on,
            boolean rewriting,
            boolean scheduled,
            long lastRewriteSeconds,
            long currentRewriteSeconds,
            boolean lastRewriteOk,
            long rewrites,
            long failures,
            boolean lastWriteOk,
            long bytes,
            long baseBytes,
            long waitingBytes,
            boolean syncing,
            long delayed) {}

    /// Snapshots to a file. Times are in seconds, -1 for none.
    ///
    /// @param changes writes since the last successful save
    /// @param lastSaveMs when that save was made, or when the node was started, Unix time in milliseconds
    /// @param saving whether a save is under way
    /// @param keysTotal keys in the snapshot that is being made, otherwise 0
    /// @param keysExpired keys that the last load left out because they had expired
    record Rdb(
            long changes,
            long lastSaveMs,
            boolean saving,
            boolean lastOk,
            long lastSaveSeconds,
            long currentSaveSeconds,
            long saves,
            long keysProcessed,
            long keysTotal,
            long keysExpired,
            long keysLoaded) {}

    /// A load that is under way.
    ///
    /// @param startMs Unix time in milliseconds
    /// @param usedMemoryThen how many bytes of memory the node that wrote the file used, as the file says
    record Loading(
            long startMs, long unixMs, long totalBytes, long loadedBytes, long usedMemoryThen) {}
}
