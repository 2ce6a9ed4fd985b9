// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.offheap;

import static dev.dunlin.store.offheap.PageAllocator.PAGE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.memory.NativeRegion;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Giving memory back to kernels with pages of any size.
class PageAllocatorTest {
    private static final long REGION_BYTES = 256 << 20;

    private record Run(int start, int pages) {}

    @ParameterizedTest
    @CsvSource({"4096, 0", "16384, 0", "65536, 0", "4096, 1000000", "65536, 1000000"})
    void givenAPageSize_whenRunsAreFreed_thenNeighboursKeepTheirDataAndTheRestGoesBack(
            int pageBytes, long keptBytes) {
        try (var region = NativeRegion.reserve(REGION_BYTES)) {
            var allocator =
                    new PageAllocator(
                            region,
                            pageBytes,
                            (address, bytes) -> madvise(address, bytes, pageBytes));
            allocator.keepFreed(keptBytes);
            var random = new SplittableRandom(1);
            List<Run> live = new ArrayList<>();
            for (int step = 0; step < 2000; step++) {
                if (live.size() < 100 || random.nextBoolean()) {
                    int pages = 1 + random.nextInt(80);
                    var run = new Run(allocator.allocate(pages), pages);
                    for (int page = run.start(); page < run.start() + pages; page++) {
                        Memory.putLong(region.address() + (long) page * PAGE_BYTES, page);
                    }
                    live.add(run);
                } else {
                    checkAndFree(region, allocator, live.remove(random.nextInt(live.size())));
                }
                if (step % 100 == 0) {
                    assertThat(allocator.releaseFree(Integer.MAX_VALUE)).isTrue();
                } else if (step % 30 == 0) {
                    allocator.keepFreed(keptBytes);
                }
            }
            live.forEach(run -> checkAndFree(region, allocator, run));
            assertThat(allocator.residentBytes())
                    .isLessThanOrEqualTo(keptBytes + 2L * (pageBytes - PAGE_BYTES));
            allocator.keepFreed(0);

            // Only the system pages at the two ends of the one free run may be left.
            assertThat(allocator.residentBytes())
                    .isLessThanOrEqualTo(2L * (pageBytes - PAGE_BYTES));
        }
    }

    private static void checkAndFree(NativeRegion region, PageAllocator allocator, Run run) {
        for (int page = run.start(); page < run.start() + run.pages(); page++) {
            assertThat(Memory.getLong(region.address() + (long) page * PAGE_BYTES)).isEqualTo(page);
        }
        allocator.free(run.start(), run.pages());
    }

    /// As madvise(2): an unaligned address is refused, and the length is rounded up.
    private static boolean madvise(long address, long bytes, int pageBytes) {
        if (address % pageBytes != 0) {
            return false;
        }
        for (long at = 0; at < Math.ceilDiv(bytes, pageBytes) * pageBytes; at += PAGE_BYTES) {
            Memory.putLong(address + at, 0);
        }
        return true;
    }

    @Test
    void givenRoomToKeep_whenARunIsReplacedOften_thenTheKernelIsNotAsked() {
        try (var region = NativeRegion.reserve(REGION_BYTES)) {
            List<Long> released = new ArrayList<>();
            var allocator =
                    new PageAllocator(region, PAGE_BYTES, (_, bytes) -> released.add(bytes));
            allocator.keepFreed(300 * PAGE_BYTES);

            for (int i = 0; i < 10; i++) {
                allocator.free(allocator.allocate(300), 300);
            }
            assertThat(released).isEmpty();

            allocator.free(allocator.allocate(400), 400);
            assertThat(released).containsExactly(400L * PAGE_BYTES);
            assertThat(allocator.residentBytes()).isEqualTo(300L * PAGE_BYTES);
        }
    }

    @Test
    void givenAKernelThatRefuses_whenARunIsFreed_thenItStillCountsAsResident() {
        try (var region = NativeRegion.reserve(REGION_BYTES)) {
            var allocator = new PageAllocator(region, PAGE_BYTES, (_, _) -> false);

            allocator.free(allocator.allocate(100), 100);

            assertThat(allocator.residentBytes()).isEqualTo(100L * PAGE_BYTES);
        }
    }

    @Test
    void givenThisKernel_whenPagesAreReleased_thenItsAnswerIsReported() {
        int pageBytes = NativeRegion.SYSTEM_PAGE_BYTES;
        try (var region = NativeRegion.reserve(REGION_BYTES)) {
            assertThat(region.release(region.address() + pageBytes, pageBytes)).isTrue();
            assertThat(region.release(region.address() + pageBytes / 2, pageBytes)).isFalse();
        }
    }
}
