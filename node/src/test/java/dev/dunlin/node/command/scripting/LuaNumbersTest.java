// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.scripting;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.lua.LuaNumbers;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LuaNumbersTest {
    private static final MathContext FOURTEEN = new MathContext(14, RoundingMode.HALF_EVEN);

    private final Random random = new Random(1);

    @Test
    void givenDoublesAtAndBesideHalfwayPoints_whenPrinted_thenTheirExactValuesAreRounded() {
        for (int i = 0; i < 3000; i++) {
            double halfway =
                    Double.parseDouble(
                            random.nextLong(1L << 44, 1L << 46) + "5e" + random.nextInt(-40, 20));
            double any = Double.longBitsToDouble(random.nextLong() >>> random.nextInt(2, 64));
            for (double value :
                    new double[] {
                        halfway, Math.nextUp(halfway), -Math.nextDown(halfway), any, i / 100.0
                    }) {
                assertThat(new BigDecimal(LuaNumbers.text(value).toString()))
                        .as("%s", value)
                        .isEqualByComparingTo(new BigDecimal(value).round(FOURTEEN));
            }
        }
    }

    @Test
    void givenDigitsWithAPointAnywhere_whenParsed_thenTheNearestDoubleResults() {
        for (int i = 0; i < 5000; i++) {
            String digits = Long.toString(random.nextLong() >>> random.nextInt(1, 64));
            String text =
                    (i % 2 == 0 ? "-" : "")
                            + new StringBuilder(digits)
                                    .insert(random.nextInt(digits.length() + 1), '.');

            assertThat(LuaNumbers.parse(text.getBytes(ISO_8859_1)))
                    .as(text)
                    .isEqualTo(Double.valueOf(text));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {".", "-", "-.", "1.2.3", "1..", "--1"})
    void givenNoNumber_whenParsed_thenThereIsNone(String text) {
        assertThat(LuaNumbers.parse(text.getBytes(ISO_8859_1))).isNull();
    }
}
