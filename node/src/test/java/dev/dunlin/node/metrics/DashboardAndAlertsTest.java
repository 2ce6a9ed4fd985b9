// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.metrics;

import static dev.dunlin.node.server.TestNodes.ask;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Authority;
import dev.dunlin.testkit.GeneratedPage;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The chart's dashboard and alert rules, judged by promtool and by started nodes. The control plane's tests check its metrics.
/// `FollowerServiceTest` checks those of followers.
class DashboardAndAlertsTest {
    private static final Path ALERTS = Path.of("../deploy/helm/dunlin/files/alerts.yaml");
    private static final Path DASHBOARD = ALERTS.resolveSibling("dashboard.json");
    private static final Path CASES = Path.of("src/test/resources/alert-cases.yaml");

    @TempDir private Path dir;

    private static List<String> found(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    @Test
    void givenANodeOfAClusterAndAReplica_whenScraped_thenEveryMetricThatIsNamedExists()
            throws Exception {
        List<Integer> ports = Ports.free(3);
        Authority.Issued tls = new Authority(dir).issue("replica");
        try (Node primary =
                        TestNodes.start(
                                dir.resolve("primary"),
                                "http-port",
                                "" + ports.get(0),
                                "cluster-enabled yes",
                                "metrics-users default",
                                "repl-diskless-sync-delay 0");
                Node replica =
                        TestNodes.start(
                                dir.resolve("replica"),
                                "http-port",
                                "" + ports.get(1),
                                "tls-port",
                                "" + ports.get(2),
                                "tls-cert-file",
                                tls.certificate().toString(),
                                "tls-key-file",
                                tls.key().toString(),
                                "tls-ca-cert-file",
                                tls.ca().toString())) {
            ask(replica, "REPLICAOF", "127.0.0.1", "" + primary.port());
            assertThat(TestNodes.info(replica, "listener2"))
                    .isEqualTo("name=tls,bind=127.0.0.1,port=" + ports.get(2));
            Set<String> exported = new TreeSet<>();
            var scrapes = new StringBuilder();
            for (Scrape page :
                    List.of(
                            Scrape.with(ports.get(1), "redis_master_link_up", 1),
                            Scrape.with(ports.get(0), "redis_connected_slaves", 1))) {
                Programs.succeed(Programs.builder("promtool", "check", "metrics"), page.text());
                exported.addAll(page.names());
                scrapes.append(page.text());
            }
            GeneratedPage.check(
                    "reference/metrics.md",
                    ReferencePage.of(Files.readString(ALERTS), scrapes.toString()));

            for (Path file : List.of(ALERTS, DASHBOARD)) {
                assertThat(
                                found(
                                        "\\b(?!dunlin_controlplane_|dunlin_follower_)((?:redis|dunlin|process)_\\w+)",
                                        Files.readString(file)))
                        .isNotEmpty()
                        .isSubsetOf(exported);
            }
        }
    }

    @Test
    void givenTheAlerts_whenPromtoolTriesThem_thenEachFiresOnlyWhenItShould() throws Exception {
        Programs.run("promtool", "check", "rules", "--lint-fatal", ALERTS);
        Programs.run("promtool", "test", "rules", CASES);

        List<String> alerts = found("alert: (\\w+)", Files.readString(ALERTS));
        assertThat(CASES).content().contains(alerts);
        assertThat(ReferencePage.of(Files.readString(ALERTS), "")).contains(alerts);
    }

    @Test
    void givenTheDashboard_whenPromtoolReadsItsQueries_thenTheyAreValid() throws Exception {
        var json = new ObjectMapper();
        var rules =
                json.readTree(DASHBOARD.toFile()).findValuesAsText("expr").stream()
                        .map(query ->
                                Map.of(
                                        "record",
                                        "panel",
                                        "expr",
                                        query.replace("$__rate_interval", "1m")))
                        .toList();
        Path file = dir.resolve("queries.yaml");
        json.writeValue(
                file.toFile(), Map.of("groups", List.of(Map.of("name", "all", "rules", rules))));

        assertThat(rules).isNotEmpty();
        Programs.run("promtool", "check", "rules", "--lint=none", file);
    }
}
