// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.offheap;

import dev.dunlin.formats.memory.NativeRegion;
import java.util.BitSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs of 4 KiB pages within a [NativeRegion]: best fit, neighbours joined when freed.
///
/// The kernel's pages may be larger. One of those is given back only when all of it is free.
///
/// Only whole slabs and large blocks are allocated here, so `TreeMap` and `TreeSet` are not on any hot path.
///
/// Thread: owned by its [SlabAllocator].
final class PageAllocator {
    static final int PAGE_BYTES = 4096;

    private static final Logger LOG = LoggerFactory.getLogger(PageAllocator.class);

    /// Free runs of at least this many pages are given back to the system, apart from [KeptPages]; shorter ones stay for reuse.
    private static final int RELEASE_PAGES_MIN = 64;

    /// See [NativeRegion#release].
    @FunctionalInterface
    interface Kernel {
        boolean release(long address, long bytes);
    }

    private final NativeRegion region;
    private final Kernel kernel;
    private final int systemPageBytes;
    private final HugePages hugePages;
    private final int pagesMax;
    private final TreeMap<Integer, Integer> freeByStart = new TreeMap<>();

    /// Free runs as `pages << 32 | start`, so that the first at or above a size is the best fit.
    private final TreeSet<Long> freeBySize = new TreeSet<>();

    /// Pages from here on have never been used.
    private int frontier;

    /// Pages that were handed out and not given back to the system since.
    private final BitSet resident = new BitSet();

    private final KeptPages kept = new KeptPages();
    private int keptPagesMax;

    private long residentPages;
    private LongConsumer growthListener = _ -> {};

    /// The start of the last run that [#releaseFree] has looked at, -1 before the first.
    private int released = -1;

    private boolean refusalLogged;

    PageAllocator(NativeRegion region) {
        this(region, NativeRegion.SYSTEM_PAGE_BYTES, region::release);
    }

    PageAllocator(NativeRegion region, int systemPageBytes, Kernel kernel) {
        this.region = region;
        this.systemPageBytes = systemPageBytes;
        this.kernel = kernel;
        this.hugePages = new HugePages(region.address(), region.bytes(), region::preferHugePages);
        this.pagesMax = (int) Math.min(Integer.MAX_VALUE, region.bytes() / PAGE_BYTES);
        // Page 0 is never handed out, so that reference 0 can mean "none".
        this.frontier = 1;
    }

    /// {@return the first page of a run of `pages` pages}
    int allocate(int pages) {
        Long fit = freeBySize.ceiling((long) pages << 32);
        int start = fit == null ? frontier : (int) (long) fit;
        if (!allocateAt(start, pages)) {
            throw new RegionFull(
                    "the node's memory region of " + region.bytes() + " bytes is full");
        }
        return start;
    }

    /// Takes these pages, if all of them are free.
    ///
    /// @param start the first page of a free run, or the page behind a run that is in use
    boolean allocateAt(int start, int pages) {
        int runPages = freeByStart.getOrDefault(start, 0);
        int freeTo = runPages < pages && start + runPages == frontier ? pagesMax : start + runPages;
        if (pages > freeTo - start) {
            return false;
        }
        if (runPages > 0) {
            removeFree(start, runPages);
        }
        if (runPages > pages) {
            addFree(start + pages, runPages - pages);
        }
        frontier = Math.max(frontier, start + pages);
        hugePages.taken(address(start), address(start + pages), address(freeTo));
        kept.remove(roundDown(start), roundUp(start + pages));
        markResident(start, pages);
        return true;
    }

    void free(int start, int pages) {
        int from = start;
        int to = start + pages;
        // Free runs of RELEASE_PAGES_MIN pages and more were already given back, or are kept.
        int heldFrom = from;
        int heldTo = to;
        var before = freeByStart.floorEntry(start);
        if (before != null && before.getKey() + before.getValue() == start) {
            removeFree(before.getKey(), before.getValue());
            from = before.getKey();
            if (before.getValue() < RELEASE_PAGES_MIN) {
                heldFrom = from;
            }
        }
        Integer after = freeByStart.get(to);
        if (after != null) {
            removeFree(to, after);
            to += after;
            if (after < RELEASE_PAGES_MIN) {
                heldTo = to;
            }
        }
        addFree(from, to - from);
        if (to - from >= RELEASE_PAGES_MIN) {
            // A system page at the edge of a neighbour may have become free only now.
            keepOrRelease(
                    Math.max(roundDown(heldFrom), roundUp(from)),
                    Math.min(roundUp(heldTo), roundDown(to)));
        }
    }

    /// Keeps the start of the range, because that is allocated first.
    private void keepOrRelease(int from, int to) {
        if (from < to) {
            kept.remove(from, to);
            int keptTo = roundDown(from + Math.min(to - from, keptPagesMax - kept.pages()));
            kept.add(from, keptTo);
            release(keptTo, to);
        }
    }

    /// See [Allocator#keepFreed].
    void keepFreed(long bytesMax) {
        for (var range = kept.first(); range != null; range = kept.first()) {
            release(range.getKey(), range.getValue());
        }
        keptPagesMax = Math.toIntExact(bytesMax / PAGE_BYTES);
    }

    /// Gives free runs that were kept for reuse back to the system, up to `runsMax` of them.
    ///
    /// @return whether all of them have been given back
    boolean releaseFree(int runsMax) {
        int left = runsMax;
        for (var run = freeByStart.higherEntry(released);
                run != null;
                run = freeByStart.higherEntry(released)) {
            released = run.getKey();
            int from = roundUp(released);
            int to = roundDown(released + run.getValue());
            int held = resident.nextSetBit(from);
            if (held < 0 || held >= to) {
                continue;
            }
            release(from, to);
            if (--left == 0) {
                return false;
            }
        }
        released = -1;
        return true;
    }

    long residentBytes() {
        return residentPages * PAGE_BYTES;
    }

    void onGrowth(LongConsumer listener) {
        growthListener = listener;
    }

    private void markResident(int start, int pages) {
        long before = residentPages;
        // A search for the next clear bit would go on through all resident pages behind the run.
        for (int page = start; page < start + pages; page++) {
            if (!resident.get(page)) {
                resident.set(page);
                residentPages++;
            }
        }
        if (residentPages > before) {
            growthListener.accept((residentPages - before) * PAGE_BYTES);
        }
    }

    /// {@return the nearest page at or before this one at which a system page begins}
    private int roundDown(int page) {
        return page - (int) (address(page) % systemPageBytes / PAGE_BYTES);
    }

    private int roundUp(int page) {
        return roundDown(page + systemPageBytes / PAGE_BYTES - 1);
    }

    private void release(int from, int to) {
        if (from >= to) {
            return;
        }
        kept.remove(from, to);
        hugePages.released(address(from), address(to));
        if (!kernel.release(address(from), address(to) - address(from))) {
            if (!refusalLogged) {
                refusalLogged = true;
                LOG.warn(
                        "madvise failed: freed memory stays resident and is reused; check whether the process's memory is locked");
            }
            return;
        }
        for (int page = resident.nextSetBit(from);
                page >= 0 && page < to;
                page = resident.nextSetBit(page + 1)) {
            resident.clear(page);
            residentPages--;
        }
    }

    private long address(int page) {
        return region.address() + (long) page * PAGE_BYTES;
    }

    private void addFree(int start, int pages) {
        freeByStart.put(start, pages);
        freeBySize.add((long) pages << 32 | start);
    }

    private void removeFree(int start, int pages) {
        freeByStart.remove(start);
        freeBySize.remove((long) pages << 32 | start);
    }
}
