// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.disk;

import java.io.IOException;
import java.util.function.Supplier;

/// The right to write for one [DiskUse], with the size that the data had when it was given.
///
/// Nothing is booked. Each call measures the disk, so it also sees what other writers, nodes and programs have taken.
///
/// Thread: immutable; any that may wait for the disk.
public final class DiskClaim {
    /// @param bytes how much more may be written
    /// @param shortage why no more than that
    public record Room(long bytes, String shortage) {}

    private final DiskUse use;
    private final long dataBytes;
    private final Supplier<DiskSpace> meter;

    DiskClaim(DiskUse use, long dataBytes, Supplier<DiskSpace> meter) {
        this.use = use;
        this.dataBytes = dataBytes;
        this.meter = meter;
    }

    /// @param ownBytes what the caller's file has on the disk already
    public Room room(long ownBytes) {
        DiskSpace space = meter.get();
        return new Room(
                DiskRules.roomBytes(use, space, dataBytes, ownBytes),
                "the disk has only "
                        + space.freeBytes()
                        + " bytes free, and "
                        + DiskRules.keptFreeBytes(use, space, dataBytes, ownBytes)
                        + " must stay free for saves and the append-only file");
    }

    /// @throws IOException if a file of `ownBytes` may not grow by `moreBytes`
    public void require(long ownBytes, long moreBytes) throws IOException {
        Room room = room(ownBytes);
        if (moreBytes > room.bytes()) {
            throw new IOException(room.shortage());
        }
    }
}
