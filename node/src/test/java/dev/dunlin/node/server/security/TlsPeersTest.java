// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.TlsServers;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import dev.dunlin.testkit.Words;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Connections between nodes, and between nodes and redis-servers, with TLS or a shared secret.
@SystemTest
class TlsPeersTest {
    private static final List<String> CLUSTER =
            List.of(
                    Words.of(
                            "--cluster-enabled yes --tls-cluster yes --tls-replication yes --cluster-node-timeout 5000"));

    @TempDir private Path dir;
    @AutoClose private TlsServers servers;

    @BeforeEach
    void makeCertificates() throws IOException {
        servers = new TlsServers(dir);
    }

    private static String id(TlsServers.Server server) {
        return server.ask("CLUSTER", "MYID").substring(1);
    }

    private static void meet(TlsServers.Server server, TlsServers.Server other, int port) {
        server.ask("CLUSTER", "MEET", "127.0.0.1", port);
        server.await(id(other), "CLUSTER", "NODES");
        other.await(id(server), "CLUSTER", "NODES");
    }

    @Test
    void givenRedisAsPrimaryAndAsReplica_whenAllUseTls_thenDataPassesThroughTheNode()
            throws Exception {
        var primary =
                servers.redis(
                        "--enable-debug-command",
                        "yes",
                        "--rdbcompression",
                        "no",
                        "--protected-mode",
                        "no");
        primary.ask("DEBUG", "POPULATE", 5000, "key", 1000);
        var node =
                servers.node(
                        "--port 0",
                        "--tls-replication yes",
                        "--rdbcompression no",
                        "--bind-source-addr 127.0.0.7",
                        "--replicaof",
                        "127.0.0.1",
                        primary.tlsPort());
        node.await("$connected", "ROLE");
        var replica =
                servers.redis(
                        "--enable-debug-command",
                        "yes",
                        "--tls-replication",
                        "yes",
                        "--replicaof",
                        "127.0.0.1",
                        node.tlsPort());
        replica.await("$connected", "ROLE");

        primary.ask("SET", "large", "0123456789".repeat(500_000));

        replica.await(":5001", "DBSIZE");
        assertThat(replica.ask("DEBUG", "DIGEST")).isEqualTo(primary.ask("DEBUG", "DIGEST"));
        assertThat(primary.ask("ROLE")).contains("$127.0.0.7 $" + node.tlsPort());
    }

    @Test
    void givenATlsClusterWithRedis_whenKeysSlotsAndRolesMove_thenEachClientIsToldItsKindOfPort()
            throws Exception {
        var first = servers.node(CLUSTER);
        var second = servers.node(CLUSTER);
        var redis = servers.redis(CLUSTER);
        first.ask("CLUSTER", "ADDSLOTSRANGE", 0, 16_383);

        meet(second, first, first.tlsPort());
        meet(redis, first, first.tlsPort());
        meet(second, redis, redis.tlsPort());
        first.await("+OK", "SET", "foo", "bar");
        for (var other : List.of(second, redis)) {
            other.await("-MOVED 12182 127.0.0.1:" + first.tlsPort(), "GET", "foo");
            Await.until(
                    "the plain port is known",
                    () -> other.askPlain("GET", "foo").endsWith(":" + first.port()));
        }
        for (String command : List.of("SLOTS", "NODES")) {
            assertThat(second.ask("CLUSTER", command))
                    .contains(":" + first.tlsPort())
                    .doesNotContain(":" + first.port());
            assertThat(second.askPlain("CLUSTER", command))
                    .contains(":" + first.port())
                    .doesNotContain(":" + first.tlsPort());
        }
        second.await(
                "$port :" + redis.port() + " $tls-port :" + redis.tlsPort(), "CLUSTER", "SHARDS");
        assertThat(first.home().resolve("nodes.conf"))
                .content()
                .contains(
                        ":%d@%d,,tls-port=%d"
                                .formatted(
                                        first.port(), first.tlsPort() + 10_000, first.tlsPort()));
        assertThat(first.ask("CONFIG", "SET", "tls-cluster", "no")).contains("needs a restart");

        assertThat(
                        first.ask(
                                "CLUSTER",
                                "MIGRATESLOTS",
                                "SLOTSRANGE",
                                12_182,
                                12_182,
                                "NODE",
                                id(second)))
                .isEqualTo("+OK");
        second.await("$bar", "GET", "foo");
        redis.await("+OK", "CLUSTER", "REPLICATE", id(second));
        redis.await("$connected", "ROLE");
        for (var voter : List.of(first, redis)) {
            voter.await(" 12182\n", "CLUSTER", "NODES");
        }
        first.await("slave", "CLUSTER", "NODES");
        second.await("slave", "CLUSTER", "NODES");
        try (var connection = second.connect()) {
            connection.send("SHUTDOWN NOSAVE FAILOVER\r\n");
            redis.await("$bar", "GET", "foo");
        }
    }

    @Test
    void givenAPlainBusAndTlsReplication_whenAReplicaStartsAgain_thenItUsesTheTlsPort()
            throws Exception {
        var options = List.of("--cluster-enabled yes", "--tls-replication yes");
        var primary = servers.node(options);
        var replica = servers.node(options);
        meet(replica, primary, primary.port());
        replica.await("+OK", "CLUSTER", "REPLICATE", id(primary));
        replica.await(primary.tlsPort() + " $connected", "ROLE");
        replica.end().run();

        servers.node(options, "--dir", replica.home())
                .await(primary.tlsPort() + " $connected", "ROLE");
    }

    @Test
    void givenMigrate_whenEitherCertificateIsForged_thenTheKeyStays() throws Exception {
        var forged = servers.untrusted();
        var node = servers.node("--tls-cluster yes");
        var impostor = servers.node(forged.serverOptions());
        var redis = servers.redis();
        node.ask("MSET", "a", "1", "b", "2", "c", "3");

        assertThat(node.ask("MIGRATE", "127.0.0.1", impostor.tlsPort(), "a", 0, 15_000))
                .startsWith("-IOERR");
        assertThat(node.ask("MIGRATE", "127.0.0.1", redis.tlsPort(), "a", 0, 15_000))
                .isEqualTo("+OK");
        assertThat(node.ask("MIGRATE", "127.0.0.1", redis.tlsPort(), "b", 0, 15_000))
                .isEqualTo("+OK");
        node.ask(
                "CONFIG",
                "SET",
                "tls-client-cert-file",
                forged.certificate(),
                "tls-client-key-file",
                forged.key());
        redis.ask("CLIENT", "KILL", "TYPE", "normal");
        assertThat(node.ask("MIGRATE", "127.0.0.1", redis.tlsPort(), "c", 0, 15_000))
                .startsWith("-IOERR");
        assertThat(redis.ask("MGET", "a", "b", "c")).isEqualTo("[$1 $2 $-1]");
    }

    /// Each side asks to meet the other, and the node does not hear a single message.
    private static void staysAlone(
            TlsServers.Server node, int port, Map<TlsServers.Server, Integer> untrusted)
            throws Exception {
        untrusted.forEach((peer, itsPort) -> {
            assertThat(peer.askPlain("CLUSTER", "MEET", "127.0.0.1", port)).isEqualTo("+OK");
            node.askPlain("CLUSTER", "MEET", "127.0.0.1", itsPort);
        });
        Await.holds(
                "nothing is heard",
                1000,
                () ->
                        node.askPlain("CLUSTER", "INFO")
                                .contains("cluster_stats_messages_received:0"));
    }

    @Test
    void givenATlsBus_whenUntrustedNodesCome_thenTheyAreRefusedThoughClientsNeedNoCertificate()
            throws Exception {
        var node = servers.node(CLUSTER, "--tls-auth-clients no");
        var forged = servers.redis(CLUSTER, servers.untrusted().serverOptions());
        var plain = servers.redis("--cluster-enabled", "yes");

        staysAlone(node, node.tlsPort(), Map.of(forged, forged.tlsPort(), plain, plain.port()));
        assertThat(
                        Programs.output(
                                "",
                                "openssl",
                                "s_client",
                                "-ign_eof",
                                "-connect",
                                "127.0.0.1:" + (node.tlsPort() + 10_000)))
                .contains("certificate required");
    }

    @Test
    void givenABusSecret_whenOthersMeetTheNode_thenOnlyOneInCommonLetsThemIn() throws Exception {
        Path ours = Files.writeString(dir.resolve("secret"), "the secret of this cluster\n");
        Path theirs = Files.writeString(dir.resolve("other"), "the secret of another cluster\n");
        var node = servers.node("--cluster-enabled yes", "--cluster-bus-secret-file", ours);
        var other = servers.node("--cluster-enabled yes", "--cluster-bus-secret-file", theirs);
        var redis = servers.redis("--cluster-enabled", "yes");
        staysAlone(node, node.port(), Map.of(other, other.port(), redis, redis.port()));

        Files.writeString(
                theirs, "the secret of another cluster\r\nthe secret of this cluster\r\n");

        meet(other, node, node.port());
    }
}
