// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.run;

import dev.dunlin.base.file.DiskId;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.ToLongFunction;

/// Keeps free what [ReserveRules] say on the file system of one directory, which need not exist yet.
///
/// Nothing is booked. Each call measures the disk, so it also sees what other programs have taken.
///
/// Thread: any that may wait for the disk.
public final class DiskReserve {
    private final Path directory;
    private volatile ToLongFunction<String> nodeDataBytes = _ -> 0;

    public DiskReserve(Path directory) {
        this.directory = directory.toAbsolutePath();
    }

    /// @param dataBytes by [DiskId], the data of the nodes on a file system
    public void protectNodes(ToLongFunction<String> dataBytes) {
        nodeDataBytes = dataBytes;
    }

    public String diskId() {
        return DiskId.of(existing());
    }

    private Path existing() {
        Path path = directory;
        while (Files.notExists(path) && path.getParent() != null) {
            path = path.getParent();
        }
        return path;
    }

    /// {@return how many more bytes may be written} A disk of unknown size has no limit.
    public long roomBytes(ReserveRules.Use use) {
        File disk = existing().toFile();
        return disk.getTotalSpace() == 0
                ? Long.MAX_VALUE
                : Math.max(0, disk.getUsableSpace() - keptFreeBytes(use));
    }

    private long keptFreeBytes(ReserveRules.Use use) {
        return ReserveRules.keptFreeBytes(
                use, existing().toFile().getTotalSpace(), nodeDataBytes.applyAsLong(diskId()));
    }

    /// {@return the room, which is at least `bytes`}
    ///
    /// @param next the next step if there is less
    public long require(ReserveRules.Use use, long bytes, String next) throws BackupException {
        long room = roomBytes(use);
        if (room < bytes) {
            // The free space is left out, so that a lasting error keeps its text.
            throw new BackupException(
                    BackupException.Kind.FAILED,
                    directory
                            + " is short of space: "
                            + Math.ceilDiv(keptFreeBytes(use), 1 << 20)
                            + " MB of its file system must stay free as a reserve",
                    next);
        }
        return room;
    }
}
