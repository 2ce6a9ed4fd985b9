// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.number;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Seeds;
import java.math.BigDecimal;
import java.math.MathContext;
import org.junit.jupiter.api.Test;

class DecimalFractionTest {
    private static void check(long digits, int places) {
        assertThat(DecimalFraction.of(digits, places))
                .as("%d / 10^%d", digits, places)
                .isEqualTo(Double.parseDouble(digits + "e-" + places));
    }

    @Test
    void givenAnyDigits_whenConverted_thenItIsWhatJavaParses() throws Exception {
        Seeds.forEach(
                50_000,
                random ->
                        check(
                                random.nextLong() >>> random.nextInt(1, 20),
                                random.nextInt(DecimalFraction.PLACES_MAX + 1)));
    }

    @Test
    void givenDigitsNextToTheMiddleBetweenTwoDoubles_whenConverted_thenItIsWhatJavaParses()
            throws Exception {
        Seeds.forEach(
                20_000,
                random -> {
                    double value = Math.scalb(1 + random.nextDouble(), random.nextInt(-10, 58));
                    BigDecimal middle =
                            new BigDecimal(value)
                                    .add(new BigDecimal(Math.ulp(value) / 2))
                                    .round(new MathContext(DecimalFraction.DIGITS_MAX));
                    check(
                            middle.unscaledValue().longValueExact() + random.nextInt(-1, 2),
                            middle.scale());
                });
    }
}
