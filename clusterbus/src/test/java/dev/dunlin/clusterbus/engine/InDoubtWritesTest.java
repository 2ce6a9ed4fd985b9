// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine;

import static dev.dunlin.clusterbus.engine.InDoubtWrites.Outcome.COMMITTED;
import static dev.dunlin.clusterbus.engine.InDoubtWrites.Outcome.GIVEN_UP;
import static dev.dunlin.clusterbus.engine.InDoubtWrites.Outcome.IN_DOUBT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.clusterbus.engine.InDoubtWrites.Outcome;
import dev.dunlin.clusterbus.model.CommittedLog;
import dev.dunlin.clusterbus.model.Lineage;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The old primary has committed its history `a` up to 10, and has writes that end at 20 and 30.
class InDoubtWritesTest {
    private static final long TIMEOUT_MS = 5000;

    private final InDoubtWrites writes = new InDoubtWrites(8);
    private long nowMs;

    @BeforeEach
    void loseTerm() {
        writes.endPeriod("a", 30, 10);
    }

    private static List<LogPosition> histories(String... positions) {
        return Stream.of(positions).map(LogPosition::parse).toList();
    }

    private void learn(long committed, String... positions) {
        writes.learn(new CommittedLog(Lineage.of(histories(positions)), committed));
    }

    private List<Outcome> outcomes() {
        return LongStream.of(10, 20, 30).mapToObj(offset -> writes.outcome(0, offset)).toList();
    }

    private void runFor(long ms) {
        for (long endMs = nowMs + ms; nowMs < endMs; ) {
            nowMs += 100;
            writes.tick(TIMEOUT_MS, nowMs);
        }
    }

    @Test
    void givenANewPrimary_whenItCommitsBeyondTheFork_thenOnlyWritesBeforeTheForkAreCommitted() {
        learn(90, "b@90", "a@20");

        assertThat(outcomes()).containsExactly(COMMITTED, COMMITTED, GIVEN_UP);
        assertThat(writes.hasAny()).isFalse();
    }

    @Test
    void givenANewPrimaryThatHasNotCommitted_whenAnotherReplacesIt_thenThatOneDecides() {
        learn(CommitTracker.NOTHING, "b@20", "a@20");
        learn(10, "b@20", "a@20");
        assertThat(outcomes()).containsExactly(COMMITTED, IN_DOUBT, IN_DOUBT);

        learn(30, "c@30", "a@30");

        assertThat(outcomes()).containsOnly(COMMITTED);
    }

    @Test
    void givenANewPrimaryWithAllWrites_whenOneWithFewerReplacesIt_thenTheRestIsGivenUp() {
        learn(10, "b@30", "a@30");

        learn(50, "c@50", "a@10");

        assertThat(outcomes()).containsExactly(COMMITTED, GIVEN_UP, GIVEN_UP);
    }

    @Test
    void givenANewPrimaryOfAnEarlierRelease_whenItCommitsWithoutALineage_thenNothingWaits() {
        learn(90);

        assertThat(outcomes()).containsExactly(COMMITTED, GIVEN_UP, GIVEN_UP);
    }

    @Test
    void givenAPrimaryThatIsOnlyCutOff_whenItCommitsAPart_thenTheRestStaysInDoubt() {
        learn(20, "a@30");

        assertThat(outcomes()).containsExactly(COMMITTED, COMMITTED, IN_DOUBT);
    }

    @Test
    void givenNoNews_whenANodeTimeoutPassesBesidesAFreeze_thenTheWritesAreGivenUp() {
        runFor(TIMEOUT_MS - 200);
        nowMs += 60_000;
        runFor(200);
        assertThat(outcomes()).containsExactly(COMMITTED, IN_DOUBT, IN_DOUBT);

        runFor(100);

        assertThat(outcomes()).containsExactly(COMMITTED, GIVEN_UP, GIVEN_UP);
    }

    @Test
    void givenTwoPeriods_whenTheFirstTimesOut_thenTheSecondKeepsItsOwnTime() {
        runFor(TIMEOUT_MS / 2);
        writes.endPeriod("a", 40, 10);

        runFor(TIMEOUT_MS / 2);

        assertThat(writes.outcome(0, 20)).isEqualTo(GIVEN_UP);
        assertThat(writes.outcome(1, 20)).isEqualTo(IN_DOUBT);
    }

    @Test
    void givenAReplicaThatLaggedOrFullySynced_whenItIsPromoted_thenItKnowsWhereItsPrimaryForked() {
        var ancestry = new Ancestry();
        ancestry.heard(histories("b@25"), Lineage.of(histories("b@25", "a@20")));
        ancestry.heard(histories("b@25"), Lineage.of(histories("x@40", "a@30")));

        assertThat(ancestry.lineage(histories("c@25", "b@25", "a@10")).sharedOffset("a"))
                .isEqualTo(20);
        assertThat(ancestry.lineage(histories("c@25", "b@25")).sharedOffset("a")).isEqualTo(20);
        assertThat(ancestry.lineage(histories("c@15", "b@15")).sharedOffset("a")).isEqualTo(15);
        assertThat(ancestry.lineage(histories("y@25")).sharedOffset("a"))
                .isEqualTo(Lineage.UNRELATED);
    }
}
