// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.migration;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.NodeMemory;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.NodeException.Reason;
import java.util.HashMap;
import java.util.Map;

/// Stops a running migration before its target loses keys; see [TargetShard]. A Redis target
/// does not protect itself.
///
/// Thread: that of the workflow.
final class TargetGuard {
    private final NodeClient client;

    /// By run id, so that a restart or a failover starts a new count.
    private final Map<String, Long> evictedBefore = new HashMap<>();

    private boolean keysMoved;

    TargetGuard(NodeClient client) {
        this.client = client;
    }

    /// Throws unless the target can take these slots of `source` now.
    void beforeSlots(TargetShard target, HostPort source, SlotSet slots) throws NodeException {
        NodeMemory memory = inSyncMemory(target);
        if (target.demand(memory, 0).limitBytes() == NodeMemory.UNLIMITED
                || target.demand(memory, NodeMemory.of(client.info(source)).usedBytes()).fits()) {
            return;
        }
        long bytes = TargetShard.measure(client, source, slots);
        if (bytes > 0) {
            requireRoom(target, memory, bytes);
        }
    }

    /// Throws unless the target can take a further batch of keys now.
    void betweenBatches(TargetShard target) throws NodeException {
        requireRoom(target, inSyncMemory(target), 0);
    }

    void keysMoved() {
        keysMoved = true;
    }

    /// Throws if the target has evicted keys while some were moved to it.
    void atEnd(TargetShard target) throws NodeException {
        if (keysMoved) {
            requireNoEvictions(target, client.info(target.primary()));
        }
    }

    private NodeMemory inSyncMemory(TargetShard target) throws NodeException {
        Map<String, String> info = client.info(target.primary());
        requireNoEvictions(target, info);
        target.requireReplicasInSync(info);
        return NodeMemory.of(info);
    }

    private void requireNoEvictions(TargetShard target, Map<String, String> info)
            throws NodeException {
        long total = NodeMemory.of(info).evictedKeys();
        Long before = evictedBefore.put(info.getOrDefault("run_id", ""), total);
        if (keysMoved && before != null && total > before) {
            throw new NodeException(
                    target.primary(),
                    Reason.NO_ROOM,
                    "it has evicted " + (total - before) + " keys during the migration");
        }
    }

    private static void requireRoom(TargetShard target, NodeMemory memory, long bytes)
            throws NodeException {
        var demand = target.demand(memory, bytes);
        if (!demand.fits()) {
            throw new NodeException(
                    target.primary(), Reason.NO_ROOM, "not enough memory: " + demand.text());
        }
    }
}
