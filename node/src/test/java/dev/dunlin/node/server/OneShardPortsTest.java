// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.clusterbus.testkit.Ports;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes of one shard, through their primary ports and Sentinel ports. The first node begins as the primary.
class OneShardPortsTest {
    private static final String PASSWORD = "secret";

    private final List<Node> nodes = new ArrayList<>();
    private final List<Integer> primaryPorts = new ArrayList<>();
    private final List<Integer> sentinelPorts = new ArrayList<>();

    @BeforeEach
    void form(@TempDir Path dir) throws Exception {
        for (int i = 0; i < 3; i++) {
            primaryPorts.add(Ports.free());
            sentinelPorts.add(Ports.free());
            nodes.add(
                    TestNodes.clustered(
                            dir.resolve("node" + i),
                            "cluster-voters",
                            "all",
                            "cluster-node-timeout",
                            "10000",
                            "repl-diskless-sync-delay",
                            "0",
                            "save",
                            "",
                            "primary-port",
                            "" + primaryPorts.get(i),
                            "sentinel-port",
                            "" + sentinelPorts.get(i)));
        }
        ask(nodes.getFirst(), "CLUSTER", "ADDSLOTSRANGE", "0", "16383");
        TestNodes.meet(nodes);
        String id = ask(nodes.getFirst(), "CLUSTER", "MYID").substring(1);
        for (Node replica : nodes.subList(1, 3)) {
            await("it follows", 30, () -> ask(replica, "CLUSTER", "REPLICATE", id).equals("+OK"));
        }
        await(
                "the shard is up",
                60,
                () ->
                        nodes.stream().allMatch(TestNodes::isOk)
                                && nodes.subList(1, 3).stream().allMatch(TestNodes::isSynced));
    }

    @AfterEach
    void stop() {
        nodes.forEach(Node::close);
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
        await("the old primary follows", 30, () -> TestNodes.isSynced(nodes.getFirst()));
        for (int port : primaryPorts) {
            try (var client = new RawConnection(port)) {
                client.call("SELECT", "3");
                assertThat(client.call("MGET", "a", "b")).isEqualTo("[$1 $2]");
            }
        }
    }

    @Test
    void givenAPassword_whenClientsUseTheOtherPorts_thenNoneGetsDataWithoutIt() throws Exception {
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
            forger.send("\0RELAY1" + "n".repeat(16) + "\r\n");
            assertThat(forger.hasReplyWithin(60_000)).isTrue();
            assertThat(forger.send("x".repeat(50)).isClosedByPeer()).isTrue();
        }
    }
}
