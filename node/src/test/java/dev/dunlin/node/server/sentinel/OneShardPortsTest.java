// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.sentinel;

import static dev.dunlin.node.server.TestNodes.ask;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.NodeFiles;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.node.server.TestShard;
import dev.dunlin.node.server.TlsServers;
import dev.dunlin.testkit.Authority;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Opened;
import dev.dunlin.testkit.Ports;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes of one shard, through their primary ports and Sentinel ports. The first node begins as the primary.
class OneShardPortsTest {
    private static final String PASSWORD = "secret";

    @AutoClose private final TestShard shard = new TestShard();
    @AutoClose private final Opened<RawConnection> idle = new Opened<>();
    private final List<Node> nodes = shard.nodes;
    private final List<Integer> primaryPorts = shard.primaryPorts;
    private final List<Integer> sentinelPorts = shard.sentinelPorts;
    private final List<Integer> tlsPrimaryPorts = new ArrayList<>();
    @TempDir private Path dir;
    private Authority.Issued certificate;

    @BeforeEach
    void form() throws Exception {
        certificate = new Authority(dir.resolve("ca")).issue("node");
        for (int i = 0; i < 3; i++) {
            tlsPrimaryPorts.add(Ports.free());
        }
        shard.form(
                dir,
                10_000,
                node ->
                        List.of(
                                "audit-logfile audit.log",
                                "tls-cert-file " + certificate.certificate(),
                                "tls-key-file " + certificate.key(),
                                "tls-ca-cert-file " + certificate.ca(),
                                "tls-primary-port " + tlsPrimaryPorts.get(node)));
    }

    @Test
    void givenARelayedClient_whenThePrimaryChanges_thenItIsDisconnectedAndFindsItsKeys() {
        try (var client = new RawConnection(primaryPorts.get(2));
                var sentinel = new RawConnection(sentinelPorts.get(2))) {
            assertThat(client.call("SELECT", "3")).isEqualTo("+OK");
            assertThat(client.call("MSET", "a", "1", "b", "2")).isEqualTo("+OK");
            assertThat(client.call("INFO", "cluster")).contains("cluster_enabled:0");
            assertThat(sentinel.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster"))
                    .isEqualTo("[$127.0.0.1 $" + primaryPorts.getFirst() + "]");
            sentinel.call("SUBSCRIBE", "+switch-master");

            assertThat(ask(nodes.get(1), "CLUSTER", "FAILOVER")).isEqualTo("+OK");

            assertThat(sentinel.reply())
                    .contains(
                            "mymaster 127.0.0.1 %d 127.0.0.1 %d"
                                    .formatted(primaryPorts.get(0), primaryPorts.get(1)));
            assertThat(client.isClosedByPeer()).isTrue();
        }
        Await.until("the old primary follows", () -> TestNodes.isSynced(nodes.getFirst()));
        for (int port : primaryPorts) {
            try (var client = new RawConnection(port)) {
                client.call("SELECT", "3");
                assertThat(client.call("MGET", "a", "b")).isEqualTo("[$1 $2]");
            }
        }
    }

    @Test
    void givenAPassword_whenClientsUseTheOtherPorts_thenNoneGetsDataWithoutIt() throws Exception {
        String member = ask(nodes.get(1), "CLUSTER", "MYID").substring(1);
        for (Node node : nodes) {
            ask(node, "CONFIG", "SET", "masterauth", PASSWORD, "requirepass", PASSWORD);
        }
        try (var relayed = new RawConnection(primaryPorts.get(1));
                var sentinel = new RawConnection(sentinelPorts.getFirst())) {
            assertThat(relayed.call("GET", "a")).startsWith("-NOAUTH");
            assertThat(relayed.call("AUTH", PASSWORD)).isEqualTo("+OK");
            assertThat(relayed.call("SET", "a", "1")).isEqualTo("+OK");

            assertThat(sentinel.call("SENTINEL", "MASTERS")).contains("mymaster");
            assertThat(sentinel.call("GET", "a")).startsWith("-ERR unknown command");
            assertThat(sentinel.call("SENTINEL", "FAILOVER", "mymaster")).startsWith("-");
            sentinel.call("PSUBSCRIBE", "*");
            relayed.call("PUBLISH", "orders", "private");
            assertThat(sentinel.call("PING")).doesNotContain("private");
        }
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), primaryPorts.get(1))) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream()
                    .write(
                            ("AUTH " + PASSWORD + "\r\nCLIENT INFO\r\nQUIT\r\n")
                                    .getBytes(ISO_8859_1));
            assertThat(new String(socket.getInputStream().readAllBytes(), ISO_8859_1))
                    .contains(" addr=127.0.0.1:" + socket.getLocalPort() + " ");
        }
        try (var forger = new RawConnection(primaryPorts.getFirst())) {
            forger.send("\0RELAY2" + "n".repeat(16) + member + "\r\n");
            assertThat(forger.hasReplyWithin(60_000)).isTrue();
            assertThat(forger.send("x".repeat(50)).isClosedByPeer()).isTrue();
        }
    }

    @Test
    void givenARelayedClient_whenItFlushes_thenOnlyThePrimaryRecordsItWithTheClientsAddress()
            throws Exception {
        String address;
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), primaryPorts.get(1))) {
            socket.setSoTimeout(60_000);
            address = "127.0.0.1:" + socket.getLocalPort();
            socket.getOutputStream()
                    .write("SELECT 3\r\nFLUSHDB async\r\nQUIT\r\n".getBytes(ISO_8859_1));
            assertThat(new String(socket.getInputStream().readAllBytes(), ISO_8859_1))
                    .isEqualTo("+OK\r\n".repeat(3));
        }
        Await.until(
                "the replica has run it",
                () -> !TestNodes.info(nodes.get(1), "cmdstat_flushdb").isEmpty());

        assertThat(TestNodes.info(nodes.getFirst(), "flushes")).isEqualTo("1");
        assertThat(TestNodes.info(nodes.getFirst(), "flush_1"))
                .matches(
                        "time=\\d{13} user=default addr="
                                + address
                                + " db=3 command=FLUSHDB ASYNC");
        assertThat(TestNodes.info(nodes.get(1), "flushes")).isEmpty();
        nodes.forEach(Node::close);
        assertThat(NodeFiles.records(dir.resolve("node0"), "command", "address"))
                .containsOnlyOnce("flushdb " + address);
        assertThat(NodeFiles.records(dir.resolve("node1"), "command"))
                .contains("cluster|replicate")
                .doesNotContain("flushdb");
    }

    @Test
    void givenASentinelPassword_whenAClientLacksIt_thenTheAuditLogNamesThePort() throws Exception {
        ask(nodes.getFirst(), "CONFIG", "SET", "sentinel-password", PASSWORD);
        try (var sentinel = new RawConnection(sentinelPorts.getFirst())) {
            sentinel.call("AUTH", "wrong");
            sentinel.call("SENTINEL", "MASTERS");
        }

        nodes.forEach(Node::close);
        String local = "127.0.0.1:" + sentinelPorts.getFirst();
        assertThat(NodeFiles.records(dir.resolve("node0"), "event", "command", "local"))
                .contains("login-failed auth " + local, "denied sentinel|masters " + local);
    }

    @Test
    void givenASentinelUser_whenClientsLogIn_thenItsNameAndDefaultAreAccepted() {
        ask(
                nodes.getFirst(),
                "CONFIG",
                "SET",
                "sentinel-user",
                "app",
                "sentinel-password",
                PASSWORD);

        try (var sentinel = new RawConnection(sentinelPorts.getFirst())) {
            assertThat(sentinel.call("AUTH", "other", PASSWORD)).startsWith("-WRONGPASS");
            assertThat(sentinel.call("AUTH", "app", "wrong")).startsWith("-WRONGPASS");
            assertThat(sentinel.call("HELLO", "2", "AUTH", "app", PASSWORD)).contains("sentinel");
            assertThat(sentinel.call("AUTH", PASSWORD)).isEqualTo("+OK");
        }
    }

    @Test
    void givenAFullSentinelPort_whenADataClientConnects_thenItIsServed() throws Exception {
        Node node = nodes.getFirst();
        for (int i = 0; i < 20; i++) {
            idle.keep(new RawConnection(sentinelPorts.getFirst())).call("PING");
        }
        ask(node, "CONFIG", "SET", "maxclients", "15", "sentinel-maxclients", "20");

        assertThat(RawConnection.once(sentinelPorts.getFirst(), "PING"))
                .startsWith("-ERR max number of clients");
        assertThat(RawConnection.once(primaryPorts.getFirst(), "SET", "a", "1")).isEqualTo("+OK");
        TestNodes.awaitInfo(node, "sentinel_port_clients", "20");
    }

    @Test
    void givenTls_whenAReplicaRelays_thenThePrimaryChecksTheClientsCertificate() throws Exception {
        SocketFactory known = TlsServers.sockets(certificate);
        for (int port : tlsPrimaryPorts) {
            try (var client = new RawConnection(port, known)) {
                assertThat(client.call("MSET", "a", "" + port, "b", "2")).isEqualTo("+OK");
            }
            assertThat(ask(nodes.getFirst(), "GET", "a")).isEqualTo("$" + port);
        }
        var forged = new Authority(dir.resolve("forged/ca")).issue("otherClient");
        var otherClient =
                new Authority.Issued(forged.certificate(), forged.key(), certificate.ca());
        try (var client =
                new RawConnection(tlsPrimaryPorts.get(1), TlsServers.sockets(otherClient))) {
            assertThatThrownBy(() -> client.call("GET", "a"))
                    .isInstanceOf(UncheckedIOException.class);
        }
    }

    @Test
    void givenAFullPrimary_whenAReplicaRelays_thenTheClientGetsTheUsualError() {
        try (var admin = new RawConnection(nodes.getFirst().port())) {
            assertThat(admin.call("CONFIG", "SET", "maxclients", "1")).isEqualTo("+OK");
            try (var refused = new RawConnection(primaryPorts.get(1))) {
                assertThat(refused.call("PING")).startsWith("-ERR max number of clients");
            }
            admin.call("CONFIG", "SET", "maxclients", "100");
        }
        try (var client = new RawConnection(primaryPorts.get(1))) {
            assertThat(client.call("PING")).isEqualTo("+PONG");
        }
    }

    @Test
    void givenARelayedClientThatDoesNotRead_whenOthersWork_thenItsRepliesWaitAtThePrimary() {
        String value = "v".repeat(1 << 20);
        int replies = 40;
        try (var slow = new RawConnection(primaryPorts.get(1));
                var other = new RawConnection(primaryPorts.get(1))) {
            other.call("SET", "large", value);
            slow.call("CLIENT", "SETNAME", "slow");
            slow.send("GET large\r\n".repeat(replies) + "INCR done\r\n");
            Await.until(
                    "replies wait at the primary",
                    () ->
                            other.call("CLIENT", "LIST")
                                    .lines()
                                    .anyMatch(line ->
                                            line.contains(" name=slow ")
                                                    && !line.contains(" omem=0 ")));
            for (int i = 1; i <= 1000; i++) {
                assertThat(other.call("INCR", "count")).isEqualTo(":" + i);
            }
            assertThat(other.call("CLIENT", "LIST").lines())
                    .anyMatch(line -> line.contains(" name=slow ") && !line.contains(" omem=0 "));
            for (int i = 0; i < replies; i++) {
                assertThat(slow.reply().equals("$" + value)).as("reply %d", i).isTrue();
            }
            assertThat(slow.reply()).isEqualTo(":1");
        }
    }

    @Test
    void givenSentinelFailover_whenItEnds_thenEverySentinelNamesANewPrimaryWithTheKeys() {
        ask(nodes.getFirst(), "SET", "a", "1");
        try (var sentinel = new RawConnection(sentinelPorts.getFirst())) {
            Await.until(
                    "both replicas are listed",
                    () -> sentinel.call("INFO").contains("slaves=2,sentinels=3"));
            assertThat(sentinel.call("SENTINEL", "CKQUORUM", "mymaster"))
                    .startsWith("+OK 3 usable");
            assertThat(sentinel.call("SENTINEL", "FAILOVER", "mymaster")).isEqualTo("+OK");
        }
        Await.until("the old primary follows", () -> TestNodes.isSynced(nodes.getFirst()));
        int winner = ask(nodes.get(1), "ROLE").startsWith("[$master") ? 1 : 2;
        for (int port : sentinelPorts) {
            try (var sentinel = new RawConnection(port)) {
                Await.until(
                        "it names the winner",
                        () ->
                                sentinel.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster")
                                        .equals("[$127.0.0.1 $" + primaryPorts.get(winner) + "]"));
            }
        }
        assertThat(ask(nodes.get(winner), "GET", "a")).isEqualTo("$1");
    }
}
