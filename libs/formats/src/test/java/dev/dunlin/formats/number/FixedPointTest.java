// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.number;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Seeds;
import java.math.BigDecimal;
import java.math.RoundingMode;
import org.junit.jupiter.api.Test;

class FixedPointTest {
    private static void check(double value, int places) {
        byte[] text = new byte[FixedPoint.BYTES_MAX];
        assertThat(new String(text, 0, FixedPoint.write(value, places, text), US_ASCII))
                .as("%s with %d places", value, places)
                .isEqualTo(
                        new BigDecimal(value)
                                .setScale(places, RoundingMode.HALF_EVEN)
                                .toPlainString());
    }

    @Test
    void givenAnyDouble_whenWritten_thenItIsRoundedExactly() throws Exception {
        Seeds.forEach(
                20_000,
                random -> {
                    int places = 1 + random.nextInt(FixedPoint.PLACES_MAX);
                    check(Math.scalb(random.nextDouble(-1, 1), random.nextInt(-70, 63)), places);
                    // These end in a 5 just behind the last place, or are next to a whole number.
                    check(Math.scalb((double) random.nextInt(), -places - 1), places);
                    check(Math.nextDown((double) random.nextInt(-3, 100)), places);
                    check(random.nextBoolean() ? 0.0 : -0.0, places);
                });
    }
}
