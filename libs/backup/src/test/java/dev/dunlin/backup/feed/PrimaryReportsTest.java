// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.ClusterRole;
import dev.dunlin.base.feed.FeedReport;
import dev.dunlin.base.feed.FeedState;
import dev.dunlin.base.feed.StandbyPosition;
import java.util.List;
import org.junit.jupiter.api.Test;

class PrimaryReportsTest {
    @Test
    void givenAClusterThatIsNotWhole_whenAskedWhy_thenOnlyAnAnswerBlamesTheSlots() {
        var shape = new FeedReport.Shape(false, 1, true, false, 0, 0, false);
        var feed =
                new FeedReport(
                        FeedState.OFF,
                        StandbyPosition.NONE,
                        true,
                        SlotSet.of(5),
                        true,
                        0,
                        0,
                        0,
                        1,
                        shape,
                        new FeedReport.Member("", false, false, true, ClusterRole.NONE));
        var primary = new NodeReport(new HostPort("127.0.0.1", 7001), feed, 0);

        assertThat(PrimaryReports.of(List.of(), null).notWhole())
                .hasMessage("no primary has answered yet");
        assertThat(PrimaryReports.of(List.of(), Servers.unsettled("refused")).notWhole())
                .hasMessage("refused");
        assertThat(PrimaryReports.of(List.of(primary), null).notWhole())
                .hasMessage("some slots have no primary that serves them");
    }
}
