// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.ClusterLoad;
import dev.dunlin.node.server.ClusterText;
import dev.dunlin.node.server.ProcessCluster;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.SystemTest;
import dev.dunlin.testkit.Words;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Dunlin and redis-server as equal members of one cluster that is always under load. Every test leaves the cluster complete, but
/// the roles may have changed, so the tests can run in any order.
///
/// `-Dmixed.stableSeconds=60` watches a quiet cluster for a minute.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SystemTest
class MixedClusterTest {
    private static final int NODE_TIMEOUT_MS = 3000;
    private static final int STABLE_SECONDS = Repetition.of("mixed.stableSeconds", 5, 10);

    @TempDir private static Path dir;

    @AutoClose private final ProcessCluster cluster = new ProcessCluster();

    @BeforeAll
    void form() throws Exception {
        Needs.program("redis-server");
        cluster.formMixed(dir, NODE_TIMEOUT_MS);
    }

    @Test
    void givenBothKinds_whenNothingHappensButLoad_thenNothingFlaps() throws Exception {
        cluster.awaitWhole();
        try (var load = new ClusterLoad(cluster.nodes())) {
            load.awaitWrites(100);
            Map<ServerProcess, String> before =
                    new TreeMap<>(Comparator.comparingInt(ServerProcess::port));
            for (ServerProcess node : cluster.nodes()) {
                before.put(node, epochAnd(node));
            }
            Await.holds(
                    "nothing changes",
                    STABLE_SECONDS * 1000L,
                    () -> {
                        before.forEach((node, seen) ->
                                assertThat(epochAnd(node)).describedAs("%s", node).isEqualTo(seen));
                        return true;
                    });
            load.awaitWrites(100);
        }
        assertSameData();
        cluster.check();
    }

    /// {@return everything that must not change in a healthy cluster; fails when a link is down}
    private static String epochAnd(ServerProcess node) {
        String nodes = node.ask("CLUSTER", "NODES");
        String info = node.ask("CLUSTER", "INFO");
        assertThat(ClusterText.allLinked(nodes)).describedAs("%s%n%s", node, nodes).isTrue();
        String facts =
                info.lines()
                        .filter(line ->
                                line.contains("cluster_state")
                                        || line.contains("_epoch")
                                        || line.contains("slots_")
                                        || line.contains("cluster_size"))
                        .reduce("", (a, b) -> a + b.strip() + "\n");
        assertThat(facts).contains("cluster_slots_pfail:0").contains("cluster_slots_fail:0");
        return ClusterText.layout(nodes) + "\n" + facts;
    }

    @ParameterizedTest
    @EnumSource(ServerProcess.Kind.class)
    void givenPrimaryOfOneKind_whenKilled_thenItsReplicaOfTheOtherTakesOverAndItReturnsAsReplica(
            ServerProcess.Kind kind) throws Exception {
        ProcessCluster.Shard shard = cluster.shardUnder(kind);
        try (var load = new ClusterLoad(cluster.nodes())) {
            load.awaitWrites(1500);
            shard.primary().awaitReplicated(shard.replica());

            shard.primary().kill();

            Await.until("takeover", shard.replica()::isPrimary);
            load.awaitWrites(500);
            shard.primary().startAgain();
            cluster.awaitWhole();
            assertThat(shard.primary().isPrimary()).isFalse();
            load.awaitWrites(200);
        }
        assertThat(assertSameData()).isGreaterThan(300);
        cluster.check();
    }

    @ParameterizedTest
    @EnumSource(ServerProcess.Kind.class)
    void givenReplicaOfTheOtherKind_whenFailoverIsAsked_thenRolesSwapAndNoWriteIsLost(
            ServerProcess.Kind kind) throws Exception {
        ProcessCluster.Shard shard = cluster.shardUnder(kind);
        Map<String, Long> acknowledged;
        try (var load = new ClusterLoad(cluster.nodes())) {
            load.awaitWrites(1000);

            assertThat(shard.replica().ask("CLUSTER", "FAILOVER")).isEqualTo("+OK");

            Await.until("handed over", shard.replica()::isPrimary);
            cluster.awaitWhole();
            load.awaitWrites(200);
            acknowledged = load.acknowledged();
        }
        assertThat(shard.primary().isPrimary()).isFalse();
        assertThat(assertSameData()).isGreaterThan(300);
        assertNothingLost(acknowledged);
        cluster.check();
    }

    @ParameterizedTest
    @EnumSource(ServerProcess.Kind.class)
    void givenSlotsWithKeys_whenRedisCliReshardsFixesAndRebalances_thenEveryKeyArrives(
            ServerProcess.Kind from) throws Exception {
        ServerProcess source = cluster.shardUnder(from).primary();
        ServerProcess target =
                cluster.primaries().stream()
                        .filter(primary -> primary.kind() == from.other())
                        .findFirst()
                        .orElseGet(() -> swapOneBut(source));
        Map<String, Long> acknowledged;
        try (var load = new ClusterLoad(cluster.nodes())) {
            load.awaitWrites(1500);
            long slots = slots(target);

            ProcessCluster.redisCli(
                    (Object[])
                            Words.of(
                                    "--cluster reshard {} --cluster-from {} --cluster-to {} --cluster-slots 300 --cluster-pipeline 10"
                                            + " --cluster-yes",
                                    source.address(),
                                    source.id(),
                                    target.id()));

            assertThat(slots(target)).isEqualTo(slots + 300);
            cluster.awaitWhole();
            fixOpenSlot(source, target);
            ProcessCluster.redisCli("--cluster", "rebalance", source.address());
            assertThat(slots(target)).isBetween(5460L, 5463L);
            cluster.awaitWhole();
            load.awaitWrites(500);
            acknowledged = load.acknowledged();
        }
        assertThat(assertSameData()).isGreaterThan(300);
        assertNothingLost(acknowledged);
        cluster.check();
    }

    /// Begins a move by hand, and lets redis-cli finish it.
    private void fixOpenSlot(ServerProcess source, ServerProcess target) throws Exception {
        String key =
                IntStream.range(0, 1000)
                        .mapToObj(i -> "open:" + i)
                        .filter(name -> source.ask("SET", name, "7").equals("+OK"))
                        .findFirst()
                        .orElseThrow();
        String slot = source.ask("CLUSTER", "KEYSLOT", key).substring(1);
        assertThat(target.ask("CLUSTER", "SETSLOT", slot, "IMPORTING", source.id()))
                .isEqualTo("+OK");
        assertThat(source.ask("CLUSTER", "SETSLOT", slot, "MIGRATING", target.id()))
                .isEqualTo("+OK");

        ProcessCluster.redisCli("--cluster", "fix", source.address(), "--cluster-yes");

        cluster.awaitWhole();
        assertThat(target.ask("GET", key)).isEqualTo("$7");
    }

    /// {@return the new primary of a shard other than that of `source`, after changing its roles}
    private ServerProcess swapOneBut(ServerProcess source) {
        return cluster.handOver(
                cluster.primaries().stream()
                        .filter(node -> node != source)
                        .findFirst()
                        .orElseThrow());
    }

    private static long slots(ServerProcess node) {
        String me =
                node.ask("CLUSTER", "NODES")
                        .lines()
                        .filter(line -> line.contains("myself"))
                        .findFirst()
                        .orElseThrow();
        String[] fields = me.strip().split(" ", -1);
        long slots = 0;
        for (int i = 8; i < fields.length; i++) {
            String[] range = fields[i].split("-", -1);
            slots += Long.parseLong(range[range.length - 1]) - Long.parseLong(range[0]) + 1;
        }
        return slots;
    }

    private int assertSameData() {
        return cluster.shards().stream().mapToInt(DataSets::assertSame).sum();
    }

    private void assertNothingLost(Map<String, Long> acknowledged) {
        Map<String, String> data = new TreeMap<>();
        cluster.shards().forEach(shard -> data.putAll(DataSets.read(shard.primary())));
        List<String> lost = new ArrayList<>();
        acknowledged.forEach((key, number) -> {
            if (!key.startsWith("brief:") && number > newest(data.get(key))) {
                lost.add(key + " acknowledged=" + number + " has=" + data.get(key));
            }
        });
        assertThat(lost).isEmpty();
    }

    private static long newest(@Nullable String read) {
        if (read == null) {
            return 0;
        }
        String number =
                read.startsWith("+hash")
                        ? read.replaceAll(".*number=(\\d+).*", "$1")
                        : read.substring(read.lastIndexOf('$') + 1);
        return Long.parseLong(number);
    }
}
