// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.sketch;

import dev.dunlin.formats.memory.Memory;

/// The registers of a HyperLogLog as runs of equal ones, which takes little memory while most are zero.
///
/// ```
/// 00xxxxxx            xxxxxx + 1 registers of 0              ZERO
/// 01xxxxxx yyyyyyyy   xxxxxxyyyyyyyy + 1 registers of 0      XZERO
/// 1vvvvvxx            xx + 1 registers of vvvvv + 1          VAL
/// ```
///
/// A change takes two steps, so that the owner of the string can make room in between: [#locate] finds the run that contains a
/// register and what must replace it, [#apply] writes that. The resulting bytes are the same as in Redis, with one exception:
/// when the second byte of the last run is missing, Redis writes past the end of the string, and this class refuses the change.
/// Positions are bytes from the start of the string, header included.
///
/// Thread: owned by the node's loop.
final class SparseRegisters {
    static final int VALUE_MAX = 32;

    /// What [#locate] returns.
    static final int UNCHANGED = 0;

    static final int CHANGED = 1;
    static final int CORRUPT = -1;

    private static final int VALUE_RUN_MAX = 4;
    private static final int ZERO_RUN_MAX = 64;

    /// How many runs are checked after a change for neighbours that can be merged.
    private static final int RUNS_TO_JOIN = 5;

    private static final int NONE = -1;

    /// Number of registers in a run, by its first byte; without what the second byte of XZERO adds.
    private static final int[] RUNS = runs();

    /// The weight of those registers.
    private static final long[] WEIGHTS = weights();

    private static final long EACH_BYTE = 0x0101_0101_0101_0101L;
    private static final long EVEN_BYTES = 0x00FF_00FF_00FF_00FFL;

    /// Where [#locate] continues when it is asked for a higher register: a run, and its first register.
    private int knownAt = HyperLogLog.HEADER_BYTES;

    private int knownRegister;

    private int at;
    private int oldBytes;
    private int joinFrom;

    /// What to write in place of the run; its first byte is the lowest.
    private long newRuns;

    private int newBytes;

    private static int[] runs() {
        int[] runs = new int[256];
        for (int i = 0; i < 256; i++) {
            runs[i] = i >= 0x80 ? (i & 3) + 1 : i >= 0x40 ? ((i & 0x3F) << 8) + 1 : i + 1;
        }
        return runs;
    }

    private static long[] weights() {
        long[] weights = new long[256];
        for (int i = 0; i < 256; i++) {
            weights[i] = RUNS[i] * CardinalityEstimate.weight(i < 0x80 ? 0 : valueOf(i));
        }
        return weights;
    }

    /// {@return 1 for XZERO, else 0}
    private static int isLong(int first) {
        return first >>> 6 & ~(first >>> 7) & 1;
    }

    private static int byteAt(long value, int bytes, int position) {
        // In Redis the zero that ends the string is found there.
        return position < bytes ? Memory.getByte(value + position) & 0xFF : 0;
    }

    private static int valueOf(int run) {
        return (run >>> 2 & 0x1F) + 1;
    }

    private static int run(int value, int registers) {
        return 0x80 | (value - 1) << 2 | (registers - 1);
    }

    /// {@return the sum of the registers' weights for [CardinalityEstimate], or [#CORRUPT] unless the runs add up to all registers}
    static long weights(long value, int bytes) {
        long registers = 0;
        long weights = 0;
        for (int i = HyperLogLog.HEADER_BYTES; i < bytes; i++) {
            int first = Memory.getByte(value + i) & 0xFF;
            registers += RUNS[first];
            weights += WEIGHTS[first];
            if (first >>> 6 == 1) {
                int more = byteAt(value, bytes, ++i);
                registers += more;
                weights += more * CardinalityEstimate.weight(0);
            }
        }
        return registers == HyperLogLog.REGISTERS ? weights : CORRUPT;
    }

    /// Raises each of some [DenseRegisters] to the value of the same register here.
    ///
    /// @return whether the runs add up to all registers
    static boolean mergeInto(long dense, long value, int bytes) {
        int register = 0;
        for (int i = HyperLogLog.HEADER_BYTES; i < bytes; i++) {
            int first = Memory.getByte(value + i) & 0xFF;
            int end = register + RUNS[first] + (first >>> 6 == 1 ? byteAt(value, bytes, ++i) : 0);
            if (end > HyperLogLog.REGISTERS) {
                return false;
            }
            if (first >= 0x80) {
                // Nearly all runs have one register, for which a loop would be slow.
                DenseRegisters.raise(dense, register, valueOf(first));
                while (++register < end) {
                    DenseRegisters.raise(dense, register, valueOf(first));
                }
            }
            register = end;
        }
        return register == HyperLogLog.REGISTERS;
    }

    /// {@return the runs as PFDEBUG shows them}
    static String text(long value, int bytes) {
        var text = new StringBuilder();
        for (int i = HyperLogLog.HEADER_BYTES; i < bytes; i++) {
            int first = Memory.getByte(value + i) & 0xFF;
            text.append(text.isEmpty() ? "" : " ");
            if (isLong(first) != 0) {
                text.append("Z:").append(RUNS[first] + byteAt(value, bytes, ++i));
            } else if (first < 0x80) {
                text.append("z:").append(RUNS[first]);
            } else {
                text.append("v:").append(valueOf(first)).append(',').append(RUNS[first]);
            }
        }
        return text.toString();
    }

    /// Must be called before [#locate] is used on another string or for a lower register.
    void rewind() {
        knownAt = HyperLogLog.HEADER_BYTES;
        knownRegister = 0;
    }

    /// Finds out how a register can be raised. Unless [#rewind] was called, it must be a higher register than in the previous
    /// call.
    ///
    /// @param count up to [#VALUE_MAX]
    /// @return [#UNCHANGED] when it is already that high, [#CHANGED] when [#apply] can raise it, [#CORRUPT] when there is no such
    /// register
    int locate(long value, int bytes, int register, int count) {
        skipWords(value, bytes, register);
        int position = knownAt;
        int start = knownRegister;
        int before = NONE;
        int beforeRegister = 0;
        int first = 0;
        int run = 0;
        while (position < bytes) {
            first = Memory.getByte(value + position) & 0xFF;
            // Branches instead of a table: long runs and values mostly alternate, which the CPU
            // learns to predict.
            int length = 1;
            if (first >= 0x80) {
                run = (first & 3) + 1;
            } else if (first < 0x40) {
                run = first + 1;
            } else {
                run = ((first & 0x3F) << 8 | byteAt(value, bytes, position + 1)) + 1;
                length = 2;
            }
            if (register < start + run) {
                break;
            }
            before = position;
            beforeRegister = start;
            position += length;
            start += run;
        }
        if (before == NONE && knownAt != HyperLogLog.HEADER_BYTES) {
            // This run may have to be merged with the one before it, whose position is not known.
            rewind();
            return locate(value, bytes, register, count);
        }
        int length = 1 + isLong(first);
        if (position + length > bytes || run == 0) {
            return CORRUPT;
        }
        knownAt = before == NONE ? HyperLogLog.HEADER_BYTES : before;
        knownRegister = beforeRegister;
        if (first >= 0x80 && valueOf(first) >= count) {
            return UNCHANGED;
        }
        at = position;
        oldBytes = length;
        joinFrom = knownAt;
        newRuns = 0;
        newBytes = 0;
        addRest(first, register - start);
        addByte(run(count, 1));
        addRest(first, start + run - 1 - register);
        return CHANGED;
    }

    /// Moves the known run towards a register, several runs at a time, but leaves at least one run before that of the register.
    private void skipWords(long value, int bytes, int register) {
        int position = knownAt;
        int start = knownRegister;
        while (position + Long.BYTES <= bytes) {
            long word = Memory.getLong(value + position);
            // The second byte of XZERO may look like a first one. Three in a row are ambiguous, but
            // no server writes that.
            long likeLong = word >>> 6 & ~word >>> 7 & EACH_BYTE;
            if ((likeLong & likeLong << 8 & likeLong << 16) != 0) {
                return;
            }
            long seconds = (likeLong & ~(likeLong << 8)) << 8;
            // The runs that begin in the first seven bytes.
            int length = 7 + (int) (seconds >>> 56);
            long runs = word & -1L >>> (Long.SIZE - 8 * length);
            long firsts = seconds >>> 8;
            long values = runs >>> 7 & EACH_BYTE & ~seconds;
            long low = runs & ~(values * 0xFC | firsts * 0xFF);
            long lowPairs = (low & EVEN_BYTES) + (low >>> 8 & EVEN_BYTES);
            long lowSum = (lowPairs * 0x1_0001_0001_0001L) >>> 48;
            long highSum = ((runs & firsts * 0x3F) * EACH_BYTE) >>> 56;
            int end = start + (int) ((highSum << 8) + lowSum) + length - Long.bitCount(seconds);
            if (register < end) {
                return;
            }
            knownAt = position;
            knownRegister = start;
            position += length;
            start = end;
        }
    }

    /// Adds a run with the value of the old run.
    private void addRest(int first, int registers) {
        if (registers == 0) {
            return;
        }
        if (first >= 0x80) {
            addByte(run(valueOf(first), registers));
        } else if (registers > ZERO_RUN_MAX) {
            addByte(0x40 | (registers - 1) >>> 8);
            addByte((registers - 1) & 0xFF);
        } else {
            addByte(registers - 1);
        }
    }

    private void addByte(int next) {
        newRuns |= (long) next << (8 * newBytes);
        newBytes++;
    }

    /// {@return how many bytes longer the located change makes the string, before neighbours are merged; may be negative}
    int growth() {
        return newBytes - oldBytes;
    }

    /// Makes the located change. The memory must have room for it.
    ///
    /// @param bytes length of the string before
    /// @return its length afterwards
    int apply(long value, int bytes) {
        int end = bytes + growth();
        if (growth() != 0) {
            Memory.copy(value + at + oldBytes, value + at + newBytes, bytes - at - oldBytes);
        }
        for (int i = 0; i < newBytes; i++) {
            Memory.putByte(value + at + i, (byte) (newRuns >>> (8 * i)));
        }
        int position = joinFrom;
        for (int left = RUNS_TO_JOIN; left > 0 && position < end; left--) {
            int first = Memory.getByte(value + position) & 0xFF;
            int next = byteAt(value, end, position + 1);
            if (first < 0x80) {
                position += 1 + isLong(first);
            } else if (next >= 0x80
                    && valueOf(first) == valueOf(next)
                    && RUNS[first] + RUNS[next] <= VALUE_RUN_MAX) {
                Memory.copy(value + position + 1, value + position, end - position - 1);
                Memory.putByte(
                        value + position, (byte) run(valueOf(first), RUNS[first] + RUNS[next]));
                end--;
            } else {
                position++;
            }
        }
        return end;
    }
}
