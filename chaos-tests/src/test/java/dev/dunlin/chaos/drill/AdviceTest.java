// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.drill;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AdviceTest {
    private static Advice advice(String severity, String line) {
        return Advice.parse(
                """
                a warning of the JVM
                {"status": {"health": "unhealthy", "findings": [
                  {"id": "SHARD_LOST", "severity": "%s", "remedyArguments": ["%s"]},
                  {"id": "OTHER", "severity": "error", "remedyArguments": ["clusterctl", "rebalance"]}]}}
                a last line
                """
                        .formatted(severity, line.replace(" ", "\", \"")));
    }

    @Test
    void givenARemedyWithTwoSpares_whenFollowed_thenEachGetsItsOwnNode() {
        Advice advice = advice("error", "clusterctl recover --spare HOST:PORT --spare HOST:PORT");
        Iterator<String> spares = List.of("a:1", "b:2").iterator();

        assertThat(advice.health()).isEqualTo("unhealthy");
        assertThat(advice.cause()).isEqualTo("SHARD_LOST");
        assertThat(advice.commandWith(spares::next))
                .containsExactly("recover", "--spare", "a:1", "--spare", "b:2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "clusterctl status --watch",
                "clusterctl durability",
                "clusterctl durability --server a:1",
                "clusterctl up",
                "clusterctl recover --from PLACE",
                "clusterctl config set maxmemory=SIZE",
                "redis-cli --cluster fix a:1"
            })
    void givenAFirstRemedyThatRepairsNothing_whenRead_thenTheOperatorWaits(String line) {
        assertThat(advice("error", line).command()).isEmpty();
    }

    @Test
    void givenOnlyAWarning_whenRead_thenTheOperatorWaits() {
        assertThat(advice("warn", "clusterctl recover").command()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "error: no node answers", "{\"error\": {}}", "{\"status\": "})
    void givenACheckThatFailed_whenRead_thenThereIsNoVerdict(String output) {
        assertThat(Advice.parse(output)).isEqualTo(new Advice("", "", List.of()));
    }
}
