// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.sentinel;

import static dev.dunlin.node.server.RawConnection.once;
import static dev.dunlin.node.server.TestNodes.ask;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestShard;
import dev.dunlin.node.server.TlsServers;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// With a standalone port, Sentinel clients know each node under one address, as they know a Redis.
class StandalonePortTest {
    @AutoClose private final TestShard shard = new TestShard();
    @TempDir private Path dir;

    private static List<Integer> threePorts() throws IOException {
        return List.of(Ports.free(), Ports.free(), Ports.free());
    }

    private static String address(int port) {
        return "[$127.0.0.1 $" + port + "]";
    }

    private static String listed(int port) {
        return "$name $127.0.0.1:" + port + " ";
    }

    @Test
    void givenConnectedClients_whenThePrimaryChanges_thenAddressesStayAndOnlyOneIsThePrimary()
            throws Exception {
        List<Integer> ports = threePorts();
        shard.form(dir, 30_000, node -> List.of("standalone-port " + ports.get(node)));
        assertRoles(ports, 0);

        try (var writer = new RawConnection(ports.get(0));
                var subscriber = new RawConnection(ports.get(0));
                var promoted = new RawConnection(ports.get(1));
                var reader = new RawConnection(ports.get(2));
                var events = new RawConnection(shard.sentinelPorts.get(2))) {
            List.of(writer, promoted, reader).forEach(client -> client.call("PING"));
            subscriber.call("SUBSCRIBE", "news");
            events.call("SUBSCRIBE", "+switch-master");

            assertThat(ask(shard.nodes.get(1), "CLUSTER", "FAILOVER")).isEqualTo("+OK");

            assertThat(events.reply())
                    .endsWith(
                            "$mymaster 127.0.0.1 %d 127.0.0.1 %d]"
                                    .formatted(ports.get(0), ports.get(1)));
            assertThat(List.of(writer, subscriber, promoted))
                    .allMatch(RawConnection::isClosedByPeer);
            Await.until(
                    "the reader stays",
                    () -> reader.call("ROLE").contains(":" + ports.get(1) + " "));
        }
        assertRoles(ports, 1);
    }

    private void assertRoles(List<Integer> ports, int primary) {
        int primaryPort = ports.get(primary);
        for (int node = 0; node < 3; node++) {
            int port = ports.get(node);
            if (node != primary) {
                Await.until(
                        "it follows",
                        () ->
                                once(port, "ROLE")
                                        .startsWith(
                                                "[$slave $127.0.0.1 :"
                                                        + primaryPort
                                                        + " $connected"));
                Await.until(
                        "it is listed",
                        () -> shard.sentinel(primary, "REPLICAS").contains(listed(port)));
                Await.until(
                        "the primary lists it",
                        () ->
                                once(primaryPort, "INFO", "replication")
                                        .contains("port=" + port + ","));
                assertThat(once(port, "SET", "a", "2")).startsWith("-READONLY");
            }
            assertThat(shard.sentinel(node, "GET-MASTER-ADDR-BY-NAME"))
                    .isEqualTo(address(primaryPort));
            assertThat(once(shard.primaryPorts.get(node), "SET", "a", "1")).isEqualTo("+OK");
            assertThat(once(shard.replicaPorts.get(node), "SET", "a", "2")).startsWith("-READONLY");
        }
        assertThat(once(primaryPort, "ROLE")).startsWith("[$master");
        assertThat(once(primaryPort, "MSET", "a", "1", "b", "2")).isEqualTo("+OK");
    }

    @Test
    void
            givenNodesWithAndWithoutThePort_whenAskedWithAndWithoutTls_thenEachIsNamedByWhatItAnnounces()
                    throws Exception {
        List<Integer> tlsSentinelPorts = threePorts();
        List<Integer> tlsPrimaryPorts = threePorts();
        List<Integer> tlsReplicaPorts = threePorts();
        int tlsPort = Ports.free();
        List<List<String>> own =
                List.of(
                        List.of(
                                "standalone-port " + Ports.free(),
                                "standalone-announce-port 1",
                                "tls-standalone-port " + tlsPort),
                        List.of("standalone-port " + Ports.free(), "standalone-announce-port 2"),
                        List.of());
        try (var tls = new TlsServers(dir.resolve("tls"))) {
            shard.form(
                    dir,
                    30_000,
                    node ->
                            Stream.concat(
                                            own.get(node).stream(),
                                            Stream.of(
                                                    "tls-sentinel-port "
                                                            + tlsSentinelPorts.get(node),
                                                    "tls-primary-port " + tlsPrimaryPorts.get(node),
                                                    "tls-replica-port " + tlsReplicaPorts.get(node),
                                                    "replica-announce-tls-port " + (10 + node),
                                                    "tls-cert-file " + tls.server.certificate(),
                                                    "tls-key-file " + tls.server.key(),
                                                    "tls-ca-cert-file " + tls.server.ca()))
                                    .toList());

            for (int node = 0; node < 3; node++) {
                assertThat(shard.sentinel(node, "GET-MASTER-ADDR-BY-NAME")).isEqualTo(address(1));
                assertThat(shard.sentinel(node, "REPLICAS"))
                        .contains(listed(2), listed(shard.replicaPorts.get(2)));
                try (var client =
                        new RawConnection(
                                tlsSentinelPorts.get(node), tls.context.getSocketFactory())) {
                    assertThat(client.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster"))
                            .isEqualTo(address(tlsPort));
                    assertThat(client.call("SENTINEL", "REPLICAS", "mymaster"))
                            .contains(listed(11), listed(12));
                }
            }
            try (var client = new RawConnection(tlsPort, tls.context.getSocketFactory())) {
                assertThat(client.call("MSET", "a", "1", "b", "2")).isEqualTo("+OK");
            }
        }
    }
}
