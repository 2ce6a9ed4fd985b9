// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.offheap;

import dev.dunlin.formats.memory.Memory;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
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

    /// Only longer blocks can be resized in place, or have spare room.
    public static final int RESIZABLE_BYTES_MIN = 8192;

    static final long BLOCK_BYTES_MAX = Integer.MAX_VALUE;

    private final long base;

    /// The bytes at the end of a block that its owner does not need yet. The block that has not grown for longest comes first.
    private final SequencedMap<Integer, Long> spare = new LinkedHashMap<>();

    private long spareBytes;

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

    // Growing: a long block takes the free pages behind it, or spare room that it got in advance.

    /// Same as [#allocate], with spare room into which the block can be [#resize]d. That room counts as used, but the owner must not
    /// touch it, because it can be taken back at any time.
    ///
    /// @param bytes more than [#RESIZABLE_BYTES_MIN]
    /// @param wantedBytes the size with the spare room
    public final int allocateWithSpare(long bytes, long wantedBytes) {
        int ref;
        try {
            ref = allocate(Math.max(bytes, Math.min(wantedBytes, BLOCK_BYTES_MAX)));
        } catch (RegionFull _) {
            return allocate(bytes);
        }
        setSpare(ref, capacity(ref) - capacityFor(bytes));
        return ref;
    }

    /// Changes the size of a block without moving it. A block that shrinks loses its spare room.
    ///
    /// @param bytes more than [#RESIZABLE_BYTES_MIN], as the block has now
    /// @return false if there is no room behind the block; nothing has changed then
    public final boolean resize(int ref, long bytes) {
        long left = capacity(ref) - capacityFor(bytes);
        if (left >= 0 && left <= spare.getOrDefault(ref, 0L)) {
            setSpare(ref, left);
            return true;
        }
        if (bytes > BLOCK_BYTES_MAX || !changeCapacity(ref, capacityFor(bytes))) {
            return false;
        }
        setSpare(ref, 0);
        return true;
    }

    /// {@return whether the block has this other capacity now} A smaller one always works.
    abstract boolean changeCapacity(int ref, long capacity);

    /// {@return how many of [#usedBytes] are spare room}
    public final long spareBytes() {
        return spareBytes;
    }

    /// Frees the spare room of a block, if it has any.
    public final void releaseSpare(int ref) {
        long bytes = setSpare(ref, 0);
        if (bytes > 0) {
            boolean _ = changeCapacity(ref, capacity(ref) - bytes);
        }
    }

    /// Frees the spare room of the block that has not grown for longest. Requires [#spareBytes].
    public final void releaseOldestSpare() {
        releaseSpare(spare.firstEntry().getKey());
    }

    /// {@return what the block had before}
    final long setSpare(int ref, long bytes) {
        Long old = spareBytes == 0 ? null : spare.remove(ref);
        long oldBytes = old == null ? 0 : old;
        if (bytes > 0) {
            spare.put(ref, bytes);
        }
        spareBytes += bytes - oldBytes;
        return oldBytes;
    }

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

    /// Gives back the [KeptPages], and says how much may be kept from now on. At first that is nothing.
    public abstract void keepFreed(long bytesMax);

    /// Copies a block to another place and frees the old one. The caller updates everything that refers to the block.
    ///
    /// @return the new block
    public final int move(int ref) {
        releaseSpare(ref);
        long bytes = capacity(ref);
        int moved = allocate(bytes);
        Memory.copy(address(ref), address(moved), bytes);
        free(ref);
        return moved;
    }

    @Override
    public abstract void close();
}
