// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.replication;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.awaitInfo;
import static dev.dunlin.node.server.TestNodes.info;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.ExpectedErrors;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The replica of a Redis with RediSearch.
class IndexCommandsTest {
    /// As Redis 8.8 has sent them. It sends the deletions of FT.DROPINDEX with DD as DEL.
    private static final String RECORDED =
            """
            FT._CREATEIFNX i PREFIX 1 h: SCHEMA a TAG
            FT._ALTERIFNX i SCHEMA ADD b TEXT
            FT._ALIASADDIFNX x i
            FT.ALIASUPDATE x i
            FT._ALIASDELIFX x
            FT.DICTADD d w
            FT.DICTDEL d w
            FT.SYNUPDATE i g a b
            HSET h:1 a 1
            FT._DROPINDEXIFX i _FORCEKEEPDOCS
            FT._CREATEIFNX j PREFIX 1 h: SCHEMA a TAG
            MULTI
            DEL h:1
            FT._DROPINDEXIFX j _FORCEKEEPDOCS
            EXEC
            HSET h:2 a 1\
            """;

    @TempDir private Path dir;

    @Test
    void givenCommandsAboutIndexes_whenReplicatedAndReplayed_thenTheyAreSkipped() throws Exception {
        try (var primary = new StreamingPrimary();
                Node replica = TestNodes.ready(dir, "appendonly yes")) {
            primary.sync(replica);
            TestNodes.awaitRewritten(replica);

            primary.send(RECORDED.split("\n", -1));

            Await.until(
                    "it has applied all, or given up",
                    () ->
                            ask(replica, "EXISTS", "h:2").equals(":1")
                                    || info(replica, "replica_diverged").equals("1"));
            assertThat(ask(replica, "KEYS", "*")).isEqualTo("[$h:2]");
            assertThat(ask(replica, "FT.DICTADD", "d", "w")).startsWith("-ERR unknown command");
        }
        try (Node restarted = TestNodes.ready(dir, "appendonly yes")) {
            assertThat(ask(restarted, "KEYS", "*")).isEqualTo("[$h:2]");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"FT.SUGADD s x 1", "FT._DROPINDEXIFX i DD", "FT._DROPIFX i"})
    @ExpectedErrors({"== CRITICAL ==", "replica diverged"})
    void givenASearchCommandThatChangesKeys_whenReplicated_thenTheReplicaDiverges(String command)
            throws Exception {
        try (var primary = new StreamingPrimary();
                Node replica = TestNodes.ready(dir)) {
            primary.sync(replica);

            primary.send(command);

            awaitInfo(replica, "replica_diverged", "1");
        }
    }
}
