// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.membership;

import dev.dunlin.base.cluster.ClusterIdentity;
import dev.dunlin.base.cluster.Ids;
import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.RoleRecord;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.engine.links.Heartbeats;
import dev.dunlin.clusterbus.engine.state.ClusterState;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.model.IdentityRecord;
import org.jspecify.annotations.Nullable;

/// How all nodes of a cluster come to the same id and name (ADR 70), and to the same role in a pair (ADR 71).
///
/// One node draws the id once the cluster is up, and every heartbeat carries it. Two ids can still meet, for example if the only
/// upgraded node was down while the second one started. Then the older one stays.
public final class IdentityRules {
    private final Core core;
    private final ClusterState state;
    private final Heartbeats heartbeats;

    public IdentityRules(Core core, ClusterState state, Heartbeats heartbeats) {
        this.core = core;
        this.state = state;
        this.heartbeats = heartbeats;
    }

    /// A member has announced `theirs`, which is null if it knows none.
    void heard(Node sender, @Nullable IdentityRecord theirs) {
        sender.details.announcesIdentity = true;
        IdentityRecord ours = core.identity;
        if (theirs == null) {
            return;
        }
        IdentityRecord next = ours == null ? theirs : choose(ours, sender, theirs);
        if (next.equals(ours)) {
            return;
        }
        if (ours != null && !ours.identity().isSameCluster(theirs.identity())) {
            core.warn(
                    "cluster id replaced by that of another member old="
                            + ours.identity().id()
                            + " saidBy="
                            + sender.id());
        }
        set(next);
        if (ours == null && next.role().equals(RoleRecord.NONE)) {
            core.outbox.save();
        } else {
            // After a power cut, a new name from this node must still outrank the one that it had.
            core.outbox.saveAndSync();
        }
    }

    /// A node that has come from another cluster has no slots here. So it takes our id, however old its own is.
    private IdentityRecord choose(IdentityRecord ours, Node sender, IdentityRecord theirs) {
        if (ours.identity().isSameCluster(theirs.identity())) {
            return theirs.outranks(ours)
                    ? theirs.merging(ours.role())
                    : ours.merging(theirs.role());
        }
        return hasSlots(sender) && (!hasSlots(core.myself()) || theirs.outranks(ours))
                ? theirs
                : ours;
    }

    /// Draws the id if that is up to this node, and drops it if this node is in no cluster any more.
    public void step() {
        if (core.identity == null) {
            if (core.isFullStep() && isOurTurn()) {
                var identity = new ClusterIdentity(Ids.random(core.random), "");
                publish(new IdentityRecord(identity, core.nowMs, 0));
            }
        } else if (isBlank()) {
            core.identity = null;
            core.outbox.saveAndSync();
        }
    }

    /// The last survivor of a recovery may be alone and without slots for a moment.
    private boolean isBlank() {
        return core.table.size() == 1 && core.myself().slotCount() == 0 && core.lost.isEmpty();
    }

    private boolean isOurTurn() {
        Node myself = core.myself();
        if (!state.ok() || core.outbox.muted() || !hasSlots(myself)) {
            return false;
        }
        boolean alone = true;
        for (Node node : core.table.nodes()) {
            if (node.isMyself() || node.inHandshake()) {
                continue;
            }
            alone = false;
            boolean down = node.has(NodeFlags.PFAIL | NodeFlags.FAIL | NodeFlags.NOADDR);
            // A member that we have not heard yet may know the id.
            if (!down && (node.details.announcedMs == 0 || goesFirst(node, myself))) {
                return false;
            }
        }
        // The primaries of a new cluster get their slots before they meet.
        return !alone || myself.slotCount() == Slot.COUNT;
    }

    /// Primaries go first, because a node of a new cluster may be up before it has heard of all replicas.
    private static boolean goesFirst(Node node, Node myself) {
        if (!node.details.announcesIdentity || !hasSlots(node)) {
            return false;
        }
        return node.isPrimary() != myself.isPrimary()
                ? node.isPrimary()
                : node.id().compareTo(myself.id()) < 0;
    }

    private static boolean hasSlots(Node node) {
        return node.head().slotCount() > 0;
    }

    public CommandResult rename(ClusterCommand.SetName command) {
        IdentityRecord ours = core.identity;
        if (!ClusterIdentity.validName(command.name())) {
            return CommandResult.error("Invalid name: " + ClusterIdentity.NAME_RULE);
        }
        if (ours == null) {
            return CommandResult.error("The cluster has no id yet. It gets one when it is up");
        }
        publish(ours.named(command.name(), core.nowMs));
        return CommandResult.OK;
    }

    /// A cluster without an id stores no role. Its nodes offer the role again when it has one.
    public CommandResult mergeRole(ClusterCommand.MergeRole command) {
        IdentityRecord ours = core.identity;
        if (ours != null && !ours.merging(command.role()).equals(ours)) {
            publish(ours.merging(command.role()));
        }
        return CommandResult.OK;
    }

    private void publish(IdentityRecord record) {
        set(record);
        core.outbox.saveAndSync();
        heartbeats.announceToAll();
    }

    private void set(IdentityRecord record) {
        ClusterIdentity identity = record.identity();
        if (core.identity == null || !core.identity.identity().equals(identity)) {
            core.info("cluster identity set id=" + identity.id() + " name=" + identity.name());
        }
        core.identity = record;
    }
}
