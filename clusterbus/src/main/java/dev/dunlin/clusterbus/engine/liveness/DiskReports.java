// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.liveness;

import dev.dunlin.clusterbus.engine.links.Heartbeats;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.engine.state.Saves;

/// Tells the other nodes when our disk is stuck, so that no shard counts on it (ADR 126).
///
/// An idle node would not notice that its disk hangs. Nodes often share their storage, so while a lossless primary reports a stuck disk,
/// every node tests its own.
public final class DiskReports {
    private final Core core;
    private final Heartbeats heartbeats;
    private long testMs;

    public DiskReports(Core core, Heartbeats heartbeats) {
        this.core = core;
        this.heartbeats = heartbeats;
    }

    public void tick() {
        Saves saves = core.outbox.saves;
        long lagMs = core.config.lagMs();
        boolean stuck = Math.max(saves.runningMs(core.nowMs), core.inSync.diskWaitMs()) >= lagMs;
        if (stuck != core.diskIsStuck) {
            core.diskIsStuck = stuck;
            if (stuck) {
                core.warn("the disk is stuck, so this node may not be able to vote or take over");
            } else {
                core.info("the disk works again");
            }
            if (core.records.mine() != null || core.records.needing(core.myself().id()) != null) {
                heartbeats.announceToAll();
            }
        }
        if (core.nowMs >= testMs && knowsOfStuckPrimary()) {
            testMs = core.nowMs + lagMs;
            saves.test();
        }
    }

    private boolean knowsOfStuckPrimary() {
        for (Node node : core.table.nodes()) {
            boolean stuck =
                    node.isMyself()
                            ? core.diskIsStuck
                            : node.header.hasStuckDisk() && !node.isFailed();
            if (stuck && node.isPrimary() && core.records.isLossless(node)) {
                return true;
            }
        }
        return false;
    }

    /// {@return whether `node` can be expected to save a vote or a record} When shared storage comes back, one node is the first to notice.
    /// So another node's disk must have worked for a while.
    public static boolean canSave(Core core, Node node) {
        long lagMs = core.config.lagMs();
        return node.isMyself()
                ? core.outbox.saves.runningMs(core.nowMs) < lagMs
                : !node.header.hasStuckDisk() && core.nowMs - node.header.diskFreedMs >= lagMs;
    }
}
