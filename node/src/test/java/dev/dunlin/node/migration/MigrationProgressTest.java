// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// No timeout ends a migration that makes progress.
class MigrationProgressTest {
    @Test
    void givenReplicasThatLackKeys_whenTheySyncOrAdvance_thenTheTargetWaitsUntilTheyStall() {
        var rules = new MigrationTargetRules(60_000, 0);

        assertThat(rules.mayWaitForReplicas(0, false, 50_000)).isTrue();
        assertThat(rules.mayWaitForReplicas(0, true, 100_000)).isTrue();
        assertThat(rules.mayWaitForReplicas(7, false, 200_000)).isTrue();
        assertThat(rules.mayWaitForReplicas(7, false, 210_000)).isFalse();
        assertThat(rules.mayWaitForReplicas(7, true, 4_000_000))
                .as("syncs that never end")
                .isFalse();
    }

    private static MigrationSourceRules catchingUp() {
        var rules = new MigrationSourceRules(false, 60_000, MigrationSourceRules.CLAIM_MS);
        rules.connected();
        rules.answered(0, 1);
        rules.copied();
        return rules;
    }

    @Test
    void givenATargetThatIsNotReady_whenItSaysSo_thenNoClientWaitsAndChangesAreSent() {
        MigrationSourceRules rules = catchingUp();
        assertThat(rules.next(0, 2)).isEqualTo(MigrationSourceRules.Step.PREPARE);

        rules.answered(MigrationSourceRules.NOT_YET, 3);

        assertThat(rules.holds()).isFalse();
        assertThat(rules.next(1, 4)).isEqualTo(MigrationSourceRules.Step.RESEND);
    }

    @Test
    void givenAValueThatIsSentAgain_whenThatTakesAMinute_thenTheMigrationGoesOn() {
        MigrationSourceRules rules = catchingUp();
        rules.longKeyChanged();
        assertThat(rules.next(0, 2)).isEqualTo(MigrationSourceRules.Step.RESEND_LONG);

        rules.progressed(60_000);
        rules.checkProgress(SlotOwner.MYSELF, 0, 61_000);

        assertThat(rules.state().isLast()).isFalse();
    }

    @Test
    void givenNewLongValuesAllTheTime_whenTheHandoverWasPostponedOftenEnough_thenItBegins() {
        MigrationSourceRules rules = catchingUp();
        for (int i = 0; i < MigrationSourceRules.POSTPONEMENTS_MAX; i++) {
            assertThat(rules.next(1, 2)).isEqualTo(MigrationSourceRules.Step.PREPARE);
            assertThat(rules.postponeHandover(1)).isTrue();
            assertThat(rules.next(1, 2)).isEqualTo(MigrationSourceRules.Step.RESEND);
            rules.resent(1);
            rules.answered(0, 2);
            assertThat(rules.holds()).isFalse();
        }
        assertThat(rules.next(1, 2)).isEqualTo(MigrationSourceRules.Step.PREPARE);

        assertThat(rules.postponeHandover(1)).isFalse();

        rules.answered(77, 2);
        assertThat(rules.holds()).isTrue();
    }
}
