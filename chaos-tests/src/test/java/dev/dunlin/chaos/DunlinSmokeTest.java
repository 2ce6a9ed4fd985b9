// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Clusters;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunResult;
import dev.dunlin.chaos.run.Verdict;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.SystemTest;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// The runs that stock Redis fails, with Dunlin's node. The build sets its launcher in the property `dunlin.node`.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SystemTest
class DunlinSmokeTest {
    private static final int RUNS = 3;

    @AutoClose private final Clusters clusters = new Clusters(RUNS);

    @Test
    void givenDunlin_whenAPrimaryIsFrozenPastItsFailover_thenItAcknowledgesNothingLate() {
        RunResult result =
                Smoke.run(clusters, Smoke.dunlin(), Smoke.environment(), "zombie-primary");

        assertThat(brokenOrWorse(result)).isEmpty();
        assertThat(result.verdict()).isEqualTo(Verdict.PASS);
        assertThat(result.measures().get(Measure.ZOMBIE_ACKS)).isZero();
        assertThat(result.measures().get(Measure.STALE_READS)).isZero();
    }

    @Test
    void givenDunlin_whenAPrimaryIsCutOffWithItsClient_thenItStopsWithinTheNodeTimeout() {
        Smoke.assumeEnvironment("netns");

        RunResult result =
                Smoke.run(clusters, Smoke.dunlin(), "netns", "isolate-primary-with-client");

        assertThat(brokenOrWorse(result)).isEmpty();
        assertThat(result.verdict()).isEqualTo(Verdict.PASS);
        assertThat(result.measures().get(Measure.ACK_WINDOW_MS))
                .isLessThanOrEqualTo(Smoke.NODE_TIMEOUT_MS);
    }

    @Test
    @Tag(Repetition.TAG)
    void givenDunlin_whenAPrimaryIsKilled_thenItsReplicaTakesOver() {
        RunResult result = Smoke.run(clusters, Smoke.dunlin(), Smoke.environment(), "kill-primary");

        assertThat(brokenOrWorse(result)).isEmpty();
        assertThat(result.verdict()).isEqualTo(Verdict.PASS);
    }

    private static List<Claim> brokenOrWorse(RunResult result) {
        return result.claims().stream()
                .filter(claim -> claim.status() != Claim.Status.HELD)
                .toList();
    }
}
