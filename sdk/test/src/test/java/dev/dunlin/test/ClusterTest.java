// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.params.SetParams;

class ClusterTest {
    /// With these, a busy machine causes no failover, and does not make one fail.
    private static final String[] PATIENT = {
        "cluster-node-timeout 30000", "cluster-manual-failover-timeout 60000"
    };

    @Test
    void givenANewCluster_whenAskedAtOnce_thenEveryNodeListsAllReplicas() {
        try (Dunlin dunlin =
                Dunlin.cluster(3, 2).config(PATIENT).config("requirepass pw").start()) {
            for (DunlinNode node : dunlin.nodes()) {
                try (Jedis jedis = Clients.of(node)) {
                    assertThat(jedis.clusterInfo()).contains("cluster_state:ok");
                    assertThat(jedis.clusterShards())
                            .hasSize(3)
                            .allSatisfy(shard ->
                                    assertThat(shard.getNodes())
                                            .hasSize(3)
                                            .allMatch(
                                                    member -> member.getHealth().equals("online")));
                }
            }
        }
    }

    @Test
    void givenAKeyWithATime_whenTimeIsTurnedAndAReplicaTakesOver_thenItExpiresThere() {
        try (Dunlin dunlin = Dunlin.cluster(1, 1).config(PATIENT).start();
                Jedis old = Clients.of(dunlin)) {
            old.set("key", "v", SetParams.setParams().ex(Duration.ofDays(2).toSeconds()));
            old.set("stays", "v");
            dunlin.advanceTime(Duration.ofDays(1));

            try (Jedis successor = Clients.of(dunlin.failOver("key"))) {
                assertThatThrownBy(() -> old.get("key")).hasMessageStartingWith("MOVED");
                assertThat(successor.get("key")).isEqualTo("v");
                dunlin.advanceTime(Duration.ofDays(2));
                assertThat(successor.get("key")).isNull();
            }
            dunlin.flushAll();
            assertThat(old.dbSize()).isZero();
        }
    }

    @Test
    void givenAStoppedPrimary_whenItsReplicaHasTakenOver_thenItComesBackAsAReplica() {
        try (Dunlin dunlin = Dunlin.cluster(3, 1).start()) {
            DunlinNode old = dunlin.primaryOf("key");
            try (Jedis jedis = Clients.of(old)) {
                jedis.set("key", "v");
            }
            dunlin.awaitReady();
            old.stop();

            assertThat(dunlin.primaryOf("key")).isNotSameAs(old);
            assertThatThrownBy(() -> dunlin.failOver("key"))
                    .hasMessageContaining("no running replica");
            old.start();
            dunlin.awaitReady();

            assertThat(old.isPrimary()).isFalse();
            try (Jedis jedis = Clients.of(old)) {
                assertThat(jedis.dbSize()).isOne();
            }
        }
    }
}
