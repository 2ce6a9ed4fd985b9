// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.offheap;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.memory.NativeRegion;
import java.util.Arrays;
import java.util.function.LongConsumer;

/// The production [Allocator]: size classes in slabs of 64 KiB, large blocks in runs of pages.
///
/// ```
/// region | page 0 unused | slab of class 7 (16 pages) | large block (n pages) | slab of class 3 | ...
/// slab   | block | block | free block: ref of next free | block | never used ... |
/// ```
///
/// Blocks up to 1 KiB come in steps of 8 bytes, and larger ones up to 8 KiB in eight steps per
/// power of two, so rounding costs a key-value pair 4 bytes on average. Each slab has its own free
/// list. When its last block is freed its pages become free, and when enough free pages lie
/// together the system gets them back. The page of a block tells which slab it is in, so blocks
/// have no header, and the state of a slab is a few ints that stay in the CPU cache.
///
/// Limits: 32 GiB of data per node (32-bit references in units of 8 bytes); one block at most 2 GiB.
///
/// Thread: owned by the node's loop.
public final class SlabAllocator extends Allocator {
    /// The address space that a node reserves: as much as 32-bit references can name.
    public static final long REGION_BYTES_MAX = 8L << 32;

    static final int SLAB_PAGES = 16;
    static final int SLAB_BYTES = SLAB_PAGES * PageAllocator.PAGE_BYTES;

    /// The largest block that comes out of a slab.
    static final int SLAB_BLOCK_BYTES_MAX = RESIZABLE_BYTES_MIN;

    private static final int FINE_BYTES_MAX = 1024;
    private static final int FINE_CLASSES = FINE_BYTES_MAX / 8 + 1;
    private static final int CLASSES = FINE_CLASSES + 3 * 8;
    private static final int NONE = -1;

    /// Shifts a reference to its page number: pages have 4 KiB, references count units of 8 bytes.
    private static final int REF_TO_PAGE_SHIFT = 9;

    private final NativeRegion region;
    private final PageAllocator pages;

    /// By class: the slab to allocate from first. The other slabs of the class that have free blocks follow in `nextPartial`.
    private final int[] partial = new int[CLASSES];

    /// Block size in bytes and blocks per slab, by class.
    private final int[] blockBytes = new int[CLASSES];

    private final int[] blocksPerSlab = new int[CLASSES];

    /// Owner of a page: the number of a slab, or `-1 - pages` at the first page of a large block.
    private int[] pageOwner = new int[1024];

    private int[] slabStartPage = new int[256];
    private int[] slabClass = new int[256];
    private int[] slabLiveBlocks = new int[256];

    /// First free block of the slab as a reference, or [#NULL].
    private int[] slabFreeHead = new int[256];

    /// How many blocks of the slab have ever been used; the rest of it was never touched.
    private int[] slabFrontier = new int[256];

    private int[] nextPartial = new int[256];
    private int[] previousPartial = new int[256];
    private int slabs;

    /// Slab numbers that can be reused, because the pages were given back; chained through `nextPartial`.
    private int unusedSlab = NONE;

    /// Whether a slab is being emptied. It is then in no list of partial slabs, so that nothing is allocated from it.
    private boolean[] leaving = new boolean[256];

    private int leavingSlabs;
    private int largeBlocks;
    private long usedBytes;

    private SlabAllocator(NativeRegion region) {
        super(region.address());
        this.region = region;
        this.pages = new PageAllocator(region);
        Arrays.fill(partial, NONE);
        for (int sizeClass = 1; sizeClass < CLASSES; sizeClass++) {
            blockBytes[sizeClass] = classBytes(sizeClass);
            blocksPerSlab[sizeClass] = SLAB_BYTES / blockBytes[sizeClass];
        }
    }

    /// Reserves the largest region that references can name.
    public static SlabAllocator create() {
        return create(REGION_BYTES_MAX);
    }

    /// Reserves a region of `regionBytes` bytes.
    public static SlabAllocator create(long regionBytes) {
        if (regionBytes > REGION_BYTES_MAX) {
            throw new IllegalArgumentException("region over " + REGION_BYTES_MAX + " bytes");
        }
        return new SlabAllocator(NativeRegion.reserve(regionBytes));
    }

    @Override
    public int allocate(long bytes) {
        if (bytes > SLAB_BLOCK_BYTES_MAX) {
            return allocateLarge(bytes);
        }
        int sizeClass = classOf((int) bytes);
        int slab = partial[sizeClass];
        if (slab == NONE) {
            slab = newSlab(sizeClass);
        }
        usedBytes += blockBytes[sizeClass];
        int live = ++slabLiveBlocks[slab];
        if (live == blocksPerSlab[sizeClass]) {
            unlinkPartial(slab, sizeClass);
        }
        int ref = slabFreeHead[slab];
        if (ref != NULL) {
            slabFreeHead[slab] = Memory.getInt(address(ref));
            return ref;
        }
        int block = slabFrontier[slab]++;
        return (slabStartPage[slab] << REF_TO_PAGE_SHIFT)
                + block * (blockBytes[sizeClass] / GRANULE_BYTES);
    }

    @Override
    public void free(int ref) {
        int page = ref >>> REF_TO_PAGE_SHIFT;
        int slab = pageOwner[page];
        if (slab < 0) {
            setSpare(ref, 0);
            freeLarge(page, -1 - slab);
            return;
        }
        int sizeClass = slabClass[slab];
        usedBytes -= blockBytes[sizeClass];
        int live = slabLiveBlocks[slab]--;
        Memory.putInt(address(ref), slabFreeHead[slab]);
        slabFreeHead[slab] = ref;
        if (live == blocksPerSlab[sizeClass]) {
            linkPartial(slab, sizeClass);
        }
        if (live == 1 && leaving[slab]) {
            leaving[slab] = false;
            leavingSlabs--;
            retireSlab(slab);
            return;
        }
        // The last slab of a class stays, so that setting and deleting the same key repeatedly does
        // not allocate and free pages each time.
        if (live == 1 && (partial[sizeClass] != slab || nextPartial[slab] != NONE)) {
            releaseSlab(slab, sizeClass);
        }
    }

    @Override
    public long capacity(int ref) {
        int slab = pageOwner[ref >>> REF_TO_PAGE_SHIFT];
        return slab < 0
                ? (long) (-1 - slab) * PageAllocator.PAGE_BYTES
                : blockBytes[slabClass[slab]];
    }

    @Override
    public long capacityFor(long bytes) {
        return bytes > SLAB_BLOCK_BYTES_MAX
                ? (long) pagesFor(bytes) * PageAllocator.PAGE_BYTES
                : classBytes(classOf((int) bytes));
    }

    @Override
    public long beginEmptying() {
        int before = leavingSlabs;
        for (int sizeClass = 1; sizeClass < CLASSES; sizeClass++) {
            chooseLeaving(sizeClass);
        }
        return (long) (leavingSlabs - before) * SLAB_BYTES;
    }

    /// Chooses the partial slabs of a class that have the fewest blocks, as long as the other slabs have enough free blocks for
    /// theirs.
    private void chooseLeaving(int sizeClass) {
        int capacity = blocksPerSlab[sizeClass];
        int[] slabsByLive = new int[capacity];
        int slabCount = 0;
        int live = 0;
        for (int slab = partial[sizeClass]; slab != NONE; slab = nextPartial[slab]) {
            slabsByLive[slabLiveBlocks[slab]]++;
            slabCount++;
            live += slabLiveBlocks[slab];
        }
        // Keep one slab more than needed, so that the next
        // allocations do not need a new slab at once.
        int left = slabCount - (live + capacity - 1) / capacity - 1;
        if (left <= 0) {
            return;
        }
        int most = 0;
        while (slabsByLive[most] < left) {
            left -= slabsByLive[most++];
        }
        // Empty all slabs with fewer blocks than `most`, and as many of those with exactly `most`
        // blocks as are left to choose.
        int slab = partial[sizeClass];
        while (slab != NONE) {
            int next = nextPartial[slab];
            int blocks = slabLiveBlocks[slab];
            if (blocks < most || (blocks == most && left > 0)) {
                left -= blocks == most ? 1 : 0;
                unlinkPartial(slab, sizeClass);
                leave(slab);
            }
            slab = next;
        }
    }

    private void leave(int slab) {
        if (slabLiveBlocks[slab] == 0) {
            retireSlab(slab);
        } else {
            leaving[slab] = true;
            leavingSlabs++;
        }
    }

    @Override
    public boolean isLeaving(int ref) {
        int slab = pageOwner[ref >>> REF_TO_PAGE_SHIFT];
        return slab >= 0 && leaving[slab];
    }

    @Override
    public long endEmptying() {
        long bytes = (long) leavingSlabs * SLAB_BYTES;
        for (int slab = 0; slab < slabs && leavingSlabs > 0; slab++) {
            if (leaving[slab]) {
                leaving[slab] = false;
                leavingSlabs--;
                linkPartial(slab, slabClass[slab]);
            }
        }
        return bytes;
    }

    @Override
    public boolean releaseFree(int runsMax) {
        return pages.releaseFree(runsMax);
    }

    @Override
    public void keepFreed(long bytesMax) {
        pages.keepFreed(bytesMax);
    }

    @Override
    public long regionBytes() {
        return region.bytes();
    }

    @Override
    public long usedBytes() {
        return usedBytes;
    }

    @Override
    public long residentBytes() {
        return pages.residentBytes();
    }

    @Override
    public void onGrowth(LongConsumer listener) {
        pages.onGrowth(listener);
    }

    @Override
    public long countBlocks() {
        return largeBlocks + Arrays.stream(slabLiveBlocks, 0, slabs).asLongStream().sum();
    }

    @Override
    public void close() {
        region.close();
    }

    /// {@return the size class for a block of `bytes` bytes, at most [#SLAB_BLOCK_BYTES_MAX]}
    static int classOf(int bytes) {
        if (bytes <= FINE_BYTES_MAX) {
            return Math.max(1, (bytes + 7) >>> 3);
        }
        // Above 1 KiB: eight classes for each doubling.
        int top = 31 - Integer.numberOfLeadingZeros(bytes - 1);
        int step = ((bytes - 1) >>> (top - 3)) & 7;
        return FINE_CLASSES + (top - 10) * 8 + step;
    }

    /// {@return the size in bytes of a class's blocks}
    static int classBytes(int sizeClass) {
        if (sizeClass < FINE_CLASSES) {
            return sizeClass << 3;
        }
        int coarse = sizeClass - FINE_CLASSES;
        int top = 10 + (coarse >>> 3);
        return (1 << top) + (((coarse & 7) + 1) << (top - 3));
    }

    private int allocateLarge(long bytes) {
        if (bytes > BLOCK_BYTES_MAX) {
            // Only a string can be so long, and nothing has changed yet.
            throw new OutOfMemoryError("block of " + bytes + " bytes is over the limit");
        }
        int count = pagesFor(bytes);
        int start = pages.allocate(count);
        own(start, -1 - count);
        largeBlocks++;
        usedBytes += (long) count * PageAllocator.PAGE_BYTES;
        return start << REF_TO_PAGE_SHIFT;
    }

    @Override
    boolean changeCapacity(int ref, long capacity) {
        int start = ref >>> REF_TO_PAGE_SHIFT;
        int before = -1 - pageOwner[start];
        int count = pagesFor(capacity);
        if (count < before) {
            pages.free(start + count, before - count);
        } else if (count > before && !pages.allocateAt(start + before, count - before)) {
            return false;
        }
        own(start, -1 - count);
        usedBytes += (long) (count - before) * PageAllocator.PAGE_BYTES;
        return true;
    }

    private void freeLarge(int page, int count) {
        usedBytes -= (long) count * PageAllocator.PAGE_BYTES;
        largeBlocks--;
        pages.free(page, count);
    }

    private static int pagesFor(long bytes) {
        return (int) ((bytes + PageAllocator.PAGE_BYTES - 1) / PageAllocator.PAGE_BYTES);
    }

    private int newSlab(int sizeClass) {
        int start = pages.allocate(SLAB_PAGES);
        int slab;
        if (unusedSlab != NONE) {
            slab = unusedSlab;
            unusedSlab = nextPartial[slab];
        } else {
            slab = slabs++;
            if (slab == slabClass.length) {
                growSlabTables();
            }
        }
        slabStartPage[slab] = start;
        slabClass[slab] = sizeClass;
        slabLiveBlocks[slab] = 0;
        slabFreeHead[slab] = NULL;
        slabFrontier[slab] = 0;
        for (int page = start; page < start + SLAB_PAGES; page++) {
            own(page, slab);
        }
        linkPartial(slab, sizeClass);
        return slab;
    }

    private void releaseSlab(int slab, int sizeClass) {
        unlinkPartial(slab, sizeClass);
        retireSlab(slab);
    }

    private void retireSlab(int slab) {
        pages.free(slabStartPage[slab], SLAB_PAGES);
        nextPartial[slab] = unusedSlab;
        unusedSlab = slab;
    }

    private void linkPartial(int slab, int sizeClass) {
        int head = partial[sizeClass];
        nextPartial[slab] = head;
        previousPartial[slab] = NONE;
        if (head != NONE) {
            previousPartial[head] = slab;
        }
        partial[sizeClass] = slab;
    }

    private void unlinkPartial(int slab, int sizeClass) {
        int next = nextPartial[slab];
        int previous = previousPartial[slab];
        if (previous == NONE) {
            partial[sizeClass] = next;
        } else {
            nextPartial[previous] = next;
        }
        if (next != NONE) {
            previousPartial[next] = previous;
        }
    }

    private void own(int page, int owner) {
        if (page >= pageOwner.length) {
            pageOwner = Arrays.copyOf(pageOwner, Math.max(page + 1, pageOwner.length * 2));
        }
        pageOwner[page] = owner;
    }

    private void growSlabTables() {
        int length = slabClass.length * 2;
        slabStartPage = Arrays.copyOf(slabStartPage, length);
        slabClass = Arrays.copyOf(slabClass, length);
        slabLiveBlocks = Arrays.copyOf(slabLiveBlocks, length);
        slabFreeHead = Arrays.copyOf(slabFreeHead, length);
        slabFrontier = Arrays.copyOf(slabFrontier, length);
        nextPartial = Arrays.copyOf(nextPartial, length);
        previousPartial = Arrays.copyOf(previousPartial, length);
        leaving = Arrays.copyOf(leaving, length);
    }
}
