// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryTest {
    private static final int BYTES = 160;
    private static final int SOURCE = 50;
    private static final int LONGEST = 50;

    @AutoClose private NativeRegion region;

    @BeforeEach
    void open() {
        region = NativeRegion.reserve(BYTES);
    }

    @ParameterizedTest
    @ValueSource(floats = {-0.0f, Float.MIN_VALUE, -1.5f, Float.POSITIVE_INFINITY})
    void givenAnUnalignedFloat_whenRead_thenItHasTheSameBits(float number) {
        int bits = Float.floatToRawIntBits(number);
        Memory.putInt(region.address() + 3, bits);
        assertThat(Float.floatToRawIntBits(Memory.getFloat(region.address() + 3))).isEqualTo(bits);
    }

    @ParameterizedTest
    @ValueSource(ints = {-50, -17, -16, -9, -8, -7, -4, -2, -1, 0, 1, 2, 3, 7, 8, 9, 15, 17, 51})
    void givenAnyLength_whenCopied_thenTheTargetHoldsItAndNothingElseHasChanged(int distance) {
        for (int length = 0; length <= LONGEST; length++) {
            byte[] model = new byte[BYTES];
            for (int i = 0; i < BYTES; i++) {
                model[i] = (byte) (i + 1);
            }
            Memory.copyIn(model, 0, region.address(), BYTES);
            long source = region.address() + SOURCE;

            Memory.copy(source, source + distance, length);

            System.arraycopy(model, SOURCE, model, SOURCE + distance, length);
            byte[] found = new byte[BYTES];
            Memory.copyOut(region.address(), found, 0, BYTES);
            assertThat(found).as("%d bytes", length).isEqualTo(model);
        }
    }

    @Test
    void givenAnyLength_whenFilled_thenOnlyItsBytesChange() {
        byte[] model = new byte[BYTES];
        for (int length = LONGEST; length >= 0; length--) {
            Memory.fill(region.address() + SOURCE, length, (byte) (length + 1));

            Arrays.fill(model, SOURCE, SOURCE + length, (byte) (length + 1));
            byte[] found = new byte[BYTES];
            Memory.copyOut(region.address(), found, 0, BYTES);
            assertThat(found).as("%d bytes", length).isEqualTo(model);
        }
    }

    @Test
    void givenAnArrayOfAnyLength_whenCopiedIn_thenOnlyItsBytesChange() {
        byte[] source = new byte[BYTES];
        new Random(1).nextBytes(source);
        for (int length = 0; length <= LONGEST; length++) {
            Memory.fill(region.address(), BYTES, (byte) 0);

            Memory.copyIn(source, 3, region.address() + SOURCE, length);

            byte[] model = new byte[BYTES];
            System.arraycopy(source, 3, model, SOURCE, length);
            byte[] found = new byte[BYTES];
            Memory.copyOut(region.address(), found, 0, BYTES);
            assertThat(found).as("%d bytes", length).isEqualTo(model);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 7, 8, 9, 15, 16, 17, 31, 511, 512, 513, 700})
    void givenRangesThatDifferAnywhere_whenCompared_thenTheyAreOrderedAsArraysAre(int length) {
        var random = new Random(length);
        try (var both = NativeRegion.reserve(2L * length + 2)) {
            for (int differs = 0; differs <= length; differs++) {
                byte[] left = new byte[length];
                random.nextBytes(left);
                byte[] right = new byte[Math.max(0, length - 1 + random.nextInt(3))];
                random.nextBytes(right);
                System.arraycopy(left, 0, right, 0, Math.min(differs, right.length));
                long second = both.address() + length;
                Memory.copyIn(left, 0, both.address(), length);
                Memory.copyIn(right, 0, second, right.length);
                int shared = Math.min(length, right.length);

                assertThat(
                                Integer.signum(
                                        Memory.compare(
                                                both.address(), length, second, right.length)))
                        .isEqualTo(Integer.signum(Arrays.compareUnsigned(left, right)));
                assertThat(Memory.equal(both.address(), second, shared))
                        .isEqualTo(Arrays.equals(left, 0, shared, right, 0, shared));
            }
        }
    }
}
