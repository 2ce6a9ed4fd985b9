// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.api;

import dev.dunlin.base.cluster.SetAsideCopy;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state of a node's files, for INFO and the metrics.
///
/// @param loading null when no data set is being loaded
public record PersistenceFacts(Rdb rdb, @Nullable Loading loading, Files files) {
    /// @param checks completed background checks of the node's files
    /// @param damaged how often a file was found damaged, at startup or by such a check
    /// @param awaitingRepair whether the node has started without data because of that, and waits for a full sync
    /// @param failedWrites commands of the append-only file that have failed at its load
    public record Files(
            long checks,
            long damaged,
            boolean awaitingRepair,
            long failedWrites,
            SetAside setAside) {}

    /// @param lastProblem why the last attempt to set data aside has failed, or null
    public record SetAside(
            boolean inProgress, @Nullable String lastProblem, List<SetAsideCopy> copies) {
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
    public record Aof(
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
    public record Rdb(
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
    public record Loading(
            long startMs, long unixMs, long totalBytes, long loadedBytes, long usedMemoryThen) {}
}
