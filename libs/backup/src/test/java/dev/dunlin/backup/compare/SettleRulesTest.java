// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

import static dev.dunlin.backup.compare.Fingerprint.blob;
import static dev.dunlin.backup.compare.Reading.None.ABSENT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.compare.NodePosition.Role;
import dev.dunlin.backup.compare.SettleRules.Side;
import dev.dunlin.backup.compare.SettleRules.Verdict;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

/// One key, in virtual time. The clock of the source is that time.
class SettleRulesTest {
    private static final long SETTLE_MS = 5000;
    private static final NodePosition ALONE = new NodePosition(Role.PRIMARY, "other", 0, 0, -1);

    private long nowMs;

    private static Reading value(Object text, long expiresMs) {
        var fingerprint = new Fingerprint(0);
        fingerprint.member(blob(text));
        return fingerprint.finish("set", new Reading.Expiry(expiresMs, true), false);
    }

    private static Reading value(Object text) {
        return value(text, Reading.NEVER);
    }

    private Verdict verdict(LongFunction<Reading> source, LongFunction<Reading> copy) {
        return verdict(false, source, copy, _ -> ALONE);
    }

    /// The source's log grows by a byte in each millisecond.
    private Verdict verdict(
            boolean onlyDunlin,
            LongFunction<Reading> source,
            LongFunction<Reading> copy,
            LongFunction<NodePosition> ofCopy) {
        var rules = new SettleRules(0, SETTLE_MS, 0, onlyDunlin);
        for (int looks = 0; looks < 30; looks++) {
            nowMs = rules.dueMs();
            var position = new NodePosition(Role.PRIMARY, "log", nowMs, nowMs, -1);
            Optional<Verdict> verdict =
                    rules.look(
                            nowMs,
                            nowMs,
                            new Side(position, source.apply(nowMs)),
                            new Side(ofCopy.apply(nowMs), copy.apply(nowMs)));
            if (verdict.isPresent()) {
                return verdict.get();
            }
        }
        throw new AssertionError("there is no verdict");
    }

    @Test
    void givenADifferenceThatStays_whenItHasSettled_thenItIsReported() {
        assertThat(verdict(_ -> value("a"), _ -> value("b", 99_000)))
                .isEqualTo(new Verdict(Outcome.DIFFERENT, Set.of(Aspect.VALUE, Aspect.TTL), ""));
        assertThat(nowMs).isBetween(SETTLE_MS, 2 * SETTLE_MS);
        assertThat(verdict(_ -> value("a"), _ -> ABSENT).aspects()).containsOnly(Aspect.MISSING);
        assertThat(verdict(_ -> ABSENT, _ -> value("a")).aspects()).containsOnly(Aspect.EXTRA);
    }

    @Test
    void givenAWriteThatArrivesLate_whenThatIsWithinTheSettleTime_thenItIsEqual() {
        assertThat(verdict(_ -> value("new"), ms -> value(ms < 4900 ? "old" : "new")).outcome())
                .isEqualTo(Outcome.EQUAL);
    }

    @Test
    void givenACopyThatShowsItsLag_whenTheKeyStaysDifferent_thenOnlyCatchingUpDecides() {
        long skewMs = 600_000;
        for (Role role : new Role[] {Role.REPLICA, Role.DISCONNECTED_REPLICA, Role.STANDBY}) {
            String log = role == Role.STANDBY ? "own" : "log";
            for (long lagMs : new long[] {100, 60_000}) {
                Verdict verdict =
                        verdict(
                                true,
                                _ -> value("new"),
                                _ -> value("old"),
                                ms ->
                                        new NodePosition(
                                                role,
                                                log,
                                                ms - lagMs,
                                                ms + skewMs,
                                                skewMs + lagMs));

                assertThat(verdict.outcome() + " " + verdict.reason())
                        .as("%s", role)
                        .isEqualTo(
                                lagMs == 100 ? "DIFFERENT " : "UNDECIDED " + SettleRules.LAGGING);
            }
        }
    }

    @Test
    void givenACounterThatNeverRests_whenLookedAt_thenItIsEqualOnlyIfAValueIsSeenOnBothSides() {
        assertThat(verdict(SettleRulesTest::value, ms -> value(ms - 1)).reason())
                .isEqualTo(SettleRules.CHANGING);
        assertThat(verdict(ms -> value(ms / 100), ms -> value(ms / 100 - 3)).outcome())
                .isEqualTo(Outcome.EQUAL);
    }

    @Test
    void givenLocksThatFlipAtRandom_whenLookedAt_thenNoneIsDifferent() {
        var random = new Random(1);
        LongFunction<Reading> lock = _ -> random.nextBoolean() ? value("held") : ABSENT;

        for (int key = 0; key < 20_000; key++) {
            assertThat(verdict(lock, lock).outcome()).isEqualTo(Outcome.EQUAL);
        }
    }

    @Test
    void givenAKeyThatExpires_whenOneSideHasRemovedIt_thenItIsEqualUnlessItIsRefreshed() {
        assertThat(verdict(_ -> value("a", 1000), _ -> ABSENT).outcome()).isEqualTo(Outcome.EQUAL);
        assertThat(verdict(ms -> value("a", ms + 1000), _ -> ABSENT).outcome())
                .isEqualTo(Outcome.UNDECIDED);
        assertThat(verdict(_ -> value("a", 1), _ -> value("a")).aspects()).containsOnly(Aspect.TTL);
    }

    @Test
    void givenOtherDeliveryCounts_whenASideIsRedis_thenTheyAreTolerated() {
        assertThat(verdict(false, _ -> delivered(1), _ -> delivered(2), _ -> ALONE).outcome())
                .isEqualTo(Outcome.TOLERATED);
        assertThat(verdict(true, _ -> delivered(1), _ -> delivered(2), _ -> ALONE).outcome())
                .isEqualTo(Outcome.DIFFERENT);
    }

    private static Reading delivered(int times) {
        var fingerprint = new Fingerprint(0);
        fingerprint.deliveries(blob("group"), "1-1", times);
        return fingerprint.finish("stream", new Reading.Expiry(Reading.NEVER, true), false);
    }

    @Test
    void givenAValueThatWasNotRead_whenLookedAt_thenItIsNeverEqualButItsTtlCounts() {
        assertThat(verdict(_ -> unread(90_000), _ -> unread(90_000)))
                .isEqualTo(new Verdict(Outcome.UNDECIDED, Set.of(), "too large"));
        assertThat(verdict(_ -> unread(90_000), _ -> unread(90_001)))
                .isEqualTo(new Verdict(Outcome.DIFFERENT, Set.of(Aspect.TTL), ""));
    }

    private static Reading unread(long expiresMs) {
        var fingerprint = new Fingerprint(0);
        fingerprint.doubt("too large");
        return fingerprint.finish("vectorset", new Reading.Expiry(expiresMs, true), true);
    }
}
