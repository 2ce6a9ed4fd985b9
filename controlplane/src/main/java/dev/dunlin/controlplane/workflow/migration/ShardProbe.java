// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.migration;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.workflow.context.Pacer;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Measures the latency and the replica lag of the two shards of a slot migration, and passes them to a [Backoff].
///
/// Thread: that of the workflow.
final class ShardProbe {
    private static final Logger LOG = LoggerFactory.getLogger(ShardProbe.class);
    private static final long INTERVAL_NS = 200_000_000L;

    private final NodeClient client;
    private final Pacer pacer;
    private final Backoff backoff;

    /// The nodes of each shard that answer, its primary first.
    private List<List<HostPort>> shards = List.of();

    private long dueNs;

    ShardProbe(NodeClient client, Pacer pacer, Backoff backoff) {
        this.client = client;
        this.pacer = pacer;
        this.backoff = backoff;
        this.dueNs = pacer.nowNs();
    }

    /// Measures the shards of these primaries from now on. They must have answered.
    void watch(ClusterSnapshot snapshot, List<ClusterNode> primaries) {
        shards =
                primaries.stream()
                        .map(primary ->
                                snapshot.topology().shardOf(primary).stream()
                                        .filter(node -> snapshot.answerOf(node).isPresent())
                                        .map(node -> Objects.requireNonNull(node.address()))
                                        .toList())
                        .filter(shard -> !shard.isEmpty())
                        .toList();
    }

    /// Measures once, unless it has just done so.
    void probe() {
        if (pacer.nowNs() - dueNs < 0) {
            return;
        }
        long latencyNs = 0;
        long lagBytes = 0;
        try {
            for (List<HostPort> shard : shards) {
                long askedNs = pacer.nowNs();
                long written = Info.number(client.info(shard.getFirst()), "master_repl_offset", 0);
                latencyNs = Math.max(latencyNs, pacer.nowNs() - askedNs);
                for (HostPort replica : shard.subList(1, shard.size())) {
                    lagBytes =
                            Math.max(
                                    lagBytes,
                                    written
                                            - Info.number(
                                                    client.info(replica),
                                                    "slave_repl_offset",
                                                    written));
                }
            }
            backoff.observe(latencyNs, lagBytes);
        } catch (NodeException e) {
            // The migration itself deals with a node that fails, and then names the shards again.
            LOG.debug("latency is not measured reason=\"{}\"", e.text());
            shards = shards.stream().filter(shard -> !shard.contains(e.node())).toList();
        }
        dueNs = pacer.nowNs() + INTERVAL_NS;
    }
}
