// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.formats.memory.Memory;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds a command or a subcommand by its name in a request, without allocating.
///
/// The first 8 bytes of a name, in lower case, are one 64-bit word. An open-addressing hash table finds that word with one
/// multiplication. Only names that are longer, or have other characters than letters, must then be compared byte by byte.
///
/// Thread: immutable.
final class CommandIndex {
    /// So few slots are taken that most names are found in the first.
    private static final int SLOTS_PER_NAME = 4;

    private static final long UPPER_TO_LOWER = 0x2020_2020_2020_2020L;
    private static final long MIX = 0x9E37_79B9_7F4A_7C15L;

    private final long[] words;
    private final @Nullable Command[] rows;
    private final String[] names;

    /// The length of each name that its word tells from all others of that length; 0 for the rest.
    private final byte[] plainBytes;

    /// @param byName the names are in lower case
    CommandIndex(Map<String, Command> byName) {
        int slots = 2 * Integer.highestOneBit(SLOTS_PER_NAME * byName.size() + 1);
        words = new long[slots];
        rows = new Command[slots];
        names = new String[slots];
        plainBytes = new byte[slots];
        byName.forEach(this::insert);
    }

    /// {@return the command of this name, in upper or lower case; null when there is none}
    @Nullable Command find(long address, int bytes) {
        if (bytes == 0) {
            return null;
        }
        long word = word(address, bytes);
        int slot = slotOf(word, bytes);
        while (true) {
            Command command = rows[slot];
            if (command == null) {
                return null;
            }
            if (words[slot] == word
                    && (plainBytes[slot] == bytes || nameEquals(names[slot], address, bytes))) {
                return command;
            }
            slot = (slot + 1) & (rows.length - 1);
        }
    }

    private void insert(String text, Command command) {
        byte[] name = text.getBytes(UTF_8);
        long word = 0;
        for (int i = Math.min(8, name.length) - 1; i >= 0; i--) {
            word = (word << 8) | (name[i] & 0xFF);
        }
        word |= maskOf(name.length) & UPPER_TO_LOWER;
        int slot = slotOf(word, name.length);
        while (rows[slot] != null) {
            slot = (slot + 1) & (rows.length - 1);
        }
        rows[slot] = command;
        names[slot] = text;
        words[slot] = word;
        boolean plain = name.length <= 8 && text.chars().allMatch(c -> c >= 'a' && c <= 'z');
        plainBytes[slot] = (byte) (plain ? name.length : 0);
    }

    /// {@return the first 8 bytes in lower case} Bytes that are not letters may change as well, so different names may have the
    /// same word. The comparison of the whole names tells them apart.
    private static long word(long address, int bytes) {
        return Memory.getPrefix(address, bytes) | (maskOf(bytes) & UPPER_TO_LOWER);
    }

    private static long maskOf(int bytes) {
        return bytes >= 8 ? -1 : (1L << (bytes * 8)) - 1;
    }

    private int slotOf(long word, int bytes) {
        return (int) (((word + bytes) * MIX) >>> Long.numberOfLeadingZeros(rows.length - 1));
    }

    private static boolean nameEquals(String name, long address, int bytes) {
        if (name.length() != bytes) {
            return false;
        }
        for (int i = 0; i < bytes; i++) {
            int c = Memory.getByte(address + i);
            if (c >= 'A' && c <= 'Z') {
                c += 'a' - 'A';
            }
            if (c != name.charAt(i)) {
                return false;
            }
        }
        return true;
    }
}
