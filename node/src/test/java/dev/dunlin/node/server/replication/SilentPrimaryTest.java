// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.replication;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Ports;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SilentPrimaryTest {
    @Test
    void givenAHandshakeWithoutAnswer_whenTheTimeoutIsLowered_thenTheReplicaDisconnects(
            @TempDir Path dir) throws Exception {
        try (var primary = new ServerSocket(Ports.free(), 1, InetAddress.getLoopbackAddress());
                Node node = TestNodes.start(dir, "repl-timeout", "3600")) {
            node.ready().get();
            TestNodes.ask(node, "REPLICAOF", "127.0.0.1", "" + primary.getLocalPort());
            try (Socket link = primary.accept()) {
                link.setSoTimeout(30_000);
                assertThat(link.getInputStream().read()).isEqualTo('*');
                TestNodes.ask(node, "CONFIG", "SET", "repl-timeout", "1");
                assertThat(link.getInputStream().readAllBytes())
                        .asString(UTF_8)
                        .endsWith("PING\r\n");
            }
        }
    }
}
