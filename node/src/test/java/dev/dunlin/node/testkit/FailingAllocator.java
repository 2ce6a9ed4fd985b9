// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.testkit;

import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.RegionFull;
import java.util.function.LongConsumer;

/// An [Allocator] that runs out of memory when it is told to.
public final class FailingAllocator extends Allocator {
    private static final int NEVER = -1;

    private final Allocator inner;
    private int left = NEVER;

    /// Wraps a fresh allocator, which is closed with this one.
    public FailingAllocator(Allocator inner) {
        super(inner.address(NULL));
        this.inner = inner;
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
            throw new RegionFull("as the test wants");
        }
        if (left > 0) {
            left--;
        }
        return inner.allocate(bytes);
    }

    @Override
    public void free(int ref) {
        inner.free(ref);
    }

    @Override
    public long capacity(int ref) {
        return inner.capacity(ref);
    }

    @Override
    public long capacityFor(long bytes) {
        return inner.capacityFor(bytes);
    }

    @Override
    public long regionBytes() {
        return inner.regionBytes();
    }

    @Override
    public long usedBytes() {
        return inner.usedBytes();
    }

    @Override
    public long residentBytes() {
        return inner.residentBytes();
    }

    @Override
    public long beginEmptying() {
        return inner.beginEmptying();
    }

    @Override
    public boolean isLeaving(int ref) {
        return inner.isLeaving(ref);
    }

    @Override
    public long endEmptying() {
        return inner.endEmptying();
    }

    @Override
    public boolean releaseFree(int runsMax) {
        return inner.releaseFree(runsMax);
    }

    @Override
    public void onGrowth(LongConsumer listener) {
        inner.onGrowth(listener);
    }

    @Override
    public long countBlocks() {
        return inner.countBlocks();
    }

    @Override
    public void close() {
        inner.close();
    }
}
