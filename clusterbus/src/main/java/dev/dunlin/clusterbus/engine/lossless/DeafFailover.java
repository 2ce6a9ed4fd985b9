// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.lossless;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.engine.liveness.WriteLease;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Link;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.model.Member;
import dev.dunlin.clusterbus.model.ShardRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides when a lossless primary that hears nobody gives up its term. It has no lease, and the others do not suspect a node that keeps
/// talking. `RestartCheck` then declares it failed until it hears any node again, and an ordinary election follows.
///
/// It does so only if a member can take over: that member, and a majority of the voters and of the keepers, accept new connections and
/// leave them unanswered. In a partition they accept none, so a primary that is only cut off keeps its term.
public final class DeafFailover {
    private final Core core;
    private final Terms terms;
    private final WriteLease lease;
    private boolean isUnderWay;

    public DeafFailover(Core core, Terms terms, WriteLease lease) {
        this.core = core;
        this.terms = terms;
        this.lease = lease;
    }

    /// {@return whether this primary has given up its term, and still hears nobody}
    public boolean isUnderWay() {
        return isUnderWay;
    }

    /// Does what is due. {@return whether this primary has given up its term in this call}
    public boolean step() {
        if (!isUnderWay && !core.ticking) {
            return false;
        }
        boolean was = isUnderWay;
        isUnderWay = lease.isAwaited() && hearsNobody() && (was || mayBeReplaced());
        if (was || !isUnderWay) {
            return false;
        }
        core.warn("no node is heard although they accept connections, asking for a failover");
        terms.giveUp();
        return true;
    }

    private boolean hearsNobody() {
        for (Node node : core.table.nodes()) {
            long heardMs = Math.max(node.pings.dataReceivedMs, core.startedMs);
            if (!node.has(NodeFlags.MYSELF | NodeFlags.HANDSHAKE)
                    && core.nowMs - heardMs <= core.config.nodeTimeoutMs()) {
                return false;
            }
        }
        return true;
    }

    private boolean mayBeReplaced() {
        ShardRecord record = core.records.mine();
        return record != null
                && record.lossless()
                && record.members().stream().anyMatch(this::mayBeElected)
                && isMajority(record.keepers())
                && (record.nextKeepers().isEmpty() || isMajority(record.nextKeepers()))
                && core.table.nodes().stream()
                                .filter(node -> core.voters.contains(node) && seemsToHearUs(node))
                                .count()
                        >= core.voters.quorum();
    }

    private boolean mayBeElected(Member member) {
        Node node = core.table.find(member.node());
        return node != null
                && node.primary == core.myself()
                && !node.has(NodeFlags.NO_FAILOVER)
                && seemsToHearUs(node);
    }

    private boolean isMajority(List<NodeId> keepers) {
        return keepers.stream().map(core.table::find).filter(this::seemsToHearUs).count()
                > keepers.size() / 2;
    }

    /// The answer on a link that has just opened, as at the end of a partition, may still come.
    private boolean seemsToHearUs(@Nullable Node node) {
        Link link = node == null ? null : node.links.outbound;
        return node != null
                && link != null
                && link.open
                && link.createdMs > node.pings.dataReceivedMs
                && node.pings.pingSentMs != 0
                && core.nowMs - node.pings.lastPingMs > core.config.leaseMs();
    }
}
