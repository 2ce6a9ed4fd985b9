// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.disk;

/// How much of the disk a spill or a copy may take.
///
/// The *reserve* is the space for the next rewrite or save, and for the growth of the append-only file. Those files themselves have no
/// limit. Neither has the data set that a replica receives.
///
/// Pure.
final class DiskRules {
    /// For the growth of the append-only file; a tenth of a smaller disk.
    private static final long GROWTH_BYTES_MAX = 256 << 20;

    /// The part of the reserve that a recovery leaves free; a tenth of a smaller disk.
    private static final long LEFT_BY_RECOVERY_BYTES_MAX = 1 << 30;

    private DiskRules() {}

    /// {@return how many more bytes may be written} A disk of unknown size has no limit.
    ///
    /// @param dataBytes the memory that the keys take, as an estimate of the size of a rewrite
    /// @param ownBytes what the asking file has on the disk already
    static long roomBytes(DiskUse use, DiskSpace space, long dataBytes, long ownBytes) {
        return space.isKnown()
                ? Math.max(0, space.freeBytes() - keptFreeBytes(use, space, dataBytes, ownBytes))
                : Long.MAX_VALUE;
    }

    /// {@return the part of the reserve that this use must leave free}
    static long keptFreeBytes(DiskUse use, DiskSpace space, long dataBytes, long ownBytes) {
        long tenth = space.totalBytes() / 10;
        long reserve = dataBytes + Math.min(GROWTH_BYTES_MAX, tenth);
        return switch (use) {
            case OPTIONAL -> reserve;
            case OLD_VALUES -> Math.min(reserve, (space.freeBytes() + ownBytes) / 2);
            case RECOVERY -> Math.min(reserve, Math.min(LEFT_BY_RECOVERY_BYTES_MAX, tenth));
        };
    }
}
