// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.clients;

import static dev.dunlin.node.server.TestNodes.info;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Several consumers that wait for one stream.
class BlockedConsumersTest {
    @TempDir private Path dir;
    @AutoClose private Node node;
    private final List<RawConnection> consumers = new ArrayList<>();

    @BeforeEach
    void start() throws Exception {
        node = TestNodes.start(dir);
        ask("XGROUP", "CREATE", "s", "a", "$", "MKSTREAM");
        ask("XGROUP", "CREATE", "s", "b", "$");
    }

    @AfterEach
    void disconnect() {
        consumers.forEach(RawConnection::close);
    }

    private void ask(String... words) {
        assertThat(RawConnection.once(node.port(), words)).doesNotStartWith("-");
    }

    private void block(int count, String group, String options) {
        for (int i = 0; i < count; i++) {
            String blocked = "" + (Integer.parseInt(info(node, "blocked_clients")) + 1);
            consumers.add(
                    new RawConnection(node.port())
                            .send(
                                    "XREADGROUP GROUP %s c%d BLOCK 0 %s STREAMS s >\r\n"
                                            .formatted(group, consumers.size(), options)));
            Await.until("it is blocked", () -> info(node, "blocked_clients").equals(blocked));
        }
    }

    private long lookupsOfAdding(String id) {
        ask("CONFIG", "RESETSTAT");
        ask("XADD", "s", id, "f", "v");
        return Long.parseLong(info(node, "keyspace_hits"));
    }

    @Test
    void givenMoreIdleConsumers_whenAnEntryIsAdded_thenItCostsNoMoreLookups() {
        block(2, "a", "");
        long withFew = lookupsOfAdding("1-1");
        block(10, "a", "");

        assertThat(lookupsOfAdding("2-1")).isPositive().isEqualTo(withFew);
        assertThat(consumers.get(1).reply()).contains("2-1");
    }

    @Test
    void givenAGroupBehindAnother_whenAnEntryIsAddedAndTheStreamDeleted_thenEachIsAnswered() {
        block(3, "a", "");
        block(1, "b", "");

        ask("XADD", "s", "1-1", "f", "v");
        assertThat(consumers.get(0).reply()).contains("1-1");
        assertThat(consumers.get(3).reply()).contains("1-1");

        ask("DEL", "s");
        assertThat(consumers.get(2).reply()).startsWith("-");
        assertThat(consumers.get(1).reply()).startsWith("-");
    }

    @Test
    void givenConsumersThatClaim_whenNoneAcknowledges_thenEachGetsTheEntryInTurn() {
        block(4, "a", "CLAIM 50");

        ask("XADD", "s", "1-1", "f", "v");

        assertThat(consumers).allSatisfy(each -> assertThat(each.reply()).contains("1-1"));
    }

    @Test
    void givenAConsumerThatClaims_whenItsTimeComesDuringAPause_thenItClaimsAfterThePause() {
        block(2, "a", "CLAIM 50");
        try (var operator = new RawConnection(node.port())) {
            operator.send("XADD s 1-1 f v\r\nCLIENT PAUSE 600000 WRITE\r\n").skipReplies(2);
            String[] longIdle = {"XPENDING", "s", "a", "IDLE", "500", "-", "+", "1"};
            Await.until("ticks have passed", () -> operator.call(longIdle).contains("1-1"));
            assertThat(operator.call(longIdle)).contains("c0");

            operator.call("CLIENT", "UNPAUSE");
        }

        assertThat(consumers.get(1).reply()).contains("1-1");
    }
}
