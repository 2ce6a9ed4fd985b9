// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.observe;

import static dev.dunlin.node.server.TestNodes.ask;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.Reply;
import dev.dunlin.node.command.RespConnection;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// DEBUG PROTOCOL and DEBUG POPULATE.
class DebugCommandsTest {
    private static final String PUSH_REPLY = "$40\r\nSome real reply following the push reply\r\n";
    private static final String PUSH = ">2\r\n$16\r\nserver-cpu-usage\r\n:42\r\n";

    @TempDir private Path dir;
    @AutoClose private Node node;

    @BeforeEach
    void start() throws Exception {
        node = TestNodes.start(dir, "enable-debug-command", "yes");
    }

    /// {@return the bytes that a server sends for these inline commands}
    private static String wire(int port, int protocol, String commands) throws IOException {
        try (var c = new RawConnection(port)) {
            String all =
                    c.send("HELLO " + protocol + "\r\nPING\r\n" + commands + "\r\nQUIT\r\n")
                            .untilClosed();
            return all.substring(
                    all.indexOf("+PONG\r\n") + "+PONG\r\n".length(), all.lastIndexOf("+OK\r\n"));
        }
    }

    @Test
    void givenEachType_whenDebugProtocolIsAsked_thenTheBytesAreThoseOfRedis() throws IOException {
        String[][] replies = {
            // The type, the reply in RESP2, and the reply in RESP3.
            {"string", "$11 Hello_World", "$11 Hello_World"},
            {"integer", ":12345", ":12345"},
            {"double", "$5 3.141", ",3.141"},
            {"bignum", "$37 1234567" + "9".repeat(30), "(1234567" + "9".repeat(30)},
            {"array", "*3 :0 :1 :2", "*3 :0 :1 :2"},
            {"set", "*3 :0 :1 :2", "~3 :0 :1 :2"},
            {"map", "*6 :0 :0 :1 :1 :2 :0", "%3 :0 #f :1 #t :2 #f"},
            {"null", "$-1", "_"},
            {
                "attrib",
                "$39 Some_real_reply_following_the_attribute",
                "|1 $14 key-popularity *2 $7 key:123 :90 $39 Some_real_reply_following_the_attribute"
            },
            {"verbatim", "$25 This_is_a_verbatim\nstring", "=29 txt:This_is_a_verbatim\nstring"},
            {"TRUE", ":1", "#t"},
            {"false", ":0", "#f"}
        };
        for (String[] row : replies) {
            for (int protocol = 2; protocol <= 3; protocol++) {
                String sent = wire(node.port(), protocol, "DEBUG PROTOCOL " + row[0]);
                assertThat(sent.replace(' ', '_').replace("\r\n", " "))
                        .isEqualTo(row[protocol - 1] + " ");
            }
        }
        assertThat(ask(node, "DEBUG", "PROTOCOL", "x"))
                .startsWith("-ERR Wrong protocol type name.");
        assertThat(ask(node, "DEBUG", "PROTOCOL"))
                .startsWith("-ERR unknown subcommand or wrong number");
    }

    @Test
    void givenTheTypePush_whenDebugProtocolIsAsked_thenThePushFollowsTheWholeReply()
            throws IOException {
        assertThat(wire(node.port(), 2, "DEBUG PROTOCOL push"))
                .isEqualTo("-ERR RESP2 is not supported by this command\r\n");
        assertThat(wire(node.port(), 3, "DEBUG PROTOCOL push\r\nPING"))
                .isEqualTo(PUSH_REPLY + PUSH + "+PONG\r\n");
        try (var c = new RespConnection(node.port())) {
            c.call("HELLO", "3");
            c.call("MULTI");
            c.call("DEBUG", "PROTOCOL", "push");
            c.call("PING");
            assertThat(c.call("EXEC").elements()).extracting(Reply::type).containsExactly('$', '+');
            assertThat(c.read().type()).isEqualTo('>');
        }
    }

    @Test
    void givenAnExistingKey_whenPopulated_thenOnlyTheOthersAreCreated() {
        try (var c = new RawConnection(node.port())) {
            c.call("SET", "key:1", "mine");

            assertThat(c.call("DEBUG", "POPULATE", "3")).isEqualTo("+OK");
            assertThat(c.call("DEBUG", "POPULATE", "11", "padded", "9")).isEqualTo("+OK");
            assertThat(c.call("DEBUG", "POPULATE", "1", "cut", "3")).isEqualTo("+OK");

            assertThat(c.call("MGET", "key:0", "key:1", "key:2", "key:3", "padded:10", "cut:0"))
                    .isEqualTo("[$value:0 $mine $value:2 $-1 $value:10\0 $val]");
            assertThat(c.call("DBSIZE")).isEqualTo(":15");
        }
    }

    @Test
    void givenAWatchedKey_whenPopulateCreatesIt_thenTheTransactionFails() {
        try (var c = new RawConnection(node.port())) {
            c.call("WATCH", "key:0");
            ask(node, "DEBUG", "POPULATE", "1");
            c.call("MULTI");
            assertThat(c.call("EXEC")).isEqualTo("*-1");
        }
    }

    @Test
    void givenInvalidArguments_whenPopulated_thenNothingIsCreated() {
        try (var c = new RawConnection(node.port())) {
            assertThat(
                            List.of(
                                    c.call("DEBUG", "POPULATE", "x"),
                                    c.call("DEBUG", "POPULATE", "-1"),
                                    c.call("DEBUG", "POPULATE", "1", "k", "-1")))
                    .containsOnly("-ERR value is out of range, must be positive");
            assertThat(
                            List.of(
                                    c.call("DEBUG", "POPULATE", "10000001"),
                                    c.call("DEBUG", "POPULATE", "1", "k".repeat(1025)),
                                    c.call("DEBUG", "POPULATE", "1", "k", "67108865")))
                    .allMatch(reply -> reply.startsWith("-ERR DEBUG POPULATE is limited to"));
            assertThat(c.call("DBSIZE")).isEqualTo(":0");
        }
    }

    @Test
    void givenMaxmemory_whenPopulatedBeyondIt_thenItStopsBelowTheLimit() {
        ask(node, "CONFIG", "SET", "maxmemory", "10000000", "maxmemory-policy", "allkeys-lru");

        assertThat(ask(node, "DEBUG", "POPULATE", "100000", "k", "1000")).startsWith("-OOM");

        assertThat(Long.parseLong(TestNodes.info(node, "used_memory")))
                .isBetween(5_000_000L, 10_000_000L);
        assertThat(TestNodes.info(node, "evicted_keys")).isEqualTo("0");
    }

    @Test
    void givenAnAppendOnlyFile_whenPopulated_thenItIsRefused() {
        ask(node, "CONFIG", "SET", "appendonly", "yes");
        TestNodes.awaitRewritten(node);

        assertThat(ask(node, "DEBUG", "POPULATE", "1")).contains("is not replicated");
    }

    @Test
    void givenAReplica_whenEitherNodeIsPopulated_thenItIsRefused(@TempDir Path other)
            throws Exception {
        ask(node, "CONFIG", "SET", "repl-diskless-sync-delay", "0");
        ask(node, "DEBUG", "POPULATE", "100");
        try (Node replica = TestNodes.start(other, "enable-debug-command", "yes")) {
            TestNodes.follow(replica, node.port());

            assertThat(ask(node, "DEBUG", "POPULATE", "200")).contains("is not replicated");
            assertThat(ask(replica, "DEBUG", "POPULATE", "200")).contains("is not replicated");
            assertThat(ask(replica, "DBSIZE")).isEqualTo(":100");
        }
    }

    @Test
    void givenAClusterNode_whenPopulated_thenItIsRefused(@TempDir Path other) throws Exception {
        try (Node member = TestNodes.clustered(other, "enable-debug-command", "yes")) {
            assertThat(ask(member, "DEBUG", "POPULATE", "1")).contains("is not replicated");
        }
    }

    @Test
    void givenTheDefaultSettings_whenEitherSubcommandIsSent_thenItIsRefused(@TempDir Path other)
            throws Exception {
        try (Node plain = TestNodes.start(other)) {
            assertThat(
                            List.of(
                                    ask(plain, "DEBUG", "POPULATE", "1"),
                                    ask(plain, "DEBUG", "PROTOCOL", "null")))
                    .allMatch(reply -> reply.startsWith("-ERR DEBUG command not allowed"));
        }
    }
}
