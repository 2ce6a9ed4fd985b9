// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.offheap;

import dev.dunlin.formats.memory.Memory;

/// One key with its value, expiry and access statistics, as laid out in native memory.
///
/// ```
/// 0      1         4          5            8              8 or 20
/// | meta | access  | keyBytes | valueBytes | [ expiry ]   | key ... | value ...     short form, key < 256 B, value < 16 MiB
/// | u8   | u24     | u8       | u24        | i64, i32     |
///
/// 0      1         4          8            12             16 or 28
/// | meta | access  | keyBytes | valueBytes | valueOffset  | [ expiry ] | key ... | gap | value ...    long form
/// | u8   | u24     | u32      | u32        | u32          |
///
/// meta: bits 0-4 value type and encoding (see ValueKind), bit 5 has an expiry, bit 6 long form, bit 7 snapshot mark
/// expiry: Unix time in milliseconds, then the position in the list of expiring entries or, for the field of a hash, in its heap
/// ```
///
/// A large value takes the long form too, because with a gap it stays in place when the entry gets an expiry or another key.
///
/// The header is read with one 8-byte load, and each change to it is one 8-byte store. After a
/// narrower store, a CPU cannot forward the data to a wider load, which then waits until the store
/// has reached the cache. Integers are little-endian. The allocator's block may be larger than the
/// entry.
///
/// Thread: stateless; entries belong to the node's loop.
public final class Entry {
    static final int HEADER_BYTES = 8;
    static final int LONG_HEADER_BYTES = 16;
    static final int EXPIRY_BYTES = 12;

    private static final int VALUE_OFFSET = 12;
    private static final int CACHE_LINE_BYTES = 64;
    private static final int KIND_MASK = 0x1F;
    private static final int EXPIRES_FLAG = 0x20;
    private static final int LONG_FLAG = 0x40;
    private static final int MARK_FLAG = 0x80;
    private static final int SHORT_KEY_BYTES_MAX = 0xFF;
    private static final int SHORT_VALUE_BYTES_MAX = 0xFF_FFFF;

    private Entry() {}

    /// {@return bytes that an entry of this shape takes}
    public static long bytes(int keyBytes, long valueBytes, boolean expires) {
        return (isShort(keyBytes, valueBytes) ? HEADER_BYTES : LONG_HEADER_BYTES)
                + (expires ? EXPIRY_BYTES : 0)
                + keyBytes
                + valueBytes;
    }

    /// {@return bytes of the entry at `entry`, without its gap}
    public static long bytes(long entry) {
        return bytes(keyBytes(entry), valueBytes(entry), expires(entry));
    }

    /// Prefetches the second and third cache line of an entry into the CPU cache, if it has them.
    ///
    /// @return a number without meaning, which the caller must use
    public static int loadRest(long entry) {
        long last = bytes(entry) - 1;
        return Memory.prefetch(entry + Math.min(last, CACHE_LINE_BYTES))
                + Memory.prefetch(entry + Math.min(last, 2 * CACHE_LINE_BYTES));
    }

    /// Writes the header of a new entry. The caller fills in key, value and expiry.
    public static void initialize(
            long entry, int kind, int keyBytes, int valueBytes, boolean expires, int access) {
        if (isShort(keyBytes, valueBytes)) {
            Memory.putLong(
                    entry,
                    (long) valueBytes << 40 | (long) keyBytes << 32 | meta(kind, expires, access));
        } else {
            initializeLong(
                    entry, kind, keyBytes, valueBytes, expires, access, keyEnd(keyBytes, expires));
        }
    }

    /// Same as [#initialize], but the entry may take up to `extraBytes` more than [#bytes(int, long, boolean)], for a gap.
    public static void initializeWithGap(
            long entry,
            int kind,
            int keyBytes,
            int valueBytes,
            boolean expires,
            int access,
            long extraBytes) {
        long valueOffset = bytes(keyBytes, valueBytes, expires) - valueBytes + extraBytes;
        if (valueOffset < keyEnd(keyBytes, expires)) {
            initialize(entry, kind, keyBytes, valueBytes, expires, access);
        } else {
            initializeLong(entry, kind, keyBytes, valueBytes, expires, access, valueOffset);
        }
    }

    private static void initializeLong(
            long entry,
            int kind,
            int keyBytes,
            int valueBytes,
            boolean expires,
            int access,
            long valueOffset) {
        Memory.putLong(entry, (long) keyBytes << 32 | meta(kind, expires, access) | LONG_FLAG);
        Memory.putLong(entry + 8, valueOffset << 32 | (valueBytes & 0xFFFF_FFFFL));
    }

    private static long meta(int kind, boolean expires, int access) {
        return (access & 0xFF_FFFFL) << 8 | kind | (expires ? EXPIRES_FLAG : 0);
    }

    /// {@return where the key ends in the long form}
    private static long keyEnd(int keyBytes, boolean expires) {
        return LONG_HEADER_BYTES + (expires ? EXPIRY_BYTES : 0L) + keyBytes;
    }

    /// {@return whether such a key and expiry fit before the value}
    public static boolean fitsHead(long entry, int keyBytes, boolean expires) {
        return (Memory.getByte(entry) & LONG_FLAG) != 0
                && keyEnd(keyBytes, expires) <= value(entry) - entry;
    }

    /// Replaces the key, and adds or removes the room for an expiry, which the caller fills in. Requires [#fitsHead].
    ///
    /// @param key may be the entry's own
    public static void replaceHead(long entry, long key, int keyBytes, boolean expires) {
        long kept = Memory.getLong(entry) & 0xFFFF_FFFFL & ~EXPIRES_FLAG;
        Memory.putLong(entry, (long) keyBytes << 32 | kept | (expires ? EXPIRES_FLAG : 0));
        Memory.copy(key, key(entry), keyBytes);
    }

    /// {@return whether the header can hold this length of the value}
    public static boolean fitsValue(long entry, int valueBytes) {
        return valueBytes <= SHORT_VALUE_BYTES_MAX || (Memory.getByte(entry) & LONG_FLAG) != 0;
    }

    /// {@return whether a value of `valueBytes` can be given to the entry without moving the key}
    public static boolean sameForm(long entry, int valueBytes) {
        long header = Memory.getLong(entry);
        return (header & LONG_FLAG) != 0
                ? !isShort((int) (header >>> 32), valueBytes)
                : valueBytes <= SHORT_VALUE_BYTES_MAX;
    }

    /// Sets the length of the value; requires [#fitsValue].
    public static void valueBytes(long entry, int valueBytes) {
        long header = Memory.getLong(entry);
        if ((header & LONG_FLAG) != 0) {
            Memory.putInt(entry + 8, valueBytes);
        } else {
            Memory.putLong(entry, (header & 0xFF_FFFF_FFFFL) | (long) valueBytes << 40);
        }
    }

    /// {@return value type and encoding, 0 to 31}
    public static int kind(long entry) {
        return Memory.getByte(entry) & KIND_MASK;
    }

    public static void kind(long entry, int kind) {
        Memory.putLong(entry, (Memory.getLong(entry) & ~(long) KIND_MASK) | kind);
    }

    public static boolean expires(long entry) {
        return (Memory.getByte(entry) & EXPIRES_FLAG) != 0;
    }

    /// {@return the mark that tells a running snapshot whether it has already written the entry}
    public static boolean mark(long entry) {
        return (Memory.getByte(entry) & MARK_FLAG) != 0;
    }

    public static void mark(long entry, boolean mark) {
        long header = Memory.getLong(entry);
        Memory.putLong(entry, mark ? header | MARK_FLAG : header & ~(long) MARK_FLAG);
    }

    /// {@return the 24 bits of access statistics that eviction uses}
    public static int access(long entry) {
        return Memory.getInt(entry) >>> 8;
    }

    public static void access(long entry, int access) {
        long header = Memory.getLong(entry);
        Memory.putLong(entry, (header & ~0xFFFF_FF00L) | (access & 0xFF_FFFFL) << 8);
    }

    public static int keyBytes(long entry) {
        long header = Memory.getLong(entry);
        return (header & LONG_FLAG) != 0 ? (int) (header >>> 32) : (int) (header >>> 32) & 0xFF;
    }

    public static int valueBytes(long entry) {
        long header = Memory.getLong(entry);
        return (header & LONG_FLAG) != 0 ? Memory.getInt(entry + 8) : (int) (header >>> 40);
    }

    /// {@return the address of the key}
    public static long key(long entry) {
        int meta = Memory.getByte(entry);
        return entry
                + ((meta & LONG_FLAG) != 0 ? LONG_HEADER_BYTES : HEADER_BYTES)
                + ((meta & EXPIRES_FLAG) != 0 ? EXPIRY_BYTES : 0);
    }

    /// {@return the address of the value}
    public static long value(long entry) {
        long header = Memory.getLong(entry);
        if ((header & LONG_FLAG) != 0) {
            return entry + Memory.getInt(entry + VALUE_OFFSET);
        }
        return entry
                + HEADER_BYTES
                + ((header & EXPIRES_FLAG) != 0 ? EXPIRY_BYTES : 0)
                + (header >>> 32 & 0xFF);
    }

    /// {@return Unix time in milliseconds; only for an entry that expires}
    public static long expireAtMs(long entry) {
        return Memory.getLong(expiry(entry));
    }

    public static void expireAtMs(long entry, long expireAtMs) {
        Memory.putLong(expiry(entry), expireAtMs);
    }

    /// {@return the position in the database's list of expiring entries or, for the field of a hash, in the hash's heap; only for
    /// an entry that expires}
    public static int expiryPosition(long entry) {
        return Memory.getInt(expiry(entry) + 8);
    }

    public static void expiryPosition(long entry, int position) {
        Memory.putInt(expiry(entry) + 8, position);
    }

    /// {@return whether the entry's key is these bytes}
    public static boolean keyEquals(long entry, long keyAddress, int keyBytes) {
        return keyBytes(entry) == keyBytes && Memory.equal(key(entry), keyAddress, keyBytes);
    }

    private static long expiry(long entry) {
        return entry
                + ((Memory.getByte(entry) & LONG_FLAG) != 0 ? LONG_HEADER_BYTES : HEADER_BYTES);
    }

    private static boolean isShort(int keyBytes, long valueBytes) {
        return keyBytes <= SHORT_KEY_BYTES_MAX && valueBytes <= SHORT_VALUE_BYTES_MAX;
    }
}
