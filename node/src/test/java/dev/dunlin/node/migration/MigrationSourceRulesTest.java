// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.migration.MigrationSourceRules.State;
import dev.dunlin.node.migration.MigrationSourceRules.Step;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The rules of the node that slots leave, one transition after the other.
class MigrationSourceRulesTest {
    private static final long SILENCE_MS = 60_000;

    private final MigrationSourceRules rules =
            new MigrationSourceRules(false, SILENCE_MS, MigrationSourceRules.CLAIM_MS);

    private void until(State wanted) {
        rules.connecting(0);
        rules.connected();
        for (int i = 0; rules.state() != wanted; i++) {
            assertThat(i).isLessThan(100);
            if (rules.next(0, 1000) == Step.COPY) {
                rules.copied();
            }
            if (rules.state() != wanted) {
                rules.answered(rules.state() == State.PREPARING ? 77 : 0, 1000);
            }
        }
    }

    @Test
    void givenPassword_whenConnected_thenItComesFirst() {
        var locked = new MigrationSourceRules(true, SILENCE_MS, MigrationSourceRules.CLAIM_MS);
        assertThat(locked.next(0, 0)).isEqualTo(Step.WAIT);
        locked.connected();

        assertThat(locked.next(0, 0)).isEqualTo(Step.AUTHENTICATE);
        locked.refused("-WRONGPASS");

        assertThat(locked.state()).isEqualTo(State.FAILED);
        assertThat(locked.message()).isEqualTo("Failed to AUTH to target node: -WRONGPASS");
    }

    /// The first two are what Valkey 9.1 and Redis 8.2 answer.
    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "-ERR syntax error, true",
                "-ERR unknown subcommand 'SYNCSLOTS'. Try CLUSTER HELP., true",
                "-ERR Target node does not know the source node, false"
            })
    void givenAnotherKindOfServer_whenItRefuses_thenTheMessageNamesTheOtherWay(
            String error, boolean named) {
        rules.connected();

        rules.refused(error);

        assertThat(rules.message())
                .startsWith("Received error during handshake to target: " + error);
        assertThat(rules.message().contains("redis-cli --cluster reshard")).isEqualTo(named);
    }

    @Test
    void givenOldCopiesAtTheTarget_whenEstablished_thenItIsAskedAgainAfterAPause() {
        rules.connected();
        assertThat(rules.next(0, 0)).isEqualTo(Step.ESTABLISH);
        assertThat(rules.next(0, 0)).isEqualTo(Step.WAIT);
        rules.answered(12, 100);
        assertThat(rules.next(0, 101)).isEqualTo(Step.WAIT);
        assertThat(rules.next(0, 200)).isEqualTo(Step.ESTABLISH);
        assertThat(rules.copies()).isFalse();

        rules.answered(0, 200);

        assertThat(rules.next(0, 200)).isEqualTo(Step.COPY);
        assertThat(rules.copies()).isTrue();
    }

    @Test
    void givenManyChanges_whenRoundsDoNotGetShorter_thenClientsWaitNevertheless() {
        until(State.CATCHING_UP);
        rules.answered(0, 1000);
        int rounds = 0;
        while (rules.next(5000, 1000) == Step.RESEND) {
            rules.resent(5000);
            rules.answered(0, 1000);
            rounds++;
        }

        assertThat(rounds).isEqualTo(3);
        assertThat(rules.state()).isEqualTo(State.PREPARING);
        assertThat(rules.holds()).isFalse();
        rules.answered(77, 1000);
        assertThat(rules.holds()).isTrue();
        assertThat(rules.next(5000, 1000)).isEqualTo(Step.RESEND);
        rules.checkProgress(SlotOwner.MYSELF, 2000, 1000 + MigrationSourceRules.REST_MS_MAX + 1);
        assertThat(rules.message()).isEqualTo("Timed out before streaming completed");
        assertThat(rules.epochInDoubt()).isZero();
    }

    @Test
    void givenTakingTarget_whenItRefuses_thenNothingIsInDoubt() {
        until(State.TAKING);
        assertThat(rules.epochInDoubt()).isEqualTo(77);
        assertThat(rules.cancel()).isFalse();

        rules.refused("-ERR no");

        assertThat(rules.state()).isEqualTo(State.FAILED);
        assertThat(rules.epochInDoubt()).isZero();
    }

    @Test
    void givenTakingTarget_whenConnectionIsLost_thenClientsWaitUntilItIsClearWhoServes() {
        until(State.TAKING);
        rules.disconnected();
        long laterMs = 1000 + MigrationSourceRules.CLAIM_MS + 2000;
        // The majority has not confirmed this node since, so it may know the target's claim.
        rules.checkProgress(SlotOwner.MYSELF, 1500, laterMs);
        assertThat(rules.holds()).isTrue();

        rules.checkProgress(SlotOwner.MYSELF, laterMs - 10, laterMs);

        assertThat(rules.state()).isEqualTo(State.FAILED);
        assertThat(rules.epochInDoubt()).isEqualTo(77);
    }

    @Test
    void givenAnyState_whenSlotsGoToTheTarget_thenOnlyTakingIsASuccess() {
        until(State.TAKING);
        rules.checkProgress(SlotOwner.PARTNER, 0, 1001);
        assertThat(rules.state()).isEqualTo(State.SUCCESS);

        var early = new MigrationSourceRules(false, SILENCE_MS, MigrationSourceRules.CLAIM_MS);
        early.checkProgress(SlotOwner.PARTNER, 0, 1);
        assertThat(early.message()).isEqualTo("Slots are no longer owned by myself");
    }

    @Test
    void givenSilentTarget_whenTheLimitHasPassed_thenItFails() {
        rules.connecting(5);
        rules.checkProgress(SlotOwner.MYSELF, 0, SILENCE_MS);
        assertThat(rules.state()).isEqualTo(State.CONNECTING);
        rules.checkProgress(SlotOwner.MYSELF, 0, SILENCE_MS + 6);

        assertThat(rules.message()).isEqualTo("Timed out after too long with no interaction");
    }
}
