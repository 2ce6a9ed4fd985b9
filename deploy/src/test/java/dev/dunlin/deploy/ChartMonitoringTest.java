// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Programs;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// What the chart gives to Prometheus and Grafana.
class ChartMonitoringTest {
    private static final String JOB = "orders-db-dunlin-metrics";
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Chart chart = Chart.rendered("secure.yaml");

    @Test
    void givenAServiceMonitor_whenRendered_thenItFindsOneServiceAndThePoliciesLetPrometheusIn() {
        var wanted = chart.custom("ServiceMonitor").at("/spec/selector/matchLabels").properties();

        assertThat(chart.all(Service.class))
                .map(Service::getMetadata)
                .filteredOn(service ->
                        wanted.stream()
                                .allMatch(label ->
                                        label.getValue()
                                                .asString()
                                                .equals(service.getLabels().get(label.getKey()))))
                .map(service -> service.getName())
                .containsExactly(JOB);
        assertThat(chart.all(NetworkPolicy.class))
                .map(policy -> policy.getSpec().getIngress().getLast())
                .hasSize(2)
                .allSatisfy(rule -> {
                    assertThat(rule.getPorts())
                            .map(port -> port.getPort().getStrVal())
                            .containsExactly("http");
                    assertThat(
                                    rule.getFrom()
                                            .getFirst()
                                            .getPodSelector()
                                            .getMatchExpressions()
                                            .getFirst()
                                            .getValues())
                            .contains("prometheus");
                });
    }

    @Test
    void givenRules_whenRendered_thenTheyAreAboutThisReleaseAndPromtoolTakesThem(@TempDir Path temp)
            throws IOException {
        JsonNode rules = chart.custom("PrometheusRule").path("spec");
        Path file = Files.writeString(temp.resolve("rules.yaml"), rules.toString());

        Programs.run("promtool", "check", "rules", file);

        assertThat(rules.findValuesAsString("expr"))
                .isNotEmpty()
                .allSatisfy(rule ->
                        assertThat(rule)
                                .contains("namespace=\"shop\",job=\"" + JOB + "\"")
                                .doesNotContain("job=~"));
    }

    @Test
    void givenWhatNeverStarts_whenPromtoolTriesTheRules_thenAlertsFire(@TempDir Path temp)
            throws IOException {
        JsonNode rules = Chart.rendered("alerts.yaml").custom("PrometheusRule").path("spec");
        Files.writeString(temp.resolve("rules.yaml"), rules.toString());
        Path cases = Path.of("src/test/resources/release-alert-cases.yaml");

        Programs.run("promtool", "test", "rules", Files.copy(cases, temp.resolve("cases.yaml")));
    }

    @Test
    void givenNoScheduleAndNoFollower_whenRendered_thenNoAlertExpectsThem() {
        JsonNode rules = chart.custom("PrometheusRule").path("spec");

        assertThat(rules.findValuesAsString("alert")).doesNotContain("DunlinBackupNeverSucceeded");
        assertThat(rules.findValuesAsString("component")).containsExactly("node", "control-plane");
    }

    @Test
    void givenADashboard_whenRendered_thenGrafanasSidecarFindsTheFile() {
        ConfigMap dashboard = chart.named(ConfigMap.class, "orders-db-dunlin-dashboard");

        assertThat(dashboard.getMetadata().getLabels()).containsEntry("grafana_dashboard", "1");
        assertThat(dashboard.getData()).containsOnlyKeys("shop.orders-db-dunlin.json");
        JsonNode file = JSON.readTree(Chart.FOLDER.resolve("files/dashboard.json"));
        assertThat(dashboard(chart).get("panels")).isEqualTo(file.get("panels"));
    }

    @Test
    void givenTwoReleases_whenRendered_thenEachHasItsOwnDashboard() {
        JsonNode own = dashboard(chart);
        JsonNode other = dashboard(Chart.helm("secure.yaml").withName("other").render());

        assertThat(own.path("uid").asString())
                .hasSizeLessThanOrEqualTo(40)
                .isNotEqualTo(other.path("uid").asString());
        assertThat(own.get("title")).isNotEqualTo(other.get("title"));
        assertThat(own.at("/templating/list").findValuesAsString("value"))
                .containsExactly(Chart.NAMESPACE, JOB, "$__all");
    }

    private static JsonNode dashboard(Chart chart) {
        return chart.all(ConfigMap.class).stream()
                .filter(map -> map.getMetadata().getLabels().containsKey("grafana_dashboard"))
                .flatMap(map -> map.getData().values().stream())
                .map(JSON::readTree)
                .findFirst()
                .orElseThrow();
    }
}
