// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.metrics;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.info;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.Programs;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `/metrics` of started nodes, and redis_exporter beside it.
class MetricsTest {
    @TempDir private Path dir;
    private int port;

    private Node start() throws Exception {
        port = Ports.free();
        return TestNodes.start(
                dir, "http-port", "" + port, "databases 100", "busy-reply-threshold 10");
    }

    @Test
    void givenCommands_whenScraped_thenTheyAreCounted() throws Exception {
        try (Node node = start()) {
            ask(node, "SET", "a", "1");
            ask(node, "SET", "b", "1", "EX", "1000");
            ask(node, "LPOP", "a");
            ask(node, "GET", "c");

            Scrape page = Scrape.with(port, "redis_keyspace_misses_total", 1);

            assertThat(page.value("redis_commands_total{cmd=\"set\"}")).isEqualTo(2);
            assertThat(page.value("redis_commands_failed_calls_total{cmd=\"lpop\"}")).isOne();
            assertThat(page.value("redis_errors_total{err=\"WRONGTYPE\"}")).isOne();
            assertThat(page.value("redis_errors_total{err=\"OOM\"}")).isZero();
            assertThat(page.value("redis_db_keys{db=\"db0\"}")).isEqualTo(2);
            assertThat(page.value("redis_db_keys_expiring{db=\"db0\"}")).isOne();
            assertThat(page.value("dunlin_command_duration_seconds_count")).isEqualTo(4);
            assertThat(Double.parseDouble(info(node, "allocator_frag_ratio"))).isBetween(1.0, 1.1);
        }
    }

    @Test
    void givenNamesThatClientsChose_whenScraped_thenNoneBecomesASeries() throws Exception {
        try (Node node = start();
                var client = new RawConnection(node.port())) {
            client.call("CLIENT", "SETNAME", "planted");
            for (int i = 0; i < 100; i++) {
                client.call("SELECT", "" + i);
                client.call("EVAL", "return redis.error_reply(ARGV[1])", "0", "PLANTED" + i + " x");
                client.call("planted" + i);
                client.call("SET", "planted", "planted");
            }
            client.call("CONFIG", "SET", "requirepass", "planted");

            Scrape page = Scrape.with(port, "redis_commands_total{cmd=\"config|set\"}", 1);

            assertThat(page.text()).doesNotContainIgnoringCase("planted");
            assertThat(page.value("redis_db_keys{db=\"other\"}")).isEqualTo(84);
            assertThat(page.value("redis_errors_total{err=\"other\"}")).isEqualTo(100);
        }
    }

    @Test
    void givenAUserWithFewRights_whenRefused_thenInfoAndMetricsCountEachReason() throws Exception {
        try (Node node = start();
                var client = new RawConnection(node.port())) {
            client.call("ACL", "SETUSER", "planted", "on", ">planted", "+get", "+publish");
            client.call("AUTH", "planted", "planted");
            Map<String, String> refused =
                    Map.of(
                            "auth",
                            "AUTH planted wrong",
                            "cmd",
                            "DEL a",
                            "key",
                            "GET a",
                            "channel",
                            "PUBLISH a b");

            refused.forEach((reason, command) -> {
                String field = "acl_access_denied_" + reason;
                assertThat(info(node, field)).isEqualTo("0");
                client.call(command.split(" "));
                assertThat(info(node, field)).isEqualTo("1");
                assertThat(Scrape.with(port, "redis_" + field + "_total", 1).text())
                        .doesNotContain("planted");
            });
        }
    }

    @Test
    void givenMetricsUsers_whenScraped_thenOnlyTheseHaveSeries() throws Exception {
        try (Node node = start();
                var client = new RawConnection(node.port())) {
            for (String user : List.of("planted", "shop")) {
                ask(node, "ACL", "SETUSER", user, "on", "nopass", "+ping");
                client.call("AUTH", user, "x");
                client.call("PING");
                client.call("GET", "a");
            }
            assertThat(ask(node, "CONFIG", "SET", "metrics-users", "a ".repeat(64) + "b"))
                    .startsWith("-ERR");
            assertThat(ask(node, "CONFIG", "SET", "metrics-users", "shop,jobs"))
                    .contains("separated by spaces");
            ask(node, "CONFIG", "SET", "metrics-users", "shop future} shop");

            Scrape page = Scrape.with(port, "dunlin_user_commands_total{user=\"shop\"}", 2);

            assertThat(page.value("dunlin_user_denials_total{user=\"shop\"}")).isOne();
            assertThat(page.value("dunlin_user_commands_total{user=\"future}\"}")).isZero();
            assertThat(page.text()).doesNotContain("planted", "user=\"default");
        }
    }

    @Test
    void givenAScriptThatDoesNotEnd_whenScraped_thenThePageSaysThatTheNodeDoesNotAnswer()
            throws Exception {
        try (Node node = start();
                var client = new RawConnection(node.port())) {
            client.send("EVAL \"while true do end\" 0\r\n");
            Await.until("busy", () -> ask(node, "GET", "a").startsWith("-BUSY"));
            try {
                assertThat(Scrape.with(port, "redis_up", 0).names())
                        .contains("process_open_fds")
                        .doesNotContain("redis_db_keys");
            } finally {
                ask(node, "SCRIPT", "KILL");
            }
            Scrape.with(port, "redis_up", 1);
        }
    }

    @Test
    void givenRedisExporter_whenItReadsANode_thenItHasNoErrorsAndTheSameNames() throws Exception {
        Path program = Needs.program("prometheus-redis-exporter");
        int exporterPort = Ports.free();
        port = Ports.free();
        Path log = dir.resolve("exporter.log");
        try (Node node =
                TestNodes.start(
                        dir, "http-port", "" + port, "cluster-enabled yes", "appendonly yes")) {
            node.ready().get();
            ask(node, "GET", "a");
            Process exporter =
                    Programs.start(
                            Programs.builder(
                                    program,
                                    "-include-system-metrics",
                                    "-redis.addr=127.0.0.1:" + node.port(),
                                    "-web.listen-address=127.0.0.1:" + exporterPort),
                            log);
            try {
                Scrape theirs = Scrape.with(exporterPort, "redis_up", 1);
                Scrape ours = Scrape.with(port, "redis_up", 1);

                assertThat(theirs.value("redis_exporter_last_scrape_error{err=\"\"}")).isZero();
                assertThat(log).content().doesNotContain("level=error");
                // Debian 12's exporter is older than the counters of denied access.
                assertThat(ours.names())
                        .filteredOn(name -> name.matches("redis_(?!acl_).*"))
                        .isSubsetOf(theirs.names());
                for (String series :
                        List.of(
                                "redis_cluster_state",
                                "redis_aof_last_write_status",
                                "redis_config_maxclients",
                                "redis_db_keys{db=\"db0\"}",
                                "redis_commands_rejected_calls_total{cmd=\"get\"}")) {
                    assertThat(ours.value(series)).as(series).isEqualTo(theirs.value(series));
                }
            } finally {
                exporter.destroyForcibly().waitFor();
            }
        }
    }
}
