// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.failover;

import static dev.dunlin.node.server.JudgedCluster.ask;
import static dev.dunlin.node.server.JudgedCluster.awaitReplicated;
import static dev.dunlin.node.server.JudgedCluster.awaitTask;
import static dev.dunlin.node.server.JudgedCluster.beginImport;
import static dev.dunlin.node.server.JudgedCluster.info;
import static dev.dunlin.node.server.JudgedCluster.ok;
import static dev.dunlin.node.server.JudgedCluster.replicate;

import dev.dunlin.node.server.JudgedCluster;
import dev.dunlin.testkit.Await;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StuckPrimaryTest {
    private static final int NODE_TIMEOUT_MS = 2000;

    @TempDir private Path dir;

    /// Silence alone takes two node timeouts: one until the bus stops answering, and one until the others notice.
    @Test
    void givenPrimaryInALongCommand_whenLessThanTwoNodeTimeoutsPass_thenItIsReplaced()
            throws Exception {
        try (var cluster = new JudgedCluster(dir)) {
            String[] options = {"cluster-node-timeout", Integer.toString(NODE_TIMEOUT_MS)};
            int primary = cluster.dunlin(options);
            int other = cluster.dunlin(options);
            int third = cluster.dunlin(options);
            int replica = cluster.dunlin(options);
            cluster.form(primary, other);
            awaitTask(third, beginImport(third, "16383 16383"), "completed");
            replicate(replica, primary);
            cluster.awaitAgreement();
            ok(primary, "SET b 1");
            awaitReplicated(primary, replica);

            ok(primary, "DEBUG SLEEP " + NODE_TIMEOUT_MS * 1.8 / 1000);

            Await.until("the replica takes over", () -> ask(replica, "GET b").equals("$1"));
            Await.until("the primary follows it", () -> info(primary, "role").equals("slave"));
        }
    }
}
