// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.testkit;

import dev.dunlin.store.offheap.DebugAllocator;
import dev.dunlin.store.offheap.RegionFull;
import dev.dunlin.store.offheap.SlabAllocator;

/// A [DebugAllocator] that runs out of memory when it is told to.
public final class FailingAllocator extends DebugAllocator {
    private static final int NEVER = -1;

    private int left = NEVER;

    private final Runnable failure;

    public FailingAllocator() {
        this(() -> {
            throw new RegionFull("as the test wants");
        });
    }

    /// @param failure throws what the allocation fails with
    public FailingAllocator(Runnable failure) {
        super(SlabAllocator.create());
        this.failure = failure;
    }

    /// Gives `blocks` more blocks, then fails once.
    public void failAfter(int blocks) {
        left = blocks;
    }

    /// Does not fail any more.
    public void recover() {
        left = NEVER;
    }

    @Override
    public int allocate(long bytes) {
        if (left == 0) {
            left = NEVER;
            failure.run();
        }
        if (left > 0) {
            left--;
        }
        return super.allocate(bytes);
    }
}
