// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.backup.standby.PairRules.Side;
import dev.dunlin.backup.standby.SimulatedPair.Bug;
import dev.dunlin.backup.standby.SwitchoverRules.State;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Stops a switchover in each of its states, with failovers, lost replies and late requests on both sides.
/// `-Dswitchover.seeds=N` makes it longer.
class SwitchoverSimulationTest {
    private static final String UNFINISHED = "running it again does not finish it";
    private static final List<State> STOPS =
            List.copyOf(EnumSet.range(State.CONNECT, State.RESUME));
    private static final Set<State> OF_UNDO =
            EnumSet.of(State.FENCE_FIRST, State.FENCE_ALL, State.FIND_OLD, State.RESUME);

    private final Set<State> stoppedIn = EnumSet.noneOf(State.class);
    private boolean stoppedBetweenPromotions;

    private static SimulatedPair pair(long seed, Bug bug) {
        // The first numbers of Random hardly differ for small seeds.
        return new SimulatedPair(new Random(new SplittableRandom(seed).nextLong()), bug);
    }

    private SimulatedSwitchover interrupt(SimulatedPair pair, boolean undo, State stop) {
        SimulatedSwitchover run = new SimulatedSwitchover(pair, undo, stop).awaitEnd();
        pair.runFor(pair.random.nextInt(pair.random.nextBoolean() ? 30 : 300));
        if (run.isStopped()) {
            stoppedIn.add(stop);
            stoppedBetweenPromotions |=
                    pair.at(Side.OWN).stream().map(shard -> shard.role().role()).distinct().count()
                            > 1;
        }
        pair.shake(3);
        return run;
    }

    /// {@return the trace}
    private String simulate(long seed, State stop, Bug bug) {
        SimulatedPair pair = pair(seed * STOPS.size() + STOPS.indexOf(stop), bug);
        pair.beginFaults();
        if (OF_UNDO.contains(stop)) {
            interrupt(pair, false, State.CATCH_UP);
        }
        interrupt(pair, OF_UNDO.contains(stop), stop);
        for (int more = pair.random.nextInt(3); more > 0; more--) {
            interrupt(
                    pair, pair.random.nextBoolean(), STOPS.get(pair.random.nextInt(STOPS.size())));
        }
        finish(pair);
        return pair.trace();
    }

    private static void finish(SimulatedPair pair) {
        pair.heal();
        pair.runFor(SimulatedSwitchover.LATE_MS_MAX + 700);
        if (pair.random.nextBoolean()) {
            boolean promoted =
                    pair.at(Side.OWN).stream().anyMatch(shard -> !shard.role().refusesWrites());
            boolean undone = new SimulatedSwitchover(pair, true, null).awaitEnd().succeeded();
            pair.require(
                    promoted ? !undone : pair.isActive(Side.OTHER), UNFINISHED + ", with --undo");
            pair.runFor(300);
        }
        pair.require(
                new SimulatedSwitchover(pair, false, null).awaitEnd().succeeded()
                        && pair.isActive(Side.OWN),
                UNFINISHED);
    }

    @Test
    void
            givenFaultsOnBothSides_whenStoppedInEachState_thenOneSideWritesNothingIsLostAndARerunFinishes() {
        Seeds.forEachSeed(
                Repetition.of("switchover.seeds", 15, 600),
                seed -> STOPS.forEach(stop -> simulate(seed, stop, Bug.NONE)));

        if (Long.getLong("seed") == null) {
            assertThat(stoppedIn).containsAll(STOPS);
            assertThat(stoppedBetweenPromotions).isTrue();
        }
    }

    @Test
    void givenRunsAtTheSameTime_whenSomeHangOrLoseTheStandby_thenTheSameHolds() {
        Seeds.forEachSeed(
                STOPS.size() * Repetition.of("switchover.seeds", 15, 600),
                seed -> overlap(seed, Bug.NONE));
    }

    private static void overlap(long seed, Bug bug) {
        SimulatedPair pair = pair(seed, bug);
        Random random = pair.random;
        pair.beginFaults();
        List<SimulatedSwitchover> runs = new ArrayList<>();
        for (int count = 2 + random.nextInt(2); count > 0; count--) {
            boolean undo = !runs.isEmpty() && random.nextInt(4) == 0;
            runs.add(new SimulatedSwitchover(pair, undo, STOPS.get(random.nextInt(STOPS.size()))));
            if (random.nextBoolean()) {
                pair.runFor(random.nextInt(1500));
                pair.shake(6);
            }
        }
        pair.runFor(random.nextInt(3000));
        Collections.shuffle(runs, random);
        for (SimulatedSwitchover run : runs) {
            if (random.nextInt(3) == 0) {
                run.cutOff();
            }
            run.resume();
            pair.runFor(random.nextInt(300));
        }
        runs.forEach(SimulatedSwitchover::awaitEnd);
        finish(pair);
    }

    @Test
    void givenAPromotionThatOnlyAnOfflineNodeHas_whenUndone_thenItsElectionMakesNoSecondWriter() {
        Seeds.forEachSeed(
                10,
                seed -> {
                    SimulatedPair pair = pair(seed, Bug.NONE);
                    SimulatedShard decider = pair.at(Side.OWN).getFirst();
                    new SimulatedSwitchover(pair, false, State.PROMOTE_FIRST).awaitEnd();
                    pair.runUntil(() -> !decider.role().refusesWrites());
                    decider.replicaOnline(false);
                    pair.failOver(decider);

                    boolean undone =
                            new SimulatedSwitchover(pair, true, null).awaitEnd().succeeded();
                    pair.failOver(decider);

                    assertThat(undone).isEqualTo(decider.lossless);
                    finish(pair);
                });
    }

    @Test
    void
            givenAnUndoThatAFailoverHasLost_whenAFollowersRequestComesLate_thenNoPromotionIsReverted() {
        Seeds.forEachSeed(
                10,
                seed -> {
                    SimulatedPair pair = pair(seed, Bug.NONE);
                    SimulatedShard decider = pair.at(Side.OWN).getFirst();
                    SimulatedSwitchover first =
                            new SimulatedSwitchover(pair, false, State.CATCH_UP).awaitEnd();
                    new SimulatedSwitchover(pair, true, State.FENCE_FIRST).awaitEnd();
                    decider.replicaOnline(false);
                    List<Runnable> late = pair.delayFollowers(700);
                    pair.failOver(decider);
                    pair.heal();
                    first.resume();
                    first.awaitEnd();
                    new SimulatedSwitchover(pair, false, State.PROMOTE_FIRST).awaitEnd();

                    late.forEach(Runnable::run);

                    finish(pair);
                });
    }

    @Test
    void givenAStandbyThatFailsDuringTheCatchUp_whenItCannotBeFenced_thenTheOldClusterResumes() {
        SimulatedPair pair = pair(1, Bug.NONE);
        SimulatedSwitchover run = new SimulatedSwitchover(pair, false, State.CATCH_UP).awaitEnd();

        pair.at(Side.OWN).forEach(SimulatedShard::failOver);
        run.resume();

        assertThat(run.awaitEnd().state()).isEqualTo(State.UNDONE);
        assertThat(run.succeeded()).isFalse();
        assertThat(pair.isActive(Side.OTHER)).isTrue();
    }

    @Test
    void givenNoFault_whenSwitchedOver_thenTheNextGenerationBegins() {
        SimulatedPair pair = pair(1, Bug.NONE);

        assertThat(new SimulatedSwitchover(pair, false, null).awaitEnd().state())
                .isEqualTo(State.SWITCHED);

        assertThat(pair.at(Side.OWN))
                .extracting(SimulatedShard::role)
                .containsOnly(Pairing.parse("p,active,2,false"));
        assertThat(new SimulatedSwitchover(pair, false, null).awaitEnd().state())
                .isEqualTo(State.NOTHING_TO_DO);
    }

    @Test
    void givenRunsThatShareAClaim_whenTheyOverlap_thenBothSidesWrite() {
        assertThatThrownBy(() ->
                        LongStream.range(1, 10_000)
                                .forEach(seed -> overlap(seed, Bug.SHARED_CLAIM)))
                .hasMessageContaining(SimulatedPair.BOTH_WRITABLE);
    }

    @Test
    void givenOneSeed_whenRunTwice_thenTheTracesAreEqual() {
        assertThat(simulate(1, State.PROMOTE_ALL, Bug.NONE))
                .isEqualTo(simulate(1, State.PROMOTE_ALL, Bug.NONE));
    }

    /// @param firstSeed one that has found the bug, which saves the search as long as the rules stay the same
    @ParameterizedTest
    @CsvSource({
        "NO_CATCH_UP, REVERSE, 12",
        "DEMOTION_NOT_REPLICATED, PROMOTE_ALL, 46",
        "LAST_WRITES_NOT_REPLICATED, PROMOTE_ALL, 1015",
        "DECISION_NOT_REPLICATED, PROMOTE_ALL, 1550",
        "OFFLINE_REPLICA_IGNORED, REVERSE, 221",
        "UNDO_WITHOUT_FENCE, PROMOTE_FIRST, 98",
        "FOLLOWER_TRUSTS_PROMOTION, PROMOTE_FIRST, 609"
    })
    void givenAPlantedBug_whenSimulated_thenItIsFound(Bug bug, State stop, long firstSeed) {
        assertThatThrownBy(
                        () -> {
                            for (long seed = firstSeed; seed <= 10_000; seed++) {
                                simulate(seed, stop, bug);
                            }
                        })
                .isInstanceOf(AssertionError.class)
                .message()
                .containsAnyOf(
                        SimulatedPair.BOTH_WRITABLE,
                        SimulatedPair.LOST_WRITE,
                        SimulatedPair.COPIED_AGAIN,
                        UNFINISHED);
    }
}
