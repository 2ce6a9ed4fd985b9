// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.NodeAccess;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.RespClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Requests of different connections run in the order in which they arrived, as in Redis. Clients rely on that when they publish
/// without waiting for the reply to their SUBSCRIBE.
class ReadOrderTest {
    @TempDir private Path dir;

    /// Each letter is a client's request: short, medium, long, or a script with a short or a long argument.
    @ParameterizedTest
    @ValueSource(strings = {"sl", "sm", "lsl", "smls", "el", "Es", "seslm", "lEsle"})
    void givenRequestsOfOneTurn_whenTheirSizesDiffer_thenTheyRunInOrder(String kinds)
            throws Exception {
        // Only epoll reports sockets in the order in which their bytes arrived.
        Needs.linux();
        List<RawConnection> clients = new ArrayList<>();
        try (Node node = TestNodes.start(dir, "io-transport epoll")) {
            for (int i = 0; i < kinds.length(); i++) {
                clients.add(new RawConnection(node.port()));
                clients.getLast().call("PING");
            }
            // Epoll looks at the sockets of the last turn first.
            TestNodes.ask(node, "PING");

            var _ =
                    NodeAccess.onLoop(
                            node,
                            _ -> {
                                for (int i = 0; i < kinds.length(); i++) {
                                    clients.get(i).send(request(kinds.charAt(i)));
                                }
                                return clients;
                            });

            for (int i = 0; i < kinds.length(); i++) {
                assertThat(clients.get(i).reply()).as("request " + i).isEqualTo(":" + (i + 1));
            }
        } finally {
            clients.forEach(RawConnection::close);
        }
    }

    private static String request(char kind) {
        String value = "v".repeat(kind == 'm' ? 5000 : kind == 'l' || kind == 'E' ? 30_000 : 1);
        return kind == 'e' || kind == 'E'
                ? RespClient.request("EVAL", "return redis.call('rpush', 'k', ARGV[1])", "0", value)
                : RespClient.request("RPUSH", "k", value);
    }
}
