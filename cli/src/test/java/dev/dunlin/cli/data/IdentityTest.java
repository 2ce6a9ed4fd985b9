// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.dunlin.cli.Cli;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import dev.dunlin.testkit.Words;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Clusters that were formed as redis-cli does it, and have no control plane.
@SystemTest
class IdentityTest {
    @TempDir Path temp;

    private static String idAt(TestServers servers, int node) throws IOException {
        return servers.at(node, "CLUSTER", "INFO")
                .lines()
                .filter(line -> line.startsWith("cluster_id:"))
                .map(line -> line.substring("cluster_id:".length()))
                .findFirst()
                .orElse("");
    }

    private static String awaitId(TestServers servers, int... nodes) throws IOException {
        for (int node : nodes) {
            Await.until("the node has an id", () -> !idAt(servers, node).isEmpty());
        }
        return idAt(servers, nodes[0]);
    }

    private static String address(TestServers servers, int node) {
        return "127.0.0.1:" + servers.port(node);
    }

    private static String declined(TestServers servers, Object... arguments) {
        Cli.Result result =
                servers.cli()
                        .runInteractive(
                                "n\n", Programs.words(arguments, "--seed", servers.address()));
        assertThat(result.status()).as(result.err()).isEqualTo(10);
        return result.err();
    }

    @Test
    void givenANamedCluster_whenItIsReadPlannedAndBackedUp_thenEverythingNamesIt()
            throws Exception {
        try (TestServers servers = TestServers.ofDunlins(temp, 3)) {
            Path place = temp.resolve("backups");
            String id = awaitId(servers, 0, 1, 2);
            String label = "shop-eu (" + id.substring(0, 8) + ")";
            servers.run("SET key value");
            assertThat(servers.clusterctl(2, "name", "<b>shop</b>")).contains("ASCII letters");

            servers.clusterctl(0, "name", "shop-eu");

            assertThat(servers.each("CLUSTER", "INFO"))
                    .allSatisfy(info -> assertThat(info).contains(id, "cluster_name:shop-eu"));
            assertThat(servers.clusterctl(0, "status"))
                    .contains("Name     shop-eu", "Id       " + id);
            assertThat(
                            new ObjectMapper()
                                    .readTree(servers.clusterctl(0, "status", "-o", "json"))
                                    .at("/metadata/clusterId")
                                    .asText())
                    .isEqualTo(id);
            String[] reshard =
                    Programs.words("reshard", "--to", servers.address(), "--slots", "16000-16383");
            String seeds = servers.address() + "," + address(servers, 1);
            assertThat(
                            servers.cli()
                                    .run(Programs.words(reshard, "--dry-run", "--seed", seeds))
                                    .out())
                    .contains("cluster " + label);
            assertThat(declined(servers, (Object[]) reshard))
                    .contains("Cluster " + label + ": Carry this out?");
            assertThat(declined(servers, "call", "FLUSHALL"))
                    .contains("Cluster " + label + ": FLUSHALL");
            assertThat(declined(servers, "standby", "end"))
                    .contains("Cluster " + label + ": Continue?");
            assertThat(servers.clusterctl(0, "backup", place)).contains(label);
            assertThat(servers.clusterctl(0, "backup", place, "--list")).contains(label);
            assertThat(servers.clusterctl(0, "backup", place, "--list", "-o", "json")).contains(id);
            assertThat(declined(servers, "restore", place, "--flush"))
                    .contains("Cluster " + label + ": Delete")
                    .doesNotContain("another");
            assertThat(servers.clusterctl(0, "name", "--unset")).isEqualTo("Id       " + id + "\n");

            servers.empty();
            servers.each("CLUSTER", "RESET", "SOFT");
            var nodes = IntStream.range(0, 3).mapToObj(node -> address(servers, node)).toList();
            assertThat(
                            servers.cli()
                                    .run(
                                            Programs.words(
                                                    "create",
                                                    nodes,
                                                    Words.of("--replicas 2 --name test --yes"))))
                    .matches(result -> result.status() == 0);

            assertThat(servers.clusterctl(0, "name")).contains("Name     test").doesNotContain(id);
            assertThat(servers.clusterctl(0, "restore", place, "--with-config", "--yes"))
                    .contains("is of another cluster, " + label);
            assertThat(servers.clusterctl(0, "name")).contains("Name     test").doesNotContain(id);
        }
    }

    private static String through(TestServers servers, int port, int status, Object... arguments) {
        var result = servers.cli().run(Programs.words(arguments, "--seed", "127.0.0.1:" + port));
        assertThat(result.status()).as(result.err()).isEqualTo(status);
        return result.out() + result.err();
    }

    @Test
    void givenThePortsForApplications_whenTheyAreSeeds_thenTheClusterIsFoundOrTheWayIsNamed()
            throws Exception {
        int primary = Ports.freeRun(4);
        var ports = new ArrayList<Object>();
        for (String kind : List.of("primary", "replica", "standalone", "sentinel")) {
            ports.addAll(List.of("--" + kind + "-port", primary + ports.size() / 2));
        }
        try (TestServers shop = TestServers.ofOneShard(temp, ports.toArray());
                TestServers other = TestServers.ofOneShard(temp);
                var balancer = new ServiceProxy(primary, command -> command);
                var remote = new ServiceProxy(primary, command -> command)) {
            Path place = temp.resolve("backups");
            String id = awaitId(shop, 0);
            shop.run("SET key value", "ACL SETUSER ops on >secret ~* +@all");
            Path password = Files.writeString(temp.resolve("password"), "secret");
            String[] login = Programs.words("--user", "ops", "--password-file", password);

            for (int port :
                    List.of(primary, primary + 1, primary + 2, primary + 3, balancer.port())) {
                assertThat(through(shop, port, 0, "name", login)).contains(id);
            }
            assertThat(through(shop, primary + 3, 0, "backup", place, login))
                    .contains(id.substring(0, 8));
            through(shop, balancer.port(), 0, "restore", place, "--flush", "--yes");
            assertThat(shop.loads()).hasSize(1);

            shop.run("ACL SETUSER ops -@admin");
            assertThat(through(shop, primary, 7, "restore", place, "--flush", "--yes", login))
                    .contains("+cluster|durability");

            // As behind NAT, where the address that a node has for itself is that of another
            // server.
            shop.run("CONFIG SET cluster-announce-port " + other.port(0));
            Await.until(
                    "it is announced",
                    () -> shop.run("CLUSTER NODES").contains(":" + other.port(0) + "@"));
            Path second = temp.resolve("second");
            assertThat(through(shop, remote.port(), 0, "backup", second, "--keep", 1))
                    .contains(id.substring(0, 8))
                    .doesNotContain("warning");
            assertThat(shop.run("INFO cluster")).contains(second.toString());
            for (Object[] refused :
                    List.of(
                            new Object[] {"restore", place, "--flush", "--yes"},
                            new Object[] {"archive", temp.resolve("archive")},
                            new Object[] {"set-aside", "list"})) {
                assertThat(through(shop, remote.port(), 4, refused))
                        .contains("cannot be reached at " + other.address(), "client ports");
            }
            assertThat(through(shop, remote.port(), 1, "status"))
                    .contains("cannot be reached at " + other.address())
                    .doesNotContain("start the nodes");
            assertThat(shop.run("GET key")).isEqualTo("value");
            shop.run("DEL key");
            through(shop, remote.port(), 0, "restore", second, "--only-missing");
            assertThat(shop.run("GET key")).isEqualTo("value");
            assertThat(other.run("DBSIZE")).isEqualTo("0");
        }
    }

    @Test
    void givenAMemberThatHasMovedToAnotherCluster_whenASettingIsStored_thenThatClusterDoesNotGetIt()
            throws Exception {
        try (TestServers shop = TestServers.ofDunlins(temp, 3);
                TestServers other = TestServers.ofOneShard(temp)) {
            String shopId = awaitId(shop, 0, 1, 2);
            String otherId = awaitId(other, 0);
            shop.clusterctl(0, "status");
            shop.at(2, "CLUSTER", "RESET", "SOFT");
            assertThat(idAt(shop, 2)).isEmpty();

            shop.at(2, "CLUSTER", "MEET", "127.0.0.1", other.port(0));

            assertThat(awaitId(shop, 2)).isEqualTo(otherId).isNotEqualTo(shopId);
            shop.clusterctl(0, "config", "set", "timeout=777", "--yes");
            assertThat(shop.at(1, "CONFIG", "GET", "timeout")).contains("777");
            assertThat(shop.at(2, "CONFIG", "GET", "timeout")).doesNotContain("777");
            assertThat(other.at(0, "CONFIG", "GET", "timeout")).doesNotContain("777");
            assertThat(idAt(other, 0)).isEqualTo(otherId);
        }
    }
}
