// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.secrets.NodeLogin;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ArchiverTest {
    @Test
    void givenAPrimaryThatWaitsForItsLease_whenProgressIsReported_thenOnlyOtherRefusalsAreErrors()
            throws IOException {
        try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var servers =
                        new Servers(
                                List.of("127.0.0.1:" + listener.getLocalPort()),
                                new NodeLogin("", "", null, null),
                                Duration.ZERO);
                Link link = servers.connect(servers.seeds().getFirst());
                Socket primary = listener.accept()) {
            primary.getOutputStream()
                    .write("-TRYAGAIN not now\r\n+OK\r\n-NOPERM no\r\n".getBytes(US_ASCII));

            assertThat(Archiver.reportTo(link, 1)).isFalse();
            assertThat(Archiver.reportTo(link, 2)).isTrue();
            assertThatThrownBy(() -> Archiver.reportTo(link, 3)).hasMessageContaining("NOPERM");
        }
    }
}
