// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;

/// What an operator's tools do key by key: `redis-cli --cluster reshard` for one slot, and `redis-cli --cluster fix`.
final class KeyMigration {
    private static final long REPLICAS_MS_MAX = 500;
    private static final long NEWS_MS = 200;

    private KeyMigration() {}

    /// Any step may fail. Then the tool stops, and leaves its marks behind.
    ///
    /// @param tellsTarget false for an operator who sends the last SETSLOT to the source only
    static void run(
            SimCluster cluster, int slot, SimNode source, SimNode target, boolean tellsTarget) {
        cluster.trace.say(
                cluster.clock,
                "n" + source.index,
                "--- migrates keys of slot " + slot + " to n" + target.index);
        String targetId = target.id().value();
        if (!ok(target, new ClusterCommand.SetSlotImporting(slot, source.id().value()))
                || !ok(source, new ClusterCommand.SetSlotMigrating(slot, targetId))
                || !source.serves()
                || !source.view().isMine(slot)
                || !target.host.mayChange()) {
            return;
        }
        if (target.host.data.moving().contains(slot)) {
            target.host.data =
                    target.host
                            .data
                            .with(slot, Write.NONE, 1)
                            .withMoving(target.host.data.moving().without(slot));
        }
        cluster.data.merges(target, slot, source.host.data.of(slot));
        // From here on the keys are on two nodes by design, and epochs alone decide between them.
        cluster.invariants.dispute(SlotSet.of(slot), source, target);
        cluster.invariants.pinned = SlotSet.of(slot);
        source.host.held = source.host.held.with(slot);
        target.host.data = target.host.data.with(slot, source.host.data.of(slot), 100);
        source.host.data = source.host.data.with(slot, Write.NONE, 100);
        cluster.runFor(REPLICAS_MS_MAX);
        var assign = new ClusterCommand.SetSlotNode(slot, targetId, 0);
        if (!tellsTarget || ok(target, assign)) {
            ok(source, assign);
        }
        cluster.runFor(NEWS_MS);
        source.host.held = source.host.held.without(slot);
        cluster.invariants.pinned = SlotSet.EMPTY;
    }

    /// Moves the keys of importing slots to their owners, and removes all marks.
    static void fix(SimCluster cluster) {
        for (SimNode node : cluster.nodes()) {
            for (int slot : DataSet.SLOTS) {
                boolean importing = node.view().importing().containsKey(slot);
                if (!node.running()
                        || !node.view().isPrimary()
                        || !(importing || node.view().migrating().containsKey(slot))) {
                    continue;
                }
                SimNode owner = cluster.serving(slot);
                if (importing && owner != null && owner != node && node.host.mayChange()) {
                    cluster.data.merges(node, slot, owner.host.data.of(slot));
                    node.host.data = node.host.data.with(slot, Write.NONE, 1);
                }
                node.command(new ClusterCommand.SetSlotStable(slot));
            }
        }
    }

    private static boolean ok(SimNode node, ClusterCommand command) {
        return node.command(command) instanceof CommandResult.Ok;
    }
}
