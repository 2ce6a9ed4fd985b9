// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.migration.MigrationSourceRules.State;
import dev.dunlin.node.migration.MigrationSourceRules.Step;
import dev.dunlin.testkit.Seeds;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Both ends of a move in virtual time, with slow networks, lost connections and old copies.
///
/// What must hold: from the moment in which the target claims the slots, the source serves nobody until it knows that.
class SlotMigrationSimulationTest {
    private static final int SEEDS = 1000;
    private static final long NEVER = Long.MAX_VALUE;
    private static final long END_MS = 200_000;

    @Test
    void givenAnyDelaysAndLosses_whenSlotsMove_thenNeverDoBothServe() {
        int[] moved = {0};
        Seeds.forEach(SEEDS, random -> moved[0] += new World(random).run() ? 1 : 0);

        assertThat(moved[0]).isBetween(SEEDS / 10, SEEDS * 9 / 10);
    }

    private static final class World {
        private final Random random;
        private final MigrationSourceRules source =
                new MigrationSourceRules(false, 5000, MigrationSourceRules.CLAIM_MS);
        private final MigrationTargetRules target = new MigrationTargetRules(5000, 0);
        private final int delayMsMax;
        private final long linkLostMs;
        private final long newsMs;
        private int copiesLeft;
        private int changed;

        private Step request = Step.WAIT;
        private long requestArrivesMs = NEVER;
        private long answer;
        private boolean refused;
        private long answerArrivesMs = NEVER;
        private long claimedMs = NEVER;

        World(Random random) {
            this.random = random;
            delayMsMax = 1 + random.nextInt(random.nextInt(4) == 0 ? 3000 : 50);
            linkLostMs = random.nextBoolean() ? NEVER : random.nextInt(60 * delayMsMax);
            newsMs = random.nextInt(450);
            copiesLeft = random.nextInt(10);
        }

        boolean run() {
            source.connecting(0);
            source.connected();
            boolean ended = false;
            for (long nowMs = 1; !ended; nowMs++) {
                step(nowMs);
                boolean knows = claimedMs != NEVER && nowMs >= claimedMs + newsMs;
                boolean serves = !source.holds() && source.state() != State.SUCCESS;
                if (nowMs > END_MS || (serves && claimedMs <= nowMs && !knows)) {
                    throw new AssertionError("at " + nowMs + " in " + source.state());
                }
                ended = source.state().isLast() && requestArrivesMs == NEVER;
            }
            assertThat(source.state() == State.SUCCESS).isEqualTo(claimedMs != NEVER);
            return claimedMs != NEVER;
        }

        private void step(long nowMs) {
            if (nowMs == linkLostMs) {
                requestArrivesMs = request == Step.TAKE ? requestArrivesMs : NEVER;
                answerArrivesMs = NEVER;
                source.disconnected();
            }
            if (nowMs == requestArrivesMs) {
                requestArrivesMs = NEVER;
                arrive(nowMs);
                answerArrivesMs = nowMs >= linkLostMs ? NEVER : nowMs + delay();
            }
            if (nowMs == answerArrivesMs) {
                answerArrivesMs = NEVER;
                if (refused) {
                    source.refused("-ERR");
                } else {
                    source.answered(answer, nowMs);
                }
            }
            boolean knows = claimedMs != NEVER && nowMs >= claimedMs + newsMs;
            source.checkProgress(knows ? SlotOwner.PARTNER : SlotOwner.MYSELF, nowMs - 20, nowMs);
            if (!source.holds() && source.copies()) {
                changed += random.nextInt(20) == 0 ? random.nextInt(300) : 0;
            }
            Step next = source.next(changed, nowMs);
            if (next != Step.WAIT) {
                send(next, nowMs);
            }
        }

        private void send(Step next, long nowMs) {
            request = next;
            requestArrivesMs = nowMs >= linkLostMs ? NEVER : nowMs + delay();
            if (next == Step.COPY && random.nextInt(5) == 0) {
                source.copied();
            } else if (next == Step.RESEND) {
                int keys = Math.min(changed, 1 + random.nextInt(400));
                changed -= keys;
                source.resent(keys);
            }
        }

        private void arrive(long nowMs) {
            answer = 0;
            switch (request) {
                case ESTABLISH -> {
                    copiesLeft = Math.max(0, copiesLeft - random.nextInt(5));
                    target.asked(copiesLeft);
                    answer = copiesLeft;
                }
                case PREPARE -> {
                    target.prepared(9, nowMs);
                    answer = 9;
                }
                case TAKE -> {
                    refused = !target.mayTake(nowMs);
                    if (!refused) {
                        target.taken();
                        claimedMs = nowMs;
                    }
                }
                case WAIT, AUTHENTICATE, COPY, RESEND, RESEND_LONG -> {}
            }
        }

        private int delay() {
            return 1 + random.nextInt(delayMsMax);
        }
    }
}
