// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.vector;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.VectorSetFormat;

/// Distances from one stored vector to others: 0 for the same direction, 1 for a right angle, 2 for opposite directions.
///
/// Vectors of bytes are copied to the heap first, because only there the JIT turns the loop into vector instructions. That halves
/// the time for long vectors.
///
/// Thread: one; it keeps its arrays between uses.
final class VectorDistance {
    /// With fewer components, sums are added up in the order of Redis, so that scores are the same
    /// to the last digit. For more, Redis depends on the CPU.
    private static final int EXACT_MAX = 15;

    private int quantization;

    /// 0 at first, which no vector has.
    private int dimension;

    private float fromRange;
    private float[] floats = {};
    private byte[] bytes = {};
    private byte[] otherBytes = {};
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
                bytes = new byte[dimension];
                otherBytes = new byte[dimension];
            }
            default -> words = new long[(dimension + Long.SIZE - 1) / Long.SIZE];
        }
    }

    /// Chooses the vector from which distances are measured.
    void from(long vector, float range) {
        fromRange = range;
        switch (quantization) {
            case VectorSetFormat.PLAIN -> {
                for (int i = 0; i < dimension; i++) {
                    floats[i] = Float.intBitsToFloat(Memory.getInt(vector + 4L * i));
                }
            }
            case VectorSetFormat.BYTES -> Memory.copyOut(vector, bytes, 0, dimension);
            default -> {
                for (int i = 0; i < words.length; i++) {
                    words[i] = Memory.getLong(vector + 8L * i);
                }
            }
        }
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
        return floats[component] * Float.intBitsToFloat(Memory.getInt(vector + 4L * component));
    }

    private int byteProduct(long vector) {
        byte[] of = bytes;
        byte[] with = otherBytes;
        Memory.copyOut(vector, with, 0, dimension);
        int sum = 0;
        for (int i = 0; i < dimension; i++) {
            sum += of[i] * with[i];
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
}
