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
    /// What exactly one source has. For more than two sources, see [#addToOne].
    ONE(Gate.XOR, Gate.XOR, Gate.RIGHT);

    private static final int BLOCK_WORDS = 512;
    private static final int BLOCK_BYTES = BLOCK_WORDS * Long.BYTES;

    /// Fewer words bypass the vector loops. The JIT would not vectorize a loop that it has seen to be short, or to have no turn.
    private static final int LOOP_WORDS_MIN = 64;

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

    /// {@return through how many bytes [#run] goes} A source is padded to the end of its last block.
    ///
    /// @param bytes length of the longest source
    public static long workBytes(int[] lengths, int bytes) {
        long sum = 0;
        for (int length : lengths) {
            sum += Math.min(bytes, Math.max(1L, Math.ceilDiv(length, BLOCK_BYTES)) * BLOCK_BYTES);
        }
        return sum;
    }

    /// Applies the operation to the first `count` sources, and writes the result.
    ///
    /// @param sources addresses
    /// @param lengths of the sources, in bytes
    /// @param bytes length of the longest source, and of the target
    public void run(long[] sources, int[] lengths, int count, long target, int bytes) {
        long[] block = new long[Math.min(BLOCK_WORDS, Math.ceilDiv(bytes, Long.BYTES))];
        long[] seen = new long[this == ONE && count > 2 ? block.length : 0];
        long[] leftSources = sources.clone();
        int[] leftLengths = lengths.clone();
        int left = count;
        for (int at = 0, step; at < bytes; at += step) {
            step = Math.min(bytes - at, BLOCK_BYTES);
            var parts = new Parts(leftSources, leftLengths, at, step);
            left = dropEnded(leftSources, leftLengths, left, at);
            if (this == ONE && left > 2) {
                startOne(block, seen, parts);
                for (int i = 3; i < left; i++) {
                    foldOne(block, seen, parts, i);
                }
            } else {
                combine(block, parts, left);
            }
            write(block, target + at, step);
        }
    }

    /// Removes the sources after the first that end before `at`, but for one: a second string of zeros changes no result.
    ///
    /// @return how many sources are left
    private static int dropEnded(long[] sources, int[] lengths, int count, int at) {
        int left = 1;
        boolean hasEnded = false;
        for (int i = 1; i < count; i++) {
            if (lengths[i] > at || !hasEnded) {
                hasEnded |= lengths[i] <= at;
                sources[left] = sources[i];
                lengths[left++] = lengths[i];
            }
        }
        return left;
    }

    /// The bytes of all sources that belong to one block.
    @SuppressWarnings("ArrayRecordComponent") // Only read, and not compared.
    private record Parts(long[] sources, int[] lengths, int at, int step) {
        long address(int source) {
            return sources[source] + at;
        }

        /// {@return how many of the block's bytes a source has}
        int bytes(int source) {
            return Math.clamp(lengths[source] - at, 0, step);
        }

        int words() {
            return Math.ceilDiv(step, Long.BYTES);
        }
    }

    /// Goes from the last source to the first. A pass takes two where it can, because that costs little more than one.
    private void combine(long[] block, Parts parts, int count) {
        if (count == 1) {
            fold(block, parts, alone);
            return;
        }
        start(block, parts, count - 2, count > 2 ? others : first);
        int next = count - 3;
        for (; next > 0; next -= 2) {
            foldTwo(block, parts, next - 1, others, next > 1 ? others : first);
        }
        if (next == 0) {
            fold(block, parts, first);
        }
    }

    /// Begins with a source and the one after it.
    private static void start(long[] block, Parts parts, int source, Gate gate) {
        long left = parts.address(source + 1);
        long right = parts.address(source);
        int leftBytes = parts.bytes(source + 1);
        int rightBytes = parts.bytes(source);
        int whole = loopWords(Math.min(leftBytes, rightBytes));
        if (whole > 0) {
            for (int i = 0; i < whole; i++) {
                block[i] =
                        gate.apply(Memory.getLong(left + 8L * i), Memory.getLong(right + 8L * i));
            }
        }
        for (int i = whole, words = parts.words(); i < words; i++) {
            block[i] = gate.apply(padded(left, leftBytes, i), padded(right, rightBytes, i));
        }
    }

    /// Adds the one after a source with the first gate, and then that source with the second.
    private static void foldTwo(long[] block, Parts parts, int source, Gate gate, Gate second) {
        long left = parts.address(source + 1);
        long right = parts.address(source);
        int leftBytes = parts.bytes(source + 1);
        int rightBytes = parts.bytes(source);
        int whole = loopWords(Math.min(leftBytes, rightBytes));
        if (whole > 0) {
            for (int i = 0; i < whole; i++) {
                block[i] =
                        second.apply(
                                gate.apply(block[i], Memory.getLong(left + 8L * i)),
                                Memory.getLong(right + 8L * i));
            }
        }
        for (int i = whole, words = parts.words(); i < words; i++) {
            block[i] =
                    second.apply(
                            gate.apply(block[i], padded(left, leftBytes, i)),
                            padded(right, rightBytes, i));
        }
    }

    /// Adds the first source.
    private static void fold(long[] block, Parts parts, Gate gate) {
        long source = parts.address(0);
        int bytes = parts.bytes(0);
        int whole = loopWords(bytes);
        if (whole > 0) {
            for (int i = 0; i < whole; i++) {
                block[i] = gate.apply(block[i], Memory.getLong(source + 8L * i));
            }
        }
        for (int i = whole, words = parts.words(); i < words; i++) {
            block[i] = gate.apply(block[i], padded(source, bytes, i));
        }
    }

    /// Begins [#ONE] with the first three sources.
    private static void startOne(long[] block, long[] seen, Parts parts) {
        long left = parts.address(0);
        long middle = parts.address(1);
        long right = parts.address(2);
        int whole = loopWords(Math.min(parts.bytes(0), Math.min(parts.bytes(1), parts.bytes(2))));
        if (whole > 0) {
            for (int i = 0; i < whole; i++) {
                long one = Memory.getLong(left + 8L * i);
                long two = Memory.getLong(middle + 8L * i);
                addToOne(block, seen, i, one ^ two, one | two, Memory.getLong(right + 8L * i));
            }
        }
        for (int i = whole, words = parts.words(); i < words; i++) {
            long one = padded(left, parts.bytes(0), i);
            long two = padded(middle, parts.bytes(1), i);
            addToOne(block, seen, i, one ^ two, one | two, padded(right, parts.bytes(2), i));
        }
    }

    private static void foldOne(long[] block, long[] seen, Parts parts, int number) {
        long source = parts.address(number);
        int bytes = parts.bytes(number);
        int whole = loopWords(bytes);
        if (whole > 0) {
            for (int i = 0; i < whole; i++) {
                addToOne(block, seen, i, block[i], seen[i], Memory.getLong(source + 8L * i));
            }
        }
        for (int i = whole, words = parts.words(); i < words; i++) {
            addToOne(block, seen, i, block[i], seen[i], padded(source, bytes, i));
        }
    }

    /// @param once what exactly one of the sources so far has
    /// @param any what any of them has
    private static void addToOne(
            long[] block, long[] seen, int word, long once, long any, long added) {
        seen[word] = any | added;
        block[word] = (once | added) ^ (any & added);
    }

    private static void write(long[] block, long target, int bytes) {
        int whole = loopWords(bytes);
        if (whole > 0) {
            for (int i = 0; i < whole; i++) {
                Memory.putLong(target + 8L * i, block[i]);
            }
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
