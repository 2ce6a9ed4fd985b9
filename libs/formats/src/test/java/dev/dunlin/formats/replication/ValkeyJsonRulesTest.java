// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ValkeyJsonRulesTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    json.set k . [1,2] | [1]
                    JSON.SET k $ 1 NX | []
                    JSON.SET k $.a[0]["b:c"] 1 | []
                    JSON.MSET a $ 1 b .x 2 c . 3 | [1, 7]
                    JSON.STRAPPEND k "a,b" | []
                    JSON.NUMINCRBY k $ -5 | []
                    JSON.DEL k | []
                    JSON.ARRTRIM k $.list 1 99 | []
                    JSON.MSET k $.a 1 k ab 2 k $.l[1] 3 k .l[10] 4 other $.a 5 | []
                    JSON.TOGGLE k a.$b['c.d'].é | []
                    JSON.TOGGLE k [0] | []
                    """)
    void givenAWriteWithAKnownResult_whenJudged_thenOnlyReplacedDocumentsLoseTheirTtl(
            String command, String keys) {
        List<String> words = List.of(command.split(" "));

        assertThat(ValkeyJsonRules.refusal(words.size(), words::get)).isNull();
        assertThat(ValkeyJsonRules.keysLosingTtl(words.size(), words::get)).hasToString(keys);
    }

    @ParameterizedTest
    @CsvSource({
        "JSON.DEL k $.a, order",
        "JSON.CLEAR k, strings",
        "JSON.NUMINCRBY k .a 0.5, integer",
        "JSON.NUMMULTBY k .a 2, integer",
        "JSON.SET k $[-9] 1, paths",
        "JSON.TOGGLE k $[1:], paths",
        "JSON.MSET a $ 1 b $..x 2, paths",
        "JSON.ARRTRIM k $.list -2 99, from the end",
        "JSON.ARRTRIM k $.list 1 -1, from the end",
        "JSON.MSET k $ {} k $.list 2, earlier",
        "JSON.MSET k $.a.b 1 other $.a 2 k [\"a\"] 3, earlier",
        "JSON.MSET k $.new 1 k $.other 2 k .new 3, earlier",
        "JSON.SET k $a 1, paths",
        "JSON.SET k $[0]a 1, paths",
        "JSON.SET k $.a/b 1, paths",
        "JSON.SET k $[\"a~0\"] 1, paths",
        "JSON.STRAPPEND k $ \"a\\u0000b\", zero",
        "JSON.MERGE k $ 1, unknown"
    })
    void givenAWriteThatMayDiffer_whenJudged_thenTheDifferenceIsNamed(
            String command, String reason) {
        List<String> words = List.of(command.split(" "));

        assertThat(ValkeyJsonRules.refusal(words.size(), words::get)).contains("Valkey", reason);
    }

    @Test
    void givenAVeryLongPath_whenJudged_thenTheStackSuffices() {
        List<String> words = List.of("JSON.TOGGLE", "k", "$" + ".a[0]".repeat(25_000));

        assertThat(ValkeyJsonRules.refusal(words.size(), words::get)).isNull();
    }
}
