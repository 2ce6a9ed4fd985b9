// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A new release gets the safe values, an existing one stays as it is, and the chart refuses to guess which it is.
class ChartChoicesTest {
    private static final Map<String, String> RELEASE_OF_200 =
            Map.of(
                    "/api/v1/namespaces/shop/configmaps/orders-db-dunlin",
                    """
                    {"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"orders-db-dunlin","annotations":{
                     "dunlin.io/security":"none","dunlin.io/secret-hooks":"yes","dunlin.io/balanced":"yes","dunlin.io/sized-volumes":"yes"}}}
                    """);

    /// Uses each feature that has such a default.
    private final HelmTemplate helm =
            Chart.helm("default.yaml")
                    .set("cluster.shards", 1)
                    .set("cluster.replicas", 2)
                    .set("standby.from", "east:31009")
                    .set("topology.zoneSpread", "required");

    @Test
    void givenANewRelease_whenInstalledAndUpgraded_thenItHasTheSafeValues() {
        Chart installed = helm.render();

        assertSafe(installed);
        assertSafe(helm.given(installed.stored()).render());
    }

    @Test
    void givenANewRelease_whenItUsesTheFeaturesOnlyLater_thenItHasTheSafeValues() {
        assertSafe(helm.given(Chart.rendered("default.yaml").stored()).render());
    }

    @Test
    void givenAReleaseOf200_whenUpgradedTwice_thenItStaysAsItIsAndNotesWarn() {
        Chart once = helm.given(RELEASE_OF_200).render();

        assertAsIn200(once);
        assertThat(helm.notes()).contains("Set standby.requireRole=true");
        assertAsIn200(helm.given(once.stored()).render());
    }

    @Test
    void givenTheReusedValuesOf200_whenUpgraded_thenItStaysAsItIs() {
        helm.given(RELEASE_OF_200)
                .set("standby.requireRole", false)
                .set("sentinel.standalonePort", 0)
                .set("topology.minZones", "null")
                .set("auth.acceptNoPassword", "null");

        assertAsIn200(helm.render());
    }

    @Test
    void givenDirectivesForTheSame_whenInstalled_thenNoArgumentOverridesThem() {
        helm.set("cluster.config.standalone-port", 7000)
                .set("cluster.config.standby-require-role", false);

        assertThat(arguments(helm.render()))
                .doesNotContain("--standalone-port", "--standby-require-role");
    }

    @Test
    void givenNoKubernetesToAsk_whenRendered_thenOneMessageNamesAllValuesAndTheyAreEnough() {
        helm.withoutLookups().set("tls.enabled", true).set("resources.limits.memory", "8Gi");
        Map<String, Object> safe =
                Map.of(
                        "auth.existingSecret", "orders-db-dunlin-auth",
                        "tls.existingSecret", "orders-db-dunlin-tls",
                        "topology.hostAntiAffinity", "balanced",
                        "topology.minZones", 3,
                        "persistence.size", "20Gi",
                        "sentinel.standalonePort", 6383,
                        "standby.requireRole", true);

        assertThatThrownBy(helm::call)
                .hasMessageContainingAll(named(safe))
                .hasMessageContaining(
                        "Terraform, turn off the Helm provider's manifest experiment");

        safe.forEach(helm::set);
        assertSafe(helm.render());
    }

    @Test
    void givenNoKubernetesToAsk_whenTheValuesForAnExistingReleaseAreSet_thenItStaysAsItIs() {
        helm.withoutLookups().set("resources.limits.memory", "8Gi").set("service.type", "NodePort");
        Map<String, Object> earlier =
                Map.of(
                        "auth.enabled",
                        false,
                        "auth.acceptNoPassword",
                        true,
                        "topology.hostAntiAffinity",
                        "preferred",
                        "topology.minZones",
                        1,
                        "persistence.size",
                        "8Gi",
                        "sentinel.standalonePort",
                        0,
                        "standby.requireRole",
                        false);

        assertThatThrownBy(helm::call).hasMessageContainingAll(named(earlier));

        earlier.forEach(helm::set);
        assertAsIn200(helm.render());
    }

    @ParameterizedTest
    @CsvSource({
        "external.enabled, true, auth.enabled, auto",
        "external.enabled, true, auth.enabled, false",
        "service.type, NodePort, auth.enabled, auto",
        "service.type, LoadBalancer, auth.enabled, false",
        "service.type, LoadBalancer, cluster.config.user, shop on >secret",
        "service.type, LoadBalancer, cluster.config.user, default on nopass"
    })
    void givenNoPassword_whenOpenedToTheOutside_thenThatMustBeAccepted(
            String opening, String to, String name, String value) {
        helm.given(RELEASE_OF_200).set(opening, to).set(name, value);

        assertThatThrownBy(helm::call).hasMessageContaining("auth.acceptNoPassword=true");
        assertThat(helm.set("auth.acceptNoPassword", true).notes())
                .contains("there is no password, and the nodes can be reached from outside");
    }

    @ParameterizedTest
    @CsvSource({
        "auth.enabled, true",
        "cluster.config.requirepass, secret",
        "cluster.config.user, default on >secret",
        "tls.clientCertificates, required"
    })
    void givenALogin_whenOpenedToTheOutside_thenNothingMustBeAccepted(String name, String value) {
        helm.given(RELEASE_OF_200)
                .set("service.type", "LoadBalancer")
                .set("tls.enabled", true)
                .set("tls.existingSecret", "certificate");

        assertThat(helm.set(name, value).notes()).doesNotContain("there is no password");
    }

    @Test
    void givenUsersAmongTheDirectives_whenInstalled_thenDefaultGetsAPasswordUnlessItIsOneOfThem() {
        assertThat(arguments(helm.set("cluster.config.user", "defaults on >secret").render()))
                .contains("--requirepass-file");
        assertThat(arguments(helm.set("cluster.config.user", "default on >secret").render()))
                .doesNotContain("--requirepass-file");
    }

    private static String[] named(Map<String, Object> values) {
        return values.entrySet().stream()
                .map(value -> value.getKey() + "=" + value.getValue())
                .toArray(String[]::new);
    }

    private static void assertSafe(Chart chart) {
        assertThat(String.join(" ", arguments(chart)))
                .contains("standalone-port 6383", "--standby-require-role yes");
        assertThat(constraints(chart))
                .extracting(TopologySpreadConstraint::getMinDomains)
                .as("of zones and of machines")
                .containsExactly(3, null);
    }

    private static void assertAsIn200(Chart chart) {
        assertThat(arguments(chart)).doesNotContain("--standalone-port", "--standby-require-role");
        assertThat(constraints(chart)).allMatch(constraint -> constraint.getMinDomains() == null);
    }

    private static List<String> arguments(Chart chart) {
        return Chart.container(chart.shards().getFirst()).getArgs();
    }

    private static List<TopologySpreadConstraint> constraints(Chart chart) {
        return Chart.pod(chart.shards().getFirst()).getTopologySpreadConstraints();
    }
}
