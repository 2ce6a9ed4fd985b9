// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.disk;

import dev.dunlin.base.file.DiskId;
import java.io.File;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// The one owner of the free space in a node's `dir`. The loop never measures it, because a disk may hang.
///
/// Thread: owned by the node's loop. One background task at a time measures for [#tick].
public final class DiskBudget {
    private static final long PERIOD_MS = 2000;

    private final Supplier<Path> directory;
    private final LongSupplier dataBytes;
    private final Function<Path, DiskSpace> meter;

    private volatile DiskSpace measured = DiskSpace.UNKNOWN;
    private volatile String diskId = "";
    private volatile boolean measuring;
    private long nextMs = Long.MIN_VALUE;

    /// @param dataBytes the memory that the keys take
    /// @param meter called in the background; see [#measure]
    public DiskBudget(
            Supplier<Path> directory, LongSupplier dataBytes, Function<Path, DiskSpace> meter) {
        this.directory = directory;
        this.dataBytes = dataBytes;
        this.meter = meter;
    }

    /// Asks the operating system. Any thread that may wait for the disk.
    public static DiskSpace measure(Path directory) {
        File file = directory.toFile();
        return new DiskSpace(file.getUsableSpace(), file.getTotalSpace());
    }

    /// {@return a claim for the next write, or for one copy}
    public DiskClaim claim(DiskUse use) {
        Path place = directory.get();
        return new DiskClaim(use, dataBytes.getAsLong(), () -> meter.apply(place));
    }

    /// Keeps [#freeBytes] and [#fitsCopyOfData] up to date. Called at each tick of a node that needs them.
    public void tick(long steadyMs, Executor background) {
        if (measuring || steadyMs < nextMs) {
            return;
        }
        nextMs = steadyMs + PERIOD_MS;
        measuring = true;
        Path place = directory.get();
        background.execute(() -> {
            measured = meter.apply(place);
            diskId = DiskId.of(place);
            measuring = false;
        });
    }

    /// {@return the free space at the last measurement; -1 if that is not known}
    public long freeBytes() {
        DiskSpace space = measured;
        return space.isKnown() ? space.freeBytes() : -1;
    }

    /// {@return the [DiskId] at the last measurement}
    public String diskId() {
        return diskId;
    }

    /// {@return whether more than the reserve was free at the last measurement}
    public boolean hasRoom() {
        return DiskRules.roomBytes(DiskUse.OPTIONAL, measured, dataBytes.getAsLong(), 0) > 0;
    }

    /// {@return whether a copy of all data would leave the reserve free, by the last measurement}
    public boolean fitsCopyOfData() {
        long bytes = dataBytes.getAsLong();
        return bytes <= DiskRules.roomBytes(DiskUse.OPTIONAL, measured, bytes, 0);
    }
}
