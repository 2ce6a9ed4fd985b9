// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.migration;

import static dev.dunlin.node.server.JudgedCluster.ask;
import static dev.dunlin.node.server.JudgedCluster.awaitReplicated;
import static dev.dunlin.node.server.JudgedCluster.id;
import static dev.dunlin.node.server.JudgedCluster.info;
import static dev.dunlin.node.server.JudgedCluster.ok;
import static dev.dunlin.node.server.JudgedCluster.replicate;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.JudgedCluster;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.Repetition;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Replicas while a slot migrates key by key. The tag `b` belongs to slot 3300.
class OpenSlotReplicaTest {
    @TempDir private Path dir;

    private static String read(int replica, String command) {
        try (var c = new RawConnection(replica)) {
            c.call("READONLY");
            return c.call(command.split(" ", -1));
        }
    }

    private static void migrateOneKey(int source, int target) {
        ok(source, "MSET {b}gone 1 {b}left 2");
        ok(target, "CLUSTER SETSLOT 3300 IMPORTING " + id(source) + " TIMEOUT 60000");
        ok(source, "CLUSTER SETSLOT 3300 MIGRATING " + id(target) + " TIMEOUT 60000");
        ok(source, "MIGRATE 127.0.0.1 " + target + " {b}gone 0 60000");
    }

    @Test
    void givenOpenSlot_whenReplicasAreReadAndTakeOver_thenTheyRedirectWithAsk() throws Exception {
        try (var cluster = new JudgedCluster(dir)) {
            int source = cluster.dunlin();
            int target = cluster.dunlin();
            int early = cluster.dunlin();
            int late = cluster.dunlin();
            int targetReplica = cluster.dunlin();
            int redis = cluster.server(Judge.REDIS_8_8);
            cluster.form(source, target);
            replicate(early, source);
            replicate(redis, source);
            replicate(targetReplica, target);

            migrateOneKey(source, target);
            replicate(late, source);

            String ask = "-ASK 3300 127.0.0.1:" + target;
            for (int replica : List.of(early, late)) {
                awaitReplicated(source, replica);
                assertThat(read(replica, "GET {b}gone")).isEqualTo(ask);
                assertThat(read(replica, "GET {b}left")).isEqualTo("$2");
                assertThat(read(replica, "MGET {b}gone {b}left")).startsWith("-TRYAGAIN");
            }
            awaitReplicated(source, redis);
            assertThat(info(redis, "unexpected_error_replies")).isEqualTo("0");
            assertThat(ask(source, "CLUSTER SETSLOT 3300 STABLE TIMEOUT -1"))
                    .isEqualTo("-ERR timeout is negative");

            ok(early, "CLUSTER FAILOVER TAKEOVER");
            Await.until("the new primary redirects", () -> ask(early, "GET {b}gone").equals(ask));
            Await.until(
                    "its sibling follows",
                    () ->
                            info(late, "master_port").equals("" + early)
                                    && read(late, "GET {b}gone").equals(ask));
            ok(targetReplica, "CLUSTER FAILOVER TAKEOVER");
            Await.until(
                    "the new target imports",
                    () -> ask(targetReplica, "CLUSTER NODES").contains("[3300-<-"));

            ok(early, "CLUSTER SETSLOT 3300 STABLE");
            Await.until("the slot is closed", () -> read(late, "GET {b}gone").equals("$-1"));
        }
    }

    @Test
    @Tag(Repetition.TAG)
    void givenOpenSlotOfAValkeyPrimary_whenItsReplicaIsReadAndTakesOver_thenItRedirectsWithAsk()
            throws Exception {
        try (var cluster = new JudgedCluster(dir)) {
            int source = cluster.server(Judge.VALKEY_9_1);
            int target = cluster.server(Judge.VALKEY_9_1);
            int replica = cluster.dunlin();
            cluster.form(source, target);
            replicate(replica, source);

            migrateOneKey(source, target);

            awaitReplicated(source, replica);
            String ask = "-ASK 3300 127.0.0.1:" + target;
            assertThat(read(replica, "GET {b}gone")).isEqualTo(ask);
            cluster.replace(source, replica);
            Await.until("the new primary redirects", () -> ask(replica, "GET {b}gone").equals(ask));
        }
    }
}
