// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

class YamlQuotingTest {
    private static final String[] PIECES =
            ("1111111111111111111111|007|1e5|0x1f|0o7|0b1|1_000|1.5|12:30|2026-03-01|T08:00:00Z|.inf|.NaN"
                            + "|~|null|yes|No|ON|true|=|<<|-|+|:|#|,|[|{|*|&|!|%|@|'|\"|\\|?|>| |\t|\n|\r|\0"
                            + "|\u0085|\u2028|\u00e9|word|")
                    .split("\\|", -1);

    private static void assertReadBack(String text) {
        Map<String, Object> document = Map.of(text, text);
        String yaml = Document.render(OutputFormat.YAML, document);
        assertThat(new Yaml().<Object>load(yaml)).as(yaml).isEqualTo(document);
    }

    @Test
    void givenStringsThatLookLikeOtherThings_whenAParserReadsThem_thenTheyAreTheSameStrings() {
        var random = new Random(1);
        for (String piece : PIECES) {
            assertReadBack(piece);
            for (int i = 0; i < 10; i++) {
                assertReadBack(PIECES[random.nextInt(PIECES.length)] + piece);
            }
            assertReadBack("word" + piece + "word");
            assertReadBack("two\nlines" + piece);
        }
    }
}
