// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.feed.ClusterReport;
import java.util.List;
import org.junit.jupiter.api.Test;

class AcceptanceTest {
    @Test
    void givenStoppedSlots_whenAdvised_thenNoKeyOfTheSourceIsReplaced() {
        assertThat(new PairStatus.Kept("5-9 12", 1, 1).advice())
                .contains(
                        "--only-missing --slots 5-9,12 --seed OTHER;",
                        "stop the writers, then clusterctl standby promote;")
                .doesNotContain("--merge");
    }

    @Test
    void givenAFollowerInTheActiveRegion_whenItAdvises_thenTheStandbyIsTheOtherCluster() {
        assertThat(Acceptance.ofRemote(ClusterReport.of(List.of(), null)).advice("5-9 12", 1))
                .contains(
                        "backup PLACE --seed OTHER",
                        "--slots 5-9,12;",
                        "promote --seed OTHER",
                        "follow --seed OTHER");
    }
}
