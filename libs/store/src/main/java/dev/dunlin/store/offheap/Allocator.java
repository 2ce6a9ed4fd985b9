// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.offheap;

import dev.dunlin.formats.memory.Memory;
import java.util.function.LongConsumer;

/// Hands out blocks of native memory, each identified by a 32-bit reference.
///
/// A reference is the block's offset from the start of the region in units of 8 bytes; 0 means no block. Production uses
/// [SlabAllocator]; tests use [DebugAllocator], whose checks are too expensive for production.
///
/// Thread: owned by the node's loop.
public abstract class Allocator implements AutoCloseable {
    /// The reference that means no block.
    public static final int NULL = 0;

    /// Bytes per unit of a reference, and the alignment of every block.
    public static final int GRANULE_BYTES = 8;

    private final long base;

    protected Allocator(long base) {
        this.base = base;
    }

    /// {@return the address of the block that `ref` names; it stays valid until the block is freed}
    public final long address(int ref) {
        return base + ((ref & 0xFFFF_FFFFL) << 3);
    }

    /// {@return the reference of a block that starts at `address`}
    public final int ref(long address) {
        return (int) ((address - base) >>> 3);
    }

    /// {@return a block of at least `bytes` bytes, whose content is undefined}
    ///
    /// @throws RegionFull when there is no room
    /// @throws OutOfMemoryError when no block can be so long
    public abstract int allocate(long bytes);

    /// Takes the block back. Its content is lost.
    public abstract void free(int ref);

    /// {@return how many bytes the block has, which may be more than were asked for}
    public abstract long capacity(int ref);

    /// {@return how many bytes a block for `bytes` bytes will have}
    public abstract long capacityFor(long bytes);

    /// {@return how many bytes there are for blocks at most}
    public abstract long regionBytes();

    /// {@return bytes in live blocks, their rounding up included}
    public abstract long usedBytes();

    /// {@return bytes taken from the system: live blocks, free blocks in slabs, and free pages that were not given back}
    public abstract long residentBytes();

    /// Sets the listener that gets each growth of [#residentBytes], in bytes. It runs inside [#allocate], so it must not change any block.
    public abstract void onGrowth(LongConsumer listener);

    /// {@return how many blocks are live} Takes time in proportion to the number of slabs.
    public abstract long countBlocks();

    // Defragmenting: blocks move out of slabs that are nearly
    // empty, then these slabs are given back to the system.

    /// Chooses the slabs to empty: the least full ones, as many as the others have room for. Nothing is allocated from them until
    /// [#endEmptying].
    ///
    /// @return how many bytes these slabs take
    public abstract long beginEmptying();

    /// {@return whether the block lies in a slab that is being emptied, so that its owner should [#move] it}
    public abstract boolean isLeaving(int ref);

    /// Ends the emptying. Slabs that still contain blocks are used like any others again.
    ///
    /// @return how many bytes these slabs take
    public abstract long endEmptying();

    /// Gives free pages that were kept for reuse back to the system.
    ///
    /// @param runsMax how many runs of pages to give back at most
    /// @return whether all of them have been given back
    public abstract boolean releaseFree(int runsMax);

    /// Copies a block to another place and frees the old one. The caller updates everything that refers to the block.
    ///
    /// @return the new block
    public final int move(int ref) {
        long bytes = capacity(ref);
        int moved = allocate(bytes);
        Memory.copy(address(ref), address(moved), bytes);
        free(ref);
        return moved;
    }

    @Override
    public abstract void close();
}
