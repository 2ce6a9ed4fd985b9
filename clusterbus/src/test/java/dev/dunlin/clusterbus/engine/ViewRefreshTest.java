// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ViewRefreshTest {
    @Test
    void givenAQuietCluster_whenTimePasses_thenNoViewWakesTheDataLoop() {
        var harness = EngineHarness.primary();
        harness.runFor(10_000);
        harness.clear();

        harness.runFor(10_000);

        assertThat(harness.all(Effect.PublishView.class))
                .allMatch(Effect.PublishView::onlyTimes)
                .hasSizeGreaterThan(50);
    }

    @Test
    void givenALapsedLease_whenItIsHeldAgain_thenTheViewWakesTheDataLoop() {
        var harness = EngineHarness.primary();
        harness.peer(2).silent = true;
        harness.peer(3).silent = true;
        harness.runFor(500);
        assertThat(harness.holdsLease()).isFalse();
        harness.clear();

        harness.wake(2);
        harness.wake(3);
        harness.runFor(500);

        assertThat(harness.all(Effect.PublishView.class))
                .filteredOn(shown -> shown.view().lease().validAt(shown.view().asOfMs()))
                .first()
                .matches(shown -> !shown.onlyTimes());
    }

    @Test
    void givenTimesThatAreDue_whenANodeFails_thenTheViewWakesTheDataLoop() {
        var harness = EngineHarness.primary();
        harness.clear();
        harness.nowMs += 100;

        harness.hearsOfFailure(2);

        assertThat(harness.all(Effect.PublishView.class))
                .isNotEmpty()
                .noneMatch(Effect.PublishView::onlyTimes);
    }
}
