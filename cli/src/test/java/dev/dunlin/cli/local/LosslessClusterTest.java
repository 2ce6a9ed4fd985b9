// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.dunlin.testkit.SystemTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The commands of clusterctl on Dunlin nodes in lossless mode, which `up` chooses by default.
@SystemTest
class LosslessClusterTest {
    @Test
    void
            givenALosslessCluster_whenItFailsOverGrowsShrinksIsRestoredAndTurnsAsync_thenEveryWriteIsThere(
                    @TempDir Path temp) throws Exception {
        try (var cluster = new TestCluster(temp, DunlinNode.program(temp))) {
            cluster.up();
            assertComplete(cluster, 3);

            try (var load = new WriteLoad(cluster.port(0))) {
                load.awaitWrites(200);

                String former = cluster.primaries().getFirst();
                cluster.ok("failover", former, "--yes");
                assertThat(cluster.roleOf(former)).isEqualTo("replica");
                load.awaitWrites(100);

                String added = cluster.addNode();
                cluster.ok("reshard", "--to", added, "--count", "48", "--yes");
                assertThat(cluster.slotsOf(added)).isEqualTo(48);
                load.awaitWrites(100);

                // A replica, because the removal of a primary waits 10 s for its clients.
                cluster.ok("remove-node", former, "--yes");
                assertComplete(cluster, 4);
                load.awaitWrites(100);

                load.stop();
                assertThat(load.lostOrWrong()).isEmpty();

                String backups = temp.resolve("backups").toString();
                cluster.ok("backup", backups);
                cluster.ok("restore", backups, "--flush", "--yes");
                assertThat(load.lostOrWrong()).isEmpty();
                assertComplete(cluster, 4);
            }
            try (var load = new WriteLoad(cluster.port(1))) {
                load.awaitWrites(100);
                cluster.ok("durability", "async", "--yes");
                assertThat(cluster.status().has("durability")).isFalse();
                load.awaitWrites(100);
                load.stop();
                assertThat(load.lostOrWrong()).isEmpty();
            }
        }
    }

    private static void assertComplete(TestCluster cluster, int shards) {
        JsonNode durability =
                TestCluster.json(cluster.ok("durability", "-o", "json").out()).get("status");
        assertThat(durability.get("mode").asText()).isEqualTo("lossless");
        assertThat(durability.get("shards"))
                .hasSize(shards)
                .allSatisfy(shard -> {
                    assertThat(shard.get("complete").asBoolean()).as("%s", shard).isTrue();
                    assertThat(shard.get("strength").asText()).isEqualTo("disk");
                });
    }
}
