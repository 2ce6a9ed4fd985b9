// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.clients;

import static dev.dunlin.node.server.TestNodes.ask;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// CLIENT CAPA redirect and CLIENT IMPORT-SOURCE, on a primary and its replica. The replies are those of valkey-server 9.1.
class RedirectionTest {
    private static final String UNBLOCKED = "-UNBLOCKED force unblock from blocking operation";

    @TempDir private Path dir;
    @AutoClose private Node primary;
    @AutoClose private Node replica;

    @BeforeEach
    void start() throws Exception {
        primary = TestNodes.start(dir.resolve("one"), "repl-diskless-sync-delay", "0");
        replica = TestNodes.start(dir.resolve("two"), "repl-diskless-sync-delay", "0");
        follow(replica, primary);
    }

    private static void follow(Node node, Node other) {
        TestNodes.follow(node, other.port());
    }

    private static String redirect(Node to) {
        return "-REDIRECT 127.0.0.1:" + to.port();
    }

    private static RawConnection client(Node node, boolean readOnly) {
        var client = new RawConnection(node.port());
        assertThat(client.call("CLIENT", "CAPA", "redirect", "later")).isEqualTo("+OK");
        if (readOnly) {
            assertThat(client.call("READONLY")).isEqualTo("+OK");
        }
        return client;
    }

    @Test
    void givenClientThatFollows_whenItAsksAReplica_thenItIsSentToThePrimary() {
        try (var c = client(replica, false)) {
            assertThat(c.call("GET", "a")).isEqualTo(redirect(primary));
            assertThat(c.call("SET", "a", "1")).isEqualTo(redirect(primary));
            assertThat(c.call("PING")).isEqualTo("+PONG");
            c.call("MULTI");
            assertThat(c.call("GET", "a")).isEqualTo(redirect(primary));
            assertThat(c.call("EXEC")).startsWith("-EXECABORT");
            c.call("READONLY");
            assertThat(c.call("GET", "a")).isEqualTo("$-1");
            assertThat(c.call("SET", "a", "1")).isEqualTo(redirect(primary));
            assertThat(c.call("CLIENT", "INFO")).contains(" flags=r capa=r db=0 ");
        }
        assertThat(ask(replica, "GET", "a")).isEqualTo("$-1");
        assertThat(ask(replica, "SET", "a", "1")).startsWith("-READONLY");
    }

    @Test
    void givenBlockedClients_whenTheRoleIsHandedOver_thenThoseThatFollowAreSentOn() {
        try (var popping = client(primary, true);
                var reading = client(primary, false);
                var staying = client(primary, true);
                var plain = new RawConnection(primary.port());
                var queueing = client(primary, false)) {
            popping.send("BLPOP list 0\r\n");
            reading.send("XREAD BLOCK 0 STREAMS s 0\r\n");
            staying.send("XREAD BLOCK 0 STREAMS s 0\r\n");
            plain.send("BLPOP list 0\r\n");
            queueing.call("MULTI");
            assertThat(queueing.call("SET", "a", "1")).isEqualTo("+QUEUED");
            Await.until("four wait", () -> TestNodes.info(primary, "blocked_clients").equals("4"));

            assertThat(ask(primary, "FAILOVER")).isEqualTo("+OK");

            assertThat(popping.reply()).isEqualTo(redirect(replica));
            assertThat(reading.reply()).isEqualTo(redirect(replica));
            assertThat(plain.reply()).startsWith(UNBLOCKED);
            assertThat(queueing.call("EXEC")).isEqualTo(redirect(replica));
            // Only when the new primary has taken its role, clients are sent there.
            assertThat(popping.call("SET", "a", "1")).isEqualTo(redirect(replica));
            assertThat(ask(replica, "XADD", "s", "1-1", "f", "v")).isEqualTo("$1-1");
            assertThat(staying.reply()).isEqualTo("[[$s [[$1-1 [$f $v]]]]]");
        }
    }

    @Test
    void givenImportMode_whenKeysExpire_thenOnlyTheImportingClientSeesThem() {
        try (var source = new RawConnection(primary.port());
                var other = new RawConnection(primary.port())) {
            assertThat(source.call("CLIENT", "IMPORT-SOURCE", "on"))
                    .isEqualTo("-ERR Server is not in import mode");
            source.call("CONFIG", "SET", "import-mode", "yes");
            assertThat(source.call("CLIENT", "IMPORT-SOURCE", "on")).isEqualTo("+OK");
            source.call("SET", "a", "5", "PXAT", "1");
            source.call("HSET", "h", "old", "1", "new", "2");
            source.call("HPEXPIREAT", "h", "1", "FIELDS", "1", "old");
            assertThat(source.call("INCR", "a")).isEqualTo(":6");
            assertThat(source.call("KEYS", "a")).isEqualTo("[$a]");
            assertThat(source.call("HGET", "h", "old")).isEqualTo("$1");

            assertThat(other.call("GET", "a")).isEqualTo("$-1");
            assertThat(other.call("HGETALL", "h")).isEqualTo("[$new $2]");
            assertThat(source.call("GET", "a")).isEqualTo("$6");

            // A replica must not add to the value that the primary no longer had.
            assertThat(other.call("INCR", "a")).isEqualTo(":1");
            assertThat(other.call("HINCRBY", "h", "old", "3")).isEqualTo(":3");
            other.call("WAIT", "1", "0");
            assertThat(ask(replica, "GET", "a")).isEqualTo("$1");
            assertThat(ask(replica, "HGET", "h", "old")).isEqualTo("$3");
        }
    }
}
