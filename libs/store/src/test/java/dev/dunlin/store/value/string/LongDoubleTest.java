// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.string;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The sums come from redis-server 7.0.15 (INCRBYFLOAT on x86-64).
class LongDoubleTest {
    private static LongDouble parse(String text) {
        return Objects.requireNonNull(LongDouble.parse(text.getBytes(ISO_8859_1)), text);
    }

    @ParameterizedTest
    @CsvSource({
        "0.1, 0.2, 0.3",
        "10.50, 0.1, 10.6",
        "5.0e3, 200, 5200",
        "3.0, 0, 3",
        "1e-18, 0, 0",
        "-1e-20, 0, 0",
        "0x1p3, 0x.8, 8.5",
        "-0x1.8p1, 0, -3",
        "9223372036854775807, 1, 9223372036854775808",
        "18446744073709551615, 0, 18446744073709551615",
        "18446744073709551617, 0, 18446744073709551616",
        "18446744073709551619, 0, 18446744073709551620",
        "1e30, 1, 1000000000000000000024696061952",
        "0.000000000000000005, 0, 0",
    })
    void givenTwoNumbers_whenAdded_thenTheTextIsThatOfRedis(String left, String right, String sum) {
        assertThat(new String(parse(left).plus(parse(right)).text(), ISO_8859_1)).isEqualTo(sum);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " 1",
                "1 ",
                "nan",
                "0x",
                "0x.",
                ".",
                "1e",
                "1e+",
                "e5",
                "--1",
                "1_0",
                "1e4933",
                "1e-99999",
                "1e99999999999999999999",
                "0x1p99999",
                "infinit",
                "1\0"
            })
    void givenWhatRedisDoesNotTake_whenParsed_thenNull(String text) {
        assertThat(LongDouble.parse(text.getBytes(ISO_8859_1))).isNull();
    }

    @Test
    void givenInfinities_whenAdded_thenTheyStayOrCancel() {
        assertThat(parse("inf").plus(parse("1")).isInfinite()).isTrue();
        assertThat(parse("-infinity").plus(parse("-INF")).text())
                .isEqualTo("-inf".getBytes(ISO_8859_1));
        assertThat(parse("inf").plus(parse("-inf")).isFinite()).isFalse();
        assertThat(parse("inf").plus(parse("-inf")).isInfinite()).isFalse();
        assertThat(parse("1.1e4932").plus(parse("1.1e4932")).isInfinite()).isTrue();
    }

    /// A text with an exponent is read with big integers, so each exact result that is written with one gives the expected rounding.
    @Test
    void givenRandomDecimals_whenReadAddedAndWritten_thenEachStepIsTheExactResultRounded() {
        var random = new SplittableRandom(7);
        LongDouble sum = LongDouble.ZERO;
        for (int i = 0; i < Integer.getInteger("double.numbers", 20_000); i++) {
            String text = decimal(random);
            LongDouble number = parse(text);
            assertThat(number).as(text).isEqualTo(parse(text + "e0"));

            LongDouble old = random.nextInt(4) == 0 ? parse(decimal(random)) : sum;
            sum = old.plus(number);
            assertThat(sum).isEqualTo(parse(exact(old).add(exact(number)).toPlainString() + "e0"));
            assertThat(new String(sum.text(), ISO_8859_1))
                    .isEqualTo(
                            exact(sum)
                                    .setScale(17, RoundingMode.HALF_EVEN)
                                    .stripTrailingZeros()
                                    .toPlainString());
        }
    }

    private static String decimal(SplittableRandom random) {
        long digits = random.nextLong() >> random.nextInt(Long.SIZE);
        return switch (random.nextInt(4)) {
            case 0 -> BigDecimal.valueOf(digits, random.nextInt(45)).toPlainString();
            case 1 -> digits + "." + (random.nextLong(Long.MAX_VALUE) >> random.nextInt(Long.SIZE));
            // Sums of powers of two have ties, and carries through all bits.
            case 2 ->
                    new BigDecimal(
                                    Math.scalb(
                                            Math.signum((double) digits), random.nextInt(-70, 65)))
                            .toPlainString();
            default ->
                    BigDecimal.valueOf(digits)
                            .add(new BigDecimal(random.nextInt(64) / 64.0))
                            .toPlainString();
        };
    }

    private static BigDecimal exact(LongDouble number) {
        BigDecimal base = number.exponent() < 0 ? new BigDecimal("0.5") : BigDecimal.TWO;
        return new BigDecimal(number.significand()).multiply(base.pow(Math.abs(number.exponent())));
    }

    @Test
    void givenTheSmallestNumbers_whenAdded_thenTheSumIsExact() {
        assertThat(parse("0x3p-16445").plus(parse("-0x1p-16444"))).isEqualTo(parse("0x1p-16445"));
        assertThat(parse("0x1.8p-16445")).isEqualTo(parse("0x2p-16445"));
    }

    @Test
    void givenTooLongText_whenParsed_thenNull() {
        assertThat(LongDouble.parse("1".repeat(4000).getBytes(ISO_8859_1))).isNotNull();
        assertThat(LongDouble.parse("1".repeat(5120).getBytes(ISO_8859_1))).isNull();
    }
}
