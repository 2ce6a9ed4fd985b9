// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.vector;

import static dev.dunlin.formats.rdb.VectorSetFormat.BYTES;
import static dev.dunlin.formats.rdb.VectorSetFormat.PLAIN;
import static dev.dunlin.formats.rdb.VectorSetFormat.reductionScale;

import dev.dunlin.formats.memory.Memory;

/// Arithmetic on vectors: how they are shortened and stored. Rounding is that of Redis, so that scores are the same.
///
/// ```
/// plain   the vector at length 1, as floats
/// bytes   each component as -127 to 127, relative to the largest one, which is the range
/// bits    a bit for each component, set when it is above zero
/// ```
///
/// Thread: stateless.
public final class VectorMath {
    static final int BYTE_STEPS = 127;

    /// By the parity of a number of bits.
    private static final float[] SIGNS = {1, -1};

    private VectorMath() {}

    /// Gives a vector the length 1, unless all of it is zero.
    ///
    /// @return its length before, or 1 if all of it is zero
    static float normalize(float[] vector) {
        float sum = 0;
        int i = 0;
        for (; i + 3 < vector.length; i += 4) {
            sum +=
                    vector[i] * vector[i]
                            + vector[i + 1] * vector[i + 1]
                            + vector[i + 2] * vector[i + 2]
                            + vector[i + 3] * vector[i + 3];
        }
        for (; i < vector.length; i++) {
            sum += vector[i] * vector[i];
        }
        if (sum == 0) {
            return 1;
        }
        float length = (float) Math.sqrt(sum);
        for (i = 0; i < vector.length; i++) {
            vector[i] /= length;
        }
        return length;
    }

    /// Stores a vector of length 1 at `target`.
    ///
    /// @return its range, 0 unless it is stored as bytes
    static float store(float[] vector, int quantization, long target) {
        return switch (quantization) {
            case PLAIN -> {
                for (int i = 0; i < vector.length; i++) {
                    Memory.putInt(target + 4L * i, Float.floatToRawIntBits(vector[i]));
                }
                yield 0;
            }
            case BYTES -> storeBytes(vector, target);
            default -> {
                for (int i = 0; i < vector.length; i += Long.SIZE) {
                    long word = 0;
                    for (int j = Math.min(vector.length - i, Long.SIZE) - 1; j >= 0; j--) {
                        word = word << 1 | (vector[i + j] > 0 ? 1 : 0);
                    }
                    Memory.putLong(target + i / 8, word);
                }
                yield 0;
            }
        };
    }

    private static float storeBytes(float[] vector, long target) {
        float range = 0;
        for (float component : vector) {
            range = Math.max(range, Math.abs(component));
        }
        float scale = range == 0 ? 0 : BYTE_STEPS / range;
        for (int i = 0; i < vector.length; i++) {
            Memory.putByte(target + i, (byte) round(vector[i] * scale));
        }
        return range;
    }

    /// Rounds to the nearest integer, halves away from zero.
    private static int round(float value) {
        return value < 0 ? -(int) (-value + 0.5) : (int) (value + 0.5);
    }

    /// Reads a stored vector back and gives it its length again, as far as that is possible.
    static void load(long stored, int quantization, float length, float range, float[] target) {
        for (int i = 0; i < target.length; i++) {
            target[i] =
                    switch (quantization) {
                        case PLAIN -> Float.intBitsToFloat(Memory.getInt(stored + 4L * i)) * length;
                        case BYTES -> Memory.getByte(stored + i) * range / BYTE_STEPS * length;
                        default ->
                                (Memory.getByte(stored + i / 8) >> (i % 8) & 1) != 0 ? 1.0f : -1.0f;
                    };
        }
    }

    /// Reduces a vector to `dimension` components. Each is the sum of the old ones, half of them negated, in a pattern that
    /// depends on nothing else: that of [dev.dunlin.formats.rdb.VectorSetFormat#reductionWeight].
    static float[] reduce(float[] vector, int dimension) {
        float[] reduced = new float[dimension];
        float scale = reductionScale(vector.length);
        // Each sum must keep its order, so four are computed at once. Their signs differ only by
        // the lowest two bits of the input.
        for (int i = 0; i < dimension; i += 4) {
            float sum0 = 0;
            float sum1 = 0;
            float sum2 = 0;
            float sum3 = 0;
            for (int j = 0; j < vector.length; j++) {
                float term = SIGNS[Integer.bitCount(i & j) & 1] * scale * vector[j];
                float odd = SIGNS[j & 1];
                float turned = term * SIGNS[j >> 1 & 1];
                sum0 += term;
                sum1 += term * odd;
                sum2 += turned;
                sum3 += turned * odd;
            }
            System.arraycopy(
                    new float[] {sum0, sum1, sum2, sum3},
                    0,
                    reduced,
                    i,
                    Math.min(4, dimension - i));
        }
        return reduced;
    }
}
