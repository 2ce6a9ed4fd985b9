// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.UserCounters;
import dev.dunlin.controlplane.load.LatencyReader;
import dev.dunlin.controlplane.load.LoadSample;
import dev.dunlin.controlplane.load.ShardUsage;
import dev.dunlin.controlplane.load.UserUsage;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.Reply;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What `top` and the console measure. 7001 is a primary, and 7004 a replica.
class LoadMeasurementTest {
    @TempDir Path temp;
    private final FakeCluster cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();

    private static List<ShardUsage> measure(Harness harness) throws Exception {
        return new LoadChanges(harness.changes).measure(harness.changes.snapshot(), 1000, 5);
    }

    @Test
    void givenAUserThatIsDeniedOnAReplica_whenMeasured_thenItIsListed() throws Exception {
        var denials = new AtomicLong();
        cluster.at(WorkflowFaultTest.at(7005)).up = false;
        cluster.moreCommands =
                (node, words) -> {
                    if (!words.equals(List.of("INFO", UserCounters.SECTION))) {
                        return null;
                    }
                    long count = node.address.port() == 7004 ? denials.addAndGet(10) : 0;
                    var user = new UserCounters("reader", 0, 0, 0, 0, count);
                    return new Reply.Text(
                            UserCounters.VISIBLE_FIELD
                                    + ":1\n"
                                    + UserCounters.FIELD_PREFIX
                                    + "0:"
                                    + user.encode());
                };
        try (var harness = new Harness(temp, cluster)) {
            List<ShardUsage> shards = measure(harness);

            assertThat(UserUsage.of(shards)).singleElement().matches(user -> user.denials() > 0);
            assertThat(UserUsage.unavailable(shards)).isEmpty();
        }
    }

    @Test
    void givenNodesThatTakeLongForEachRoundTrip_whenMeasured_thenEachIsAskedTwice()
            throws Exception {
        try (var harness = new Harness(temp, cluster)) {
            ClusterSnapshot snapshot = harness.changes.snapshot();
            var calls = new ConcurrentHashMap<Object, Integer>();
            var counting =
                    (NodeClient)
                            Proxy.newProxyInstance(
                                    getClass().getClassLoader(),
                                    new Class<?>[] {NodeClient.class},
                                    (_, method, args) -> {
                                        calls.merge(args[0], 1, Integer::sum);
                                        return method.invoke(harness.changes.client(), args);
                                    });

            var _ =
                    new LoadSample(counting, harness.changes.known().round(), () -> 0, snapshot, 5)
                            .end();

            assertThat(calls.values()).isNotEmpty().containsOnly(2);
        }
    }

    @Test
    void givenAUserWithoutTheOptionalRights_whenMeasured_thenTheMissingOnesAreNamed()
            throws Exception {
        cluster.moreCommands =
                (_, words) ->
                        switch (words.getFirst()) {
                            case "HOTKEYS", "LATENCY" ->
                                    new Reply.Failed("NOPERM User cp has no permissions");
                            case "CLUSTER" -> new Reply.Array(List.of());
                            default -> null;
                        };
        try (var harness = new Harness(temp, cluster)) {
            var latency = new LatencyReader(harness.changes.client());
            List<HostPort> nodes = List.of(WorkflowFaultTest.at(7001));
            var _ = latency.read(harness.changes.known().round(), nodes);

            assertThat(latency.refusal(nodes))
                    .isEqualTo("the nodes' user lacks +latency|histogram");
            assertThat(measure(harness))
                    .extracting(ShardUsage::problem)
                    .containsOnly("no hot keys: the nodes' user lacks +hotkeys");
        }
    }
}
