// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ViewRefreshTest {
    @Test
    void givenAQuietCluster_whenTimePasses_thenMostViewsNeedNotWakeTheDataLoop() {
        var harness = EngineHarness.primary();
        harness.runFor(10_000);
        harness.clear();

        harness.runFor(10_000);

        assertThat(harness.all(Effect.PublishView.class))
                .filteredOn(Effect.PublishView::onlyTimes)
                .hasSizeGreaterThan(50);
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
