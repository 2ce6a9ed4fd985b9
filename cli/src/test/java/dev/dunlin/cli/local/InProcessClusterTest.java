// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.SystemTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `clusterctl up --in-process`: all nodes in a single process.
@SystemTest
class InProcessClusterTest {
    @TempDir Path temp;

    @Test
    void givenOneProcess_whenItGrowsFailsOverShrinksAndRestarts_thenItIsAClusterLikeAnyOther()
            throws Exception {
        try (var cluster =
                new TestCluster(temp, DunlinNode.program(temp), "--in-process", "--name", "shop")) {
            cluster.up();
            assertThat(cluster.state().nodeProcesses()).hasSize(1);
            String identity = cluster.ok("name").out();
            assertThat(identity).startsWith("Name     shop\nId ");
            String primary = cluster.primaries().getFirst();
            try (var load = new WriteLoad(cluster.port(0))) {
                load.awaitWrites(200);
                String added = cluster.addNode();
                assertThat(cluster.ok("call", "INFO", "persistence").out().lines())
                        .filteredOn(line -> line.contains("aof_enabled:1"))
                        .as("the added node too")
                        .hasSize(7);
                cluster.ok("reshard", "--to", added, "--count", "100", "--yes");
                cluster.ok("failover", primary, "--yes");
                load.awaitWrites(200);
                cluster.ok("remove-node", added, "--yes");
                load.awaitWrites(200);
                load.stop();
                assertThat(load.failures()).isEmpty();
                assertThat(load.lostOrWrong()).isEmpty();
            }
            assertThat(cluster.roleOf(primary)).isEqualTo("replica");
            String before = cluster.status().get("nodes").findValuesAsText("id").toString();

            cluster.ok("down");
            assertThat(cluster.cli().runInteractive("n\n", "down", "--wipe").err())
                    .contains("Cluster shop (");
            cluster.up();

            assertThat(cluster.ok("name").out()).isEqualTo(identity);
            assertThat(cluster.cli().run("up", "--name", "other").err())
                    .contains("clusterctl name other");
            assertThat(cluster.status().get("nodes").findValuesAsText("id").toString())
                    .isEqualTo(before);
        }
    }
}
