// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.base;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.cli.Cli;
import dev.dunlin.cli.local.LocalCluster;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Another program has the control plane's port, as AirPlay Receiver has on macOS.
@SystemTest
class ForeignProgramTest {
    private static final int NODES = 6;

    @TempDir Path temp;

    @ParameterizedTest
    @ValueSource(strings = {"HTTP", "RTSP"})
    void givenAForeignServer_whenAskedForTheStatus_thenItIsNotTakenForAControlPlane(String protocol)
            throws Exception {
        try (var server = foreignServer(0, protocol)) {
            String address = "127.0.0.1:" + server.getLocalPort();

            var result = new Cli(temp).run("status", "--server", address);

            assertThat(result.status()).isEqualTo(ExitCode.UNREACHABLE.status());
            assertThat(result.err())
                    .startsWith("error: " + address + " is not a control plane: an " + protocol)
                    .contains("next: clusterctl up --control-port ")
                    .hasLineCount(4);
        }
    }

    @Test
    void givenAForeignServerOnTheControlPort_whenStarted_thenAnotherPortIsSuggestedAndNothingRuns()
            throws Exception {
        int port = Ports.freeRun(1 + NODES);
        Path directory = temp.resolve("cluster");
        try (var _ = foreignServer(port, "RTSP")) {
            var result =
                    new Cli(temp)
                            .with("DUNLIN_NODE", "/usr/bin/false")
                            .run(
                                    "up",
                                    "--dir",
                                    directory.toString(),
                                    "--port-base",
                                    Integer.toString(port + 1),
                                    "--control-port",
                                    Integer.toString(port));

            assertThat(LocalCluster.defaultControlPort(port + 1)).isLessThan(port);
            assertThat(result.status()).isEqualTo(ExitCode.PRECONDITION.status());
            assertThat(result.err())
                    .contains(
                            "another program listens on port "
                                    + port
                                    + ", which the control plane needs")
                    .contains("next: clusterctl up --port-base ", " --control-port " + (port - 1));
            assertThat(directory.resolve("cluster.json")).doesNotExist();
        }
    }

    @Test
    void givenAPort_whenItIs7000_thenOnlyThenIsAirPlayNamed() {
        assertThat(ForeignProgram.hint(7000)).contains("AirPlay");
        assertThat(ForeignProgram.hint(7100)).isEmpty();
    }

    /// {@return a loopback listener that answers each connection with an error in this protocol}
    private static ServerSocket foreignServer(int port, String protocol) throws IOException {
        var server = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
        byte[] answer =
                (protocol + "/1.0 403 Forbidden\r\nContent-Length: 0\r\n\r\n").getBytes(US_ASCII);
        Thread.ofVirtual()
                .start(() -> {
                    while (!server.isClosed()) {
                        try (var socket = server.accept()) {
                            socket.getOutputStream().write(answer);
                            var _ = socket.getInputStream().readAllBytes();
                        } catch (IOException _) {
                            // The client has gone, or the test has ended.
                        }
                    }
                });
        return server;
    }
}
