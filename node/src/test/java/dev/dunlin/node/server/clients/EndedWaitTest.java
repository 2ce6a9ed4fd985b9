// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.clients;

import static dev.dunlin.node.server.TestNodes.info;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.RespConnection;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Blocked clients whose wait ends without data, or must not end.
class EndedWaitTest {
    @TempDir private Path dir;

    private static void block(Node node, RespConnection client) throws IOException {
        client.sendRaw("BLPOP k 0\r\n");
        Await.until("the client is blocked", () -> info(node, "blocked_clients").equals("1"));
    }

    @Test
    void givenAWait_whenItIsUnblockedWithAnError_thenItCountsAsFailed() throws Exception {
        try (Node node = TestNodes.start(dir);
                var client = new RespConnection(node.port())) {
            String id = client.call("CLIENT", "ID").text();
            block(node, client);
            TestNodes.ask(node, "CLIENT", "UNBLOCK", id, "ERROR");
            assertThat(client.read().text()).startsWith("UNBLOCKED");
            assertThat(info(node, "cmdstat_blpop"))
                    .startsWith("calls=1,")
                    .endsWith("rejected_calls=0,failed_calls=1");
            assertThat(info(node, "errorstat_UNBLOCKED")).isEqualTo("count=1");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void givenAWait_whenTheUserLosesTheKey_thenItCountsAsRejected(boolean pushed) throws Exception {
        try (Node node = TestNodes.start(dir);
                var client = new RespConnection(node.port());
                var admin = new RespConnection(node.port())) {
            admin.call("ACL", "SETUSER", "ann", "on", "nopass", "~*", "+@all");
            client.call("AUTH", "ann", "any");
            block(node, client);
            admin.sendRaw("ACL SETUSER ann resetkeys\r\n" + (pushed ? "RPUSH k v\r\n" : ""));
            assertThat(client.read().text()).startsWith("NOPERM");
            assertThat(info(node, "cmdstat_blpop"))
                    .startsWith("calls=0,")
                    .endsWith("rejected_calls=1,failed_calls=0");
            assertThat(info(node, "errorstat_NOPERM")).isEqualTo("count=1");
        }
    }

    @Test
    void givenAWait_whenItsKeyExpiresDuringATransaction_thenItGoesOn() throws Exception {
        // Each reading of this clock is a second later than the one before.
        var clock = new AtomicLong(System.currentTimeMillis());
        try (Node node = TestNodes.start(dir, () -> clock.addAndGet(1000));
                var client = new RespConnection(node.port());
                var writer = new RespConnection(node.port())) {
            block(node, client);
            writer.call("MULTI");
            writer.call("RPUSH", "k", "expired");
            writer.call("PEXPIRE", "k", "100");
            writer.call("EXEC");
            writer.call("RPUSH", "k", "fresh");
            assertThat(client.read().elements().getLast().string()).isEqualTo("fresh");
        }
    }
}
