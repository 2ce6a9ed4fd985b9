// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.clusterbus.engine.EngineConfig;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeAddress;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// A cluster with the default settings and one replica for each primary: its traffic, and how soon it replaces primaries whose machines
/// have lost power. `bin/dev sim --nodes` runs this with more nodes.
class LargeClusterTest {
    private static final int NODES = Integer.getInteger("sim.nodes", 72);
    private static final int CHECKED_NODES_MAX = 100;
    private static final int PRIMARIES = NODES / 2;
    private static final EngineConfig CONFIG =
            EngineConfig.defaults(NodeAddress.of("", SimCluster.PORT, SimCluster.BUS_PORT));
    private static final long TIMEOUT_MS = CONFIG.nodeTimeoutMs();

    /// Single failures are so far apart that most elections do not meet.
    private static final long APART_MS = 200;

    private static final long POLL_MS = 10;

    private final BusLoad load = new BusLoad(NODES);
    private final SimCluster cluster =
            SimCluster.starting(
                    Long.getLong("seed", 1), PRIMARIES, CONFIG, load, NODES <= CHECKED_NODES_MAX);
    private final long startNs = System.nanoTime();

    @Test
    void givenManyNodes_whenPrimariesLosePower_thenEachIsReplacedInTime() {
        cluster.runFor(CONFIG.pingIntervalMs() + CONFIG.heartbeatIntervalMs());
        assertThat(cluster.nodes().subList(0, PRIMARIES)).allMatch(SimNode::serves);
        measureTraffic();

        int singles = Math.min(PRIMARIES / 5, Integer.getInteger("sim.failures", 100));
        long[] singleMs = replace(0, singles, APART_MS);
        long p99 = singleMs[Math.ceilDiv(singles * 99, 100) - 1];
        say(
                "%d primaries fail one by one: replaced after %,d ms at p50, %,d at p99, %,d at most",
                singles, singleMs[singles / 2], p99, singleMs[singles - 1]);

        int third = PRIMARIES / 3;
        long[] togetherMs = replace(singles, third, 0);
        say(
                "%d primaries fail together: replaced after %,d ms at p50, all after %,d",
                third, togetherMs[third / 2], togetherMs[third - 1]);
        cluster.runUntilAllAgree(TIMEOUT_MS, TimeUnit.MILLISECONDS);

        assertThat(p99).isLessThanOrEqualTo(TIMEOUT_MS + 2_000);
        assertThat(togetherMs[third - 1]).isLessThan(2 * TIMEOUT_MS);
    }

    private void measureTraffic() {
        long periodMs = CONFIG.pingIntervalMs();
        load.count(true);
        cluster.runFor(periodMs);
        load.count(false);
        BusLoad.Rates primary = load.rates(0, PRIMARIES, periodMs);
        BusLoad.Rates replica = load.rates(PRIMARIES, NODES, periodMs);
        BusLoad.Rates redis = RedisTraffic.of(NODES, (int) TIMEOUT_MS);
        say("a primary sends in a second: %s; its rules take %.1f ms", primary, primary.cpuMs());
        say("a replica sends in a second: %s; its rules take %.1f ms", replica, replica.cpuMs());
        say("a Redis node, by a model:    %s", redis);
        assertThat(primary.packetBytes()).isLessThan(redis.packetBytes());
    }

    /// {@return how long it took until the replica of each of `count` primaries served, in ascending order}
    private long[] replace(int first, int count, long apartMs) {
        long beginMs = cluster.nowMs();
        var downMs = new long[count];
        var tookMs = new long[count];
        int down = 0;
        int replaced = 0;
        while (replaced < count) {
            while (down < count && cluster.nowMs() >= beginMs + down * apartMs) {
                cluster.powerOff(cluster.node(first + down));
                downMs[down++] = cluster.nowMs();
            }
            cluster.runFor(POLL_MS);
            for (int i = 0; i < down; i++) {
                ClusterView view = cluster.node(PRIMARIES + first + i).view();
                if (tookMs[i] == 0 && view.isPrimary() && view.lease().validAt(cluster.nowMs())) {
                    tookMs[i] = cluster.nowMs() - downMs[i];
                    replaced++;
                }
            }
            if (cluster.nowMs() - downMs[down - 1] > 10 * TIMEOUT_MS) {
                throw cluster.failure(
                        "only " + replaced + " of " + count + " primaries are replaced");
            }
        }
        Arrays.sort(tookMs);
        return tookMs;
    }

    @SuppressWarnings("AnnotateFormatMethod") // Its annotation is not on the class path.
    private void say(String format, Object... values) {
        String text = String.format(Locale.ROOT, format, values);
        System.out.printf(
                "%4d s  %d nodes: %s%n",
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs), NODES, text);
    }
}
