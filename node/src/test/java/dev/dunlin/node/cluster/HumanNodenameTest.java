// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HumanNodenameTest {
    @Test
    void givenAName_whenSet_thenTheNodeKeepsItWithItsIdentity(@TempDir Path dir) throws Exception {
        try (Node node = TestNodes.start(dir, "cluster-enabled", "yes")) {
            assertThat(name(node, "rack 7")).contains("name contained invalid character");
            assertThat(name(node, "rack-7")).isEqualTo("+OK");
            Await.until(
                    "the name is saved",
                    () -> Files.readString(dir.resolve("nodes.conf")).contains("nodename=rack-7"));
        }
    }

    private static String name(Node node, String name) {
        return TestNodes.ask(node, "CONFIG", "SET", "cluster-announce-human-nodename", name);
    }
}
