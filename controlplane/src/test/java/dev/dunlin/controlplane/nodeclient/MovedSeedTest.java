// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.names.JvmNameCache;
import dev.dunlin.base.secrets.Passwords;
import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.Programs;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MovedSeedTest {
    /// Runs in a separate process with its own /etc/hosts.
    @Test
    void givenANameThatMoves_whenTheClientRetries_thenItConnectsToTheNewAddress(
            @TempDir Path directory) throws Exception {
        Path hosts = Files.createFile(directory.resolve("hosts"));

        String said =
                Programs.run(
                        Needs.namespace("--mount"),
                        List.of("sh", "-c", "mount --bind \"$0\" /etc/hosts && exec \"$@\"", hosts),
                        Programs.JAVA,
                        List.of(
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                System.getProperty("java.class.path")),
                        Caller.class.getName(),
                        hosts);

        assertThat(said.lines()).containsSubsequence("reached 127.0.0.1", "reached 127.0.0.2");
    }

    static final class Caller {
        private Caller() {}

        @SuppressWarnings("SystemOut") // The test reads it.
        public static void main(String[] arguments) throws Exception {
            JvmNameCache.turnOff();
            try (var connections =
                    new NodeConnections(
                            new Credentials("", () -> new Passwords(List.of()), null))) {
                for (String ip : List.of("127.0.0.1", "127.0.0.2")) {
                    Files.writeString(Path.of(arguments[0]), ip + " seed.example\n");
                    try (var server = new ServerSocket(0, 1, InetAddress.ofLiteral(ip))) {
                        Thread.startVirtualThread(() -> open(connections, server.getLocalPort()));
                        server.setSoTimeout(30_000);
                        server.accept().close();
                        System.out.println("reached " + ip);
                    }
                }
            }
        }

        private static void open(NodeConnections connections, int port) {
            try {
                connections.open(new HostPort("seed.example", port)).close();
            } catch (NodeException _) {
                // The server only accepts the connection.
            }
        }
    }
}
