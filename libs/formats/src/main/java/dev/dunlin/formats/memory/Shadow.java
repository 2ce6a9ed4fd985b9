// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.memory;

import dev.dunlin.base.Invariant;
import io.netty.util.internal.PlatformDependent;

/// Shadow memory: one byte of state for each byte of a region, against which [Memory] checks every access (ADR 90).
///
/// | State | Read | Write | Copy to checked memory |
/// |---|---|---|---|
/// | outside a block, or freed | fault | fault | fault |
/// | unwritten | fault | makes it written | the copy is unwritten too |
/// | written | allowed | allowed | the copy is written |
///
/// A fault throws [AssertionError] before the access happens.
///
/// Thread: that of the region's owner.
public final class Shadow implements AutoCloseable {
    public static final String PROPERTY = "dunlin.checkedMemory";

    /// Whether this process checks accesses. It is a constant for the JIT, so the checks cost nothing when they are off.
    public static final boolean ON = Boolean.getBoolean(PROPERTY);

    private static final byte OUTSIDE = 0;
    private static final byte FREED = 4;

    /// Its bit is set in [#WRITTEN] too, so it stands for "inside a block".
    private static final byte UNWRITTEN = 1;

    private static final byte WRITTEN = 3;
    private static final long EACH_BYTE = 0x0101_0101_0101_0101L;

    private final long base;
    private final long bytes;
    private final NativeRegion states;

    /// Added to an address, it gives the address of its state.
    private final long toState;

    // The block of `allocatedLazily`: its start, how far its states have been set, and its end.
    private long lazyStart;
    private long lazyReached;
    private long lazyEnd;

    private long checkedBytes;

    /// Starts to check a region, which has no blocks yet. Close this before the region.
    public Shadow(long base, long bytes) {
        Invariant.check(ON, "checked memory needs the JVM option -D" + PROPERTY + "=true");
        Invariant.check(Memory.HAS_UNSAFE, "checked memory needs sun.misc.Unsafe");
        this.base = base;
        this.bytes = bytes;
        // States are read eight at a time.
        this.states = NativeRegion.reserve(bytes + Long.BYTES);
        states.preferHugePages(states.address(), bytes, false);
        this.toState = states.address() - base;
        ShadowTable.add(this, base, bytes);
    }

    /// {@return how many bytes have been read or copied so far} Tests count work with it.
    public long checkedBytes() {
        return checkedBytes;
    }

    /// Makes a range a block whose bytes are unwritten.
    public void allocated(long address, long count) {
        set(address, count, UNWRITTEN);
    }

    /// Same as [#allocated] for one huge block, of which only the used part gets states. It replaces an earlier one.
    public void allocatedLazily(long address, long count) {
        set(lazyStart, lazyReached - lazyStart, OUTSIDE);
        lazyStart = address;
        lazyReached = address;
        lazyEnd = address + count;
    }

    public void freed(long address, long count) {
        set(address, count, FREED);
    }

    /// Makes a range a red zone, which belongs to no block.
    public void forbid(long address, long count) {
        set(address, count, OUTSIDE);
    }

    /// Checks a read. Like the other checks, it accepts memory that has no shadow.
    ///
    /// @return `address`
    static long read(long address, long count) {
        Shadow shadow = ShadowTable.find(address, count);
        if (shadow != null) {
            shadow.require(address, count, WRITTEN, "read");
        }
        return address;
    }

    /// Checks that a byte is inside a block.
    ///
    /// @return `address`
    static long prefetch(long address) {
        Shadow shadow = ShadowTable.find(address, 1);
        if (shadow != null) {
            shadow.require(address, 1, UNWRITTEN, "prefetch");
        }
        return address;
    }

    static boolean isReadable(long address, long count) {
        Shadow shadow = ShadowTable.find(address, count);
        return shadow == null || shadow.allHave(address, count, WRITTEN);
    }

    /// Checks and records a write.
    ///
    /// @return `address`
    static long write(long address, long count) {
        Shadow shadow = ShadowTable.find(address, count);
        if (shadow != null && !shadow.allHave(address, count, WRITTEN)) {
            shadow.require(address, count, UNWRITTEN, "write");
            shadow.set(address, count, WRITTEN);
        }
        return address;
    }

    /// Checks and records a copy. Unwritten bytes must not leave checked memory: they could reach a client or a file.
    static void copy(long source, long target, long count) {
        Shadow from = ShadowTable.find(source, count);
        Shadow to = ShadowTable.find(target, count);
        if (from == null || to == null) {
            read(source, count);
            write(target, count);
        } else {
            from.require(source, count, UNWRITTEN, "read");
            to.require(target, count, UNWRITTEN, "write");
            PlatformDependent.copyMemory(source + from.toState, target + to.toState, count);
        }
    }

    private void require(long address, long count, byte state, String access) {
        checkedBytes += count;
        if (allHave(address, count, state)) {
            return;
        }
        if (address + count > lazyReached && address + count <= lazyEnd) {
            allocated(lazyReached, address + count - lazyReached);
            lazyReached = address + count;
        }
        if (!allHave(address, count, state)) {
            throw fault(address, count, state, access);
        }
    }

    /// {@return whether each state of a range has the bits of `state`} The range has at least one byte.
    private boolean allHave(long address, long count, byte state) {
        long wanted = state * EACH_BYTE;
        long at = address + toState;
        long left = count;
        // The states behind the region are OUTSIDE, so the loop ends there.
        for (; left > Long.BYTES; left -= Long.BYTES, at += Long.BYTES) {
            if ((~PlatformDependent.getLong(at) & wanted) != 0) {
                return false;
            }
        }
        return (~PlatformDependent.getLong(at) & wanted >>> (Long.SIZE - Byte.SIZE * left)) == 0;
    }

    private AssertionError fault(long address, long count, byte state, String access) {
        long bad = address;
        while (allHave(bad, 1, state)) {
            bad++;
        }
        String why =
                switch (PlatformDependent.getByte(bad + toState)) {
                    case FREED -> "was freed";
                    case UNWRITTEN -> "was never written";
                    default -> "is outside any block";
                };
        return new AssertionError(
                "checked memory: %s of %d bytes at offset %d: byte %d %s"
                        .formatted(access, count, address - base, bad - address, why));
    }

    private void set(long address, long count, byte state) {
        long at = address + toState;
        if (count > Long.BYTES) {
            PlatformDependent.setMemory(at, count, state);
            return;
        }
        // Without the optimising compiler, setMemory is a call into the JVM.
        for (int i = 0; i < count; i++) {
            PlatformDependent.putByte(at + i, state);
        }
    }

    @Override
    public void close() {
        ShadowTable.remove(this, base, bytes);
        states.close();
    }
}
