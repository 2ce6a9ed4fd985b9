// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.crowd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.Smoke;
import dev.dunlin.chaos.run.Clusters;
import dev.dunlin.chaos.run.RunPlan;
import dev.dunlin.chaos.run.RunResult;
import dev.dunlin.chaos.run.Runner;
import dev.dunlin.chaos.run.Verdict;
import dev.dunlin.testkit.SystemTest;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A few seconds of the crowd; the long form is `bin/dev chaos crowd`.
@SystemTest
class CrowdSmokeTest {
    private static final int CONNECTIONS = 300;

    @Test
    void givenASmallNode_whenACrowdComes_thenItRefusesClearlyAndGoesOn(@TempDir Path dir) {
        var plan =
                new Crowd.Plan(
                        Duration.ofSeconds(5),
                        512,
                        150,
                        CONNECTIONS,
                        Duration.ofMillis(5),
                        Duration.ofMinutes(1));

        RunResult result;
        try (var nodes = new Clusters(1)) {
            result =
                    Runner.run(
                            new RunPlan(
                                    Crowd.experiment(plan, _ -> {}),
                                    Smoke.dunlin(),
                                    "process",
                                    plan.settings(),
                                    0,
                                    dir,
                                    ""),
                            nodes);
        }

        assertThat(result.verdict())
                .as("%s %s", result.failure(), result.claims())
                .isEqualTo(Verdict.PASS);
        // A third of the connections are refused.
        assertThat(result.claims()).anyMatch(claim -> claim.finding().contains("errors ERR"));
    }
}
