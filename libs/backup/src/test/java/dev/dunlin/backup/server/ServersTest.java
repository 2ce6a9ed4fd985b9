// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.base.secrets.TlsFiles;
import dev.dunlin.testkit.Authority;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServersTest {
    @Test
    void givenANodeThatEndsTwoTlsHandshakes_whenConnecting_thenTheThirdIsUsed(@TempDir Path temp)
            throws Exception {
        Authority.Issued issued = new Authority(temp).issue("node");
        var files = new TlsFiles(issued.certificate(), issued.key(), "", issued.ca(), null);
        try (var thread = Executors.newVirtualThreadPerTaskExecutor();
                var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var servers =
                        new Servers(
                                List.of("127.0.0.1:" + listener.getLocalPort()),
                                new NodeLogin("", "", null, files),
                                Duration.ZERO)) {
            var _ =
                    thread.submit(() -> {
                        listener.accept().close();
                        listener.accept().close();
                        try (Socket tls =
                                files.load()
                                        .context()
                                        .getSocketFactory()
                                        .createSocket(listener.accept(), null, true)) {
                            tls.getOutputStream().write("+PONG\r\n".repeat(2).getBytes(UTF_8));
                            return tls.getInputStream().readAllBytes();
                        }
                    });

            Object reply = servers.ask(servers.seeds().getFirst(), link -> link.call("PING"));

            assertThat(reply).isEqualTo("PONG");
        }
    }

    /// The server is reached as 127.0.0.1. It is the seed, or a node that the seed localhost has listed.
    @ParameterizedTest
    @CsvSource({
        "DNS:other.example, 127.0.0.1, , false",
        "DNS:localhost, 127.0.0.1, , false",
        "IP:127.0.0.1, 127.0.0.1, , true",
        "DNS:other.example, localhost, , false",
        "DNS:localhost, localhost, , true",
        "IP:127.0.0.1, localhost, , true",
        "DNS:*.cache.example, 127.0.0.1, a.cache.example, true",
        "IP:127.0.0.1, 127.0.0.1, a.cache.example, false"
    })
    void givenACertificate_whenNamesAreVerified_thenOnlyTheRightServerGetsThePassword(
            String certified,
            String seed,
            @Nullable String chosen,
            boolean right,
            @TempDir Path temp)
            throws Exception {
        Authority.Issued issued = new Authority(temp).issue("node", certified);
        var files = new TlsFiles(issued.certificate(), issued.key(), "", issued.ca(), null);
        try (var server = new FakeServer(files.load().context(), _ -> "+OK\r\n");
                var servers =
                        new Servers(
                                List.of(seed + ":" + server.address().port()),
                                new NodeLogin("", "secret", null, files),
                                Duration.ZERO)) {
            servers.requiring(chosen == null ? ServerNames.OF_ADDRESSES : ServerNames.only(chosen));

            if (right) {
                servers.connect(server.address()).close();
            } else {
                assertThatThrownBy(() -> servers.connect(server.address()))
                        .hasMessageContaining("is for another name");
            }

            assertThat(server.commands().contains(List.of("AUTH", "secret"))).isEqualTo(right);
        }
    }
}
