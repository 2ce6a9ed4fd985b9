// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.offheap;

import dev.dunlin.formats.memory.NativeRegion;
import dev.dunlin.formats.memory.Shadow;
import org.jspecify.annotations.Nullable;

/// Room for an intermediate result of unknown length. It never moves, and only pages that were written take memory.
///
/// Thread: owned by the node's loop.
public final class ScratchRegion implements AutoCloseable {
    /// So much stays resident between uses, because page faults take longer than filling the pages.
    private static final int KEPT_BYTES = 1 << 20;

    /// Checked memory has a red zone at each end.
    private static final int RED_ZONE_BYTES = Shadow.ON ? 1 << 20 : 0;

    private final long bytes;
    private @Nullable NativeRegion region;
    private @Nullable Shadow shadow;
    private long address;

    /// @param bytes a whole number of MiB, which are reserved at the first use
    public ScratchRegion(long bytes) {
        this.bytes = bytes;
    }

    public long address() {
        if (region == null) {
            reserve();
        }
        return address;
    }

    private void reserve() {
        region = NativeRegion.reserve(bytes + 2L * RED_ZONE_BYTES);
        address = region.address() + RED_ZONE_BYTES;
        region.preferHugePages(address, KEPT_BYTES, false);
        if (Shadow.ON) {
            shadow = new Shadow(region.address(), region.bytes());
            shadow.allocatedLazily(address, bytes);
        }
    }

    /// Ends a use that has written at most so many bytes. The pages of a long result go back to the system.
    public void release(long usedBytes) {
        if (usedBytes > KEPT_BYTES && region != null) {
            region.release(address + KEPT_BYTES, bytes - KEPT_BYTES);
        }
        if (shadow != null) {
            shadow.allocatedLazily(address, bytes);
        }
    }

    @Override
    public void close() {
        if (shadow != null) {
            shadow.close();
            shadow = null;
        }
        if (region != null) {
            region.close();
            region = null;
        }
    }
}
