// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.cluster;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.replicate;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node of a cluster deletes keys that no client has deleted. Its replicas and its files must lose them too, or the old values come
/// back later.
class LostKeysTest {
    private static final String KEY = "bar";
    private static final String SLOT = "5061";

    @TempDir private Path dir;

    private static void awaitKeys(Node node, int keys) {
        Await.until(keys + " keys", () -> ask(node, "DBSIZE").equals(":" + keys));
    }

    @Test
    void givenKeys_whenTheirSlotGoesToAnotherNodeByItsClaim_thenReplicaAndFileLoseThem()
            throws Exception {
        String[] logs = {"appendonly", "yes"};
        try (Node replica = TestNodes.clustered(dir.resolve("replica"))) {
            List<Node> primaries = TestNodes.primaries(dir, logs, "0 8000", "8001 16383");
            Node loser = primaries.get(0);
            Node winner = primaries.get(1);
            try (winner) {
                try (loser) {
                    TestNodes.meet(List.of(loser, winner, replica));
                    replicate(replica, loser);
                    ask(loser, "SET", KEY, "old");
                    awaitKeys(replica, 1);

                    String id = TestNodes.id(loser);
                    String own = TestNodes.id(winner);
                    ask(winner, "CLUSTER", "SETSLOT", SLOT, "IMPORTING", id);
                    assertThat(ask(winner, "CLUSTER", "SETSLOT", SLOT, "NODE", own))
                            .isEqualTo("+OK");

                    awaitKeys(loser, 0);
                    awaitKeys(replica, 0);
                }
                try (Node again = TestNodes.clustered(dir.resolve("node0"), (Object[]) logs)) {
                    assertThat(ask(again, "DBSIZE")).isEqualTo(":0");
                }
            }
        }
    }

    @Test
    void givenAReplica_whenItLeavesItsCluster_thenItsFileIsEmptyToo() throws Exception {
        String[] logs = {"appendonly", "yes"};
        try (Node primary = TestNodes.primaries(dir, new String[0], "0 16383").getFirst()) {
            try (Node replica = TestNodes.clustered(dir.resolve("replica"), (Object[]) logs)) {
                TestNodes.meet(List.of(primary, replica));
                ask(primary, "SET", KEY, "old");
                replicate(replica, primary);
                awaitKeys(replica, 1);
                TestNodes.awaitRewritten(replica);

                assertThat(ask(replica, "CLUSTER", "RESET")).isEqualTo("+OK");
                awaitKeys(replica, 0);
            }
            try (Node again = TestNodes.clustered(dir.resolve("replica"), (Object[]) logs)) {
                assertThat(ask(again, "DBSIZE")).isEqualTo(":0");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void
            givenAReplicaThatDoesNotHearOfTheNewOwner_whenASlotLeaves_thenItDoesNotShowItsKeysAsMissing(
                    boolean byMigration) throws Exception {
        try (Node source = TestNodes.primaries(dir, new String[0], "0 16383").getFirst();
                Node target = TestNodes.clustered(dir.resolve("target"));
                Node replica = TestNodes.clustered(dir.resolve("replica"));
                var reader = new RawConnection(replica.port())) {
            TestNodes.meet(List.of(source, target, replica));
            replicate(replica, source);
            Await.until(
                    "the cluster is up", () -> TestNodes.isOk(target) && TestNodes.isOk(replica));
            ask(source, "SET", KEY, "kept");
            awaitKeys(replica, 1);
            reader.call("READONLY");
            assertThat(reader.call("GET", KEY)).isEqualTo("$kept");
            assertThat(reader.call("GET", "{" + KEY + "}other")).isEqualTo("$-1");
            String targetId = TestNodes.id(target);
            // Gossip would pass a longer TTL on to the source, which would forget the target too.
            ask(replica, "CONFIG", "SET", "cluster-blacklist-ttl", "1");
            assertThat(ask(replica, "CLUSTER", "FORGET", targetId)).isEqualTo("+OK");

            if (byMigration) {
                ask(source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", SLOT, SLOT, "NODE", targetId);
            } else {
                ask(target, "CLUSTER", "SETSLOT", SLOT, "IMPORTING", TestNodes.id(source));
                ask(target, "CLUSTER", "SETSLOT", SLOT, "NODE", targetId);
            }

            awaitKeys(replica, 0);
            Await.holds(
                    "the replica redirects",
                    500,
                    () -> reader.call("GET", KEY).startsWith("-MOVED " + SLOT));
            assertThat(reader.call("GET", "in another slot")).isEqualTo("$-1");
        }
    }
}
