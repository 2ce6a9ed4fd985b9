// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.load.TrafficMeter.Counters;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.v1.Client;
import dev.dunlin.controlplane.v1.ClusterStatus;
import dev.dunlin.controlplane.v1.MetricSample;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConsoleDataTest {
    private static ClusterNode primary(String name, int first, int last) {
        return new ClusterNode(
                new NodeId(name.repeat(40)),
                new HostPort(name, 1),
                null,
                2,
                NodeFlags.of(NodeFlags.MYSELF | NodeFlags.PRIMARY),
                null,
                1,
                true,
                SlotSet.of(new SlotRange(first, last)),
                List.of());
    }

    @Test
    void givenASilentPrimary_whenSampled_thenItsShardIsUnknownAndTheOtherHasItsRates() {
        ClusterNode answering = primary("b", 100, 16383);
        var address = new HostPort("b", 1);
        var answer =
                new ClusterSnapshot.Report.Answered(
                        List.of(answering),
                        Map.of("used_memory", "900", "connected_clients", "7"),
                        Map.of());
        var snapshot =
                new ClusterSnapshot(
                        new Topology(List.of(primary("a", 0, 99), answering)),
                        Map.of(address, answer));
        var counted = Map.of(address, new Counters(400, 1, 8, 30, 10, Map.of()));

        MetricSample sample =
                new MetricSamples(snapshot, ClusterStatus.getDefaultInstance(), counted, 4).at(5);

        assertThat(sample.getUnknownShards()).isEqualTo(1);
        assertThat(sample.getShardsCount()).isEqualTo(1);
        assertThat(sample.getShards(0).getFirstSlot()).isEqualTo(100);
        assertThat(sample.getShards(0).getMetrics())
                .isEqualTo(
                        MetricSample.newBuilder()
                                .setCommandsPerSecond(100)
                                .setErrorsPerSecond(0.3)
                                .setEvictionsPerSecond(2)
                                .setHitRate(0.75)
                                .setUsedMemoryBytes(900)
                                .setClients(7)
                                .build());
    }

    @Test
    void givenManyClients_whenListed_thenTheLargestComeFirstAndAllAreCounted() {
        String reply =
                "id=1 addr=a:1 name= tot-mem=10 cmd=get\n".repeat(600)
                        + "id=2 addr=b:2 name=x=y age=9 idle=3 flags=b tot-mem=99 cmd=blpop user=app lib-name=jedis lib-ver=5\n";

        var listed = NodeClients.parse(reply);

        assertThat(listed.getCount()).isEqualTo(601);
        assertThat(listed.getClientsCount()).isEqualTo(500);
        assertThat(listed.getClients(0))
                .isEqualTo(
                        Client.newBuilder()
                                .setAddress("b:2")
                                .setName("x=y")
                                .setAgeSeconds(9)
                                .setIdleSeconds(3)
                                .setFlags("b")
                                .setMemoryBytes(99)
                                .setCommand("blpop")
                                .setUser("app")
                                .setLibrary("jedis 5")
                                .build());
    }
}
