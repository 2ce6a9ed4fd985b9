// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import java.util.List;
import org.junit.jupiter.api.Test;

/// One shard, and access from outside Kubernetes.
class ChartPortsTest {
    private static final String NAME = "orders-db-dunlin";

    private static HelmTemplate oneShard(int replicas) {
        return Chart.helm("default.yaml")
                .set("cluster.shards", 1)
                .set("cluster.replicas", replicas);
    }

    private static String arguments(Chart chart, int shard) {
        return String.join(" ", Chart.container(chart.shards().get(shard)).getArgs());
    }

    private static ServicePort port(Chart chart, String suffix) {
        return chart.named(Service.class, NAME + suffix).getSpec().getPorts().getFirst();
    }

    @Test
    void givenOneShard_whenRendered_thenAllVoteAndTheServiceLeadsToThePrimary() {
        Chart chart = oneShard(2).set("networkPolicy.enabled", true).render();

        assertThat(arguments(chart, 0))
                .contains(
                        "--primary-port 6380 --replica-port 6382 --sentinel-port 26379 --standalone-port 6383 --cluster-voters all");
        assertThat(port(chart, "").getTargetPort().getStrVal()).isEqualTo("primary");
        assertThat(port(chart, "-replicas").getTargetPort().getStrVal()).isEqualTo("replica");
        assertThat(port(chart, "-sentinel").getPort()).isEqualTo(26379);
        assertThat(chart.named(Service.class, NAME + "-shard-0-2").getSpec().getPorts())
                .extracting(ServicePort::getPort)
                .contains(6380, 6382, 26379);
        assertThat(oneShard(2).notes())
                .contains("redis://" + NAME + ".shop.svc.cluster.local:6379", "name mymaster");
        assertThat(oneShard(2).set("tls.enabled", true).set("tls.existingSecret", "tls").call())
                .contains("--tls-primary-port", "--tls-replica-port", "--tls-sentinel-port")
                .doesNotContain("--primary-port");
    }

    @Test
    void givenAStandalonePort_whenRendered_thenOnlyThePodsOwnServicesHaveIt() {
        HelmTemplate helm =
                oneShard(2).set("sentinel.standalonePort", 6383).set("networkPolicy.enabled", true);
        Chart chart = helm.render();

        assertThat(arguments(chart, 0)).contains("--standalone-port 6383");
        assertThat(chart.all(Service.class))
                .filteredOn(service ->
                        service.getSpec().getPorts().stream()
                                .anyMatch(port -> port.getPort() == 6383))
                .extracting(service -> service.getMetadata().getName())
                .containsExactlyInAnyOrder(
                        NAME + "-shard-0-0", NAME + "-shard-0-1", NAME + "-shard-0-2");
        assertThat(
                        chart.named(NetworkPolicy.class, NAME + "-nodes")
                                .getSpec()
                                .getIngress()
                                .get(1)
                                .getPorts())
                .anyMatch(port -> "standalone".equals(port.getPort().getStrVal()));
        assertThat(oneShard(2).set("sentinel.standalonePort", 0).call())
                .doesNotContain("standalone");
        assertThatThrownBy(helm.set("sentinel.standalonePort", 6380)::call)
                .hasMessageContaining("has another use");
    }

    @Test
    void givenIstiosAmbientMode_whenRendered_thenAdmittedPeersReachItsTunnel() {
        HelmTemplate helm =
                Chart.helm("production.yaml")
                        .set("networkPolicy.monitors[0].ipBlock.cidr", "192.0.2.0/24")
                        .set("activeCheck.enabled", true);
        assertThat(helm.call()).doesNotContain("15008");

        Chart chart = helm.set("networkPolicy.istioAmbient", true).render();

        for (String name : List.of("orders-nodes", "orders-control")) {
            // A rule without peers admits everybody, who would then reach every port.
            assertThat(chart.named(NetworkPolicy.class, name).getSpec().getIngress())
                    .isNotEmpty()
                    .allMatch(rule ->
                            rule.getFrom().isEmpty()
                                    != rule.getPorts().stream()
                                            .anyMatch(port ->
                                                    port.getPort().equals(new IntOrString(15008))));
        }
        assertThat(
                        chart.named(NetworkPolicy.class, "orders-probes")
                                .getSpec()
                                .getIngress()
                                .getFirst()
                                .getFrom())
                .anyMatch(peer -> peer.getIpBlock().getCidr().equals("169.254.7.127/32"));
    }

    @Test
    void givenTwoNodes_whenRendered_thenTheLackOfFailoverMustBeAccepted() {
        assertThatThrownBy(oneShard(1)::call).hasMessageContaining("Two nodes cannot fail over");
        assertThat(oneShard(1).set("cluster.acceptNoFailover", true).call())
                .contains("--primary-port")
                .doesNotContain("--cluster-voters");
    }

    @Test
    void givenOneShard_whenItGrows_thenItKeepsItsDatabasesAndLeavesTheVotersToTheControlPlane() {
        var stored = oneShard(2).render().stored();

        assertThat(Chart.helm("default.yaml").given(stored).call())
                .contains("cluster-databases 16")
                .doesNotContain("--cluster-voters", "--primary-port");
        assertThat(Chart.helm("default.yaml").call()).doesNotContain("cluster-databases");
    }

    @Test
    void givenExternalAccess_whenRendered_thenEachPodAnnouncesItsOwnService() {
        HelmTemplate helm =
                Chart.helm("default.yaml")
                        .set("external.enabled", true)
                        .set("networkPolicy.enabled", true);
        Chart chart = helm.render();

        assertThat(arguments(chart, 2))
                .contains(
                        "--external-port 6381 --cluster-announce-external $(MACHINE_IP):3102$(POD_INDEX)");
        assertThat(port(chart, "-shard-2-1-external").getNodePort()).isEqualTo(31021);
        assertThat(port(chart, "-external").getNodePort()).isEqualTo(31009);
        assertThatThrownBy(helm.set("external.type", "LoadBalancer")::call)
                .hasMessageContaining("set external.domain");
        helm.set("external.domain", "db.example.com");
        assertThat(helm.call()).as("the chart makes a password").contains("kind: Secret");
        Chart open = Chart.helm("default.yaml").set("auth.enabled", false).render();
        assertThatThrownBy(helm.given(open.stored())::call)
                .hasMessageContaining("auth.acceptNoPassword=true if you mean that");
        assertThat(helm.set("auth.acceptNoPassword", true).call())
                .contains(
                        "external-dns.kubernetes.io/hostname",
                        "external-dns.alpha.kubernetes.io/hostname",
                        "$(POD_NAME).db.example.com:6379",
                        "hostname: " + NAME + "-shard-2-1.db.example.com");
    }

    @Test
    void givenLimitsOnClientsOfNodePorts_whenRendered_thenTheyAreObeyedOrRefused() {
        HelmTemplate helm =
                Chart.helm("default.yaml")
                        .set("external.enabled", true)
                        .set("networkPolicy.enabled", true);
        assertThat(helm.call()).doesNotContain("externalTrafficPolicy");

        helm.set("networkPolicy.external[0].ipBlock.cidr", "192.0.2.0/24");
        assertThat(helm.call()).contains("externalTrafficPolicy: Local");
        assertThatThrownBy(helm.set("external.sourceRanges[0]", "192.0.2.0/24")::call)
                .hasMessageContaining("networkPolicy.external");
    }
}
