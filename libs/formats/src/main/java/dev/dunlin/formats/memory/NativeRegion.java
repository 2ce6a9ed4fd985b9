// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.memory;

/// One contiguous range of address space in which a node keeps all its data.
///
/// The range is reserved at once and costs nothing until a page is touched; `release` gives touched pages back to the system. It
/// is one range instead of many small ones, so that a 32-bit number can identify a block.
///
/// Thread: owned by its creator; not safe for concurrent use.
public final class NativeRegion implements AutoCloseable {
    private static final int PROT_READ_WRITE = 1 | 2;
    private static final int MADV_DONTNEED = 4;
    private static final int MADV_HUGEPAGE = 14;
    private static final int MADV_NOHUGEPAGE = 15;
    private static final boolean MAC = System.getProperty("os.name", "").startsWith("Mac");
    private static final int SMALL_PAGE_BYTES = 4096;
    private static final long MAP_FAILED = -1;

    private static final CLibrary.Function MMAP = CLibrary.function("mmap");
    private static final CLibrary.Function MUNMAP = CLibrary.function("munmap");
    private static final CLibrary.Function MADVISE = CLibrary.function("madvise");

    /// The kernel's page size: 4 KiB on x86-64, and 4, 16 or 64 KiB on arm64.
    public static final int SYSTEM_PAGE_BYTES =
            (int) CLibrary.function("getpagesize").call(0, 0, 0);

    private final long address;
    private final long bytes;
    private boolean closed;

    private NativeRegion(long address, long bytes) {
        this.address = address;
        this.bytes = bytes;
    }

    /// Reserves `bytes` bytes of address space, all reading as zero.
    ///
    /// @throws OutOfMemoryError when the system refuses, for example under a strict overcommit policy
    public static NativeRegion reserve(long bytes) {

        int privateAnonymousNoReserve = MAC ? 0x2 | 0x1000 | 0x40 : 0x2 | 0x20 | 0x4000;
        long address = MMAP.call(0, bytes, PROT_READ_WRITE, privateAnonymousNoReserve, -1, 0);
        if (address == MAP_FAILED) {
            throw new OutOfMemoryError(
                    "cannot reserve "
                            + bytes
                            + " bytes of address space; check vm.overcommit_memory and ulimit -v");
        }
        return new NativeRegion(address, bytes);
    }

    /// {@return the first address of the region}
    public long address() {
        return address;
    }

    /// {@return the size of the region in bytes}
    public long bytes() {
        return bytes;
    }

    /// Gives pages back to the system; they read as zero when touched again (on Linux). Both ends of the range must be multiples of
    /// [#SYSTEM_PAGE_BYTES], because the kernel rounds the length up.
    ///
    /// @return false if the system refused, as it does for locked memory
    public boolean release(long fromAddress, long rangeBytes) {
        return (int) MADVISE.call(fromAddress, rangeBytes, MADV_DONTNEED) == 0;
    }

    /// Says whether the system should use huge pages for what is touched next in a page-aligned range. Only Linux does; a refusal costs speed only.
    /// They have 2 MiB only where pages have 4 KiB. Elsewhere they have 32 or 512 MiB, which no limit allows for, so they are never used.
    public void preferHugePages(long fromAddress, long rangeBytes, boolean huge) {
        if (!MAC) {
            MADVISE.call(
                    fromAddress,
                    rangeBytes,
                    huge && SYSTEM_PAGE_BYTES == SMALL_PAGE_BYTES
                            ? MADV_HUGEPAGE
                            : MADV_NOHUGEPAGE);
        }
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        MUNMAP.call(address, bytes, 0);
    }
}
