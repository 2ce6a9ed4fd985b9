// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.run;

/// How much of a file system the tools leave free. They stop before a node on it would, and backups stop before the log does (ADR 96).
///
/// Pure.
public final class ReserveRules {
    /// Twice what a node reserves for the growth of its append-only file; a tenth of a smaller disk.
    private static final long STEP_BYTES_MAX = 512 << 20;

    /// What is written.
    public enum Use {
        /// The files of a backup. An archive outlasts a missing base backup.
        BACKUP,
        /// The log of an archive, the small files of a store, and the temporary files of a follower.
        LOG
    }

    private ReserveRules() {}

    /// {@return the bytes that must stay free}
    ///
    /// @param nodeDataBytes the data of all nodes on this file system; 0 if there are none. An append-only file may grow by that
    ///     much before it is rewritten, and the rewrite needs as much again
    public static long keptFreeBytes(Use use, long totalBytes, long nodeDataBytes) {
        long step = Math.min(STEP_BYTES_MAX, totalBytes / 10);
        long forNodes = nodeDataBytes == 0 ? 0 : 2 * nodeDataBytes + step;
        return forNodes + (use == Use.BACKUP ? 2 * step : step);
    }
}
