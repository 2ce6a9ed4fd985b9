// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.session.Client;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// INFO's `errorstats`: each error counts once, whoever had it first. The numbers are those of Redis 7.0.
class ErrorCountTest {
    @AutoClose private final CommandHarness harness = new CommandHarness(false);
    private final Client client = harness.client();

    @BeforeEach
    void makeAList() {
        harness.call(client, "RPUSH", "l", "1");
    }

    private Map<String, Long> after(String script) {
        harness.stats().reset();
        harness.call(client, "EVAL", script, "0");
        return harness.stats().errors();
    }

    @Test
    void givenScripts_whenTheyFailOrReplyWithErrors_thenEachErrorCountsOnce() {
        assertThat(after("return redis.call('INCR', 'l')")).isEqualTo(Map.of("WRONGTYPE", 1L));
        assertThat(after("return redis.pcall('INCR', 'l')")).isEqualTo(Map.of("WRONGTYPE", 1L));
        assertThat(after("redis.pcall('NOSUCH') return 1")).isEqualTo(Map.of("ERR", 1L));
        assertThat(after("return redis.error_reply('MINE a')")).isEqualTo(Map.of("MINE", 1L));
        assertThat(after("return {1, {err = 'NESTED a'}}")).isEqualTo(Map.of("NESTED", 1L));
        assertThat(after("x = 1")).isEqualTo(Map.of("ERR", 1L));
    }

    @Test
    void givenEndlesslyManyErrors_whenCounted_thenTheyAreNotToldApartAnyMore() {
        harness.stats().reset();
        for (int i = 0; i < 200; i++) {
            harness.call(client, "EVAL", "return redis.error_reply('E" + i + " a')", "0");
        }

        assertThat(harness.stats().errors()).isEqualTo(Map.of("ERRORSTATS_DISABLED", 1L));
    }
}
