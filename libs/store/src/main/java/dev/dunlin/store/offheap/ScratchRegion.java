// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.offheap;

import dev.dunlin.formats.memory.NativeRegion;
import org.jspecify.annotations.Nullable;

/// Room for an intermediate result of unknown length. It never moves, and only pages that were written take memory.
///
/// Thread: owned by the node's loop.
public final class ScratchRegion implements AutoCloseable {
    /// So much stays resident between uses, because page faults take longer than filling the pages.
    private static final int KEPT_BYTES = 1 << 20;

    private final long bytes;
    private @Nullable NativeRegion region;

    /// @param bytes a whole number of MiB, which are reserved at the first use
    public ScratchRegion(long bytes) {
        this.bytes = bytes;
    }

    public long address() {
        if (region == null) {
            region = NativeRegion.reserve(bytes);
            region.preferHugePages(region.address(), KEPT_BYTES, false);
        }
        return region.address();
    }

    /// Ends a use that has written at most so many bytes. The pages of a long result go back to the system.
    public void release(long usedBytes) {
        if (usedBytes > KEPT_BYTES && region != null) {
            region.release(region.address() + KEPT_BYTES, bytes - KEPT_BYTES);
        }
    }

    @Override
    public void close() {
        if (region != null) {
            region.close();
            region = null;
        }
    }
}
