// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.History;
import dev.dunlin.chaos.history.MadeUpHistory;
import org.junit.jupiter.api.Test;

class MonotonicEpochTest {
    @Test
    void givenAFailover_whenEpochsGrow_thenItIsValid() {
        assertThat(MonotonicEpoch.check(MadeUpHistory.ofCluster().failover().end())).isEmpty();
    }

    @Test
    void givenANodeForgetsItsEpoch_whenChecked_thenItIsNamed() {
        History history =
                MadeUpHistory.ofCluster()
                        .fault("kill-node", "n1")
                        .role("n1", Event.SILENT)
                        .role("n1", "replica:0")
                        .end();

        assertThat(MonotonicEpoch.check(history))
                .singleElement()
                .asString()
                .contains("n1 goes from primary:1 back to replica:0");
    }

    @Test
    void
            givenAFaultEmptiesTheDirectoryOfANode_whenItsEpochStartsAtZero_thenOnlyThatNodeIsExcused() {
        History history =
                MadeUpHistory.ofCluster()
                        .fault("restart-empty-dir", "n1")
                        .role("n1", "empty:0")
                        .role("n2", "primary:1")
                        .end();

        assertThat(MonotonicEpoch.check(history)).singleElement().asString().contains("n2 goes");
    }

    @Test
    void givenANodeWithoutSlots_whenItJoinsAShardWithALowerEpoch_thenNothingHasGoneBack() {
        History history =
                MadeUpHistory.ofCluster().role("n9", "empty:9").role("n9", "replica:5").end();

        assertThat(MonotonicEpoch.check(history)).isEmpty();
    }

    @Test
    void givenAnotherRoleInBetween_whenEitherSeriesGoesBack_thenThatIsFound() {
        History history =
                MadeUpHistory.ofCluster()
                        .role("n8", "primary:7")
                        .role("n8", "empty:7")
                        .role("n8", "replica:6")
                        .role("n9", "empty:9")
                        .role("n9", "replica:5")
                        .role("n9", "primary:8")
                        .end();

        assertThat(MonotonicEpoch.check(history))
                .map(Object::toString)
                .satisfiesExactly(
                        first ->
                                assertThat(first)
                                        .contains("n8 goes from primary:7 back to replica:6"),
                        second ->
                                assertThat(second)
                                        .contains("n9 goes from empty:9 back to primary:8"));
    }

    @Test
    void givenTwoPrimariesEndInOneEpoch_whenChecked_thenBothAreNamed() {
        History history =
                MadeUpHistory.ofCluster().role("n4", "primary:7").role("n1", "primary:7").end();

        assertThat(MonotonicEpoch.check(history))
                .singleElement()
                .asString()
                .contains("n1", "n4", "epoch 7");
    }
}
