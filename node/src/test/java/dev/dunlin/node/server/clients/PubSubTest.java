// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.clients;

import static dev.dunlin.node.server.TestNodes.ask;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.NodeFiles;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Opened;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Messages that leave the node they were published on, and clients that do not read theirs.
class PubSubTest {
    @TempDir private Path dir;
    @AutoClose private final Opened<RawConnection> subscribers = new Opened<>();

    private static RawConnection subscriber(Node node, String command, String name) {
        var client = new RawConnection(node.port());
        assertThat(client.call(command, name))
                .isEqualTo(
                        "[$" + command.toLowerCase(java.util.Locale.ROOT) + " $" + name + " :1]");
        return client;
    }

    @Test
    void givenAReplica_whenThePrimaryPublishes_thenItsSubscribersHearItAfterTheWrite()
            throws Exception {
        try (Node primary = TestNodes.start(dir.resolve("p"), "repl-diskless-sync-delay", "0");
                Node replica =
                        TestNodes.start(
                                dir.resolve("r"),
                                "appendonly yes",
                                "replicaof",
                                "127.0.0.1 " + primary.port())) {
            TestNodes.awaitLink(replica);
            try (var heard = subscriber(replica, "SUBSCRIBE", "news");
                    var writer = new RawConnection(primary.port())) {
                assertThat(writer.call("PUBLISH", "news", "one")).isEqualTo(":0");
                assertThat(heard.reply()).isEqualTo("[$message $news $one]");

                writer.call("MULTI");
                writer.call("SET", "k", "v");
                writer.call("PUBLISH", "news", "two");
                writer.call("SET", "k2", "v2");
                assertThat(writer.call("EXEC")).isEqualTo("[+OK :0 +OK]");
                assertThat(heard.reply()).isEqualTo("[$message $news $two]");
                assertThat(ask(replica, "MGET", "k", "k2")).isEqualTo("[$v $v2]");

                // The file begins with a copy of the data set; only later writes are logged.
                Await.until(
                        "the replica logs writes",
                        () -> {
                            writer.call("PUBLISH", "news", "more");
                            writer.call("SET", "last", "v");
                            return NodeFiles.increments(dir.resolve("r")).contains("last");
                        });
            }
        }
        assertThat(NodeFiles.increments(dir.resolve("r"))).doesNotContainIgnoringCase("publish");
    }

    @Test
    void givenALargeMessage_whenManyHaveSubscribed_thenEachGetsAllOfIt() throws Exception {
        String large = "m".repeat(3 << 20);
        try (Node node = TestNodes.start(dir)) {
            for (int i = 0; i < 30; i++) {
                subscribers.add(subscriber(node, i % 2 == 0 ? "SUBSCRIBE" : "PSUBSCRIBE", "c"));
            }
            assertThat(ask(node, "PUBLISH", "c", large)).isEqualTo(":30");
            assertThat(ask(node, "PUBLISH", "c", "short")).isEqualTo(":30");
            for (RawConnection subscriber : subscribers) {
                assertThat(subscriber.reply()).endsWith("$c $" + large + "]");
                assertThat(subscriber.reply()).endsWith("$c $short]");
            }
        }
    }

    @Test
    void givenASubscriberThatDoesNotRead_whenItsLimitIsReached_thenOnlyItIsDisconnected()
            throws Exception {
        String message = "m".repeat(100_000);
        try (Node node = TestNodes.start(dir, "client-output-buffer-limit", "pubsub 4mb 0 0");
                var slow = subscriber(node, "SUBSCRIBE", "c");
                var quick = subscriber(node, "SUBSCRIBE", "c")) {
            // More than the limit and the buffers of both sockets together.
            for (int i = 0; i < 300; i++) {
                ask(node, "PUBLISH", "c", message);
                assertThat(quick.reply()).endsWith(message + "]");
            }
            Await.until(
                    "the slow one is gone",
                    () -> ask(node, "PUBSUB", "NUMSUB", "c").equals("[$c :1]"));
            assertThat(slow.isClosedByPeer()).isTrue();
        }
    }

    @Test
    void givenACluster_whenOneNodePublishes_thenSubscribersOfAllHearItAndShardChannelsMoveAlong()
            throws Exception {
        List<Node> nodes = TestNodes.cluster(dir, 5000);
        try {
            for (Node node : nodes) {
                subscribers.add(subscriber(node, "SUBSCRIBE", "all"));
            }
            assertThat(ask(nodes.getFirst(), "PUBLISH", "all", "hello")).isEqualTo(":1");
            for (RawConnection subscriber : subscribers) {
                assertThat(subscriber.reply()).isEqualTo("[$message $all $hello]");
            }

            // The slot of "foo" is 12182, which the third primary and the last node have.
            Node owner = nodes.get(2);
            assertThat(ask(nodes.getFirst(), "SSUBSCRIBE", "foo"))
                    .isEqualTo("-MOVED 12182 127.0.0.1:" + owner.port());
            try (var atPrimary = subscriber(owner, "SSUBSCRIBE", "foo");
                    var atReplica = subscriber(nodes.get(5), "SSUBSCRIBE", "foo")) {
                assertThat(ask(nodes.get(5), "SPUBLISH", "foo", "m")).isEqualTo(":1");
                assertThat(atPrimary.reply()).isEqualTo("[$smessage $foo $m]");
                assertThat(atReplica.reply()).isEqualTo("[$smessage $foo $m]");

                String target = TestNodes.id(nodes.getFirst());
                // An import makes the claim of the new owner newer than that of the old one.
                String source = TestNodes.id(owner);
                assertThat(
                                ask(
                                        nodes.getFirst(),
                                        "CLUSTER",
                                        "SETSLOT",
                                        "12182",
                                        "IMPORTING",
                                        source))
                        .isEqualTo("+OK");
                for (Node node : List.of(nodes.getFirst(), owner)) {
                    assertThat(ask(node, "CLUSTER", "SETSLOT", "12182", "NODE", target))
                            .isEqualTo("+OK");
                }
                assertThat(atPrimary.reply()).isEqualTo("[$sunsubscribe $foo :0]");
                assertThat(atReplica.reply()).isEqualTo("[$sunsubscribe $foo :0]");
            }
        } finally {
            nodes.forEach(Node::close);
        }
    }
}
