// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.sketch;

import dev.dunlin.formats.memory.Memory;
import java.util.Arrays;

/// The highest value of each register among several [DenseRegisters], found with vector instructions and without unpacking them.
///
/// Three words contain 32 registers. Thirty lie within a word, and are compared there. The two that are split between words are
/// collected in an `int` of their own.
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

    /// The first of two split registers in the `int` that begins at byte 7 of three words, and the second in that at byte 13.
    private static final int FIRST_SPLIT = 0x3F << 4;

    private static final int SECOND_SPLIT = 0x3F << 22;

    private final long[] words = new long[WORDS];
    private final int[] split = new int[WORDS / 3];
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
        raiseSplit(split, addedSplit);
    }

    private static void raiseSplit(int[] split, int[] added) {
        for (int i = 0; i < WORDS / 3; i++) {
            // The second register has the higher bits, so it decides which number is higher.
            split[i] =
                    Math.max(split[i] & FIRST_SPLIT, added[i] & FIRST_SPLIT)
                            | (Math.max(split[i], added[i]) & SECOND_SPLIT);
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

    private static void collectSplit(int[] into, long registers) {
        for (int i = 0; i < WORDS / 3; i++) {
            long at = registers + 24L * i;
            into[i] =
                    (Memory.getInt(at + 7) & FIRST_SPLIT) | (Memory.getInt(at + 13) & SECOND_SPLIT);
        }
    }

    /// Writes all registers.
    void write(long registers) {
        long[] whole = words;
        for (int i = 0; i < WORDS; i++) {
            Memory.putLong(registers + 8L * i, whole[i]);
        }
        int[] pairs = split;
        for (int i = 0; i < WORDS / 3; i++) {
            long at = registers + 24L * i;
            Memory.putInt(
                    at + 7, (Memory.getInt(at + 7) & ~FIRST_SPLIT) | (pairs[i] & FIRST_SPLIT));
            Memory.putInt(
                    at + 13, (Memory.getInt(at + 13) & ~SECOND_SPLIT) | (pairs[i] & SECOND_SPLIT));
        }
    }
}
