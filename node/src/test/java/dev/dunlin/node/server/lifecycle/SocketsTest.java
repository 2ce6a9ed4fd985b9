// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.lifecycle;

import static dev.dunlin.node.server.TestNodes.ask;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.node.server.ServerProcess.Kind;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.node.server.TlsServers;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Where a node listens, and how long it keeps connections.
class SocketsTest {
    @BeforeAll
    static void needsFurtherLoopbackAddresses() {
        Needs.linux();
    }

    @TempDir private Path dir;

    private static boolean answers(String host, int port) throws IOException {
        return Programs.output("", "redis-cli", "-h", host, "-p", port, "PING").equals("PONG");
    }

    @SystemTest
    @ParameterizedTest
    @ValueSource(strings = {"io_uring", "epoll", "nio"})
    void givenConfigSet_whenAddressesAndPortsChange_thenTheNodeMovesOrStaysAsItWas(String transport)
            throws Exception {
        try (var servers = new TlsServers(dir);
                var taken = new ServerSocket(Ports.free(), 1, InetAddress.getLoopbackAddress())) {
            var node =
                    servers.node("--io-transport", transport, "--tls-port 0", "--tcp-keepalive 50");
            try (var admin = new RawConnection(node.port())) {
                assertThat(answers("127.0.0.2", node.port())).isFalse();
                assertThat(admin.call("CONFIG", "SET", "bind", "* -::*")).isEqualTo("+OK");
                assertThat(Programs.output("", "ss", "-tno", "sport", "=", node.port()))
                        .containsPattern("keepalive,\\d+sec");
                assertThat(answers("127.0.0.2", node.port())).isTrue();
                assertThat(admin.call("CONFIG", "SET", "bind", "127.0.0.1 -192.0.2.1"))
                        .isEqualTo("+OK");
                assertThat(admin.call("CONFIG", "SET", "bind", "127.0.0.2 192.0.2.1"))
                        .endsWith("Failed to bind to specified addresses.");
                assertThat(admin.call("CONFIG", "SET", "port", "" + taken.getLocalPort()))
                        .contains("Unable to listen on this port");
                assertThat(answers("127.0.0.2", node.port())).isFalse();
                assertThat(answers("127.0.0.1", node.port())).isTrue();

                int other = Ports.free();
                assertThat(
                                admin.call(
                                        "CONFIG",
                                        "SET",
                                        "port",
                                        "" + other,
                                        "tls-port",
                                        "" + node.port()))
                        .isEqualTo("+OK");
                assertThat(answers("127.0.0.1", other)).isTrue();
                assertThat(
                                Programs.output(
                                        "",
                                        "redis-cli",
                                        servers.client.cliOptions(),
                                        "-p",
                                        node.port(),
                                        "CONFIG",
                                        "SET",
                                        "port",
                                        0))
                        .isEqualTo("OK");
                assertThat(answers("127.0.0.1", other)).isFalse();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"io_uring", "epoll", "nio"})
    void givenOnlyAUnixSocket_whenRedisCliUsesIt_thenItIsALocalClient(String transport)
            throws Exception {
        Path file = dir.resolve("s");
        try (var left = java.nio.channels.ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            left.bind(UnixDomainSocketAddress.of(file));
        }
        String group = Files.getAttribute(dir, "posix:group").toString();
        try (Node node =
                TestNodes.start(
                        dir,
                        "io-transport",
                        transport,
                        "port 0",
                        "unixsocket s",
                        "unixsocketperm 660",
                        "unixsocketgroup",
                        group,
                        "enable-debug-command local")) {
            node.ready().get(60, TimeUnit.SECONDS);
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-rw----");
            assertThat(
                            Programs.output(
                                    "CLIENT INFO\nINFO server\nDEBUG SLEEP 0\n",
                                    "redis-cli",
                                    "-s",
                                    file))
                    .contains(" addr=" + file + ":0", "flags=U", "tcp_port:0")
                    .endsWith("OK");
        }
        assertThat(file).doesNotExist();
    }

    @Test
    void givenATimeout_whenClientsAreSilent_thenOnlyThoseThatWaitForTheNodeStay() throws Exception {
        try (Node node = TestNodes.start(dir);
                var subscriber = new RawConnection(node.port());
                var blocked = new RawConnection(node.port());
                var monitor = new RawConnection(node.port());
                var idle = new RawConnection(node.port())) {
            subscriber.call("SUBSCRIBE", "news");
            blocked.send("BLPOP jobs 0\r\n");
            monitor.call("MONITOR");
            long startNs = System.nanoTime();
            idle.call("CONFIG", "SET", "timeout", "1");

            assertThat(idle.isClosedByPeer()).isTrue();

            assertThat(System.nanoTime() - startNs).isGreaterThan(900_000_000L);
            assertThat(ask(node, "CLIENT", "LIST"))
                    .contains("cmd=subscribe", "cmd=blpop", "cmd=monitor");
        }
    }

    @Test
    void givenAClusterNode_whenItsPortAndLinksAreConfigured_thenOthersSeeIt() throws Exception {
        try (Node node =
                        TestNodes.clustered(
                                dir,
                                "bind-source-addr 127.0.0.7",
                                "cluster-announce-ip 127.0.0.1");
                var redis = new ServerProcess(Kind.REDIS, dir, 15_000).answering()) {
            ask(node, "CLUSTER", "MEET", "127.0.0.1", "" + redis.port());
            String busPort = "@" + (node.port() + 10_000);
            int port = Ports.free();
            ask(node, "CONFIG", "SET", "port", "" + port, "cluster-link-sendbuf-limit", "1mb");
            Await.until(
                    "the new port is known",
                    () -> redis.ask("CLUSTER", "NODES").contains(port + busPort + " master"));
            assertThat(Programs.output("", "ss", "-tn", "dport", "=", redis.port() + 10_000))
                    .contains("127.0.0.7");

            redis.freeze(true);
            for (int i = 0; i < 24; i++) {
                ask(node, "PUBLISH", "news", "x".repeat(1 << 20));
            }
            Await.until(
                    "the link is closed",
                    () -> !ask(node, "CLUSTER", "INFO").contains("limit_exceeded:0"));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    bind             | 127.0.0.1 # text | a comment needs a line of its own
                    bind             | 192.0.2.1        | is not an address of this machine
                    bind-source-addr | 192.0.2.1        | is not an address of this machine
                    port             | 0                | configured to not listen anywhere
                    unixsocket       | missing/s        | its directory is missing
                    unixsocket       | .                | it exists and is not a socket
                    """)
    void givenAMistake_whenStarted_thenTheErrorNamesIt(
            String directive, String value, String error) {
        assertThatThrownBy(() -> TestNodes.start(dir, directive, value))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(error);
    }
}
