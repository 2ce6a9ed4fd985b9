// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.sketch;

import static dev.dunlin.formats.sketch.CountMinSketchLayout.BYTES;
import static dev.dunlin.formats.sketch.CountMinSketchLayout.COUNT;
import static dev.dunlin.formats.sketch.CountMinSketchLayout.COUNTERS;
import static dev.dunlin.formats.sketch.CountMinSketchLayout.DEPTH;
import static dev.dunlin.formats.sketch.CountMinSketchLayout.WIDTH;
import static dev.dunlin.formats.sketch.SketchType.FIRST;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.sketch.SketchType;
import dev.dunlin.store.keyspace.Keyspace;
import java.util.Arrays;

/// A count-min sketch: counts items, sometimes too high, never too low.
///
/// It is a table of counters of 32 bits. An item has one counter in each row, which others may share, so the lowest of them is
/// nearest to the truth. Hash functions and layout are those of RedisBloom.
///
/// [CountMinSketchLayout] describes the fields.
///
/// Thread: owned by the node's loop.
public final class CountMinSketch extends SketchValue {
    /// The highest count; a counter that has reached it stays there.
    public static final long COUNT_MAX = 0xFFFF_FFFFL;

    /// A merge adds up so many counters at a time on the heap, so that the JIT vectorizes it (ADR 130).
    private static final int BLOCK_COUNTERS = 1024;

    public CountMinSketch(Keyspace keyspace) {
        super(keyspace, SketchType.COUNT_MIN_SKETCH);
    }

    /// Prepares a value that was created with [CountMinSketchLayout#bytesFor] bytes.
    public void initialize(long width, long depth) {
        field(WIDTH, width);
        field(DEPTH, depth);
        field(BYTES, width * depth * Integer.BYTES);
    }

    public long width() {
        return field(WIDTH);
    }

    public long depth() {
        return field(DEPTH);
    }

    /// {@return the sum of all that was added}
    public long count() {
        return field(COUNT);
    }

    /// {@return the item's new count}
    ///
    /// @param increment not negative
    public long add(long item, int itemBytes, long increment) {
        long lowest = COUNT_MAX;
        for (int row = 0; row < depth(); row++) {
            long at = counter(item, itemBytes, row);
            long before = Memory.getInt(at) & COUNT_MAX;
            long after = increment > COUNT_MAX - before ? COUNT_MAX : before + increment;
            beforeChange(at, Integer.BYTES);
            Memory.putInt(at, (int) after);
            lowest = Math.min(lowest, after);
        }
        field(COUNT, count() + increment);
        return lowest;
    }

    public long count(long item, int itemBytes) {
        long lowest = COUNT_MAX;
        for (int row = 0; row < depth(); row++) {
            lowest = Math.min(lowest, Memory.getInt(counter(item, itemBytes, row)) & COUNT_MAX);
        }
        return lowest;
    }

    private long counter(long item, int itemBytes, int row) {
        long column = (MurmurHash.short32(item, itemBytes, row) & 0xFFFF_FFFFL) % width();
        return value() + COUNTERS + Integer.BYTES * (row * width() + column);
    }

    /// Replaces all counts by the weighted sums of those of other sketches of the same shape, of which this may be one.
    ///
    /// @param sources addresses, see [SketchValue#address]
    /// @return false if a sum is negative or too high; then nothing has changed
    public boolean merge(long[] sources, long[] weights) {
        try {
            long count = 0;
            for (int i = 0; i < sources.length; i++) {
                long counted = Memory.getLong(sources[i] + FIRST + 8 * COUNT);
                count = Math.addExact(count, Math.multiplyExact(counted, weights[i]));
            }
            int counters = (int) (width() * depth());
            if (count < 0 || !sumsFit(sources, weights, counters)) {
                return false;
            }
            beforeChange();
            int[] sums = new int[Math.min(counters, BLOCK_COUNTERS)];
            for (int from = 0; from < counters; from += BLOCK_COUNTERS) {
                long offset = COUNTERS + (long) from * Integer.BYTES;
                int some = Math.min(counters - from, BLOCK_COUNTERS);
                Arrays.fill(sums, 0);
                for (int i = 0; i < sources.length; i++) {
                    addWeighted(sums, some, sources[i] + offset, (int) weights[i]);
                }
                write(sums, some, value() + offset);
            }
            field(COUNT, count);
            return true;
        } catch (ArithmeticException tooHigh) {
            return false;
        }
    }

    /// The sums fit into 32 bits, so the higher bits of weights and products do not matter.
    private static void addWeighted(int[] sums, int count, long counters, int weight) {
        for (int i = 0; i < Math.min(count, BLOCK_COUNTERS); i++) {
            sums[i] += Memory.getInt(counters + 4L * i) * weight;
        }
    }

    private static void write(int[] sums, int count, long counters) {
        for (int i = 0; i < Math.min(count, BLOCK_COUNTERS); i++) {
            Memory.putInt(counters + 4L * i, sums[i]);
        }
    }

    /// Each sum is computed only if a weight is negative, or a bound for all of them is too high.
    private static boolean sumsFit(long[] sources, long[] weights, int counters) {
        double bound = 0;
        for (int i = 0; i < sources.length; i++) {
            bound +=
                    weights[i] < 0
                            ? Double.POSITIVE_INFINITY
                            : (double) weights[i] * usedBits(sources[i] + COUNTERS, counters);
        }
        for (int i = 0; bound > COUNT_MAX && i < counters; i++) {
            long sum = sum(sources, weights, i);
            if (sum < 0 || sum > COUNT_MAX) {
                return false;
            }
        }
        return true;
    }

    /// {@return the bits that any counter has, which is no less than the highest counter}
    private static long usedBits(long counters, int count) {
        int bits = 0;
        for (int i = 0; i < Math.min(count, Integer.MAX_VALUE / Integer.BYTES); i++) {
            bits |= Memory.getInt(counters + 4L * i);
        }
        return bits & COUNT_MAX;
    }

    private static long sum(long[] sources, long[] weights, long counter) {
        long sum = 0;
        for (int i = 0; i < sources.length; i++) {
            long count = Memory.getInt(sources[i] + COUNTERS + counter * Integer.BYTES) & COUNT_MAX;
            sum = Math.addExact(sum, Math.multiplyExact(count, weights[i]));
        }
        return sum;
    }
}
