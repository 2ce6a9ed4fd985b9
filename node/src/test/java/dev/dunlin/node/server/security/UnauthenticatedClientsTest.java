// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.node.server.TlsServers;
import dev.dunlin.testkit.Authority;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.InfoField;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.SystemTest;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.net.SocketFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Many connections that never authenticate, at a node with little memory. `-Dunauthenticated.clients=10000` runs the long form.
@SystemTest
class UnauthenticatedClientsTest {
    private static final int COUNT = Integer.getInteger("unauthenticated.clients", 400);

    /// What the process may grow by: heap, direct memory and compiled code, and the TLS engine of each connection.
    private static final long GROWTH_BYTES_MAX = (192L << 20) + COUNT * 24L * 1024;

    private enum Behaviour {
        SILENT(false, ""),
        ASKS_FOR_512_MB(false, "*2\r\n$4\r\nAUTH\r\n$536870912\r\n" + "x".repeat(20_000)),
        LONGEST_REQUEST_WITHOUT_ITS_END(
                false, "*10\r\n" + ("$16384\r\n" + "x".repeat(16_384) + "\r\n").repeat(9)),
        SILENT_AT_THE_TLS_PORT(true, ""),
        HALF_A_TLS_HEADER(true, "\026\003"),
        HALF_A_TLS_RECORD(true, "\026\003\001\076\200" + "\001".repeat(8000));

        private final boolean tls;
        private final String bytes;

        Behaviour(boolean tls, String bytes) {
            this.tls = tls;
            this.bytes = bytes;
        }
    }

    @TempDir private Path dir;

    @Test
    void givenManyUnauthenticatedClients_whenOthersWork_thenTheyAreServedAndMemoryIsBounded()
            throws Exception {
        var issued = new Authority(dir).issue("node");
        SocketFactory tls = TlsServers.sockets(issued);
        int tlsPort = Ports.free();
        try (var node =
                ServerProcess.standalone(
                        List.of("-Xmx128m", "-XX:MaxDirectMemorySize=64m"),
                        dir,
                        "--maxclients",
                        COUNT + 10,
                        "--tls-port",
                        tlsPort,
                        issued.serverOptions())) {
            try (var authenticated = new RawConnection(tlsPort, tls)) {
                authenticated.call("CONFIG", "SET", "requirepass", "sesame");
                long beforeBytes = node.residentBytes();
                for (Behaviour behaviour : Behaviour.values()) {
                    List<RawConnection> connections = new ArrayList<>();
                    try {
                        long slowestMs =
                                connectAll(
                                        connections,
                                        behaviour.tls ? tlsPort : node.port(),
                                        behaviour,
                                        authenticated);
                        try (var late = new RawConnection(tlsPort, tls)) {
                            assertThat(late.call("AUTH", "sesame")).isEqualTo("+OK");
                            assertThat(late.call("SET", "k", "x".repeat(1 << 20))).isEqualTo("+OK");
                        }
                        long grownBytes = node.residentBytes() - beforeBytes;
                        System.out.printf(
                                "%s: %d of %d connected, grown by %d MiB, slowest PING %d ms%n",
                                behaviour,
                                clients(authenticated) - 1,
                                COUNT,
                                grownBytes >> 20,
                                slowestMs);
                        assertThat(grownBytes).isLessThan(GROWTH_BYTES_MAX);
                    } finally {
                        connections.forEach(RawConnection::close);
                    }
                    Await.until("they are gone", () -> clients(authenticated) == 1);
                }
                assertThat(authenticated.call("INFO", "stats")).contains("evicted_clients:0");
            }
            assertThat(node.log()).doesNotContain("ERROR", "Exception");
            assertThat(node.log().lines().count()).isLessThan(60);
        }
    }

    /// {@return the longest time that the authenticated client has waited meanwhile, in milliseconds}
    private static long connectAll(
            List<RawConnection> connections,
            int port,
            Behaviour behaviour,
            RawConnection authenticated) {
        long slowestNs = 0;
        for (int i = 0; i < COUNT; i++) {
            var client = new RawConnection(port);
            connections.add(client);
            try {
                client.send(behaviour.bytes);
            } catch (UncheckedIOException disconnected) {
                client.close();
            }
            long startNs = System.nanoTime();
            assertThat(authenticated.call("PING")).isEqualTo("+PONG");
            slowestNs = Math.max(slowestNs, System.nanoTime() - startNs);
        }
        return slowestNs / 1_000_000;
    }

    private static int clients(RawConnection authenticated) {
        return Integer.parseInt(
                InfoField.value(authenticated.call("INFO", "clients"), "connected_clients"));
    }
}
