// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.memory;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_LONG_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;

import io.netty.util.internal.PlatformDependent;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// What [Memory] does when an access is not one raw instruction. It checks the access against a [Shadow], or it uses a
/// segment because the JVM has no raw access.
///
/// Thread: stateless.
final class IndirectMemory {
    /// The whole address space as one segment, so that an address is an offset into it and no segment is created per access.
    private static final MemorySegment ALL = everything();

    private static final ValueLayout.OfShort I16 =
            JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ValueLayout.OfInt I32 =
            JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ValueLayout.OfLong I64 =
            JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    private static final boolean CHECKED = Shadow.ON && Memory.HAS_UNSAFE;

    private IndirectMemory() {}

    @SuppressWarnings("restricted") // The callers of Memory keep the bounds.
    private static MemorySegment everything() {
        return MemorySegment.NULL.reinterpret(Long.MAX_VALUE);
    }

    static byte getByte(long address) {
        return CHECKED
                ? PlatformDependent.getByte(Shadow.read(address, Byte.BYTES))
                : ALL.get(JAVA_BYTE, address);
    }

    static byte prefetch(long address) {
        return CHECKED ? PlatformDependent.getByte(Shadow.prefetch(address)) : getByte(address);
    }

    static void putByte(long address, byte value) {
        if (CHECKED) {
            PlatformDependent.putByte(Shadow.write(address, Byte.BYTES), value);
        } else {
            ALL.set(JAVA_BYTE, address, value);
        }
    }

    static short getShort(long address) {
        return CHECKED
                ? PlatformDependent.getShort(Shadow.read(address, Short.BYTES))
                : ALL.get(I16, address);
    }

    static void putShort(long address, short value) {
        if (CHECKED) {
            PlatformDependent.putShort(Shadow.write(address, Short.BYTES), value);
        } else {
            ALL.set(I16, address, value);
        }
    }

    static int getInt(long address) {
        return CHECKED
                ? PlatformDependent.getInt(Shadow.read(address, Integer.BYTES))
                : ALL.get(I32, address);
    }

    static void putInt(long address, int value) {
        if (CHECKED) {
            PlatformDependent.putInt(Shadow.write(address, Integer.BYTES), value);
        } else {
            ALL.set(I32, address, value);
        }
    }

    static long getLong(long address) {
        return CHECKED
                ? PlatformDependent.getLong(Shadow.read(address, Long.BYTES))
                : ALL.get(I64, address);
    }

    static void putLong(long address, long value) {
        if (CHECKED) {
            PlatformDependent.putLong(Shadow.write(address, Long.BYTES), value);
        } else {
            ALL.set(I64, address, value);
        }
    }

    static ByteBuffer buffer(long address, int bytes) {
        return ALL.asSlice(CHECKED ? Shadow.read(address, bytes) : address, bytes).asByteBuffer();
    }

    static void copy(long source, long target, long bytes) {
        if (CHECKED) {
            Shadow.copy(source, target, bytes);
            PlatformDependent.copyMemory(source, target, bytes);
        } else {
            MemorySegment.copy(ALL, source, ALL, target, bytes);
        }
    }

    static void copyOut(long source, byte[] target, int targetIndex, int bytes) {
        if (CHECKED) {
            PlatformDependent.copyMemory(Shadow.read(source, bytes), target, targetIndex, bytes);
        } else {
            MemorySegment.copy(ALL, JAVA_BYTE, source, target, targetIndex, bytes);
        }
    }

    static void copyIn(byte[] source, int sourceIndex, long target, int bytes) {
        if (CHECKED) {
            PlatformDependent.copyMemory(source, sourceIndex, Shadow.write(target, bytes), bytes);
        } else {
            MemorySegment.copy(source, sourceIndex, ALL, JAVA_BYTE, target, bytes);
        }
    }

    static void fill(long address, long bytes, byte value) {
        if (CHECKED) {
            PlatformDependent.setMemory(Shadow.write(address, bytes), bytes, value);
        } else {
            ALL.asSlice(address, bytes).fill(value);
        }
    }

    /// {@return the offset of the first byte that differs, or -1}
    static long mismatch(long left, long right, int bytes) {
        if (CHECKED) {
            long _ = Shadow.read(left, bytes);
            long _ = Shadow.read(right, bytes);
        }
        return MemorySegment.mismatch(ALL, left, left + bytes, ALL, right, right + bytes);
    }

    /// {@return whether a copy may be done as reads and writes of words} Those would fail on unwritten bytes.
    static boolean mayCopyWords(long source, long bytes) {
        return !CHECKED || Shadow.isReadable(source, bytes);
    }
}
