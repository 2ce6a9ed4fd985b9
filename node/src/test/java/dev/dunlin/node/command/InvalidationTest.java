// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static dev.dunlin.node.server.TestNodes.ask;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which invalidations a client with CLIENT TRACKING gets, and in which order, as in Redis 8.8.
class InvalidationTest {
    @TempDir private Path dir;
    @AutoClose private Node node;
    @AutoClose private RespConnection cache;

    @BeforeEach
    void start() throws Exception {
        node = TestNodes.start(dir);
        cache = new RespConnection(node.port());
        cache.call("HELLO", "3");
        cache.call("CLIENT", "TRACKING", "ON");
    }

    private String nextInvalidatedKey() throws IOException {
        Reply push = cache.read();
        assertThat(push.type()).isEqualTo('>');
        return push.elements().getLast().elements().getFirst().string();
    }

    @Test
    void givenAReadOnlyScript_whenItsKeysChange_thenOnlyThoseThatItReadAreInvalidated()
            throws IOException {
        cache.call("EVAL_RO", "return redis.call('get', KEYS[2])", "2", "unread", "read");

        ask(node, "MSET", "unread", "1", "read", "1");

        assertThat(nextInvalidatedKey()).isEqualTo("read");
    }

    @Test
    void givenARestrictedUser_whenItTracksByBroadcast_thenItHearsOnlyOfKeysThatItMayRead()
            throws IOException {
        ask(
                node,
                "ACL",
                "SETUSER",
                "app",
                "on",
                "nopass",
                "+@all",
                "~own:*",
                "%W~drop:*",
                "(%R~in1:* db=1 +get)");
        cache.call("CLIENT", "TRACKING", "OFF");
        cache.call("CLIENT", "TRACKING", "ON", "BCAST");
        cache.call("AUTH", "app", "any");

        ask(node, "SET", "session:1", "1");
        ask(node, "MSET", "drop:1", "1", "in1:a", "1", "own:1", "1", "session:2", "1");
        assertThat(cache.read().elements().getLast().strings()).containsExactly("own:1");

        ask(
                node,
                "EVAL",
                "for db = 0, 2 do redis.call('select', db) redis.call('set', 'in1:b', 1) end",
                "0");
        assertThat(nextInvalidatedKey()).isEqualTo("in1:b");

        ask(node, "ACL", "SETUSER", "app", "resetkeys", "~session:*");
        ask(node, "DEL", "own:1", "session:1");
        assertThat(cache.read().elements().getLast().strings()).containsExactly("session:1");
    }

    @Test
    void givenTrackedKeys_whenTheLimitIsLowered_thenTheOldestAreInvalidated() throws IOException {
        cache.call("MGET", "k1", "k2", "k3");

        ask(node, "CONFIG", "SET", "tracking-table-max-keys", "1");

        assertThat(TestNodes.info(node, "tracking_total_keys")).isEqualTo("1");
        assertThat(List.of(nextInvalidatedKey(), nextInvalidatedKey())).containsExactly("k1", "k2");
    }

    @Test
    void givenABlockedClient_whenItsCommandChangesATrackedKey_thenTheReplyComesFirst()
            throws IOException {
        cache.call("LRANGE", "target", "0", "-1");
        cache.sendRaw("BLMOVE source target LEFT LEFT 0\r\n");
        Await.until(
                "the client is blocked", () -> TestNodes.info(node, "blocked_clients").equals("1"));

        ask(node, "RPUSH", "source", "v");

        assertThat(cache.read().string()).isEqualTo("v");
        assertThat(nextInvalidatedKey()).isEqualTo("target");
    }

    @Test
    void givenATrackedKey_whenItIsEvictedForTheNextCommand_thenTheInvalidationComesFirst()
            throws IOException {
        cache.call("SET", "k", "v");
        cache.call("GET", "k");

        cache.sendRaw("CONFIG SET maxmemory-policy allkeys-random maxmemory 1\r\nPING\r\n");

        assertThat(cache.read().text()).isEqualTo("OK");
        assertThat(nextInvalidatedKey()).isEqualTo("k");
        assertThat(cache.read().text()).isEqualTo("PONG");
    }
}
