// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.model.ClientEndpoints;
import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.loop.Transport;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Ports;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Sends the request to nodes that cannot take over. Their replies show how far it got.
class FailoverRequestTest {
    private static final String NOBODY = "0".repeat(40);

    @TempDir private Path dir;
    private final EventLoopGroup group = Transport.NIO.singleThread("test-loop");
    private final NodeLoop loop = new NodeLoop(group.next());

    @AfterEach
    void stop() {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private String ask(int port, String id, String... credentials) throws Exception {
        var replica =
                new NodeView(
                        Objects.requireNonNull(NodeId.parse(id)),
                        NodeAddress.of("127.0.0.1", port, port + 10_000),
                        null,
                        null,
                        NodeFlags.of(NodeFlags.REPLICA),
                        null,
                        0,
                        0,
                        0,
                        SlotSet.EMPTY,
                        0,
                        0,
                        0,
                        0,
                        null,
                        ClientEndpoints.NONE,
                        null,
                        0,
                        false,
                        null,
                        null,
                        null,
                        false,
                        null);
        var answer = new CompletableFuture<String>();
        FailoverRequest.send(
                loop,
                NioSocketChannel::new,
                replica,
                List.of(credentials),
                refusal -> answer.complete(refusal == null ? "accepted" : refusal));
        return answer.get(10, TimeUnit.SECONDS);
    }

    @Test
    void givenAPassword_whenAsked_thenOnlyWhoKnowsItIsHeard() throws Exception {
        try (Node node = TestNodes.start(dir, "cluster-enabled yes", "requirepass secret")) {
            String id;
            try (var c = new RawConnection(node.port())) {
                c.call("AUTH", "secret");
                id = c.call("CLUSTER", "MYID").substring(1);
            }
            String heard = "-ERR You should send CLUSTER FAILOVER to a replica";

            assertThat(ask(node.port(), id, "secret")).isEqualTo(heard);
            assertThat(ask(node.port(), id, "default", "secret")).isEqualTo(heard);
            assertThat(ask(node.port(), id, "wrong")).startsWith("-WRONGPASS");
            assertThat(ask(node.port(), id)).startsWith("-NOAUTH");
            assertThat(ask(node.port(), NOBODY, "secret"))
                    .isEqualTo("another node is at its address: " + id);
        }
    }

    @Test
    void givenANodeThatHasNoPasswordYet_whenAskedWithOne_thenTheRequestIsHeard() throws Exception {
        try (Node node = TestNodes.clustered(dir)) {
            assertThat(ask(node.port(), TestNodes.id(node), "secret"))
                    .isEqualTo("-ERR You should send CLUSTER FAILOVER to a replica");
        }
    }

    @Test
    void givenNobodyWhoAnswers_whenAsked_thenThatIsKnownSoon() throws Exception {
        assertThat(ask(Ports.free(), NOBODY)).startsWith("no connection: ");
        try (var silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            assertThat(ask(silent.getLocalPort(), NOBODY)).isEqualTo("no answer");
        }
    }
}
