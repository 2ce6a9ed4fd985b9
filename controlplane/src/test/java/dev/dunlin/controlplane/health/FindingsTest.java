// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.ClusterNodesParser;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FindingsTest {
    @Test
    void givenAFieldThatBreaksSomeChecks_whenChecked_thenTheOthersReportAndTheValueIsNotQuoted() {
        List<ClusterNode> view =
                ClusterNodesParser.parse(
                        "1".repeat(40)
                                + " 192.0.2.1:6379@16379 myself,master - 0 0 1 connected 0-99");
        var answer =
                new ClusterSnapshot.Report.Answered(
                        view, Map.of("held_slots", "secret", "archive_lag_ms", "99000"), Map.of());
        var snapshot =
                new ClusterSnapshot(
                        new Topology(view), Map.of(new HostPort("192.0.2.1", 6379), answer));

        List<Finding> findings = HealthChecks.run(snapshot, false);

        assertThat(findings)
                .map(Finding::check)
                .contains(
                        Finding.Check.SLOTS_UNCOVERED,
                        Finding.Check.CHECK_FAILED,
                        Finding.Check.ARCHIVE_LAGGING);
        assertThat(findings.toString()).contains("SlotSet.java").doesNotContain("secret");
    }
}
