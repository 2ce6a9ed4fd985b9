// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.crowd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.Smoke;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// A few seconds of the crowd; the long form is `bin/dev chaos crowd`.
class CrowdSmokeTest {
    private static final int CONNECTIONS = 300;

    @Test
    void givenASmallNode_whenACrowdComes_thenItRefusesClearlyAndGoesOn() {
        var plan =
                new Crowd.Plan(
                        Duration.ofSeconds(5),
                        512,
                        150,
                        CONNECTIONS,
                        Duration.ofMillis(5),
                        Duration.ofMinutes(1));

        Crowd.Result result = Crowd.run(Smoke.dunlin(), plan, line -> {});

        assertThat(result.violations()).isEmpty();
        // A third of them find no place.
        assertThat(result.counts()).containsKeys("replies", "errors ERR");
    }
}
