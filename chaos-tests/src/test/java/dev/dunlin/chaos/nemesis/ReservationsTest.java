// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.cluster.ClusterSettings;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReservationsTest {
    private final Reservations reservations = new Reservations();

    @Test
    void givenAReservedNode_whenOthersReserve_thenOnlyScopesThatContainItAreRefused() {
        reservations.reserve(Reservations.node(1, "n1"), "pause");

        assertThat(reservations.reserve(Reservations.node(1, "n1"), "kill")).contains("pause");
        assertThat(reservations.reserve(Reservations.shard(1), "restart")).contains("pause");
        assertThat(reservations.reserve(Reservations.ALL_NODES, "kill-all")).contains("pause");
        assertThat(reservations.reserve(Reservations.node(1, "n10"), "kill")).isEmpty();
        assertThat(reservations.reserve(Reservations.shard(10), "restart")).isEmpty();
        assertThat(reservations.reserve(Reservations.clock("n1"), "clock-jump")).isEmpty();
    }

    @Test
    void givenAReservedShard_whenAMemberIsWanted_thenItIsRefusedUntilTheRelease() {
        reservations.reserve(Reservations.shard(0), "remove-node");
        assertThat(reservations.reserve(Reservations.node(0, "n7"), "kill"))
                .contains("remove-node");

        reservations.release(Reservations.shard(0));
        assertThat(reservations.reserve(Reservations.node(0, "n7"), "kill")).isEmpty();
    }

    @Test
    void givenAnOperation_whenOthersStart_thenOnlyTheControlPlaneIsRefused() {
        reservations.reserve(Reservations.operation("a"), "failover");

        assertThat(reservations.reserve(Reservations.ALL_OPERATIONS, "control plane"))
                .contains("failover");
        assertThat(reservations.reserve(Reservations.operation("b"), "migrate-slots")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"yes,always,true", "yes,everysec,false", "no,always,false"})
    void givenDirectives_whenJudged_thenOnlyAnAlwaysSyncedLogIsDurable(
            String log, String sync, boolean durable) {
        var settings = ClusterSettings.standalone(Map.of("appendonly", log, "appendfsync", sync));

        assertThat(settings.syncsAlways()).isEqualTo(durable);
    }

    @ParameterizedTest
    @CsvSource({"up,a,100,true", "up,a,99,false", "down,a,100,false", "up,b,100,false"})
    void givenAReplica_whenComparedWithItsPrimary_thenItIsACopyOnlyInSync(
            String link, String history, long offset, boolean copy) {
        var primary =
                ReplicationState.parse(
                        "# Replication\r\nrole:master\r\nmaster_replid:a\r\nmaster_repl_offset:100\r\n");
        var replica =
                ReplicationState.parse(
                        "role:slave\r\nmaster_link_status:"
                                + link
                                + "\r\nslave_repl_offset:"
                                + offset
                                + "\r\nmaster_replid:"
                                + history);

        assertThat(replica.covers(primary)).isEqualTo(copy);
        assertThat(primary.covers(primary)).as("a second primary").isFalse();
    }
}
