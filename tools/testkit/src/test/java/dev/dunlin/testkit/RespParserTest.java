// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests of the product rely on the parser to notice a wrong length.
class RespParserTest {
    @ParameterizedTest
    @ValueSource(
            strings = {"+OK\n", "$1\r\nab\r\n", "$3\r\nab\r\n", "=4\r\ntxt:a\r\n", "%1\r\n:1\r\n"})
    void givenAWrongLengthOrLineEnd_whenRead_thenItFails(String reply) {
        var in = new ByteArrayInputStream(reply.getBytes(ISO_8859_1));

        assertThatThrownBy(() -> RespParser.read(in, (type, _, _) -> type))
                .isInstanceOf(IOException.class);
    }
}
