// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.sketch;

import dev.dunlin.formats.memory.Memory;
import java.util.Arrays;

/// The highest value of each register among several [DenseRegisters], found with vector instructions and without unpacking them.
///
/// Three words contain 32 registers. Thirty lie within a word, and are compared there. The two that are split between words are
/// collected in an array of their own.
///
/// ```
/// bit 0        60  64   66         126  128  132        192
///     | ten     | split  | ten       | split  | ten       |
/// ```
///
/// Thread: owned by the node's loop.
final class DenseMaximum {
    private static final int WORDS = DenseRegisters.BYTES / Long.BYTES;

    /// The highest bit of each of ten registers that begin at bit 0.
    private static final long TEN_TOPS = 0x0820_8208_2082_0820L;

    /// For each word, the highest bits of the registers that lie within it.
    private static final long[] TOPS = tops();

    private final long[] words = new long[WORDS];
    private final int[] split = new int[WORDS / 3 * 2];
    private final int[] addedSplit = new int[split.length];

    private static long[] tops() {
        long[] tops = new long[WORDS];
        Arrays.setAll(tops, i -> TEN_TOPS << (2 * (i % 3)));
        return tops;
    }

    /// Begins with these registers.
    void start(long registers) {
        for (int i = 0; i < WORDS; i++) {
            words[i] = Memory.getLong(registers + 8L * i);
        }
        collectSplit(split, registers);
    }

    void add(long registers) {
        raiseWords(words, registers);
        collectSplit(addedSplit, registers);
        for (int i = 0; i < split.length; i++) {
            split[i] = Math.max(split[i], addedSplit[i]);
        }
    }

    private static void raiseWords(long[] words, long registers) {
        for (int i = 0; i < WORDS; i++) {
            words[i] = max(words[i], Memory.getLong(registers + 8L * i), TOPS[i]);
        }
    }

    /// {@return `old`, with each register that is higher in `added` taken from there}
    ///
    /// @param tops the highest bit of each register
    private static long max(long old, long added, long tops) {
        long different = old ^ added;
        // The mean of added and 63 - old, which reaches 32 where added is higher.
        long mean = (added & different) + ((~different >>> 1) & (tops - (tops >>> 5)));
        long higher = mean & tops;
        return old ^ (different & ((higher << 1) - (higher >>> 5)));
    }

    /// Each register stays at its place in the two bytes that it touches.
    private static void collectSplit(int[] into, long registers) {
        for (int i = 0; i < WORDS / 3; i++) {
            into[2 * i] = Memory.getShort(registers + 24L * i + 7) & 0x3F << 4;
            into[2 * i + 1] = Memory.getShort(registers + 24L * i + 15) & 0x3F << 6;
        }
    }

    /// Writes all registers.
    void write(long registers) {
        for (int i = 0; i < WORDS / 3; i++) {
            long first = (long) split[2 * i] >>> 4;
            long second = (long) split[2 * i + 1] >>> 6;
            long at = registers + 24L * i;
            Memory.putLong(at, (words[3 * i] & -1L >>> 4) | first << 60);
            Memory.putLong(
                    at + 8, first >>> 4 | (words[3 * i + 1] & -1L >>> 4 << 2) | second << 62);
            Memory.putLong(at + 16, second >>> 2 | (words[3 * i + 2] & -1L << 4));
        }
    }
}
