// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.resources;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.node.server.ServerProcess.Kind;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.SystemTest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node in its own process, whose file handles run out.
@SystemTest
class FewFileDescriptorsTest {
    private static final int CLIENTS = 40;

    @TempDir private Path dir;

    private ServerProcess start(String... options) throws Exception {
        return ServerProcess.standalone(Kind.DUNLIN, dir, List.of(options));
    }

    /// The limit is lowered while the node runs, so that `maxclients` does not protect it.
    @ParameterizedTest
    @ValueSource(strings = {"io_uring", "epoll", "nio"})
    void givenNoHandleIsLeft_whenClientsConnect_thenTheyWaitAndTheLogStaysShort(String transport)
            throws Exception {
        List<RawConnection> clients = new ArrayList<>();
        try (var node = start("--io-transport", transport)) {
            var first = new RawConnection(node.port());
            clients.add(first);
            assertThat(first.call("PING")).isEqualTo("+PONG");
            node.limitFileDescriptors(node.openFileDescriptors() + CLIENTS / 2);

            for (int i = 0; i < CLIENTS; i++) {
                clients.add(new RawConnection(node.port()).send("PING\r\n"));
            }

            Await.until("it notices", 10_000, () -> node.log().contains("cannot accept clients"));
            assertThat(clients.getLast().hasReplyWithin(500)).isFalse();
            assertThat(first.call("PING")).isEqualTo("+PONG");
            clients.subList(0, CLIENTS / 2).forEach(RawConnection::close);
            assertThat(clients.getLast().reply()).isEqualTo("+PONG");
            assertThat(node.log().lines().filter(line -> line.contains("AcceptPause"))).hasSize(1);
        } finally {
            clients.forEach(RawConnection::close);
        }
    }

    @Test
    void givenMoreClientsThanHandles_whenConfigured_thenRedissError() throws Exception {
        try (var node = start()) {
            assertThat(node.ask("CONFIG", "SET", "maxclients", "2000000000"))
                    .startsWith(
                            "-ERR CONFIG SET failed (possibly related to argument 'maxclients') - The"
                                    + " operating system is not able to handle the specified number"
                                    + " of clients, try with ");
        }
    }
}
