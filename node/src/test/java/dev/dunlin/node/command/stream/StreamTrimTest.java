// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.CommandHarness;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Trimming where it matters which entries are acknowledged. `DifferentialTest` compares it with Redis 8.2.
class StreamTrimTest {
    private static final String HIGHEST_ID = "18446744073709551615-18446744073709551615";

    @Test
    @Timeout(20)
    void givenAnEntryWithTheHighestId_whenAllMustBeAcknowledged_thenTrimmingEnds() {
        try (var harness = new CommandHarness(false)) {
            var client = harness.client();
            harness.call(client, "XADD", "s", "1-1", "f", "v");
            harness.call(client, "XADD", "s", HIGHEST_ID, "f", "v");
            harness.call(client, "XGROUP", "CREATE", "s", "g", "0");

            assertThat(harness.call(client, "XTRIM", "s", "MAXLEN", "1", "ACKED").integer())
                    .isZero();
            harness.call(client, "XGROUP", "SETID", "s", "g", "$");
            assertThat(harness.call(client, "XTRIM", "s", "MAXLEN", "0", "ACKED").integer())
                    .isEqualTo(2);
        }
    }

    @Test
    void givenMorePendingEntriesThanTheLimit_whenTrimming_thenLaterAcknowledgedOnesGo() {
        try (var harness = new CommandHarness(false)) {
            var client = harness.client();
            harness.call(client, "XGROUP", "CREATE", "s", "g", "0", "MKSTREAM");
            for (int i = 1; i <= 50; i++) {
                harness.call(client, "XADD", "s", i + "-0", "f", "v");
            }
            harness.call(client, "XREADGROUP GROUP g dead COUNT 20 STREAMS s >".split(" "));
            harness.call(client, "XREADGROUP GROUP g alive NOACK STREAMS s >".split(" "));
            String[] trim = "XTRIM s MAXLEN ~ 0 LIMIT 20 ACKED".split(" ");

            assertThat(harness.call(client, trim).integer()).isEqualTo(20);
            assertThat(harness.call(client, trim).integer()).isEqualTo(10);
            assertThat(harness.call(client, "XLEN", "s").integer()).isEqualTo(20);
        }
    }
}
