// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.node.server.TestShard;
import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.RespClient;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Clients that close their sending side right after their requests.
class HalfClosedClientsTest {
    @AutoClose private final TestShard shard = new TestShard();
    @TempDir private Path dir;

    @Test
    void givenEpoll_whenTheInputEndsBeforeItIsRelayed_thenTheClientIsAnswered() throws Exception {
        Needs.linux();
        shard.form(dir, 10_000, _ -> List.of("io-transport epoll"));

        for (int i = 0; i < 20; i++) {
            try (var client = new RawConnection(shard.primaryPorts.get(2))) {
                assertThat(client.send("PING\r\n").rest()).isEqualTo("+PONG\r\n");
            }
        }
    }

    /// The sync keeps the first reply in the node until the input has ended.
    @ParameterizedTest
    @ValueSource(strings = {"BLPOP jobs 0", "WAIT 1 0", "CLIENT PAUSE 200 WRITE\r\nLPOP jobs"})
    void givenAPop_whenTheInputEndsWhileALaterCommandWaits_thenTheJobArrives(String later)
            throws Exception {
        try (Node node = TestNodes.ready(dir, "appendonly yes", "appendfsync always")) {
            for (int i = 0; i < 5; i++) {
                try (var client = new RawConnection(node.port())) {
                    assertThat(client.call("RPUSH", "jobs", "job")).isEqualTo(":1");

                    assertThat(client.send("LPOP jobs\r\n" + later + "\r\n").rest())
                            .startsWith("$3\r\njob\r\n");
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"FLUSHALL", "SAVE", "BGSAVE", "DEBUG RELOAD"})
    void givenACommandThatWaitsForTheDisk_whenTheInputEnds_thenLaterCommandsRun(String first)
            throws Exception {
        try (Node node = TestNodes.ready(dir, "save 3600 1", "enable-debug-command yes");
                var client = new RawConnection(node.port())) {
            assertThat(client.send(first + "\r\n" + "INCR n\r\n".repeat(100)).rest())
                    .startsWith("+")
                    .endsWith(":100\r\n");
        }
    }

    @Test
    void givenARestoreInSlices_whenTheInputEnds_thenItAndLaterCommandsRun() throws Exception {
        try (Node node = TestNodes.ready(dir);
                var client = new RawConnection(node.port())) {
            client.call("EVAL", "for i = 1, 100000 do redis.call('SADD', 's', 'm' .. i) end", "0");
            String payload = client.call("DUMP", "s").substring(1);
            String restore = RespClient.request("RESTORE", "t", "0", payload);

            assertThat(client.send(restore + "SCARD t\r\n").rest()).isEqualTo("+OK\r\n:100000\r\n");
        }
    }

    /// The end of the input must arrive in the same turn as the script, which takes some tries.
    @Test
    void givenAScript_whenTheInputEndsRightAfterIt_thenItAndLaterRequestsAreAnswered()
            throws Exception {
        try (Node node = TestNodes.start(dir)) {
            for (int i = 1; i <= 200; i++) {
                try (var client = new RawConnection(node.port())) {
                    assertThat(client.send("EVAL \"return 0\" 0\r\nINCR n\r\n").rest())
                            .isEqualTo(":0\r\n:" + i + "\r\n");
                }
            }
        }
    }
}
