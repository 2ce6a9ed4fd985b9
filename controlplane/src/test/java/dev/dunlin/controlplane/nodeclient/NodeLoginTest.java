// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.secrets.Passwords;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.RedisServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Passwords as redis-server judges them.
class NodeLoginTest {
    private static final long NODE_TIMEOUT_MS = 15_000;

    @TempDir Path temp;

    @Test
    void givenANodeThatGetsAPasswordLater_whenItIsTheSecondOneAndNotAscii_thenTheClientLogsIn()
            throws Exception {
        try (var node = RedisServer.inCluster(temp, NODE_TIMEOUT_MS);
                var client = client("wrong", "pä€ss word")) {
            assertThat(client.info(address(node))).containsKey("role");
            byte[] hash = MessageDigest.getInstance("SHA-256").digest("pä€ss word".getBytes(UTF_8));
            node.call("acl", "setuser", "default", "#" + HexFormat.of().formatHex(hash));
            node.call("client", "kill", "type", "normal");

            Await.until("the client is back", () -> answers(client, node));
        }
    }

    @Test
    void givenANodeWithoutMigrate_whenItQuotesTheCommand_thenTheErrorHasNoPassword()
            throws Exception {
        try (var node =
                        RedisServer.inCluster(
                                temp, NODE_TIMEOUT_MS, "--rename-command", "MIGRATE", "");
                var client = client("planted")) {
            node.call("config", "set", "requirepass", "planted");

            assertThatThrownBy(() ->
                            client.migrate(
                                    address(node),
                                    address(node),
                                    0,
                                    List.of(new byte[1]),
                                    false,
                                    Duration.ofSeconds(1)))
                    .hasMessageContaining("unknown command")
                    .hasMessageNotContaining("planted");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"+@all", "-acl"})
    void givenARedisNode_whenItGetsAPassword_thenItIsNoLongerOpenAlsoIfItsUsersAreHidden(
            String right) throws Exception {
        try (var node = RedisServer.inCluster(temp, NODE_TIMEOUT_MS);
                var client = client("secret")) {
            node.call("acl", "setuser", "default", right);
            var logins = new Logins(client, new Round(Executors::newVirtualThreadPerTaskExecutor));
            assertThat(logins.of(address(node), client.info(address(node))))
                    .isEqualTo(Logins.Access.OPEN);

            node.call("config", "set", "requirepass", "secret");

            assertThat(logins.of(address(node), Map.of())).isEqualTo(Logins.Access.PROTECTED);
        }
    }

    @Test
    void givenANodeThatCannotSave_whenAClientWithoutAPasswordConnects_thenItGetsAnswers()
            throws Exception {
        try (var node = RedisServer.inCluster(temp, NODE_TIMEOUT_MS);
                var client = client()) {
            String dir;
            try (var first = client()) {
                dir = first.ask(address(node), "CONFIG", "GET", "dir").list().getLast().string();
            }
            Files.createDirectories(Path.of(dir, "dump.rdb", "in-the-way"));
            node.call("config", "set", "save", "3600 1");
            node.call("bgsave");
            Await.until(
                    "the save has failed", () -> node.info("rdb_last_bgsave_status").equals("err"));

            assertThat(client.clusterNodes(address(node))).hasSize(1);
            assertThatThrownBy(() -> client.ask(address(node), "PING"))
                    .hasMessageContaining("MISCONF");
        }
    }

    private static boolean answers(NodeClient client, RedisServer node) {
        try {
            return client.info(address(node)).containsKey("role");
        } catch (NodeException _) {
            return false;
        }
    }

    private static HostPort address(RedisServer node) {
        return new HostPort("127.0.0.1", node.port());
    }

    private static LettuceNodeClient client(String... passwords) {
        return new LettuceNodeClient(
                new Credentials("", () -> new Passwords(List.of(passwords)), null));
    }
}
