// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UpgradeRulesTest {
    @ParameterizedTest
    @ValueSource(strings = {"0.1.0", "1.0.0", "1.1.0-SNAPSHOT", "1.1.0", "1.2.0", "1.2.10"})
    void givenAReleaseBeforeTheOldestPeer_whenAsked_thenItIsNamed(String version) {
        assertThat(UpgradeRules.refusal("a:1", Map.of("dunlin_version", version)).orElseThrow())
                .startsWith("a:1 runs Dunlin " + version + ",")
                .contains("1.3.0 or later");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.3.0", "1.10.0", "2.0.0-rc1", "2.0.0", "10.0.0", "", "unknown"})
    void givenAnyOtherVersion_whenAsked_thenItIsAccepted(String version) {
        assertThat(UpgradeRules.refusal("a:1", version)).isEmpty();
    }

    @Test
    void givenThisBuildOrRedis_whenAsked_thenItIsAccepted() {
        assertThat(UpgradeRules.refusal("a:1", Build.VERSION)).isEmpty();
        assertThat(UpgradeRules.refusal("a:1", Map.of("redis_version", "1.2.6"))).isEmpty();
    }
}
