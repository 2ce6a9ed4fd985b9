// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.feed.PartnerAnswer;
import dev.dunlin.node.replication.sync.LinkState;
import org.junit.jupiter.api.Test;

class PartnerWaitTest {
    private final NodeHealth health = new NodeHealth(() -> 0, () -> false);

    private boolean isActive(PartnerAnswer answer, long steadyMs) {
        health.observePartner(answer, false, steadyMs);
        return health.active().isOk();
    }

    @Test
    void givenNoFollower_whenANodeHasBeenReadyForLong_thenOnlyAPartnerWithDataStopsIt() {
        long waitMs = NodeHealth.PARTNER_WAIT_MS;
        assertThat(isActive(PartnerAnswer.NOT_ASKED, 0)).isFalse();
        health.observe(new Readiness.Facts(false, false, false, null, LinkState.NONE, false));

        assertThat(isActive(PartnerAnswer.NOT_ASKED, waitMs)).isFalse();
        assertThat(health.ready().isOk()).isTrue();
        assertThat(isActive(PartnerAnswer.NOT_ASKED, 2 * waitMs)).isTrue();
        health.observePartner(PartnerAnswer.NOT_ASKED, true, 3 * waitMs);
        assertThat(health.active().isOk()).as("with standby-require-role").isFalse();
        assertThat(isActive(PartnerAnswer.HAS_DATA, 9 * waitMs)).isFalse();
        assertThat(isActive(PartnerAnswer.UNREACHED, 9 * waitMs)).isTrue();
    }
}
