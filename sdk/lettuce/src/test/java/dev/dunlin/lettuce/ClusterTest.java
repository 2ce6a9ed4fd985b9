// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lettuce;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.test.Dunlin;
import dev.dunlin.test.DunlinNode;
import dev.dunlin.test.DunlinTest;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.RespClient;
import io.lettuce.core.ReadFrom;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.SlotHash;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.cluster.api.sync.RedisAdvancedClusterCommands;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.SocketAddressResolver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Two shards with a replica each. The client reaches every node through a proxy.
@DunlinTest(shards = 2, replicas = 1, config = "cluster-node-timeout 30000")
class ClusterTest {
    private final Dunlin dunlin;
    private final Map<Integer, FaultyProxy> proxies = new HashMap<>();
    private final ClientResources resources;
    private final RedisClusterClient client;
    private final StatefulRedisClusterConnection<String, String> connection;
    private final RedisAdvancedClusterCommands<String, String> redis;

    ClusterTest(Dunlin dunlin) throws IOException {
        this.dunlin = dunlin;
        for (DunlinNode node : dunlin.nodes()) {
            proxies.put(node.port(), new FaultyProxy(node.port()));
        }
        var throughProxies =
                new SocketAddressResolver() {
                    @Override
                    public SocketAddress resolve(RedisURI uri) {
                        return new InetSocketAddress(
                                InetAddress.getLoopbackAddress(),
                                requireNonNull(proxies.get(uri.getPort())).port());
                    }
                };
        resources = ClientResources.builder().socketAddressResolver(throughProxies).build();
        var seed =
                RedisURI.Builder.redis(dunlin.host(), dunlin.port())
                        .withTimeout(Duration.ofSeconds(40))
                        .build();
        client = ExactlyOnce.clusterClient(resources, List.of(seed));
        connection = client.connect();
        redis = connection.sync();
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        resources.shutdown(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        for (FaultyProxy proxy : proxies.values()) {
            proxy.close();
            assertThat(proxy.hasStruck()).as("the fault has happened").isTrue();
        }
    }

    private FaultyProxy proxyOf(String key) {
        return requireNonNull(proxies.get(dunlin.primaryOf(key).port()));
    }

    private void loseReplyAndFailOver(String marker, String key) {
        proxyOf(key).at(marker, FaultyProxy.Fault.LOSE_REPLY, () -> dunlin.failOver(key));
    }

    @Test
    void givenAFailoverAfterAWrite_whenItsReplyIsLost_thenTheNewPrimaryGivesIt() {
        loseReplyAndFailOver("INCR", "n");

        assertThat(redis.incr("n")).isEqualTo(1);
        assertThat(redis.get("n")).isEqualTo("1");
    }

    @Test
    void givenAFailoverAfterAWatchedTransaction_whenItsReplyIsLost_thenTheNewPrimaryGivesIt() {
        String nodeId =
                connection.getPartitions().getMasterBySlot(SlotHash.getSlot("n")).getNodeId();
        var node = connection.getConnection(nodeId).sync();
        node.watch("n");
        loseReplyAndFailOver("INCR", "n");

        node.multi();
        node.incr("n");

        assertThat(node.exec()).containsExactly(1L);
        assertThat(redis.get("n")).isEqualTo("1");
    }

    @Test
    void givenManyCallers_whenTheirTransactionsMeetAFailover_thenEachRunsOnceAndWhole()
            throws Exception {
        loseReplyAndFailOver("INCR", "a");

        var calls =
                IntStream.range(0, 100)
                        .parallel()
                        .mapToObj(i ->
                                ExactlyOnce.transaction(
                                        connection,
                                        queue -> {
                                            var _ = queue.incr("{a}:n");
                                            var _ = queue.rpush("{a}:log", "caller-" + i);
                                        }))
                        .toList();

        for (var call : calls) {
            assertThat(call.get().<Long>get(0)).isEqualTo(call.get().<Long>get(1));
        }
        assertThat(redis.get("{a}:n")).isEqualTo("100");
    }

    @Test
    void givenKeysOfSeveralSlots_whenTheReplyToOnePartIsLost_thenTheSumIsRight() {
        redis.mset(Map.of("a", "1", "b", "2", "c", "3"));
        proxyOf("a").at("DEL", FaultyProxy.Fault.LOSE_REPLY);

        assertThat(redis.del("a", "b", "c")).isEqualTo(3);
    }

    @Test
    void givenASlotThatMigratesKeyByKey_whenTheReplyAfterAskIsLost_thenEachWriteRunsOnce()
            throws Exception {
        assertThat(dunlin.primaryOf("a")).isNotEqualTo(dunlin.primaryOf("b"));
        int slot = SlotHash.getSlot("a");
        try (var source = new RespClient(dunlin.primaryOf("a").port());
                var target = new RespClient(dunlin.primaryOf("b").port())) {
            FaultyProxy ofTarget = proxyOf("b");
            target.call("CLUSTER", "SETSLOT", slot, "IMPORTING", source.call("CLUSTER", "MYID"));
            source.call("CLUSTER", "SETSLOT", slot, "MIGRATING", target.call("CLUSTER", "MYID"));
            try {
                ofTarget.at("INCR", FaultyProxy.Fault.LOSE_REPLY);
                assertThat(redis.incr("a")).isEqualTo(1);

                ofTarget.at("INCR", FaultyProxy.Fault.LOSE_REPLY);
                assertThat(
                                ExactlyOnce.transaction(
                                                connection,
                                                queue -> {
                                                    var _ = queue.incr("a");
                                                })
                                        .get())
                        .containsExactly(2L);
                assertThat(redis.getdel("a")).isEqualTo("2");
            } finally {
                source.call("CLUSTER", "SETSLOT", slot, "STABLE");
                target.call("CLUSTER", "SETSLOT", slot, "STABLE");
            }
        }
    }

    @Test
    void givenReadsFromReplicas_whenAClientWritesAndReads_thenBothWork() {
        connection.setReadFrom(ReadFrom.REPLICA_PREFERRED);

        assertThat(redis.incr("n")).isEqualTo(1);

        Await.until("the replica to have it", () -> "1".equals(redis.get("n")));
    }

    @Test
    void givenWritesWithoutKeys_whenTheyAreSent_thenTheyRunWithoutAnId() {
        assertThat(redis.flushall()).isEqualTo("OK");
        assertThat(redis.<Long>eval("return 7", ScriptOutputType.INTEGER)).isEqualTo(7);
    }
}
