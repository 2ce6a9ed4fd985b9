// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.health.HealthChecks;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.topology.Place;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Three shards with a replica each, on the ports 7001 to 7006.
class LastPlaceTest {
    @TempDir Path temp;
    private final FakeCluster cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();

    /// Each call starts the control plane again.
    private ClusterSnapshot snapshot() throws Exception {
        try (var harness = new Harness(temp, cluster)) {
            return harness.changes.snapshot();
        }
    }

    @Test
    void givenAReplacedPrimary_whenTheControlPlaneRestarts_thenItKeepsItsZoneMachineAndShard()
            throws Exception {
        cluster.nodes
                .values()
                .forEach(node ->
                        node.location = "z" + node.address.port() % 2 + "/m" + node.address.port());
        FakeCluster.Node dead = cluster.at(7001);
        var _ = snapshot();
        dead.up = false;
        cluster.failOver(dead);
        cluster.gossip();

        ClusterSnapshot after = snapshot();

        ClusterNode node = after.topology().node(dead.id).orElseThrow();
        assertThat(after.placeOf(node)).isEqualTo(new Place("z1", "m7001"));
        assertThat(after.lastShardOf(node)).isPresent().isEqualTo(after.topology().ownerOf(0));
        assertThat(HealthChecks.run(after, false))
                .filteredOn(finding -> finding.check() == Finding.Check.NODE_UNREACHABLE)
                .singleElement()
                .satisfies(finding ->
                        assertThat(finding.evidence())
                                .endsWith("; it last ran on machine m7001 in zone z1"));
    }

    @Test
    void givenADamagedFile_whenTheControlPlaneStarts_thenItLearnsThePlacesAgain() throws Exception {
        Files.writeString(temp.resolve("places"), "[{\"id\":");

        assertThat(snapshot().lastPlaces()).hasSize(6);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void givenAReinstalledServer_whenChecked_thenTheAdviceReplacesItsMember(boolean addressIsKnown)
            throws Exception {
        FakeCluster.Node old = cluster.at(7004);
        if (addressIsKnown) {
            var _ = snapshot();
        }
        cluster.loseVolume(old);
        old.noAddress = true;

        try (var harness = new Harness(temp, cluster)) {
            assertThat(Diagnosis.of(harness.changes).findings().list())
                    .filteredOn(finding -> finding.severity() != Finding.Severity.INFO)
                    .map(finding -> finding.remedy().line())
                    .containsOnly(
                            "clusterctl replace-node "
                                    + old.id
                                    + " "
                                    + (addressIsKnown ? old.address : "HOST:PORT"));
            String name = addressIsKnown ? old.address.toString() : old.id.value();
            harness.complete(new Maintenance(harness.changes).replace(name, old.address, 0));
        }

        assertThat(HealthChecks.run(snapshot(), false)).isEmpty();
    }
}
