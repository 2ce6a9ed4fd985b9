// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.json;

import static dev.dunlin.store.value.json.JsonLayout.MEMBER_BYTES;
import static dev.dunlin.store.value.json.JsonLayout.UNINDEXED_MEMBERS_MAX;
import static dev.dunlin.store.value.json.JsonLayout.WORD_BYTES;

import dev.dunlin.base.Invariant;
import dev.dunlin.formats.memory.Memory;
import java.security.SecureRandom;

/// Finds the members of an object by name. A small object is searched from its start. A wide one ends with a hash table
/// with linear probing, which is at most half full. A cell has the position of a member plus 1, or 0.
///
/// In all methods, `base` is the address of the document, and `object` that of the object's body.
///
/// Thread: stateless.
final class MemberIndex {
    /// Keeps clients from choosing names that collide. No reply and no file depends on it.
    private static final long SEED = new SecureRandom().nextLong();

    private static final long MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;

    private MemberIndex() {}

    /// {@return the bytes of the table of an object with this capacity}
    static long bytes(int capacity) {
        return capacity > UNINDEXED_MEMBERS_MAX ? 2L * capacity * Integer.BYTES : 0;
    }

    /// {@return the position of the member with this name, or -1}
    static int find(long base, long object, long name, int bytes) {
        if (!exists(object)) {
            for (int i = JsonLayout.size(object) - 1; i >= 0; i--) {
                if (JsonLayout.stringEquals(name(base, object, i), name, bytes)) {
                    return i;
                }
            }
            return -1;
        }
        int home = hash(name, bytes);
        for (int cell = home; ; cell = next(object, home, cell)) {
            int i = position(object, cell);
            if (i < 0 || JsonLayout.stringEquals(name(base, object, i), name, bytes)) {
                return i;
            }
        }
    }

    /// {@return the position of the member with this name, or -1}
    static int find(long base, long object, byte[] name) {
        if (!exists(object)) {
            for (int i = JsonLayout.size(object) - 1; i >= 0; i--) {
                if (equal(name(base, object, i), name)) {
                    return i;
                }
            }
            return -1;
        }
        long hash = SEED;
        for (byte next : name) {
            hash = mix(hash, next);
        }
        for (int cell = (int) hash; ; cell = next(object, (int) hash, cell)) {
            int i = position(object, cell);
            if (i < 0 || equal(name(base, object, i), name)) {
                return i;
            }
        }
    }

    /// Fills the table of a new body with the members that it has.
    static void build(long base, long object) {
        if (exists(object)) {
            Memory.fill(address(object, 0), bytes(JsonLayout.capacity(object)), (byte) 0);
            for (int i = 0; i < JsonLayout.size(object); i++) {
                add(base, object, i);
            }
        }
    }

    /// Enters the member at this position.
    static void add(long base, long object, int position) {
        if (exists(object)) {
            int cell = cellWith(object, home(base, object, position), -1);
            Memory.putInt(address(object, cell), position + 1);
        }
    }

    /// Takes out the member at this position, whose name must still be there.
    static void remove(long base, long object, int position) {
        if (!exists(object)) {
            return;
        }
        int mask = 2 * JsonLayout.capacity(object) - 1;
        int gap = cellWith(object, home(base, object, position), position);
        int first = gap;
        for (int cell = gap + 1; position(object, cell) >= 0; cell = next(object, first, cell)) {
            int later = position(object, cell);
            // A search for the later member would end at the gap.
            if (((cell - home(base, object, later)) & mask) >= cell - gap) {
                Memory.putInt(address(object, gap), later + 1);
                gap = cell;
            }
        }
        Memory.putInt(address(object, gap), 0);
    }

    private static boolean exists(long object) {
        return JsonLayout.capacity(object) > UNINDEXED_MEMBERS_MAX;
    }

    private static int cellWith(long object, int from, int position) {
        int cell = from;
        while (position(object, cell) != position) {
            cell = next(object, from, cell);
        }
        return cell;
    }

    /// {@return the next cell of a search that began at `first`} No search passes more cells than there are members.
    private static int next(long object, int first, int cell) {
        Invariant.check(
                cell - first < JsonLayout.size(object), "a JSON object has a damaged index");
        return cell + 1;
    }

    private static int position(long object, int cell) {
        int position = Memory.getInt(address(object, cell)) - 1;
        return position == -1 ? position : JsonBounds.position(object, position);
    }

    /// @param cell any number, of which the low bits count
    private static long address(long object, int cell) {
        long capacity = JsonLayout.capacity(object);
        long table = object + WORD_BYTES + capacity * MEMBER_BYTES;
        return table + (cell & (2 * capacity - 1)) * Integer.BYTES;
    }

    private static long name(long base, long object, long position) {
        return JsonBounds.string(
                base,
                JsonBounds.end(base),
                Memory.getInt(object + WORD_BYTES + position * MEMBER_BYTES));
    }

    private static int home(long base, long object, int position) {
        long name = name(base, object, position);
        return hash(JsonLayout.stringAddress(name), JsonLayout.stringBytes(name));
    }

    private static int hash(long name, int bytes) {
        long hash = SEED;
        for (int i = 0; i < bytes; i++) {
            hash = mix(hash, Memory.getByte(name + i));
        }
        return (int) hash;
    }

    private static long mix(long hash, byte next) {
        long factor = hash ^ (next & 0xFF);
        return Math.unsignedMultiplyHigh(factor, MULTIPLIER) ^ factor * MULTIPLIER;
    }

    private static boolean equal(long string, byte[] name) {
        if (JsonLayout.stringBytes(string) != name.length) {
            return false;
        }
        long address = JsonLayout.stringAddress(string);
        for (int i = 0; i < name.length; i++) {
            if (Memory.getByte(address + i) != name[i]) {
                return false;
            }
        }
        return true;
    }
}
