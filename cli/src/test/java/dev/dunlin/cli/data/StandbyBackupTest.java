// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.SystemTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SystemTest
class StandbyBackupTest {
    @Test
    void givenAStandbyThatLacksSlots_whenBackedUp_thenOnlyAPartialBackupIsMade(@TempDir Path temp)
            throws Exception {
        try (TestServers west = TestServers.ofDunlins(temp, 2).expectingDemotions();
                TestServers target = TestServers.ofDunlins(temp, 1)) {
            // Slot 3300 is complete, 7365 is being copied, and the shard of 15495 has no role.
            west.run("SET b 1", "SET c 1", "SET a 1");
            west.at(
                    0,
                    "STANDBY",
                    "ROLE",
                    ",none,0,false",
                    "p,standby,1,false",
                    "v|0-8191,1,5000-8191,");
            Await.until(
                    "the other shard learns the role of its cluster",
                    () ->
                            String.valueOf(west.at(1, "INFO", "cluster"))
                                    .contains("standby_role:standby"));
            Path place = temp.resolve("backups");

            assertThat(west.clusterctl(4, "backup", place, "--wait", 0))
                    .contains("5000-16383", "--partial");
            assertThat(target.clusterctl(4, "import", "--from", west.address()))
                    .contains("5000-8191", "--partial");
            assertThat(west.clusterctl(0, "backup", place, "--partial"))
                    .contains("-partial", "5000-16383");

            assertThat(target.clusterctl(4, "restore", place, "--yes"))
                    .contains("5000-16383", "--accept missing-slots");
            target.clusterctl(0, "restore", place, "--yes", "--accept", "missing-slots");
            assertThat(target.contents()).containsOnlyKeys("b");
        }
    }
}
