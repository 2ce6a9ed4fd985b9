// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.scripting;

import static dev.dunlin.node.server.TestNodes.ask;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestShard;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// As in Redis, a script's command is checked against the node's state before its keys are.
class ScriptOnReplicaTest {
    private static final String WRITE = "return redis.call('INCR', KEYS[1])";

    @AutoClose private final TestShard shard = new TestShard();
    @TempDir private Path dir;

    @Test
    void givenANodeThatRefusesWrites_whenAScriptWrites_thenItGetsThatReason() throws Exception {
        shard.form(dir, 30_000, _ -> List.of());
        try (var client = new RawConnection(shard.nodes.get(1).port())) {
            client.call("READONLY");

            assertThat(client.call("EVAL", WRITE, "1", "k"))
                    .startsWith("-READONLY You can't write");
            assertThat(client.call("EVAL", "return redis.call('INCR', 'k')", "0"))
                    .startsWith("-READONLY");
            assertThat(client.call("EVAL", "return redis.call('EXISTS', KEYS[1])", "1", "k"))
                    .isEqualTo(":0");
        }
        assertThat(ask(shard.nodes.get(1), "EVAL", WRITE, "1", "k")).startsWith("-MOVED");
        assertThat(ask(shard.nodes.get(1), "EVAL", "return redis.call('GET', 'k')", "0"))
                .contains("non local key");
    }
}
