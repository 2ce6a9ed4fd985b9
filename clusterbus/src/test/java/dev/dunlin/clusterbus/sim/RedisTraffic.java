// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/// A model of what a healthy Redis node sends on the bus.
///
/// A node pings another when it knows of no PONG from it within half a node timeout, and one more every second. Each PING and PONG tells
/// the times of the last PONG of a tenth of the nodes, in whole seconds, which saves the receiver pings. Extensions are not counted.
final class RedisTraffic {
    private static final int HEADER_BYTES = 2256;
    private static final int ENTRY_BYTES = 104;
    private static final int TICK_MS = 100;
    private static final int SAMPLES = 5;
    private static final int SETTLING_TIMEOUTS = 4;

    private final SplittableRandom random = new SplittableRandom(1);
    private final int nodes;
    private final int entries;
    private final int timeoutMs;

    /// When each node has last heard of a PONG of each other one.
    private final int[][] pongMs;

    private long messages;

    private RedisTraffic(int nodes, int timeoutMs) {
        this.nodes = nodes;
        this.entries = Math.max(3, nodes / 10);
        this.timeoutMs = timeoutMs;
        pongMs = new int[nodes][];
        Arrays.setAll(pongMs, _ -> random.ints(nodes, -timeoutMs / 2, 0).toArray());
    }

    static BusLoad.Rates of(int nodes, int timeoutMs) {
        var model = new RedisTraffic(nodes, timeoutMs);
        int periodMs = SETTLING_TIMEOUTS * timeoutMs;
        model.run(0, periodMs);
        model.messages = 0;
        model.run(periodMs, 2 * periodMs);
        double perSecond = model.messages * 1000.0 / periodMs / nodes;
        return new BusLoad.Rates(
                perSecond, perSecond * (HEADER_BYTES + ENTRY_BYTES * model.entries), 0);
    }

    private void run(int fromMs, int toMs) {
        for (int tickMs = fromMs; tickMs < toMs; tickMs += TICK_MS) {
            for (int node = 0; node < nodes; node++) {
                tick(node, tickMs + node * TICK_MS / nodes, (tickMs / TICK_MS + node) % 10 == 0);
            }
        }
    }

    private void tick(int node, int nowMs, boolean pingsAtRandom) {
        int[] known = pongMs[node];
        known[node] = nowMs;
        int oldest =
                pingsAtRandom
                        ? random.ints(SAMPLES, 0, nodes)
                                .boxed()
                                .min(Comparator.comparingInt(other -> known[other]))
                                .orElseThrow()
                        : -1;
        // All pings of a tick leave before the first answer arrives.
        for (int other :
                IntStream.range(0, nodes)
                        .filter(other -> other == oldest || nowMs - known[other] > timeoutMs / 2)
                        .toArray()) {
            gossip(node, other);
            gossip(other, node);
            known[other] = nowMs;
        }
    }

    private void gossip(int from, int to) {
        messages++;
        var chosen = new BitSet(nodes);
        for (int count = 0; count < entries; ) {
            int subject = random.nextInt(nodes);
            if (subject != from && !chosen.get(subject)) {
                chosen.set(subject);
                count++;
                pongMs[to][subject] =
                        Math.max(
                                pongMs[to][subject],
                                Math.floorDiv(pongMs[from][subject], 1000) * 1000);
            }
        }
    }
}
