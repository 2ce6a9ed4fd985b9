// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.feed.PrimaryReports;
import java.util.List;
import org.junit.jupiter.api.Test;

class AcceptanceTest {
    @Test
    void givenStoppedSlots_whenAdvised_thenNoKeyOfTheSourceIsReplaced() {
        assertThat(new PairStatus.Kept("5-9 12", 1, 1).advice(true).text())
                .containsSubsequence(
                        "clusterctl backup standby-19700101T000000.001Z\n",
                        "is then only in the backup",
                        "restore standby-19700101T000000.001Z --seed OTHER --only-missing --slots 5-9,12\n",
                        "stop the writers",
                        "clusterctl standby promote")
                .doesNotContain("--merge");
    }

    @Test
    void givenAFollowerInTheActiveRegion_whenItAdvises_thenTheStandbyIsTheOtherCluster() {
        assertThat(
                        Acceptance.ofRemote(PrimaryReports.of(List.of(), null))
                                .advice("5-9 12", 1)
                                .text())
                .contains(
                        "backup standby-19700101T000000.001Z --seed OTHER",
                        "--slots 5-9,12;",
                        "promote --seed OTHER",
                        "follow --seed OTHER");
    }
}
