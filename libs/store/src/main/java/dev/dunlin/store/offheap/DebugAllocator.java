// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.offheap;

import dev.dunlin.formats.memory.Shadow;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// An [Allocator] for checked memory. It keeps a [Shadow], so an access outside a live block and a read of unwritten bytes
/// fail where they happen. It also detects double frees and leaks. It is several times slower.
///
/// ```
/// | red zone 64 B | block | red zone 64 B or more |
/// ```
///
/// A freed block is kept in quarantine for a while, so that a late access is still detected. Every fault throws an
/// [AssertionError].
///
/// Thread: same as the allocator it wraps.
public class DebugAllocator extends Allocator {
    private static final int RED_ZONE_BYTES = 64;

    /// How many freed blocks are held back from reuse. When there are more, the oldest are really freed.
    private static final int QUARANTINE_BLOCKS_MAX = 2048;

    private static final long QUARANTINE_BYTES_MAX = 32 << 20;

    /// A stack trace costs far more than all checks of a block, so only the first allocations record one.
    private static final String TRACES_PROPERTY = "dunlin.debugAllocator.traces";

    private static final long TRACES_MAX = Long.getLong(TRACES_PROPERTY, 100);

    /// @param number counts allocations; it is the number of the one that made this block
    private record Block(
            int inner, long bytes, long capacity, long number, @Nullable Throwable trace) {
        Throwable allocatedAt() {
            return trace != null
                    ? trace
                    : new Throwable(
                            "-D"
                                    + TRACES_PROPERTY
                                    + "="
                                    + number
                                    + " or more shows where it was allocated");
        }
    }

    private final SlabAllocator inner;
    private final Shadow shadow;
    private final Map<Integer, Block> live = new HashMap<>();
    private final ArrayDeque<Block> quarantine = new ArrayDeque<>();

    private long allocations;
    private long usedBytes;
    private long quarantinedBytes;

    /// Blocks with an allocation number up to this one are to be moved; 0 when no slabs are being emptied.
    private long leaveUpTo;

    /// Wraps a fresh allocator, which is closed with this one.
    public DebugAllocator(SlabAllocator inner) {
        super(inner.address(NULL));
        this.inner = inner;
        this.shadow = new Shadow(inner.address(NULL), inner.regionBytes());
    }

    @Override
    public int allocate(long bytes) {
        if (bytes < 0) {
            throw new AssertionError("allocation of " + bytes + " bytes");
        }
        long capacity = inner.capacityFor(bytes);
        int innerRef = inner.allocate(capacity + 2 * RED_ZONE_BYTES);
        long start = inner.address(innerRef);
        shadow.forbid(start, RED_ZONE_BYTES);
        shadow.allocated(start + RED_ZONE_BYTES, capacity);
        shadow.forbid(start + RED_ZONE_BYTES + capacity, RED_ZONE_BYTES);
        int ref = innerRef + RED_ZONE_BYTES / GRANULE_BYTES;
        Throwable trace = ++allocations <= TRACES_MAX ? new Throwable("allocated here") : null;
        live.put(ref, new Block(innerRef, bytes, capacity, allocations, trace));
        usedBytes += capacity;
        return ref;
    }

    @Override
    public void free(int ref) {
        Block block = live.remove(ref);
        if (block == null) {
            throw new AssertionError(
                    "free of a block that is not live: " + Integer.toHexString(ref));
        }
        setSpare(ref, 0);
        usedBytes -= block.capacity;
        shadow.freed(address(ref), block.capacity);
        quarantine.add(block);
        quarantinedBytes += block.capacity;
        while (quarantine.size() > QUARANTINE_BLOCKS_MAX
                || quarantinedBytes > QUARANTINE_BYTES_MAX) {
            releaseOldest();
        }
    }

    @Override
    boolean changeCapacity(int ref, long capacity) {
        Block block = liveBlock(ref);
        if (Math.min(capacity, block.capacity) <= RESIZABLE_BYTES_MIN) {
            throw new AssertionError("resize from " + block.capacity + " to " + capacity);
        }
        if (!inner.changeCapacity(block.inner, capacity + 2 * RED_ZONE_BYTES)) {
            return false;
        }
        long grown = capacity - block.capacity;
        shadow.allocated(address(ref) + block.capacity, Math.max(0, grown));
        shadow.forbid(address(ref) + capacity, Math.max(0, -grown) + RED_ZONE_BYTES);
        live.put(ref, new Block(block.inner, capacity, capacity, block.number, block.trace));
        usedBytes += grown;
        return true;
    }

    @Override
    public long capacity(int ref) {
        return liveBlock(ref).capacity;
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
        return usedBytes;
    }

    /// Asks for all existing blocks to be moved, so that tests see each of them move.
    @Override
    public long beginEmptying() {
        leaveUpTo = allocations;
        return usedBytes;
    }

    @Override
    public boolean isLeaving(int ref) {
        return liveBlock(ref).number <= leaveUpTo;
    }

    @Override
    public long endEmptying() {
        leaveUpTo = 0;
        return 0;
    }

    @Override
    public boolean releaseFree(int runsMax) {
        return inner.releaseFree(runsMax);
    }

    @Override
    public void keepFreed(long bytesMax) {
        inner.keepFreed(bytesMax);
    }

    @Override
    public long residentBytes() {
        return inner.residentBytes();
    }

    /// See [Shadow#checkedBytes].
    public long checkedBytes() {
        return shadow.checkedBytes();
    }

    /// Checks that no block is still allocated.
    ///
    /// @throws AssertionError naming where the first leaked block was allocated
    public void checkNoLeaks() {
        if (!live.isEmpty()) {
            Block leaked = live.values().iterator().next();
            throw new AssertionError(
                    live.size() + " blocks leaked, one of them " + leaked.bytes + " bytes",
                    leaked.allocatedAt());
        }
    }

    @Override
    public void onGrowth(LongConsumer listener) {
        inner.onGrowth(listener);
    }

    @Override
    public long countBlocks() {
        return live.size();
    }

    @Override
    public void close() {
        shadow.close();
        inner.close();
    }

    private Block liveBlock(int ref) {
        Block block = live.get(ref);
        if (block == null) {
            throw new AssertionError("not a live block: " + Integer.toHexString(ref));
        }
        return block;
    }

    private void releaseOldest() {
        Block block = quarantine.remove();
        quarantinedBytes -= block.capacity;
        // The slab allocator links free blocks through their first bytes.
        shadow.allocated(inner.address(block.inner), Integer.BYTES);
        inner.free(block.inner);
    }
}
