// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.membership;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.engine.links.Heartbeats;
import dev.dunlin.clusterbus.engine.links.Links;
import dev.dunlin.clusterbus.engine.liveness.FailureDetection;
import dev.dunlin.clusterbus.engine.liveness.WriteLease;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Link;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.wire.BusHeader;
import dev.dunlin.clusterbus.wire.BusMessage;
import dev.dunlin.clusterbus.wire.MessageFlags;
import dev.dunlin.clusterbus.wire.Pong;
import java.util.List;

/// What follows when an operator declares a node lost for good (ADR 55).
///
/// At the other nodes it has failed, has no vote, and is not heard. It leaves the table when no slot, replica or record refers to it. If it returns, the
/// answer to its first ping tells it of its loss. It then stays silent and serves nothing until CLUSTER RESET HARD.
public final class Losses {
    private final Core core;
    private final Links links;
    private final Heartbeats heartbeats;
    private final Membership membership;
    private final FailureDetection failures;
    private final WriteLease lease;

    public Losses(
            Core core,
            Links links,
            Heartbeats heartbeats,
            Membership membership,
            FailureDetection failures,
            WriteLease lease) {
        this.core = core;
        this.links = links;
        this.heartbeats = heartbeats;
        this.membership = membership;
        this.failures = failures;
        this.lease = lease;
        core.outbox.declaredLost(core.isLost());
    }

    /// The node need not be in the table: gossip may still bring it.
    public CommandResult declare(ClusterCommand.DeclareLost command) {
        NodeId id = NodeId.parse(command.node());
        if (id == null) {
            return CommandResult.error("Invalid node id " + command.node());
        }
        Node node = core.table.find(id);
        if (node != null
                && (node.isMyself()
                        || (node.linked() && !node.has(NodeFlags.PFAIL | NodeFlags.FAIL)))) {
            return CommandResult.error(
                    "Node " + id + " answers on the cluster bus, so it is not lost");
        }
        if (core.lost.add(id)) {
            core.warn("an operator declares a node lost node=" + id);
            core.outbox.saveAndSync();
        }
        if (node != null) {
            links.drop(node);
            failures.failReceived(node, core.myself());
            node.touch();
            core.topologyChanged();
        }
        return CommandResult.OK;
    }

    /// {@return whether the message is from a lost node, or tells us that we are one} Nothing else in it counts then.
    public boolean intercepts(Link link, BusMessage.Headed message) {
        BusHeader header = message.header();
        if (core.lost.contains(header.sender())) {
            if (!link.id.inbound()) {
                links.disconnect(link);
            } else if (message instanceof BusMessage.Heartbeat && !(message instanceof Pong)) {
                heartbeats.answerUnknown(link, header, false);
            }
            return true;
        }
        boolean told =
                header.messageFlags().has(MessageFlags.LOST)
                        && core.table.find(header.sender()) != null;
        if (told) {
            core.warn(
                    "the cluster was recovered without this node, so it serves nothing; to use it again, send CLUSTER RESET HARD, which sets its data aside saidBy="
                            + header.sender());
            core.lost.add(core.myself().id());
            core.outbox.declaredLost(true);
            core.outbox.saveAndSync();
            core.topologyChanged();
            lease.restart();
        }
        return told;
    }

    public void tick() {
        if (core.lost.isEmpty()) {
            return;
        }
        for (Node node : List.copyOf(core.table.nodes())) {
            if (core.lost.contains(node.id())
                    && node.slotCount() == 0
                    && node.replicas.isEmpty()
                    && core.records.needing(node.id()) == null) {
                membership.forget(node);
            }
        }
    }
}
