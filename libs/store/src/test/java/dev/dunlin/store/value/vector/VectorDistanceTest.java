// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.vector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.dunlin.formats.rdb.VectorSetFormat;
import dev.dunlin.store.value.encoding.NativeBlob;
import dev.dunlin.testkit.Seeds;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Distances in blocks of exactly the right size.
class VectorDistanceTest {
    private final VectorDistance measure = new VectorDistance();

    /// Equal components round the same way again and again, which gives the largest errors.
    private static NativeBlob unitVector(Random random, int dimension) {
        float[] vector = new float[dimension];
        double spread = Math.pow(10, 1 - random.nextInt(10));
        for (int i = 0; i < dimension; i++) {
            vector[i] = (float) (1 + spread * random.nextGaussian());
        }
        VectorMath.normalize(vector);
        var blob = new NativeBlob(dimension * Float.BYTES);
        VectorMath.store(vector, VectorSetFormat.PLAIN, blob.address());
        return blob;
    }

    @Test
    void givenAnyFloats_whenEstimated_thenTheErrorIsWithinItsBound() {
        Seeds.forEach(
                300,
                random -> {
                    int dimension = 96 + random.nextInt(1 << random.nextInt(15));
                    measure.shape(VectorSetFormat.PLAIN, dimension);
                    try (var left = unitVector(random, dimension);
                            var right = unitVector(random, dimension)) {
                        assertThat(VectorDistance.isLong(left.address(), dimension)).isFalse();
                        measure.from(left.address(), 0);
                        assertThat(measure.estimate(right.address()))
                                .isCloseTo(
                                        measure.to(right.address(), 0),
                                        within(measure.estimateError()));
                    }
                });
    }

    @Test
    void givenAnyVector_whenReduced_thenEachSumIsAddedUpInOrder() {
        Seeds.forEach(
                100,
                random -> {
                    float[] vector = new float[1 + random.nextInt(200)];
                    float[] expected = new float[1 + random.nextInt(40)];
                    float scale = VectorSetFormat.reductionScale(vector.length);
                    for (int j = 0; j < vector.length; j++) {
                        vector[j] = (float) random.nextGaussian();
                        for (int i = 0; i < expected.length; i++) {
                            expected[i] += VectorSetFormat.reductionWeight(i, j, scale) * vector[j];
                        }
                    }
                    assertThat(VectorMath.reduce(vector, expected.length)).isEqualTo(expected);
                });
    }

    @Test
    void givenAnyBytes_whenMeasured_thenEachComponentCounts() {
        Seeds.forEach(
                300,
                random -> {
                    byte[] left = new byte[1 + random.nextInt(300)];
                    byte[] right = new byte[left.length];
                    random.nextBytes(left);
                    random.nextBytes(right);
                    int product = 0;
                    for (int i = 0; i < left.length; i++) {
                        product += left[i] * right[i];
                    }
                    // With this range, a step of the product is 2^-22.
                    float range = VectorMath.BYTE_STEPS * 0x1p-11f;
                    measure.shape(VectorSetFormat.BYTES, left.length);
                    try (var from = NativeBlob.of(left);
                            var to = NativeBlob.of(right)) {
                        measure.from(from.address(), range);
                        assertThat(measure.to(to.address(), range))
                                .isEqualTo(1 - product * 0x1p-22f);
                    }
                });
    }
}
