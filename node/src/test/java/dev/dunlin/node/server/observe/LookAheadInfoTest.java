// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.observe;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.info;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The fields of INFO with which `clusterctl check` looks ahead.
class LookAheadInfoTest {
    @Test
    void givenANode_whenAsked_thenItKnowsItsFreeDiskAndWhetherItsMasterauthIsRight(
            @TempDir Path dir) throws Exception {
        try (Node node = TestNodes.clustered(dir, "save", "")) {
            Await.until(
                    "the disk is measured", () -> Long.parseLong(info(node, "dir_free_bytes")) > 0);
            assertThat(info(node, "save_points")).isEqualTo("0");
            assertThat(info(node, "local_cluster")).isEqualTo("0");

            ask(node, "ACL", "SETUSER", "replica", "on", ">right", "+@all");
            ask(node, "CONFIG", "SET", "masteruser", "replica", "masterauth", "wrong");
            assertThat(info(node, "masterauth_accepted")).isEqualTo("0");
            ask(node, "CONFIG", "SET", "masterauth", "right");
            assertThat(info(node, "masterauth_accepted")).isEqualTo("1");
        }
    }
}
