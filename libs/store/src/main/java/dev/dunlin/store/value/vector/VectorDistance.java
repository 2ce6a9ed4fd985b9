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

    /// The first and the fifth byte of a word.
    private static final long TWO_BYTES = 0xFF_0000_00FFL;

    private static final long RAISE = 0x8080_8080_8080_8080L;

    private int quantization;

    /// 0 at first, which no vector has.
    private int dimension;

    private float fromRange;
    private float fromStep;
    private float[] floats = {};
    private float[] products = {};

    // Of a vector of bytes: the first to fourth of each four components.
    private int[] firsts = {};
    private int[] seconds = {};
    private int[] thirds = {};
    private int[] fourths = {};

    /// The components that are left, four numbers for each eight. Each has a component in its upper half, plus the fourth after that one.
    private long[] rest = {};

    private int restSum;

    private long[] words = {};

    /// Says how the vectors are stored.
    void shape(int newQuantization, int newDimension) {
        if (quantization == newQuantization && dimension == newDimension) {
            return;
        }
        quantization = newQuantization;
        dimension = newDimension;
        switch (quantization) {
            case VectorSetFormat.PLAIN -> {
                floats = new float[dimension];
                products = new float[dimension];
            }
            case VectorSetFormat.BYTES -> {
                firsts = new int[quarter()];
                seconds = new int[quarter()];
                thirds = new int[quarter()];
                fourths = new int[quarter()];
                rest = new long[4 * Math.ceilDiv(dimension - 4 * quarter(), Long.BYTES)];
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
        fromStep = range / VectorMath.BYTE_STEPS;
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
        long[] pairs = rest;
        long sum = 0;
        for (int i = 0, at = 4 * quarter; i < pairs.length; i += 4, at += Long.BYTES) {
            long turned = Long.rotateLeft(raisedEight(vector, at), 32);
            for (int j = 0; j < 4; j++) {
                long pair = (turned >>> (8 * j) & TWO_BYTES) - (RAISE & TWO_BYTES);
                pairs[i + j] = pair;
                sum += pair;
            }
        }
        restSum = (int) ((sum + (1L << 31)) >> 32) + (int) sum;
    }

    /// {@return eight components, each with 128 added so that it is not negative}
    private long raisedEight(long vector, int component) {
        return Memory.getPrefix(vector + component, dimension - component) ^ RAISE;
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
                float scale = fromStep * (range / VectorMath.BYTE_STEPS);
                int product = (quarter() > 0 ? byteProduct(vector) : 0) + restProduct(vector);
                float distance = 1 - product * scale;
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

    private void multiply(long vector) {
        float[] from = floats;
        float[] into = products;
        int most = Math.min(4 * quarter(), VectorSetFormat.DIMENSION_MAX);
        for (int i = 0; i < most; i++) {
            into[i] = from[i] * Memory.getFloat(vector + 4L * i);
        }
        for (int i = most; i < dimension; i++) {
            into[i] = product(vector, i);
        }
    }

    /// Only the multiplications can be vectorized. Several sums at once let the CPU work in parallel.
    private float product(long vector) {
        multiply(vector);
        float[] terms = products;
        float sum0 = 0;
        float sum1 = 0;
        float sum2 = 0;
        float sum3 = 0;
        float sum4 = 0;
        float sum5 = 0;
        float sum6 = 0;
        float sum7 = 0;
        int i = 0;
        for (; i < terms.length - 7; i += 8) {
            sum0 += terms[i];
            sum1 += terms[i + 1];
            sum2 += terms[i + 2];
            sum3 += terms[i + 3];
            sum4 += terms[i + 4];
            sum5 += terms[i + 5];
            sum6 += terms[i + 6];
            sum7 += terms[i + 7];
        }
        for (; i < dimension; i++) {
            sum0 += terms[i];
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
        return sum;
    }

    /// Each multiplication leaves the sum of two products in the upper half.
    private int restProduct(long vector) {
        long[] pairs = rest;
        // Keeps the lower half from borrowing.
        long sum = 1L << 31;
        for (int i = 0, at = 4 * quarter(); i < pairs.length; i += 4, at += Long.BYTES) {
            long eight = raisedEight(vector, at);
            sum +=
                    (eight & TWO_BYTES) * pairs[i]
                            + (eight >>> 8 & TWO_BYTES) * pairs[i + 1]
                            + (eight >>> 16 & TWO_BYTES) * pairs[i + 2]
                            + (eight >>> 24 & TWO_BYTES) * pairs[i + 3];
        }
        return (int) (sum >> 32) - 128 * restSum;
    }

    private int differences(long vector) {
        int sum = 0;
        for (int i = 0; i < words.length; i++) {
            sum += Long.bitCount(words[i] ^ Memory.getLong(vector + 8L * i));
        }
        return sum;
    }

    long heapBytes() {
        return 8L * floats.length + 16L * firsts.length + 8L * (rest.length + words.length);
    }
}
