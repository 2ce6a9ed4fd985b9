// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.kubernetes;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.ServerUnderTest;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KubernetesTargetTest {
    private static final ClusterSettings PLAIN = new ClusterSettings(3, 1, 1000, Map.of());

    @Test
    void givenRedis_whenANodeIsWanted_thenOtherTargetsAreNamed() {
        assertThatThrownBy(() -> KubernetesTarget.requireSupported(ServerUnderTest.redis(), PLAIN))
                .hasMessageContaining("use process, netns or docker for redis");
    }

    @Test
    void givenAFakeClock_whenANodeIsWanted_thenItIsRefused() {
        ServerUnderTest dunlin = ServerUnderTest.dunlin(Path.of("dunlin-node"));
        KubernetesTarget.requireSupported(dunlin, PLAIN);
        assertThatThrownBy(() -> KubernetesTarget.requireSupported(dunlin, PLAIN.withFakeClock()))
                .hasMessageContaining("fake clock");
    }
}
