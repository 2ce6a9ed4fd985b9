// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PortRulesTest {
    private static final HostPort BALANCER = new HostPort("balancer", 6379);

    /// A primary port of 1.3.0.
    private static final String UNNAMED =
            "cluster_enabled:0 primary_port_clients:1 run_id:a master_replid:log"
                    + " listener0:name=tcp,bind=*,port=7000 listener2:name=tls,bind=*,port=7443"
                    + " slave0:ip=10.0.0.2,port=10001,state=online";

    private static Map<String, String> info(String fields) {
        return Info.parse(fields.replace(" ", "\r\n"));
    }

    private static PortRules.Result follow(
            String fields, boolean tls, Map<String, String> servers) {
        assertThat(PortRules.hidesCluster(info(fields))).isTrue();
        return PortRules.follow(
                BALANCER,
                info(fields),
                tls,
                address -> info(servers.getOrDefault(address.toString(), "")));
    }

    private static PortRules.Result found(String host, int port) {
        return new PortRules.Found(new HostPort(host, port));
    }

    @Test
    void givenAStandaloneServerOrASentinelOfRedis_whenItIsAsked_thenItHidesNoCluster() {
        assertThat(
                        PortRules.hidesCluster(
                                info("cluster_enabled:0 primary_port_clients:0 dunlin_version:1")))
                .isFalse();
        assertThat(PortRules.hidesCluster(info("cluster_enabled:1 primary_port_clients:2")))
                .isFalse();
        assertThat(PortRules.hidesCluster(info("redis_mode:sentinel"))).isFalse();
    }

    @Test
    void
            givenAnotherServerAtTheNodesOwnAddress_whenThePortIsFollowed_thenOnlyTheExternalOneCounts() {
        String port = UNNAMED + " node_client_addresses:own:7000,external:7001";
        String other = "cluster_enabled:1 run_id:z master_replid:other";

        assertThat(
                        follow(
                                port,
                                false,
                                Map.of(
                                        "own:7000",
                                        other,
                                        "external:7001",
                                        "cluster_enabled:1 run_id:a")))
                .isEqualTo(found("external", 7001));
        assertThat(follow(port, false, Map.of("own:7000", other)))
                .isEqualTo(
                        new PortRules.OutOfReach(
                                List.of(
                                        new HostPort("own", 7000),
                                        new HostPort("external", 7001))));
    }

    @Test
    void givenANodeThatNamesNoAddress_whenItsPortsAreFollowed_thenAReplicaLeadsToTheCluster() {
        String replica = "cluster_enabled:1 run_id:b master_replid:log";
        var servers =
                Map.of(
                        "10.0.0.2:7000",
                        replica,
                        "10.0.0.2:7443",
                        replica,
                        "10.0.0.1:8000",
                        UNNAMED);
        String sentinel =
                "redis_mode:sentinel dunlin_version:1.3.0 master0:name=m,status=ok,address=10.0.0.1:8000,slaves=1";

        assertThat(follow(UNNAMED, false, servers)).isEqualTo(found("10.0.0.2", 7000));
        assertThat(follow(UNNAMED, true, servers)).isEqualTo(found("10.0.0.2", 7443));
        assertThat(follow(sentinel, false, servers)).isEqualTo(found("10.0.0.2", 7000));
    }

    @Test
    void
            givenOneOfSeveralShardsOrNoId_whenOnlyThePortIsReached_thenItDoesNotStandInForTheCluster() {
        String id = " cluster_id:" + "a".repeat(40);

        assertThat(PortRules.showsWholeCluster(info("cluster_unsharded:1" + id))).isTrue();
        assertThat(PortRules.showsWholeCluster(info("cluster_unsharded:0" + id))).isFalse();
        assertThat(PortRules.showsWholeCluster(info(UNNAMED))).isFalse();
    }
}
