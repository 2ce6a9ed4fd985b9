// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.run;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Tells whether replicas get further with their syncs. Only a new best value counts, so a sync that starts over makes no progress.
///
/// Thread: that of the workflow.
final class SyncProgress {
    /// A coordinated failover pauses writes until the replica has all of them, and gives up after five seconds.
    private static final long LAG_BYTES_MAX = 256 << 20;

    private static final List<String> GROWING =
            List.of("master_sync_read_bytes", "loading_loaded_bytes");

    private record Measure(NodeId node, String name) {}

    private final Map<Measure, Long> best = new HashMap<>();
    private boolean advanced;

    /// Takes note of how much of a data set a node has received and loaded.
    void observeTransfer(NodeId id, Map<String, String> info) {
        GROWING.forEach(field -> note(new Measure(id, field), Info.number(info, field, 0)));
    }

    /// Takes note of a node's sync. {@return a sentence if it is connected, but lags too much to take over; else null}
    @Nullable String observe(ClusterSnapshot snapshot, NodeId id) {
        ClusterNode node = snapshot.topology().node(id).orElse(null);
        if (node == null) {
            return null;
        }
        Map<String, String> info = snapshot.infoOf(node);
        observeTransfer(id, info);
        NodeId primary = node.primary();
        if (primary == null || !"up".equals(info.get("master_link_status"))) {
            return null;
        }
        var ofPrimary = snapshot.topology().node(primary).map(snapshot::infoOf).orElse(Map.of());
        long written = Info.number(ofPrimary, "master_repl_offset", 0);
        long lagBytes = written - Info.number(info, "slave_repl_offset", written);
        if (lagBytes <= LAG_BYTES_MAX) {
            return null;
        }
        note(new Measure(id, "lag"), -lagBytes);
        return node.name() + " lags its primary by more than " + (LAG_BYTES_MAX >> 20) + " MB";
    }

    /// {@return whether there was progress since the last call}
    boolean takeAdvance() {
        boolean result = advanced;
        advanced = false;
        return result;
    }

    private void note(Measure measure, long value) {
        advanced |= value > best.getOrDefault(measure, value);
        best.merge(measure, value, Math::max);
    }
}
