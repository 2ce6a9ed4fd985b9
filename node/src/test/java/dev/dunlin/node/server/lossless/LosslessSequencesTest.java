// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.lossless;

import static dev.dunlin.node.server.LosslessCluster.TAG;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.LosslessCluster;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Repetition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Sequences of faults on real sockets and files. The usual run has them in the simulation, in the class of the same name.
@Tag(Repetition.TAG)
class LosslessSequencesTest {
    private static final List<Integer> SHARD = List.of(0, 3);
    private static final String KEY = TAG + "key";

    @AutoClose private LosslessCluster cluster;

    @BeforeEach
    void form(@TempDir Path dir) throws Exception {
        cluster = new LosslessCluster(dir, "always");
        cluster.form();
        cluster.run(SHARD, "SET", KEY, "old");
    }

    @Test
    void givenAnOldDump_whenThePrimaryRestartsFromIt_thenTheNewWriteIsServed() throws Exception {
        Path dump = cluster.home(0).resolve("dump.rdb");
        cluster.run(List.of(0), "SAVE");
        byte[] old = Files.readAllBytes(dump);
        cluster.run(SHARD, "SET", KEY, "new");

        cluster.stop(0);
        cluster.deleteData(0);
        Files.write(dump, old);
        cluster.start(0);

        assertThat(cluster.run(SHARD, "GET", KEY)).isEqualTo("$new");
        cluster.awaitComplete();
        assertThat(cluster.run(SHARD, "GET", KEY)).isEqualTo("$new");
    }

    @Test
    void givenABlankNode_whenItTakesThePrimarysAddress_thenTheReplicaServes() throws Exception {
        cluster.stop(0);
        Files.move(cluster.home(0), cluster.home(0).resolveSibling("lost"));
        cluster.start(0);

        assertThat(cluster.run(SHARD, "GET", KEY)).isEqualTo("$old");
        assertThat(cluster.run(List.of(3), "SET", KEY, "new")).isEqualTo("+OK");
    }

    @Test
    void
            givenADroppedReplica_whenEveryOtherShardFailsOverAndThePrimaryStops_thenTheShardWaitsForIt()
                    throws Exception {
        cluster.stop(3);
        cluster.run(List.of(0), "SET", KEY, "new");
        for (int other = 1; other <= 2; other++) {
            int replica = other + 3;
            cluster.stop(other);
            Await.until(
                    "its replica leads", () -> cluster.ask(replica, "ROLE").startsWith("[$master"));
            cluster.start(other);
            Await.until("it has joined", () -> cluster.status(replica, "members").contains(","));
        }

        cluster.stop(0);
        cluster.start(3);
        Await.holds(
                "the replica does not serve",
                6000,
                () -> cluster.ask(3, "GET", KEY).startsWith("-"));

        cluster.start(0);
        assertThat(cluster.run(SHARD, "GET", KEY)).isEqualTo("$new");
    }

    @ParameterizedTest
    @CsvSource({
        "0, replicating",
        "1, replicating",
        "0, waiting-to-pause",
        "1, waiting-to-pause",
        "0, failover-granted",
        "1, failover-granted"
    })
    void givenAMigration_whenOneSideStopsAfterItsReplica_thenOneShardHasTheWrite(
            int victim, String state) throws Exception {
        cluster.stop(victim + 3);
        cluster.run(List.of(0), "SET", KEY, "new");
        cluster.migrateUntil(state);

        cluster.ask(0, "DEBUG", "HALT-SLOT-MIGRATIONS", "off");
        cluster.stop(victim);
        cluster.start(victim + 3);
        cluster.start(victim);

        List<Integer> both = List.of(0, 1, 3, 4);
        assertThat(cluster.run(both, "GET", KEY)).isEqualTo("$new");
        cluster.awaitComplete();
        assertThat(cluster.run(both, "GET", KEY)).isEqualTo("$new");
        Await.until(
                "only one shard keeps the key",
                () ->
                        both.stream()
                                        .filter(node -> cluster.ask(node, "DBSIZE").equals(":1"))
                                        .count()
                                == 2);
    }

    @Test
    void givenAForgottenPrimary_whenItStarts_thenItAcknowledgesNothing() throws Exception {
        cluster.stop(0);
        cluster.run(List.of(3), "SET", KEY, "new");
        for (int node = 1; node < 6; node++) {
            cluster.run(List.of(node), "CLUSTER", "FORGET", cluster.id(0));
        }

        cluster.start(0);

        Await.holds("it refuses", 6000, () -> cluster.ask(0, "SET", KEY, "stale").startsWith("-"));
        assertThat(cluster.run(List.of(3), "GET", KEY)).isEqualTo("$new");
    }

    @Test
    void givenAMigrationThatItsKeepersCannotDecide_whenAClientWaits_thenItIsRefusedAndLaterServed()
            throws Exception {
        // With replicas as keepers, the cluster stays up when they stop.
        for (int node = 1; node <= 3; node++) {
            cluster.run(List.of(0), "CLUSTER", "DURABILITY", "RELEASE", cluster.id(node));
        }
        Await.until(
                "nodes 4 and 5 are keepers",
                () -> {
                    String keepers = cluster.status(0, "keepers");
                    return keepers.contains(cluster.id(4))
                            && keepers.contains(cluster.id(5))
                            && !keepers.contains(cluster.id(1))
                            && !keepers.contains(cluster.id(2))
                            && !keepers.contains(cluster.id(3));
                });
        cluster.migrateUntil("waiting-to-pause");
        Await.until("the offer is written", () -> cluster.status(0, "migrations").equals("1"));
        cluster.stop(4);
        cluster.stop(5);

        cluster.ask(0, "DEBUG", "HALT-SLOT-MIGRATIONS", "off");

        Await.until(
                "a client is refused", () -> cluster.ask(0, "GET", KEY).startsWith("-CLUSTERDOWN"));
        assertThat(cluster.ask(0, "CLUSTER", "INFO")).contains("cluster_state:ok");
        cluster.start(4);
        assertThat(cluster.run(List.of(0, 1), "GET", KEY)).isEqualTo("$old");
    }
}
