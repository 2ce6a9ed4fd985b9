// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.cluster.ServerKind;
import dev.dunlin.chaos.history.MadeUpHistory;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Which failed migrations fail a run.
class MigrationJudgingTest {
    private static final String TIMEOUT = "Timed out before streaming completed";
    private static final String UNEXPLAINED = "a migration fails only because of another fault";

    private final MadeUpHistory run = new MadeUpHistory().role("n1", "primary:1").kept("n1", "{a}");

    private List<String> broken() {
        return new HistoryJudge(run.end(), ServerKind.DUNLIN)
                .claims().stream()
                        .filter(claim ->
                                claim.id().equals("migration") && claim.verdict() == Verdict.SAFETY)
                        .map(Claim::promise)
                        .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"migrate-slots", "clusterctl-reshard", "clusterctl-rebalance"})
    void givenNoFaultButMigrations_whenOneFails_thenItIsAViolation(String fault) {
        run.fault(fault, "n1").migrationFailed(0, TIMEOUT);

        assertThat(broken()).containsExactly(UNEXPLAINED);
    }

    @Test
    void givenAFaultShortlyBefore_whenAMigrationFails_thenItIsExcused() {
        run.fault("pause", "n2").pass(5000).migrationFailed(run.nowNs(), TIMEOUT);

        assertThat(broken()).isEmpty();
    }

    @Test
    void givenFaultsLongBeforeAndAfterwards_whenAMigrationFails_thenItIsAViolation() {
        run.fault("pause", "n2")
                .pass(34_000)
                .migrationFailed(run.nowNs(), TIMEOUT)
                .fault("pause", "n2");

        assertThat(broken()).containsExactly(UNEXPLAINED);
    }

    @Test
    void givenAFault_whenATargetFindsAValueDamaged_thenItIsAViolation() {
        run.fault("pause", "n2")
                .migrationFailed(
                        0,
                        "Target node replied with error: -ERR The migrated value has the length 7 instead of 8");

        assertThat(broken()).containsExactly("no target finds a migrated value damaged");
    }
}
