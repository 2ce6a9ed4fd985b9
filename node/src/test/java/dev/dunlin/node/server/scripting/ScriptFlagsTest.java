// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.scripting;

import static dev.dunlin.node.server.TestNodes.ask;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Ports;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What the flags of a script or function decide. The expected replies are those of Redis 8.8.
class ScriptFlagsTest {
    private static final String WRITER = "#!lua\nreturn 1";
    private static final String READER = "#!lua flags=no-writes\nreturn 1";
    private static final String LIBRARY =
            """
            #!lua name=flags
            local function one() return 1 end
            redis.register_function('writer', one)
            redis.register_function{function_name='reader', callback=one, flags={'no-writes'}}
            redis.register_function('get', function() return redis.call('GET', 'foo') end)
            """;
    private static final String CROSS_SLOT =
            "-ERR Script attempted to access keys that do not hash to the same slot";

    @TempDir private Path dir;

    private static String load(RawConnection client, String script) {
        return client.call("SCRIPT", "LOAD", script).substring(1);
    }

    @ParameterizedTest
    @CsvSource({"maxmemory, OOM", "min-replicas-to-write, NOREPLICAS"})
    void givenANodeThatRefusesWrites_whenAScriptMayWrite_thenItDoesNotStart(
            String directive, String code) throws Exception {
        try (Node node = TestNodes.start(dir);
                var client = new RawConnection(node.port());
                var queued = new RawConnection(node.port())) {
            client.call("FUNCTION", "LOAD", LIBRARY);
            String sha1 = load(client, WRITER);
            queued.call("MULTI");
            queued.call("EVAL", WRITER, "0");
            client.call("CONFIG", "SET", directive, "1");

            assertThat(client.call("EVAL", WRITER, "0")).startsWith("-" + code);
            assertThat(client.call("EVALSHA", sha1, "0")).startsWith("-" + code);
            assertThat(client.call("FCALL", "writer", "0")).startsWith("-" + code);
            assertThat(queued.call("EXEC"))
                    .startsWith("-EXECABORT Transaction discarded because of: " + code);
            assertThat(client.call("EVAL", "#!lua flags=allow-oom\nreturn 1", "0"))
                    .startsWith(code.equals("OOM") ? ":1" : "-" + code);
            assertThat(client.call("EVAL", READER, "0")).isEqualTo(":1");
            assertThat(client.call("FCALL", "reader", "0")).isEqualTo(":1");
            assertThat(client.call("EVAL", "return 1", "0")).isEqualTo(":1");
            assertThat(client.call("EVAL", "#!lua flags=x\nreturn 1", "0"))
                    .isEqualTo("-ERR Unexpected flag in script shebang: x");
            assertThat(client.call("INFO", "commandstats"))
                    .containsPattern("cmdstat_fcall:calls=1,.*,rejected_calls=1,");
        }
    }

    @Test
    void givenAReplicaWithoutItsPrimary_whenAScriptIsCalled_thenItsFlagsDecide() throws Exception {
        try (Node node = TestNodes.start(dir);
                var client = new RawConnection(node.port())) {
            client.call("REPLICAOF", "127.0.0.1", Integer.toString(Ports.free()));
            assertThat(client.call("EVAL", WRITER, "0")).startsWith("-READONLY");
            assertThat(client.call("EVAL", READER, "0")).isEqualTo(":1");

            client.call("CONFIG", "SET", "replica-serve-stale-data", "no");
            assertThat(client.call("EVAL", READER, "0")).startsWith("-MASTERDOWN");
            assertThat(client.call("EVAL", "return 1", "0")).startsWith("-MASTERDOWN");
            assertThat(client.call("EVAL", "#!lua flags=no-writes,allow-stale\nreturn 1", "0"))
                    .isEqualTo(":1");
        }
    }

    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void givenPausedWrites_whenAScriptDeclaresNoWrites_thenItRuns() throws Exception {
        try (Node node = TestNodes.start(dir);
                var client = new RawConnection(node.port())) {
            client.call("FUNCTION", "LOAD", LIBRARY);
            String sha1 = load(client, READER);
            client.call("CLIENT", "PAUSE", "600000", "WRITE");

            assertThat(client.call("EVAL", READER, "0")).isEqualTo(":1");
            assertThat(client.call("EVALSHA", sha1, "0")).isEqualTo(":1");
            assertThat(client.call("FCALL", "reader", "0")).isEqualTo(":1");
            client.call("MULTI");
            client.call("FCALL", "reader", "0");
            assertThat(client.call("EXEC")).isEqualTo("[:1]");
        }
    }

    @Test
    void givenAQueuedFunction_whenItIsReplacedByOneThatWrites_thenExecChecksTheNewFlags()
            throws Exception {
        try (Node node = TestNodes.start(dir);
                var client = new RawConnection(node.port())) {
            client.call("FUNCTION", "LOAD", LIBRARY);
            client.call("MULTI");
            client.call("FCALL", "reader", "0");
            ask(node, "FUNCTION", "LOAD", "REPLACE", LIBRARY.replace("'no-writes'", ""));
            ask(node, "CONFIG", "SET", "min-replicas-to-write", "1");

            assertThat(client.call("EXEC")).startsWith("-EXECABORT").contains("NOREPLICAS");
        }
    }

    @Test
    void givenAReplicaInACluster_whenAScriptMayWrite_thenTheClientIsRedirected() throws Exception {
        try (Node primary = TestNodes.primaries(dir, new String[0], "0 16383").getFirst();
                Node replica = TestNodes.clustered(dir.resolve("replica"));
                var client = new RawConnection(replica.port())) {
            ask(primary, "CONFIG", "SET", "repl-diskless-sync-delay", "0");
            ask(primary, "FUNCTION", "LOAD", LIBRARY);
            TestNodes.meet(List.of(primary, replica));
            TestNodes.beginToReplicate(replica, primary);
            Await.until(
                    "it is in sync", () -> TestNodes.isSynced(replica) && TestNodes.isOk(replica));
            client.call("READONLY");
            String moved = "-MOVED 12182 127.0.0.1:" + primary.port();

            assertThat(client.call("EVAL", WRITER, "1", "foo")).isEqualTo(moved);
            // The first call loads the library that came from the primary.
            assertThat(client.call("FCALL", "writer", "1", "foo")).isEqualTo(moved);
            assertThat(client.call("FCALL", "writer", "1", "foo")).isEqualTo(moved);
            assertThat(client.call("EVAL", READER, "1", "foo")).isEqualTo(":1");
            assertThat(client.call("FCALL", "reader", "1", "foo")).isEqualTo(":1");
        }
    }

    @Test
    void givenACluster_whenAScriptWithFlagsUsesASecondSlot_thenThatCommandFails() throws Exception {
        try (Node node = TestNodes.primaries(dir, new String[0], "0 16383").getFirst();
                var client = new RawConnection(node.port())) {
            client.call("FUNCTION", "LOAD", LIBRARY);
            String both = "redis.call('SET', 'foo', 1) return redis.call('SET', 'bar', 1)";

            assertThat(client.call("EVAL", "#!lua\n" + both, "0")).startsWith(CROSS_SLOT);
            assertThat(client.call("EXISTS", "bar")).isEqualTo(":0");
            assertThat(client.call("EVAL", "#!lua\nreturn redis.call('GET', 'foo')", "1", "bar"))
                    .startsWith(CROSS_SLOT);
            assertThat(client.call("FCALL", "get", "1", "bar")).startsWith(CROSS_SLOT);
            assertThat(client.call("FCALL", "get", "1", "{foo}x")).isEqualTo("$1");
            assertThat(client.call("FCALL", "get", "0")).isEqualTo("$1");
            assertThat(client.call("EVAL", "#!lua flags=allow-cross-slot-keys\n" + both, "0"))
                    .isEqualTo("+OK");
            assertThat(client.call("EVAL", both, "0")).isEqualTo("+OK");
        }
    }

    @Test
    void givenAUser_whenAScriptHasFlags_thenTheRulesForItsCommandAndKeysApply() throws Exception {
        try (Node node = TestNodes.start(dir);
                var client = new RawConnection(node.port())) {
            client.call("ACL", "SETUSER", "app", "on", "nopass", "~a", "+eval", "-@write");
            client.call("AUTH", "app", "any");

            assertThat(client.call("EVAL", WRITER, "1", "a")).isEqualTo(":1");
            assertThat(client.call("EVAL", WRITER, "1", "b")).startsWith("-NOPERM");
            assertThat(client.call("EVAL_RO", READER, "0")).startsWith("-NOPERM");
        }
    }

    @Test
    void givenNoCluster_whenAScriptWithFlagsUsesAnyKeys_thenItRuns() throws Exception {
        try (Node node = TestNodes.start(dir)) {
            assertThat(ask(node, "EVAL", "#!lua\nreturn redis.call('SET', 'foo', 1)", "1", "bar"))
                    .isEqualTo("+OK");
        }
    }
}
