// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.codec;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/// LZF, the compression of long strings in RDB files and DUMP payloads.
///
/// ```
/// 000lllll                   l + 1 literal bytes follow            (1..32)
/// LLLddddd dddddddd          copy L + 2 bytes from d + 1 back      (L 1..6)
/// 111ddddd llllllll dddddddd copy l + 9 bytes from d + 1 back
/// ```
///
/// There is no end mark, so the caller must know both lengths. A reference may overlap its own output.
///
/// Thread: decompression is stateless; a [Compressor] belongs to one thread.
public final class Lzf {
    /// One byte of input never produces more output than this (3 bytes produce at most 264).
    public static final int EXPANSION_MAX = 88;

    private static final int LITERALS_MAX = 32;
    private static final int DISTANCE_MAX = 8192;
    private static final int MATCH_MAX = 264;

    /// The format allows three bytes. But such a reference saves nothing once it splits a run of literals, and costs time on both sides.
    private static final int MATCH_MIN = Integer.BYTES;

    private static final VarHandle I32 =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    private static final VarHandle I64 =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private Lzf() {}

    /// Copies a short run in whole words if both ranges have room for that, which is faster than an exact copy. Bytes after the
    /// run may be overwritten. In the same array, the run must end before its copy begins.
    private static void copy(
            byte[] source,
            int from,
            int sourceEnd,
            byte[] target,
            int to,
            int targetEnd,
            int bytes) {
        if (bytes <= 2 * Long.BYTES
                && sourceEnd - from >= 2 * Long.BYTES
                && targetEnd - to >= 2 * Long.BYTES) {
            I64.set(target, to, (long) I64.get(source, from));
            I64.set(target, to + Long.BYTES, (long) I64.get(source, from + Long.BYTES));
        } else {
            System.arraycopy(source, from, target, to, bytes);
        }
    }

    /// How a decompression ended. Anything but [#OK] means corrupt input, and the target holds garbage.
    public enum Outcome {
        /// All input was used, and produced exactly the declared output.
        OK,
        /// The input ends inside an instruction.
        INPUT_TRUNCATED,
        /// The input produces more than was declared.
        OUTPUT_OVERFLOW,
        /// The input produces less than was declared.
        OUTPUT_SHORT,
        /// A reference points before the start of the output.
        REFERENCE_BEFORE_START
    }

    /// Decompresses a range into a range of exactly the declared size, and never writes outside of it.
    public static Outcome decompress(
            byte[] source,
            int sourceIndex,
            int sourceBytes,
            byte[] target,
            int targetIndex,
            int targetBytes) {
        int in = sourceIndex;
        int inEnd = sourceIndex + sourceBytes;
        int out = targetIndex;
        int outEnd = targetIndex + targetBytes;
        while (in < inEnd) {
            int control = source[in++] & 0xff;
            if (control < LITERALS_MAX) {
                int literals = control + 1;
                if (literals > inEnd - in) {
                    return Outcome.INPUT_TRUNCATED;
                }
                if (literals > outEnd - out) {
                    return Outcome.OUTPUT_OVERFLOW;
                }
                copy(source, in, inEnd, target, out, outEnd, literals);
                in += literals;
                out += literals;
                continue;
            }
            int bytes = control >>> 5;
            if (bytes == 7) {
                if (in == inEnd) {
                    return Outcome.INPUT_TRUNCATED;
                }
                bytes += source[in++] & 0xff;
            }
            bytes += 2;
            if (in == inEnd) {
                return Outcome.INPUT_TRUNCATED;
            }
            int from = out - (((control & 0x1f) << 8) | (source[in++] & 0xff)) - 1;
            if (from < targetIndex) {
                return Outcome.REFERENCE_BEFORE_START;
            }
            if (bytes > outEnd - out) {
                return Outcome.OUTPUT_OVERFLOW;
            }
            if (out - from >= bytes) {
                copy(target, from, outEnd, target, out, outEnd, bytes);
            } else {
                repeat(target, from, out, bytes);
            }
            out += bytes;
        }
        return out == outEnd ? Outcome.OK : Outcome.OUTPUT_SHORT;
    }

    /// Copies a run that overlaps its copy, so that the bytes between `from` and `to` repeat.
    private static void repeat(byte[] target, int from, int to, int bytes) {
        if (to - from == 1) {
            Arrays.fill(target, to, to + bytes, target[from]);
            return;
        }
        for (int at = to; at < to + bytes; ) {
            int step = Math.min(at - from, to + bytes - at);
            System.arraycopy(target, from, target, at, step);
            at += step;
        }
    }

    /// Compresses, with a table that finds repeats.
    ///
    /// The table is not cleared for each input, because entries of earlier inputs are recognised by their position.
    /// So short inputs are cheap.
    public static final class Compressor {
        /// The table fits into the CPU's first cache.
        private static final int TABLE_BITS = 12;

        /// After every 16 steps without a repeat, the steps get one byte longer.
        private static final int SKIP_SHIFT = 4;

        /// Limits the steps, so that text after noise is found soon.
        private static final int STEP_MAX = 16;

        /// Position + `base` of the last place where the four bytes of a bucket were seen.
        private final int[] table = new int[1 << TABLE_BITS];

        /// Added to each position. Smaller values in the table are from earlier inputs.
        private int base = 1;

        /// Where the bytes that [#findRepeat] has found were seen before.
        private int earlier;

        /// Compresses a range if that makes it at most `targetBytesMax` bytes.
        ///
        /// @return the bytes written to `target`, or 0 when they would be more than allowed
        public int compress(
                byte[] source,
                int sourceIndex,
                int sourceBytes,
                byte[] target,
                int targetIndex,
                int targetBytesMax) {
            if (base > Integer.MAX_VALUE - sourceBytes) {
                Arrays.fill(table, 0);
                base = 1;
            }
            int shift = base - sourceIndex;
            int inEnd = sourceIndex + sourceBytes;
            int outEnd = targetIndex + targetBytesMax;
            int literalsFrom = sourceIndex;
            int in = sourceIndex + 1;
            int out = targetIndex;
            while ((in = findRepeat(source, sourceIndex, in, inEnd, shift)) < inEnd) {
                int seen = earlier;
                // Long steps may have passed the start of the repeat.
                while (in > literalsFrom
                        && seen > sourceIndex
                        && source[in - 1] == source[seen - 1]) {
                    in--;
                    seen--;
                }
                int match = matchBytes(source, seen, in, Math.min(MATCH_MAX, inEnd - in));
                out = literals(source, literalsFrom, in, target, out, outEnd);
                if (out < 0 || out + 3 > outEnd) {
                    out = -1;
                    break;
                }
                int distance = in - seen - 1;
                int bytes = match - 2;
                if (bytes < 7) {
                    target[out++] = (byte) ((bytes << 5) | (distance >>> 8));
                } else {
                    target[out++] = (byte) ((7 << 5) | (distance >>> 8));
                    target[out++] = (byte) (bytes - 7);
                }
                target[out++] = (byte) distance;
                in += match;
                literalsFrom = in;
            }
            base += sourceBytes;
            if (out < 0 || inEnd - literalsFrom > outEnd - out) {
                return 0;
            }
            out = literals(source, literalsFrom, inEnd, target, out, outEnd);
            return out < 0 ? 0 : out - targetIndex;
        }

        /// {@return the next place whose bytes were seen [#earlier], or `end`} The loop is apart, so that its variables fit into registers.
        private int findRepeat(byte[] source, int start, int from, int end, int shift) {
            int[] places = table;
            // The longer nothing repeats, the larger the steps, so that noise costs little time.
            int misses = 1 << SKIP_SHIFT;
            for (int in = from;
                    in <= end - MATCH_MIN;
                    in += Math.min(STEP_MAX, misses++ >>> SKIP_SHIFT)) {
                int word = (int) I32.get(source, in);
                // The mask changes nothing, but spares the check of the index.
                int bucket =
                        (word * 0x9e3779b1) >>> (Integer.SIZE - TABLE_BITS) & (places.length - 1);
                // A place that is out of reach is replaced by the farthest one within reach.
                // A branch would be mispredicted, and equal bytes are a repeat in any place.
                int seen = Math.max(places[bucket] - shift, Math.max(start, in - DISTANCE_MAX));
                places[bucket] = in + shift;
                if ((int) I32.get(source, seen) == word) {
                    earlier = seen;
                    return in;
                }
            }
            return end;
        }

        /// {@return how many bytes are the same at two places, of which the first [#MATCH_MIN] are known to be}
        private static int matchBytes(byte[] source, int seen, int in, int bytesMax) {
            int match = MATCH_MIN;
            for (; match + Long.BYTES <= bytesMax; match += Long.BYTES) {
                long difference =
                        (long) I64.get(source, seen + match) ^ (long) I64.get(source, in + match);
                if (difference != 0) {
                    return match + Long.numberOfTrailingZeros(difference) / Byte.SIZE;
                }
            }
            while (match < bytesMax && source[seen + match] == source[in + match]) {
                match++;
            }
            return match;
        }

        /// {@return where to write next, or -1 when the literals do not fit}
        private static int literals(
                byte[] source, int from, int to, byte[] target, int out, int outEnd) {
            while (from < to) {
                int run = Math.min(LITERALS_MAX, to - from);
                if (run + 1 > outEnd - out) {
                    return -1;
                }
                target[out++] = (byte) (run - 1);
                copy(source, from, source.length, target, out, outEnd, run);
                from += run;
                out += run;
            }
            return out;
        }
    }
}
