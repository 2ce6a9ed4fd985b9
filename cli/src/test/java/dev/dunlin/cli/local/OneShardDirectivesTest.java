// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class OneShardDirectivesTest {
    private static Map<String, String> ofSecondNode(Map<String, String> stored) {
        var state =
                new LocalState(
                        LocalState.VERSION,
                        1,
                        2,
                        7001,
                        7000,
                        5000,
                        false,
                        false,
                        null,
                        null,
                        stored,
                        List.of());
        return OneShardDirectives.ofNode(state, 7002);
    }

    private static Map<String, String> ofNewCluster(Map<String, String> chosen) {
        var stored = new TreeMap<>(OneShardDirectives.initial(7001, 3));
        stored.putAll(chosen);
        return ofSecondNode(stored);
    }

    @Test
    void givenANewCluster_whenANodeStarts_thenItHasAStandalonePortForItsSentinelClients() {
        assertThat(ofNewCluster(Map.of())).containsEntry("standalone-port", "11002");
        assertThat(ofNewCluster(Map.of("standalone-port", "0")))
                .doesNotContainKey("standalone-port");
        assertThat(ofNewCluster(Map.of("sentinel-port", "0"))).doesNotContainKey("standalone-port");
        assertThat(ofNewCluster(Map.of("sentinel-port", "0", "standalone-port", "6001")))
                .containsEntry("standalone-port", "6002");
    }

    @Test
    void givenAClusterOfAnEarlierRelease_whenANodeStarts_thenItGetsNoNewPort() {
        assertThat(ofSecondNode(Map.of("primary-port", "8001", "sentinel-port", "9001")))
                .isEqualTo(Map.of("primary-port", "8002", "sentinel-port", "9002"));
    }
}
