// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.migration;

import static dev.dunlin.node.server.JudgedCluster.ask;
import static dev.dunlin.node.server.JudgedCluster.awaitReplicated;
import static dev.dunlin.node.server.JudgedCluster.beginImport;
import static dev.dunlin.node.server.JudgedCluster.id;
import static dev.dunlin.node.server.JudgedCluster.info;
import static dev.dunlin.node.server.JudgedCluster.ok;
import static dev.dunlin.node.server.JudgedCluster.replicate;
import static dev.dunlin.node.server.JudgedCluster.size;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.JudgedCluster;
import dev.dunlin.node.server.SlotLoad;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.Repetition;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Dunlin replicas of Redis and Valkey primaries that migrate whole slots between each other.
class ForeignMigrationReplicaTest {
    @TempDir private Path dir;
    @AutoClose private JudgedCluster cluster;
    private int source;
    private int target;
    private int sourceReplica;
    private int targetReplica;

    @BeforeEach
    void create() throws Exception {
        cluster = new JudgedCluster(dir);
    }

    private void start(Judge judge) throws Exception {
        source = cluster.server(judge, "--appendonly", "yes");
        target = cluster.server(judge);
        sourceReplica = cluster.dunlin();
        targetReplica = cluster.dunlin();
        cluster.form(source, target);
        replicate(sourceReplica, source);
        replicate(targetReplica, target);
        cluster.fill(source);
        awaitReplicated(target, targetReplica);
    }

    /// Begins a migration that takes minutes, and waits until some keys have arrived.
    private void migrateSome(Judge judge) {
        int before = size(targetReplica);
        // Valkey sends nothing until its buffer is full, so its delay must be short.
        ok(
                source,
                "CONFIG SET rdb-key-save-delay " + (judge == Judge.REDIS_8_8 ? 300_000 : 20_000));
        migrate(judge);
        Await.until("some keys have arrived", () -> size(targetReplica) > before);
    }

    private void migrate(Judge judge) {
        if (judge == Judge.REDIS_8_8) {
            beginImport(target, "0 6000");
        } else {
            ok(source, "CLUSTER MIGRATESLOTS SLOTSRANGE 0 6000 NODE " + id(target));
        }
    }

    private void assertReplicasAppliedAll() {
        awaitReplicated(source, sourceReplica);
        awaitReplicated(target, targetReplica);
        cluster.assertAllKeysAt(sourceReplica, targetReplica);
        for (int replica : List.of(sourceReplica, targetReplica)) {
            assertThat(info(replica, "unexpected_error_replies")).isEqualTo("0");
        }
    }

    private void migrateUnderLoad(Judge judge) {
        ok(source, "CONFIG SET rdb-key-save-delay 500");
        try (SlotLoad load = cluster.load(source)) {
            migrate(judge);
            Await.until(
                    "the slots have moved",
                    () -> ask(source, "CLUSTER NODES").contains(" 6001-8191"));
            load.awaitWrites(200);
            assertThat(load.end()).isEmpty();
        }
        cluster.awaitAgreement();
        assertReplicasAppliedAll();
    }

    @Test
    void
            givenRedisPrimaries_whenAMigrationIsCancelledAndAnotherCompletes_thenReplicasAndFilesHaveEachKeyOnce()
                    throws Exception {
        start(Judge.REDIS_8_8);
        migrateSome(Judge.REDIS_8_8);
        assertThat(ask(target, "CLUSTER MIGRATION CANCEL ALL")).isEqualTo(":1");
        assertReplicasAppliedAll();

        migrateUnderLoad(Judge.REDIS_8_8);

        cluster.replace(source, sourceReplica);
        cluster.replace(target, targetReplica);
        cluster.assertAllKeysAt(sourceReplica, targetReplica);
        int loaded =
                cluster.dunlinIn(
                        cluster.home(source),
                        "appendonly",
                        "yes",
                        "cluster-config-file",
                        "new.conf");
        assertThat(ask(loaded, "DEBUG DIGEST")).isEqualTo(ask(sourceReplica, "DEBUG DIGEST"));
    }

    @Test
    void givenRedisImport_whenTheReplicaOfTheTargetTakesOver_thenItDeletesTheCopies()
            throws Exception {
        takeOverHalfway(Judge.REDIS_8_8);
    }

    private void takeOverHalfway(Judge judge) throws Exception {
        start(judge);
        migrateSome(judge);

        ok(targetReplica, "CLUSTER FAILOVER TAKEOVER");
        cluster.stop(target);

        cluster.assertAllKeysAt(source, targetReplica);
        assertThat(ask(targetReplica, "CLUSTER NODES")).doesNotContain("-<-");
    }

    @Test
    @Tag(Repetition.TAG)
    void givenRedisImport_whenAReplicaSyncsHalfwayAndTakesOver_thenItDeletesTheCopies()
            throws Exception {
        start(Judge.REDIS_8_8);
        migrateSome(Judge.REDIS_8_8);
        ok(targetReplica, "CLUSTER REPLICATE " + id(source));
        replicate(sourceReplica, target);

        ok(sourceReplica, "CLUSTER FAILOVER TAKEOVER");
        cluster.stop(target);

        cluster.assertAllKeysAt(source, sourceReplica);
    }

    @Test
    @Tag(Repetition.TAG)
    void givenRedisImport_whenTheReplicaOfTheSourceTakesOver_thenItKeepsAllKeys() throws Exception {
        start(Judge.REDIS_8_8);
        migrateSome(Judge.REDIS_8_8);

        cluster.replace(source, sourceReplica);
        ask(target, "CLUSTER MIGRATION CANCEL ALL");

        cluster.awaitAgreement();
        cluster.assertAllKeysAt(sourceReplica, target);
    }

    @Test
    void givenValkeyPrimaries_whenSlotsMigrateAndTheReplicasTakeOver_thenTheyHaveEachKeyOnce()
            throws Exception {
        start(Judge.VALKEY_9_1);

        migrateUnderLoad(Judge.VALKEY_9_1);

        cluster.replace(source, sourceReplica);
        cluster.replace(target, targetReplica);
        cluster.assertAllKeysAt(sourceReplica, targetReplica);
    }

    @Test
    @Tag(Repetition.TAG)
    void givenValkeyImport_whenTheReplicaOfTheTargetTakesOver_thenItDeletesTheCopies()
            throws Exception {
        takeOverHalfway(Judge.VALKEY_9_1);
    }
}
