// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.string;

import dev.dunlin.formats.memory.Memory;

/// BITOP on strings in native memory. A shorter string is treated as if zeros followed it.
///
/// The result is built on the heap, a block at a time, because the JIT does not vectorize a loop that both reads and writes native
/// memory (ADR 130). So the target may be one of the sources.
///
/// Thread: stateless; called by the thread that owns the memory.
public enum BitOperation {
    AND(Gate.AND, Gate.AND, Gate.RIGHT),
    OR(Gate.OR, Gate.OR, Gate.RIGHT),
    XOR(Gate.XOR, Gate.XOR, Gate.RIGHT),
    NOT(Gate.NONE, Gate.NONE, Gate.NOT_RIGHT),
    /// What the first source has and none of the others.
    DIFF(Gate.OR, Gate.ONLY_RIGHT, Gate.RIGHT),
    /// What any of the others has and the first source has not.
    DIFF1(Gate.OR, Gate.ONLY_LEFT, Gate.NONE),
    /// What the first source has and any of the others.
    ANDOR(Gate.OR, Gate.AND, Gate.NONE),
    /// What exactly one source has: what an odd number has, without what is repeated.
    ONE(Gate.XOR, Gate.XOR, Gate.RIGHT);

    private static final int BLOCK_WORDS = 512;

    /// Fewer words bypass the vector loops. The JIT would not vectorize a loop that it has seen to be short.
    private static final int LOOP_WORDS_MIN = 16;

    /// A function of two bits, as a sum modulo 2 of some of four terms. So one loop serves all of them.
    private enum Gate {
        NONE(0, 0, 0, 0),
        AND(1, 0, 0, 0),
        OR(1, 1, 1, 0),
        XOR(0, 1, 1, 0),
        RIGHT(0, 0, 1, 0),
        NOT_RIGHT(0, 0, 1, 1),
        ONLY_LEFT(1, 1, 0, 0),
        ONLY_RIGHT(1, 0, 1, 0);

        private final long ofBoth;
        private final long ofLeft;
        private final long ofRight;
        private final long always;

        Gate(long ofBoth, long ofLeft, long ofRight, long always) {
            this.ofBoth = -ofBoth;
            this.ofLeft = -ofLeft;
            this.ofRight = -ofRight;
            this.always = -always;
        }

        long apply(long left, long right) {
            return (((left & ofBoth) ^ ofRight) & right) ^ (left & ofLeft) ^ always;
        }
    }

    /// Combines the sources after the first.
    private final Gate others;

    /// Combines that result, on the left, with the first source.
    private final Gate first;

    /// Gives the result for a single source.
    private final Gate alone;

    BitOperation(Gate others, Gate first, Gate alone) {
        this.alone = alone;
        this.others = others;
        this.first = first;
    }

    /// Applies the operation to the first `count` sources, and writes the result.
    ///
    /// @param sources addresses
    /// @param lengths of the sources, in bytes
    /// @param bytes length of the longest source, and of the target
    public void run(long[] sources, int[] lengths, int count, long target, int bytes) {
        long[] block = new long[Math.min(BLOCK_WORDS, Math.ceilDiv(bytes, Long.BYTES))];
        long[] repeated = new long[this == ONE && count > 2 ? block.length : 0];
        for (int at = 0, step; at < bytes; at += step) {
            step = Math.min(bytes - at, BLOCK_WORDS * Long.BYTES);
            int words = Math.ceilDiv(step, Long.BYTES);
            for (int i = count - 1; i >= 0; i--) {
                int there = Math.clamp(lengths[i] - at, 0, step);
                if (repeated.length > 0 && i < count - 1) {
                    markRepeated(repeated, block, words, sources[i] + at, there);
                }
                fold(block, words, gate(i, count), sources[i] + at, there);
            }
            for (int i = 0; i < repeated.length; i++) {
                block[i] &= ~repeated[i];
                repeated[i] = 0;
            }
            write(block, target + at, step);
        }
    }

    /// {@return how a source is combined with those after it}
    private Gate gate(int source, int count) {
        if (source > 0) {
            return source == count - 1 ? Gate.RIGHT : others;
        }
        return count > 1 ? first : alone;
    }

    private static void fold(long[] block, int words, Gate gate, long source, int bytes) {
        int whole = loopWords(bytes);
        for (int i = 0; i < whole; i++) {
            block[i] = gate.apply(block[i], Memory.getLong(source + 8L * i));
        }
        for (int i = whole; i < words; i++) {
            block[i] = gate.apply(block[i], padded(source, bytes, i));
        }
    }

    private static void markRepeated(
            long[] repeated, long[] odd, int words, long source, int bytes) {
        int whole = loopWords(bytes);
        for (int i = 0; i < whole; i++) {
            repeated[i] |= odd[i] & Memory.getLong(source + 8L * i);
        }
        for (int i = whole; i < words; i++) {
            repeated[i] |= odd[i] & padded(source, bytes, i);
        }
    }

    private static void write(long[] block, long target, int bytes) {
        int whole = loopWords(bytes);
        for (int i = 0; i < whole; i++) {
            Memory.putLong(target + 8L * i, block[i]);
        }
        int at = whole * Long.BYTES;
        for (; at + Long.BYTES <= bytes; at += Long.BYTES) {
            Memory.putLong(target + at, block[at >>> 3]);
        }
        for (; at < bytes; at++) {
            Memory.putByte(target + at, (byte) (block[at >>> 3] >>> (8 * (at & 7))));
        }
    }

    /// {@return how many words a vector loop takes} The JIT needs to see the upper bound (ADR 130).
    private static int loopWords(int bytes) {
        return bytes < LOOP_WORDS_MIN * Long.BYTES ? 0 : Math.min(bytes >>> 3, BLOCK_WORDS);
    }

    /// {@return a word of a string that zeros follow}
    private static long padded(long source, int bytes, int word) {
        int left = bytes - word * Long.BYTES;
        return left > 0 ? Memory.getPrefix(source + 8L * word, left) : 0;
    }
}
