// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.replay;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.memory.Blob;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonTextRulesTest {
    /// @param bytes one char for each
    private static String fault(String bytes) {
        return JsonTextRules.fault(Blob.of(bytes.getBytes(ISO_8859_1))).orElse("none");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"name\":\"Ren\u00c3\u00a9\",\"a\":[1,-0.5e3,null,true,{}]} | none",
                "\"\\ud83d\\ude00\\u0000\" | none",
                "123456789012345678901234567890 | none",
                "{\"name\":\"Ren\u00e9\"} | not UTF-8",
                "{\"\u00c0\u00af\":1} | not UTF-8",
                "\"\u00ed\u00b0\u0080\" | not UTF-8",
                "[\"\\udc00\"] | surrogate",
                "[1e999] | out of range",
                "[1 | not valid",
                "1 2 | not valid",
                "'' | not valid"
            })
    void givenAText_whenChecked_thenOnlyWhatANodeRefusesHasAFault(String text, String fault) {
        assertThat(fault(text)).contains(fault);
    }

    @Test
    void givenDeepAndLongDocuments_whenChecked_thenTheLimitsAreThoseOfANode() {
        assertThat(fault("[".repeat(512) + "]".repeat(512))).isEqualTo("none");
        assertThat(fault("[".repeat(513) + "]".repeat(513))).contains("512 levels");
        assertThat(fault("{\"" + "n".repeat(1 << 20) + "\":0." + "1".repeat(5000) + "}"))
                .isEqualTo("none");
    }
}
