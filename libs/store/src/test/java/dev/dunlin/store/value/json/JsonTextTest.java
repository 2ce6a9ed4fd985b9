// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The parser and the printer, against [JsonModel].
@Tag("long-run")
class JsonTextTest {
    private static final String SYNTAX = "[]{},:\"\\-+.eE0189ud ";

    @AutoClose private final JsonParser parser = new JsonParser();

    private String printed(byte[] text) {
        JsonDocument document = parser.parse(text);
        return JsonPrinter.text(document, document.root());
    }

    @Test
    void givenRandomAndDamagedTexts_whenParsed_thenExactlyTheValidOnesComeBackWithTheirValues() {
        Seeds.forEach(
                Repetition.of(20, 1000),
                random -> {
                    for (int i = 0; i < 300; i++) {
                        byte[] text =
                                JsonModel.randomText(random, random.nextInt(4)).getBytes(UTF_8);
                        for (int damage = random.nextInt(3); damage > 0; damage--) {
                            int syntax = SYNTAX.charAt(random.nextInt(SYNTAX.length()));
                            text[random.nextInt(text.length)] =
                                    (byte) (random.nextBoolean() ? syntax : random.nextInt());
                        }
                        compare(
                                random.nextInt(9) == 0
                                        ? Arrays.copyOf(text, random.nextInt(text.length))
                                        : text);
                    }
                });
    }

    private void compare(byte[] text) {
        Object expected;
        try {
            expected = JsonModel.parse(UTF_8.newDecoder().decode(ByteBuffer.wrap(text)).toString());
        } catch (IllegalArgumentException | CharacterCodingException invalid) {
            assertThatThrownBy(() -> parser.parse(text), "%s", new String(text, UTF_8))
                    .isInstanceOf(JsonException.class);
            return;
        }
        assertThat(JsonModel.parse(printed(text)))
                .isEqualTo(expected)
                .hasToString(expected.toString());
    }

    @Test
    void givenAnyDoubles_whenStored_thenEachKeepsItsBits() {
        var random = new Random(Seeds.LONG_RUN);
        compare(
                random.longs(20_000)
                        .mapToDouble(Double::longBitsToDouble)
                        .filter(Double::isFinite)
                        .boxed()
                        .toList()
                        .toString()
                        .getBytes(UTF_8));
        compare(
                IntStream.range(0, 1600)
                        .mapToObj(i -> i / 4.0)
                        .toList()
                        .toString()
                        .getBytes(UTF_8));
    }

    @ParameterizedTest
    @CsvSource({
        "10.50, 10.5",
        "1E2, 100.0",
        "-0, -0.0",
        "0.00001, 0.00001",
        "0.000012, 0.000012",
        "0.000001, 1e-6",
        "1e15, 1000000000000000.0",
        "15e15, 1.5e16",
        "1e-400, 0.0",
        "5e-324, 5e-324",
        "-1e-323, -1e-323",
        "1.5e-323, 1.5e-323",
        "18446744073709551616, 1.8446744073709552e19",
        "-9223372036854775809, -9.223372036854776e18",
        "'{\"a\":1,\"b\":2,\"\\u0061\":3}', '{\"a\":3,\"b\":2}'"
    })
    void givenAText_whenPrinted_thenItHasTheNotationOfRedis(String text, String expected) {
        assertThat(printed(text.getBytes(UTF_8))).isEqualTo(expected);
    }
}
