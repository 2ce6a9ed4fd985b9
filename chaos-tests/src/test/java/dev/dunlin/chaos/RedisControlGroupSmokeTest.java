// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Clusters;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunResult;
import dev.dunlin.chaos.run.Verdict;
import dev.dunlin.testkit.SystemTest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// The harness must catch stock Redis losing what it is known to lose; otherwise it would not notice any other loss either.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SystemTest
class RedisControlGroupSmokeTest {
    private static final int RUNS = 3;

    @AutoClose private final Clusters clusters = new Clusters(RUNS);

    @Test
    void givenRedis_whenAPrimaryIsFrozenPastItsFailover_thenItsLateAcknowledgementsAreFoundLost() {
        RunResult result =
                Smoke.run(clusters, Smoke.redis(), Smoke.environment(), "zombie-primary");

        assertThat(result.verdict()).isEqualTo(Verdict.PASS);
        assertThat(result.measures().get(Measure.ZOMBIE_ACKS)).isGreaterThanOrEqualTo(20);
        assertThat(result.measures().get(Measure.LOST_WRITES)).isGreaterThanOrEqualTo(20);
        assertThat(result.measures().get(Measure.STALE_READS)).isGreaterThanOrEqualTo(4);
        assertThat(result.claims())
                .filteredOn(claim -> claim.id().equals("control"))
                .hasSize(2)
                .allMatch(claim -> claim.status() == Claim.Status.CONTROL);
    }

    @Test
    void givenRedis_whenAPrimaryIsCutOffWithItsClient_thenItsAcknowledgementsAreFoundLost() {
        Smoke.assumeEnvironment("netns");

        RunResult result =
                Smoke.run(clusters, Smoke.redis(), "netns", "isolate-primary-with-client");

        assertThat(result.verdict()).isEqualTo(Verdict.PASS);
        assertThat(result.measures().get(Measure.ACK_WINDOW_MS))
                .isGreaterThan(0.75 * Smoke.NODE_TIMEOUT_MS);
        assertThat(result.measures().get(Measure.LOST_WRITES)).isGreaterThan(300);
        assertThat(result.claims())
                .filteredOn(claim -> claim.id().equals("control"))
                .hasSize(2)
                .allMatch(claim -> claim.status() == Claim.Status.CONTROL);
    }
}
