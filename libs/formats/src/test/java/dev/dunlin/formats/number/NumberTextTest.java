// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.number;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.memory.NativeRegion;
import java.math.BigDecimal;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares the arithmetic on words with the JDK's conversions.
class NumberTextTest {
    private static final int NUMBERS = Integer.getInteger("double.numbers", 100_000);

    @AutoClose private final NativeRegion memory = NativeRegion.reserve(4096);
    private final SplittableRandom random = new SplittableRandom(7);

    @Test
    void givenIntegersOfEachLength_whenWritten_thenOnlyTheirDigitsAreStored() {
        for (int digits = 0; digits <= Wide.PLACES_MAX; digits++) {
            for (int step = -1; step <= 1; step++) {
                checkInteger(Wide.powerOfTen(digits) + step);
                checkInteger(-Wide.powerOfTen(digits) + step);
            }
        }
        checkInteger(Long.MIN_VALUE);
        checkInteger(Long.MAX_VALUE);
        for (int i = 0; i < NUMBERS; i++) {
            checkInteger(random.nextLong() >> random.nextInt(Long.SIZE));
        }
    }

    private void checkInteger(long value) {
        Memory.fill(memory.address(), 32, (byte) '#');
        int bytes = (int) (Decimal.write(memory.address() + 1, value) - memory.address() - 1);
        byte[] text = new byte[bytes + 2];
        Memory.copyOut(memory.address(), text, 0, text.length);
        assertThat(new String(text, ISO_8859_1)).isEqualTo("#" + value + "#");
        assertThat(Decimal.length(value)).isEqualTo(bytes);
    }

    @Test
    void givenDecimalsOfEachLength_whenRead_thenTheyAreTheNearestDouble() {
        for (int i = 0; i < NUMBERS; i++) {
            String text =
                    switch (i % 3) {
                        case 0 -> digits() + "." + digits() + "1";
                        case 1 -> "-0." + "0".repeat(random.nextInt(18)) + digits();
                        default -> halfway() + (random.nextBoolean() ? "" : "01");
                    };
            assertThat(parse(text)).as(text).isEqualTo(Double.valueOf(text));
        }
    }

    private String digits() {
        return Long.toString(random.nextLong(Long.MAX_VALUE) >> random.nextInt(Long.SIZE));
    }

    /// {@return the number between two doubles}
    private String halfway() {
        double below = Math.scalb(1 + random.nextDouble(), random.nextInt(34, 60));
        return new BigDecimal(below).add(new BigDecimal(Math.ulp(below) / 2)).toPlainString();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "-", "+", ".", "-.", "1..2", "1.2.", "--1", "in", "infi", "1nf", "1 "})
    void givenWhatIsNoNumber_whenRead_thenNaN(String text) {
        assertThat(parse(text)).isNaN();
    }

    @Test
    void givenInfinities_whenRead_thenTheyKeepTheirSign() {
        assertThat(parse("-inf")).isEqualTo(Double.NEGATIVE_INFINITY);
        assertThat(parse("+inf")).isEqualTo(Double.POSITIVE_INFINITY);
        assertThat(parse("INF")).isEqualTo(Double.POSITIVE_INFINITY);
    }

    private double parse(String text) {
        Memory.copyIn(text.getBytes(ISO_8859_1), 0, memory.address(), text.length());
        return DoubleParser.parse(memory.address(), text.length());
    }
}
