// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.failover;

import static dev.dunlin.node.server.TestNodes.awaitInfo;
import static dev.dunlin.node.server.TestNodes.line;

import dev.dunlin.node.server.EndlessTasks;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Opened;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BusyPrimaryTest {
    @TempDir private Path dir;

    @AutoClose private final Opened<AutoCloseable> open = new Opened<>();

    @Test
    void givenAPrimaryThatRunsOnlyTasks_whenItPollsNoSocketForANodeTimeout_thenItIsReplaced()
            throws Exception {
        List<Node> nodes = TestNodes.cluster(dir, 2000);
        nodes.forEach(open::keep);
        Node primary = nodes.get(0);
        Node replica = nodes.get(3);
        Await.until(
                "the replica has the key",
                () ->
                        line(primary, "SET b 1").equals("+OK")
                                && line(replica, "DBSIZE").equals(":1"));

        try (var _ = new EndlessTasks(primary::offer)) {
            Await.until("the replica takes over", () -> line(replica, "GET b").equals("$1"));
        }

        awaitInfo(primary, "role", "slave");
    }
}
