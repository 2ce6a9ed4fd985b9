// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.memory;

import io.netty.util.internal.PlatformDependent;
import java.nio.ByteBuffer;
import java.util.Objects;

/// Native memory by raw address. All reads and writes of the store go through this class.
///
/// Addresses come from an allocator or a buffer. Production checks nothing here, so that the JIT turns each call into
/// one instruction: the caller must keep the bounds. Tests check each access ([Shadow]). Integers are little-endian and
/// may be unaligned.
///
/// Thread: stateless; called by the thread that owns the memory.
public final class Memory {
    private static final int SHORT_COPY_BYTES_MAX = 4 * Long.BYTES;

    /// From here on, the JDK's comparison with vector instructions is worth its calls.
    private static final int VECTOR_BYTES_MIN = 512;

    /// Whether Netty's raw access can be used. The same access through a segment is some twenty calls deep, which is slow until it is compiled,
    /// and slow to compile (ADR 15).
    static final boolean HAS_UNSAFE =
            PlatformDependent.hasUnsafe()
                    && PlatformDependent.isUnaligned()
                    && !PlatformDependent.BIG_ENDIAN_NATIVE_ORDER;

    private static final boolean RAW = HAS_UNSAFE && !Shadow.ON;

    private Memory() {}

    public static byte getByte(long address) {
        return RAW ? PlatformDependent.getByte(address) : IndirectMemory.getByte(address);
    }

    /// Loads the cache line of a byte, which need not have been written.
    ///
    /// @return a number without meaning, which the caller must use
    public static byte prefetch(long address) {
        return RAW ? PlatformDependent.getByte(address) : IndirectMemory.prefetch(address);
    }

    public static void putByte(long address, byte value) {
        if (RAW) {
            PlatformDependent.putByte(address, value);
        } else {
            IndirectMemory.putByte(address, value);
        }
    }

    public static short getShort(long address) {
        return RAW ? PlatformDependent.getShort(address) : IndirectMemory.getShort(address);
    }

    public static void putShort(long address, short value) {
        if (RAW) {
            PlatformDependent.putShort(address, value);
        } else {
            IndirectMemory.putShort(address, value);
        }
    }

    public static int getInt(long address) {
        return RAW ? PlatformDependent.getInt(address) : IndirectMemory.getInt(address);
    }

    public static void putInt(long address, int value) {
        if (RAW) {
            PlatformDependent.putInt(address, value);
        } else {
            IndirectMemory.putInt(address, value);
        }
    }

    public static long getLong(long address) {
        return RAW ? PlatformDependent.getLong(address) : IndirectMemory.getLong(address);
    }

    public static void putLong(long address, long value) {
        if (RAW) {
            PlatformDependent.putLong(address, value);
        } else {
            IndirectMemory.putLong(address, value);
        }
    }

    /// For loops that the JIT is to vectorize. A NaN may lose its bits.
    public static float getFloat(long address) {
        return RAW ? RawFloats.get(address) : Float.intBitsToFloat(getInt(address));
    }

    /// {@return the first 8 of `bytes` bytes as one number, filled up with zeros} There must be at least one; no others are read.
    public static long getPrefix(long address, int bytes) {
        if (bytes >= Long.BYTES) {
            return getLong(address);
        }
        if (bytes >= Integer.BYTES) {
            int last = bytes - Integer.BYTES;
            return (getInt(address) & 0xFFFF_FFFFL)
                    | (getInt(address + last) & 0xFFFF_FFFFL) << (8 * last);
        }
        int middle = bytes >> 1;
        int last = bytes - 1;
        return (getByte(address) & 0xFF)
                | (getByte(address + middle) & 0xFF) << (8 * middle)
                | (getByte(address + last) & 0xFF) << (8 * last);
    }

    /// {@return a buffer of the `bytes` bytes from `address` on, for code that accepts only buffers; it does not keep the memory
    /// allocated}
    public static ByteBuffer buffer(long address, int bytes) {
        return IndirectMemory.buffer(address, bytes);
    }

    /// Copies `bytes` bytes from one address to another; the ranges may overlap.
    public static void copy(long source, long target, long bytes) {
        if (bytes <= SHORT_COPY_BYTES_MAX && (RAW || IndirectMemory.mayCopyWords(source, bytes))) {
            copyShort(source, target, bytes);
        } else if (RAW) {
            PlatformDependent.copyMemory(source, target, bytes);
        } else {
            IndirectMemory.copy(source, target, bytes);
        }
    }

    /// Copies up to 32 bytes, the size of most keys and many values. The JVM's own copy uses masked vector instructions, which
    /// also touch the next cache line and wait for it. Here the first and the last bytes are moved as words that may overlap;
    /// everything is read before anything is written.
    private static void copyShort(long source, long target, long bytes) {
        if (bytes > 2 * Long.BYTES) {
            long last = bytes - Long.BYTES;
            long head = getLong(source);
            long second = getLong(source + Long.BYTES);
            long secondLast = getLong(source + last - Long.BYTES);
            long tail = getLong(source + last);
            putLong(target, head);
            putLong(target + Long.BYTES, second);
            putLong(target + last - Long.BYTES, secondLast);
            putLong(target + last, tail);
        } else if (bytes >= Long.BYTES) {
            long last = bytes - Long.BYTES;
            long head = getLong(source);
            long tail = getLong(source + last);
            putLong(target, head);
            putLong(target + last, tail);
        } else if (bytes >= Integer.BYTES) {
            long last = bytes - Integer.BYTES;
            int head = getInt(source);
            int tail = getInt(source + last);
            putInt(target, head);
            putInt(target + last, tail);
        } else if (bytes > 0) {
            byte head = getByte(source);
            byte middle = getByte(source + (bytes >> 1));
            byte tail = getByte(source + bytes - 1);
            putByte(target, head);
            putByte(target + (bytes >> 1), middle);
            putByte(target + bytes - 1, tail);
        }
    }

    /// Copies `bytes` bytes of native memory into `target`, from `targetIndex` on.
    public static void copyOut(long source, byte[] target, int targetIndex, int bytes) {
        Objects.checkFromIndexSize(targetIndex, bytes, target.length);
        if (RAW) {
            PlatformDependent.copyMemory(source, target, targetIndex, bytes);
        } else {
            IndirectMemory.copyOut(source, target, targetIndex, bytes);
        }
    }

    /// Copies `bytes` bytes of `source`, from `sourceIndex` on, into native memory.
    public static void copyIn(byte[] source, int sourceIndex, long target, int bytes) {
        Objects.checkFromIndexSize(sourceIndex, bytes, source.length);
        if (HAS_UNSAFE && bytes >= Integer.BYTES && bytes <= SHORT_COPY_BYTES_MAX) {
            copyShortIn(source, sourceIndex, target, bytes);
        } else if (RAW) {
            PlatformDependent.copyMemory(source, sourceIndex, target, bytes);
        } else {
            IndirectMemory.copyIn(source, sourceIndex, target, bytes);
        }
    }

    /// Copies 4 to 32 bytes as words, of which the last may overlap, for the reason given at [#copyShort].
    private static void copyShortIn(byte[] source, int from, long target, int bytes) {
        if (bytes < Long.BYTES) {
            int last = bytes - Integer.BYTES;
            putInt(target, PlatformDependent.getInt(source, from));
            putInt(target + last, PlatformDependent.getInt(source, from + last));
            return;
        }
        int last = bytes - Long.BYTES;
        if (bytes > 2 * Long.BYTES) {
            int secondLast = last - Long.BYTES;
            putLong(target + Long.BYTES, PlatformDependent.getLong(source, from + Long.BYTES));
            putLong(target + secondLast, PlatformDependent.getLong(source, from + secondLast));
        }
        putLong(target, PlatformDependent.getLong(source, from));
        putLong(target + last, PlatformDependent.getLong(source, from + last));
    }

    /// Sets `bytes` bytes from `address` on to `value`.
    public static void fill(long address, long bytes, byte value) {
        if (!RAW) {
            IndirectMemory.fill(address, bytes, value);
        } else if (bytes > 0) {
            // The JVM fills an even length in aligned steps of 2 to 8 bytes. For an odd one it uses
            // vector instructions, which are up to six times as fast.
            PlatformDependent.setMemory(address, (bytes - 1) | 1, value);
            PlatformDependent.putByte(address + bytes - 1, value);
        }
    }

    /// {@return a negative number, 0 or a positive number, as the left range sorts before, equals or sorts after the right one;
    /// bytes are unsigned}
    public static int compare(long left, int leftBytes, long right, int rightBytes) {
        int shared = Math.min(leftBytes, rightBytes);
        long ofLeft = 0;
        long ofRight = 0;
        if (shared >= Long.BYTES) {
            int at = differingWord(left, right, shared);
            ofLeft = getLong(left + at);
            ofRight = getLong(right + at);
        } else if (shared > 0) {
            ofLeft = getPrefix(left, shared);
            ofRight = getPrefix(right, shared);
        }
        return ofLeft == ofRight
                ? leftBytes - rightBytes
                : Long.compareUnsigned(Long.reverseBytes(ofLeft), Long.reverseBytes(ofRight));
    }

    /// {@return whether two ranges of `bytes` bytes are equal}
    public static boolean equal(long left, long right, int bytes) {
        if (bytes < Long.BYTES) {
            return bytes <= 0 || getPrefix(left, bytes) == getPrefix(right, bytes);
        }
        int at = differingWord(left, right, bytes);
        return getLong(left + at) == getLong(right + at);
    }

    /// {@return the offset of a word that contains the first difference, or else of the last word} There must be at least 8 bytes.
    private static int differingWord(long left, long right, int bytes) {
        int last = bytes - Long.BYTES;
        if (bytes >= VECTOR_BYTES_MIN) {
            long first = IndirectMemory.mismatch(left, right, bytes);
            return first < 0 ? last : (int) Math.min(first, last);
        }
        long at = 0;
        while (at < last && getLong(left + at) == getLong(right + at)) {
            at += Long.BYTES;
        }
        return (int) Math.min(at, last);
    }
}
