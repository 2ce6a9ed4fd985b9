// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.load;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.Reply;
import dev.dunlin.controlplane.nodeclient.Round;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Reads how long the commands of a node took, with `LATENCY HISTOGRAM`.
///
/// Thread: any; it asks the node and blocks.
public final class LatencyReader {
    /// Each refusal is an entry in the node's `ACL LOG`, so the question is not repeated soon.
    private static final long RETRY_NS = TimeUnit.MINUTES.toNanos(10);

    private record Refusal(long atNs, String reason) {}

    private final NodeClient client;
    private final Map<HostPort, Refusal> refusals = new ConcurrentHashMap<>();

    public LatencyReader(NodeClient client) {
        this.client = client;
    }

    /// {@return the [TrafficMeter.Counters#durations] of each node; empty for a node that does not say}
    public Map<HostPort, Map<Long, Long>> read(Round round, Collection<HostPort> nodes) {
        refusals.values().removeIf(refusal -> System.nanoTime() - refusal.atNs() > RETRY_NS);
        return round.ask(nodes, this::read);
    }

    /// {@return why one of these nodes has refused to say; empty if none has}
    public String refusal(Collection<HostPort> nodes) {
        return nodes.stream()
                .flatMap(node -> Stream.ofNullable(refusals.get(node)))
                .map(Refusal::reason)
                .findFirst()
                .orElse("");
    }

    private Map<Long, Long> read(HostPort node) {
        try {
            return refusals.containsKey(node)
                    ? Map.of()
                    : durations(client.ask(node, "LATENCY", "HISTOGRAM"));
        } catch (NodeException e) {
            // The chart has a gap, and the health checks report a node that does not answer.
            if (!e.isTransient()) {
                refusals.put(
                        node,
                        new Refusal(System.nanoTime(), e.textOrMissingRight("latency|histogram")));
            }
            return Map.of();
        }
    }

    /// The reply has cumulative counts for each command.
    static Map<Long, Long> durations(Reply histograms) {
        var durations = new HashMap<Long, Long>();
        // Tells a node without commands from one that does not say.
        durations.put(1L, 0L);
        histograms
                .fields()
                .forEach((command, histogram) -> {
                    if (!OwnCommands.contains(command)) {
                        List<Reply> pairs =
                                histogram
                                        .fields()
                                        .getOrDefault("histogram_usec", new Reply.Nil())
                                        .list();
                        for (int i = 0; i + 1 < pairs.size(); i += 2) {
                            long below = i == 0 ? 0 : pairs.get(i - 1).number();
                            durations.merge(
                                    pairs.get(i).number(),
                                    pairs.get(i + 1).number() - below,
                                    Long::sum);
                        }
                    }
                });
        return durations;
    }
}
