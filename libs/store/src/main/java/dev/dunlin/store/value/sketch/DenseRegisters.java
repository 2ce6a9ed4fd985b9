// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.sketch;

import dev.dunlin.formats.memory.Memory;

/// The registers of a HyperLogLog with six bits each, the first in the lowest bits of the first byte.
///
/// Four registers share three bytes, and eight share six. They are read as parts of a larger word that begins before them, so
/// that nothing after the last register is touched; the header lies before the first one.
///
/// Thread: stateless; called by the thread that owns the memory.
final class DenseRegisters {
    static final int BYTES = HyperLogLog.REGISTERS * 6 / 8;

    private static final int MASK = 0x3F;

    /// The highest bit of each of eight registers.
    private static final long TOPS = 0x8208_2082_0820L;

    /// The sum of the weights of two registers, by their twelve bits.
    private static final long[] PAIR_WEIGHTS = new long[1 << 12];

    static {
        for (int i = 0; i < PAIR_WEIGHTS.length; i++) {
            PAIR_WEIGHTS[i] =
                    CardinalityEstimate.weight(i & MASK) + CardinalityEstimate.weight(i >>> 6);
        }
    }

    private DenseRegisters() {}

    static int get(long registers, int register) {
        return wordOf(registers, register) >>> shiftOf(register) & MASK;
    }

    static void set(long registers, int register, int value) {
        int shift = shiftOf(register);
        int word = wordOf(registers, register);
        Memory.putInt(addressOf(registers, register), (word & ~(MASK << shift)) | value << shift);
    }

    /// Sets a register to `value` unless it is higher.
    static void raise(long registers, int register, int value) {
        set(registers, register, Math.max(value, get(registers, register)));
    }

    private static int wordOf(long registers, int register) {
        return Memory.getInt(addressOf(registers, register));
    }

    private static long addressOf(long registers, int register) {
        return registers + (register >>> 2) * 3L - 1;
    }

    private static int shiftOf(int register) {
        return 8 + (register & 3) * 6;
    }

    /// {@return the first register from `from` on that is not zero, or [HyperLogLog#REGISTERS]}
    static int nextUsed(long registers, int from) {
        for (int at = from; at < HyperLogLog.REGISTERS; at = (at | 7) + 1) {
            long rest = eightAt(registers + (at >>> 3) * 6L) >>> ((at & 7) * 6);
            if (rest != 0) {
                return at + Long.numberOfTrailingZeros(rest) / 6;
            }
        }
        return HyperLogLog.REGISTERS;
    }

    /// {@return how many elements were added, see [CardinalityEstimate]}
    static long estimate(long registers) {
        long weights = 0;
        long all = 0;
        for (int i = 0; i < HyperLogLog.REGISTERS / 8; i++) {
            long eight = eightAt(registers + 6L * i);
            all |= eight;
            weights +=
                    PAIR_WEIGHTS[(int) eight & 0xFFF]
                            + PAIR_WEIGHTS[(int) eight >>> 12 & 0xFFF]
                            + (PAIR_WEIGHTS[(int) (eight >>> 24) & 0xFFF]
                                    + PAIR_WEIGHTS[(int) (eight >>> 36) & 0xFFF]);
        }
        if ((all & TOPS) == 0) {
            return CardinalityEstimate.ofWeights(weights);
        }
        // A register reaches 32 after some billions of elements.
        int[] histogram = new int[MASK + 1];
        for (int i = 0; i < HyperLogLog.REGISTERS / 8; i++) {
            long eight = eightAt(registers + 6L * i);
            for (int shift = 0; shift < 48; shift += 6) {
                histogram[(int) (eight >>> shift) & MASK]++;
            }
        }
        return CardinalityEstimate.ofHistogram(histogram);
    }

    private static long eightAt(long address) {
        return Memory.getLong(address - 2) >>> 16;
    }
}
