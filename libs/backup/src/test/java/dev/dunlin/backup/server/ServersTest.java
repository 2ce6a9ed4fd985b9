// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
}
