// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.run.FollowerState;
import dev.dunlin.base.service.ServiceReport.Service;
import dev.dunlin.base.service.ServiceReport.State;
import java.util.List;
import org.junit.jupiter.api.Test;

class SystemdWatchdogTest {
    private static String message(State state, boolean live) {
        var health = new FollowerState(state, "refused", List.of(), 0, 0, live);
        return SystemdWatchdog.message(new FollowerPages(Service.ARCHIVE, () -> health, List.of()));
    }

    @Test
    void givenAFollower_whenItStalls_thenSystemdRestartsItOnlyIfItHangs() {
        assertThat(message(State.WORKING, true)).isEqualTo("STATUS=Ready\nWATCHDOG=1\n");
        assertThat(message(State.STALLED, true))
                .isEqualTo("STATUS=Not ready: refused\nWATCHDOG=1\n");
        assertThat(message(State.STALLED, false)).doesNotContain("WATCHDOG");
    }
}
