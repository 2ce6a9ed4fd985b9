// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.sketch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.CommandHarness;
import dev.dunlin.node.command.session.Client;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Rare arguments, with the replies of Redis 8.2 with RedisBloom.
class SketchArgumentsTest {
    @ParameterizedTest
    @CsvSource({
        "CMS.INITBYDIM, 9223372036854775807, 9223372036854775807, invalid init arguments",
        "CMS.INITBYDIM, 4611686018427387904, 2, invalid init arguments",
        "CMS.INITBYDIM, 4611686018427387904, 1, Insufficient memory to create the key",
        "CMS.INITBYPROB, 1e-300, 0.5, invalid init arguments"
    })
    void givenASketchThatIsTooLarge_whenCreated_thenTheErrorIsThatOfRedisBloom(
            String command, String first, String second, String error) {
        try (var harness = new CommandHarness(false)) {
            assertThat(harness.call(harness.client(), command, "k", first, second).text())
                    .isEqualTo("CMS: " + error);
        }
    }

    @ParameterizedTest
    @CsvSource({"'', 2", "W, 2", "withcount, 2", "withcountx, 0"})
    void givenTheBeginningOfWithcount_whenLeadersAreListed_thenItCounts(String word, int elements) {
        try (var harness = new CommandHarness(false)) {
            Client client = harness.client();
            harness.call(client, "TOPK.RESERVE", "k", "2");
            harness.call(client, "TOPK.ADD", "k", "a");
            assertThat(harness.call(client, "TOPK.LIST", "k", word).elements()).hasSize(elements);
        }
    }
}
