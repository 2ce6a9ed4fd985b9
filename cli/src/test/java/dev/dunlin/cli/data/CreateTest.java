// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SystemTest
class CreateTest {
    @Test
    void givenBlankNodes_whenCreated_thenTheyServeAndASecondRunIsRefused(@TempDir Path temp)
            throws Exception {
        try (TestServers servers = TestServers.ofDunlins(temp, 3)) {
            servers.each("CLUSTER", "RESET", "HARD");
            List<String> nodes =
                    IntStream.range(0, 3)
                            .mapToObj(node -> "127.0.0.1:" + servers.port(node))
                            .toList();
            String[] create = Programs.words("create", nodes, "--replicas", 2, "--yes");

            assertThat(servers.cli().run(Programs.words(create, "--dry-run")).out())
                    .contains(nodes);
            assertThat(servers.each("CLUSTER", "SLOTS")).containsOnly("");
            assertThat(servers.cli().run(create)).matches(result -> result.status() == 0);

            assertThat(servers.run("SET key value")).isEqualTo("OK");
            assertThat(servers.each("CLUSTER", "DURABILITY", "STATUS"))
                    .allSatisfy(status ->
                            assertThat(status)
                                    .contains("mode:lossless", "strength:disk", "min_copies:2"));
            assertThat(servers.each("ROLE"))
                    .filteredOn(role -> role.startsWith("slave"))
                    .hasSize(2);
            assertThat(servers.cli().run(create).err()).contains("belongs to a cluster of 3 nodes");
        }
    }
}
