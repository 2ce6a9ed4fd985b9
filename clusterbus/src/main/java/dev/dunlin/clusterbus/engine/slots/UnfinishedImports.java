// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.slots;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.clusterbus.engine.links.Heartbeats;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import java.util.List;
import java.util.TreeMap;

/// Finishes a key-by-key migration whose source has given the slot up, but whose last SETSLOT never
/// reached this node or its disk.
///
/// The importing mark alone proves nothing: it may be left from an earlier attempt, and the slot
/// may have gone to a third node. So this node takes the slot only after every other primary has
/// answered without claiming it.
public final class UnfinishedImports {
    private final Core core;
    private final Epochs epochs;
    private final Heartbeats heartbeats;

    /// By slot, when we learned that its source no longer claims it.
    private final TreeMap<Integer, Long> givenUpMs = new TreeMap<>();

    public UnfinishedImports(Core core, Epochs epochs, Heartbeats heartbeats) {
        this.core = core;
        this.epochs = epochs;
        this.heartbeats = heartbeats;
    }

    public void tick() {
        if (core.table.importing.isEmpty() && givenUpMs.isEmpty()) {
            return;
        }
        givenUpMs.keySet().removeIf(slot -> !isGivenUp(slot));
        for (int slot : List.copyOf(core.table.importing.keySet())) {
            if (isGivenUp(slot)
                    && allHaveAnswered(givenUpMs.computeIfAbsent(slot, _ -> core.nowMs))) {
                take(slot);
            }
        }
    }

    private boolean isGivenUp(int slot) {
        Node source = core.table.importing.get(slot);
        return core.myself().isPrimary()
                && !core.recovering
                && source != null
                && core.table.owner(slot) == source
                && core.table.isUnclaimed(slot);
    }

    /// {@return whether all other primaries have answered a ping that was sent at `sinceMs` or
    /// later}; asks those that have not.
    private boolean allHaveAnswered(long sinceMs) {
        boolean all = true;
        for (Node node : core.table.nodes()) {
            boolean matters =
                    node.leadsSlots()
                            || (node.isPrimary()
                                    && !node.has(NodeFlags.FAIL | NodeFlags.HANDSHAKE));
            if (matters && !node.isMyself() && node.lease.answeredSentMs < sinceMs) {
                all = false;
                if (node.pings.pingSentMs == 0) {
                    heartbeats.ping(node);
                }
            }
        }
        return all;
    }

    private void take(int slot) {
        Node source = core.table.importing.remove(slot);
        core.table.bind(slot, core.myself());
        if (!epochs.bump()) {
            heartbeats.announceToAll();
        }
        core.info("slot taken over slot=" + slot + " from=" + source);
        core.outbox.saveAndSync();
        core.topologyChanged();
    }
}
