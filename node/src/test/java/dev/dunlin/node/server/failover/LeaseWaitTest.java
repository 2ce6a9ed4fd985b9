// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.failover;

import static dev.dunlin.node.server.TestNodes.info;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Opened;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeaseWaitTest {
    private static final int NODE_TIMEOUT_MS = 2000;

    @TempDir private Path dir;
    @AutoClose private final Opened<Node> nodes = new Opened<>();

    /// Half of the time without the others is served, and the clients wait for the rest.
    @Test
    void givenAPrimaryThatLosesTheOthers_whenAClientWrites_thenInfoTellsHowLongItWaited()
            throws Exception {
        nodes.addAll(TestNodes.cluster(dir, NODE_TIMEOUT_MS));
        Node primary = nodes.getFirst();
        // Otherwise the cluster is down a few milliseconds after the lease, and no write may fall
        // in between.
        assertThat(TestNodes.ask(primary, "CONFIG", "SET", "cluster-fast-failover", "no"))
                .isEqualTo("+OK");
        assertThat(write(primary)).isEqualTo("+OK");
        assertThat(info(primary, "cluster_lease_waits")).isEqualTo("0");
        nodes.stream().filter(node -> node != primary && node != nodes.get(3)).forEach(Node::close);

        Await.until("the cluster is down", () -> write(primary).startsWith("-CLUSTERDOWN"));

        assertThat(info(primary, "cluster_lease_waits")).isEqualTo("1");
        assertThat(Integer.parseInt(info(primary, "cluster_lease_wait_max_ms"))).isPositive();
    }

    /// The reply to a client that is woken is made after the batch that woke it, and by then the lease may be gone.
    @Test
    void givenABlockedClient_whenTheLeaseLapsesBeforeItsReply_thenItDoesNotGetTheElement()
            throws Exception {
        String[] directives = {"cluster-node-timeout", "3000", "enable-debug-command", "yes"};
        nodes.addAll(TestNodes.primaries(dir, directives, "0 5460", "5461 10922", "10923 16383"));
        Node primary = nodes.getFirst();
        try (var consumer = new RawConnection(primary.port());
                var producer = new RawConnection(primary.port())) {
            consumer.send("BLPOP b 0\r\n");
            Await.until("the consumer waits", () -> info(primary, "blocked_clients").equals("1"));
            nodes.subList(1, 3).forEach(Node::close);

            producer.send("RPUSH b job\r\nDEBUG SLEEP 4\r\n");

            assertThat(replyOrNothing(consumer)).doesNotContain("job");
        }
    }

    private static String replyOrNothing(RawConnection connection) {
        try {
            return connection.reply();
        } catch (UncheckedIOException closed) {
            return "";
        }
    }

    /// {@return the reply, or an empty text when the node could not vouch for it and has closed the connection}
    private static String write(Node node) {
        try {
            return TestNodes.ask(node, "SET", "b", "1");
        } catch (UncheckedIOException closed) {
            return "";
        }
    }
}
