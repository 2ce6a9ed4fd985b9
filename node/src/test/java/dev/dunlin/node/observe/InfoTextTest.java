// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class InfoTextTest {
    @Test
    void givenAnyNumber_whenWrittenWithFixedDigits_thenItIsWhatTheFormatterWrites() {
        var random = new SplittableRandom(7);
        double[] odd = {0, -0.0, -1.5, 1e300, Double.NaN, Double.POSITIVE_INFINITY, 0.999, 1.005};
        for (int i = 0; i < 20_000; i++) {
            double value =
                    switch (i % 3) {
                        case 0 -> odd[random.nextInt(odd.length)];
                        case 1 -> random.nextInt(1_000_000) / 1000.0;
                        default -> random.nextDouble() * Math.pow(10, random.nextInt(-7, 16));
                    };
            int digits = random.nextInt(1, 7);
            assertThat(InfoText.fixed(value, digits))
                    .isEqualTo(String.format(Locale.ROOT, "%." + digits + "f", value));
        }
    }

    @Test
    void givenBytes_whenWrittenForPeople_thenTheLargestUnitThatFitsIsUsed() {
        assertThat(
                        LongStream.of(-1, 1023, 1024, (1 << 20) - 1, 3 << 19, 1L << 40, 1L << 62)
                                .mapToObj(InfoText::human))
                .containsExactly("-1B", "1023B", "1.00K", "1024.00K", "1.50M", "1.00T", "4096.00P");
    }

    @Test
    void givenControlCharacters_whenWritten_thenTheFieldStaysOnItsLine() {
        assertThat(new InfoText(0).field("a", 1).field("b", "\tx\r\n\u00e9"))
                .hasToString("a:1\r\nb: x  \u00e9\r\n");
    }
}
