// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.vector;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.VectorSetFormat;

/// Distances from one stored vector to others: 0 for the same direction, 1 for a right angle, 2 for opposite directions.
///
/// The links of a graph depend on distances, so these must stay the same to the last bit, on every CPU and in every release. The
/// loops have the form that the JIT vectorizes (ADR 130).
///
/// Thread: one; it keeps its arrays between uses.
final class VectorDistance {
    /// With fewer components, sums are added up in the order of Redis, so that scores are the same
    /// to the last digit. For more, Redis depends on the CPU.
    private static final int EXACT_MAX = 15;

    /// Shorter vectors bypass the vector loops. They would gain nothing, and the JIT would not
    /// vectorize a loop that it has seen to be short.
    private static final int LOOP_DIMENSION_MIN = 96;

    /// 1 in the fixed-point numbers of an estimate.
    private static final float FIXED_ONE = 0x1p30f;

    /// The square of a vector's length may exceed 1 by what rounding can add.
    private static final float SQUARE_MAX = 1.01f;

    private int quantization;

    /// 0 at first, which no vector has.
    private int dimension;

    private float fromRange;
    private float[] floats = {};

    // Of a vector of bytes: the first to fourth of each four components, and those that are left.
    private int[] firsts = {};
    private int[] seconds = {};
    private int[] thirds = {};
    private int[] fourths = {};
    private byte[] rest = {};

    private long[] words = {};

    /// Says how the vectors are stored.
    void shape(int newQuantization, int newDimension) {
        if (quantization == newQuantization && dimension == newDimension) {
            return;
        }
        quantization = newQuantization;
        dimension = newDimension;
        switch (quantization) {
            case VectorSetFormat.PLAIN -> floats = new float[dimension];
            case VectorSetFormat.BYTES -> {
                firsts = new int[quarter()];
                seconds = new int[quarter()];
                thirds = new int[quarter()];
                fourths = new int[quarter()];
                rest = new byte[dimension - 4 * quarter()];
            }
            default -> words = new long[(dimension + Long.SIZE - 1) / Long.SIZE];
        }
    }

    int dimension() {
        return dimension;
    }

    /// {@return how often a vector loop runs, each time for four components} The JIT needs to see the upper bound.
    private int quarter() {
        return dimension < LOOP_DIMENSION_MIN
                ? 0
                : Math.min(dimension, VectorSetFormat.DIMENSION_MAX) >> 2;
    }

    /// Chooses the vector from which distances are measured.
    void from(long vector, float range) {
        fromRange = range;
        switch (quantization) {
            case VectorSetFormat.PLAIN -> fromFloats(vector);
            case VectorSetFormat.BYTES -> fromBytes(vector);
            default -> {
                for (int i = 0; i < words.length; i++) {
                    words[i] = Memory.getLong(vector + 8L * i);
                }
            }
        }
    }

    private void fromFloats(long vector) {
        float[] into = floats;
        int most = Math.min(4 * quarter(), VectorSetFormat.DIMENSION_MAX);
        for (int i = 0; i < most; i++) {
            into[i] = Memory.getFloat(vector + 4L * i);
        }
        for (int i = most; i < dimension; i++) {
            into[i] = Memory.getFloat(vector + 4L * i);
        }
    }

    private void fromBytes(long vector) {
        int quarter = quarter();
        for (int i = 0; i < quarter; i++) {
            int four = Memory.getInt(vector + 4L * i);
            firsts[i] = four << 24 >> 24;
            seconds[i] = four << 16 >> 24;
            thirds[i] = four << 8 >> 24;
            fourths[i] = four >> 24;
        }
        for (int i = 0; i < rest.length; i++) {
            rest[i] = Memory.getByte(vector + 4L * quarter + i);
        }
    }

    /// {@return how far [#estimate] can be from [#to] unless a vector [#isLong]; 0 if there are no estimates for this shape}
    ///
    /// The products add up to at most 1.01, whatever their signs, so a rounding of all of them costs about 2^-24. [#product] rounds
    /// each at most `dimension / 8 + 11` times. The estimate rounds it twice, and cuts 2^-30 off each pair. Both round the
    /// result.
    float estimateError() {
        return quantization == VectorSetFormat.PLAIN && quarter() > 0
                ? (dimension / 7f + 32) * 0x1p-24f
                : 0;
    }

    /// {@return whether a vector of floats is longer than 1, or has a NaN} Only extreme input and damaged files give such a vector.
    static boolean isLong(long vector, int dimension) {
        double square = 0;
        for (int i = 0; i < dimension; i++) {
            double component = Memory.getFloat(vector + 4L * i);
            square += component * component;
        }
        return square > SQUARE_MAX || Double.isNaN(square);
    }

    /// {@return about the distance to a vector of floats} The sum is one of integers, which the JIT may add in any order.
    float estimate(long vector) {
        float[] from = floats;
        int half = 2 * quarter();
        long upper = vector + 4L * half;
        int sum = 0;
        for (int i = 0; i < half; i++) {
            float two =
                    from[i] * Memory.getFloat(vector + 4L * i)
                            + from[half + i] * Memory.getFloat(upper + 4L * i);
            sum += (int) (two * FIXED_ONE);
        }
        for (int i = 2 * half; i < dimension; i++) {
            sum += (int) (product(vector, i) * FIXED_ONE);
        }
        return 1 - sum / FIXED_ONE;
    }

    float to(long vector, float range) {
        return switch (quantization) {
            case VectorSetFormat.PLAIN ->
                    1 - (dimension <= EXACT_MAX ? exactProduct(vector) : product(vector));
            case VectorSetFormat.BYTES -> {
                if (fromRange == 0 || range == 0) {
                    yield 1;
                }
                float scale = fromRange / VectorMath.BYTE_STEPS * (range / VectorMath.BYTE_STEPS);
                float distance = 1 - byteProduct(vector) * scale;
                yield distance < 0 ? 0 : distance > 2 ? 2 : distance;
            }
            default -> (float) differences(vector) * 2 / dimension;
        };
    }

    private float exactProduct(long vector) {
        float first = 0;
        float second = 0;
        int i = 0;
        for (; i + 7 < dimension; i += 8) {
            first +=
                    product(vector, i)
                            + product(vector, i + 1)
                            + product(vector, i + 2)
                            + product(vector, i + 3);
            second +=
                    product(vector, i + 4)
                            + product(vector, i + 5)
                            + product(vector, i + 6)
                            + product(vector, i + 7);
        }
        for (; i < dimension; i++) {
            first += product(vector, i);
        }
        return first + second;
    }

    /// Several sums at once let the CPU work in parallel.
    private float product(long vector) {
        float sum0 = 0;
        float sum1 = 0;
        float sum2 = 0;
        float sum3 = 0;
        float sum4 = 0;
        float sum5 = 0;
        float sum6 = 0;
        float sum7 = 0;
        int i = 0;
        for (; i + 7 < dimension; i += 8) {
            sum0 += product(vector, i);
            sum1 += product(vector, i + 1);
            sum2 += product(vector, i + 2);
            sum3 += product(vector, i + 3);
            sum4 += product(vector, i + 4);
            sum5 += product(vector, i + 5);
            sum6 += product(vector, i + 6);
            sum7 += product(vector, i + 7);
        }
        for (; i < dimension; i++) {
            sum0 += product(vector, i);
        }
        return sum0 + sum1 + (sum2 + sum3) + (sum4 + sum5 + (sum6 + sum7));
    }

    private float product(long vector, int component) {
        return floats[component] * Memory.getFloat(vector + 4L * component);
    }

    private int byteProduct(long vector) {
        int quarter = quarter();
        int sum = 0;
        for (int i = 0; i < quarter; i++) {
            int four = Memory.getInt(vector + 4L * i);
            sum +=
                    (four << 24 >> 24) * firsts[i]
                            + (four << 16 >> 24) * seconds[i]
                            + (four << 8 >> 24) * thirds[i]
                            + (four >> 24) * fourths[i];
        }
        for (int i = 0; i < rest.length; i++) {
            sum += rest[i] * Memory.getByte(vector + 4L * quarter + i);
        }
        return sum;
    }

    private int differences(long vector) {
        int sum = 0;
        for (int i = 0; i < words.length; i++) {
            sum += Long.bitCount(words[i] ^ Memory.getLong(vector + 8L * i));
        }
        return sum;
    }

    long heapBytes() {
        return 4L * floats.length + 16L * firsts.length + rest.length + 8L * words.length;
    }
}
