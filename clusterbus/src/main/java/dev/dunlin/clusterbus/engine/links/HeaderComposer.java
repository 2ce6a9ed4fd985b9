// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.links;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.clusterbus.engine.VoterSet;
import dev.dunlin.clusterbus.engine.state.ClusterState;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.clusterbus.wire.BusHeader;
import dev.dunlin.clusterbus.wire.MessageFlags;

/// Composes the header, in which every message describes this node.
///
/// A replica sends the slots and the configEpoch of its primary (cluster spec, "Cluster nodes
/// header"). If it sent its own, voters would refuse it and other nodes would correct it. A replica
/// without a known primary claims no slots.
public final class HeaderComposer {
    private final Core core;
    private final ClusterState state;

    /// Set while this node is a primary that has paused writes for a manual failover.
    private boolean paused;

    public HeaderComposer(Core core, ClusterState state) {
        this.core = core;
        this.state = state;
    }

    public void paused(boolean nowPaused) {
        paused = nowPaused;
    }

    public BusHeader header() {
        Node myself = core.myself();
        Node head = myself.head();
        NodeAddress address = myself.address;
        long offset = myself.isReplica() ? core.position().offset() : core.status.offset();
        // A replica must reach the whole log in a manual failover.
        boolean committed = myself.isPrimary() && !paused && core.inSync.committedOffset() >= 0;
        int messageFlags =
                MessageFlags.EXT_DATA
                        | MessageFlags.SHORT_LEASE
                        | MessageFlags.KEEPER
                        | MessageFlags.JSON
                        | MessageFlags.SHORT_HEARTBEATS
                        | (core.records.isMember() ? MessageFlags.IN_SYNC : 0)
                        | (core.voters.set() == VoterSet.ALL ? MessageFlags.ALL_VOTE : 0)
                        | (core.diskIsStuck ? MessageFlags.DISK_STUCK : 0)
                        | (committed ? MessageFlags.COMMITTED : 0)
                        | (paused ? MessageFlags.PAUSED : 0)
                        | (core.recovering ? MessageFlags.RECOVERING : 0);
        return new BusHeader(
                myself.id(),
                core.table.currentEpoch(),
                myself.claimEpoch(),
                committed ? core.inSync.committedOffset() : offset,
                head.slots(),
                myself.isReplica() && myself.primary != null ? myself.primary.id() : null,
                core.config.announced().ip(),
                address.port(),
                address.secondaryPort(),
                address.busPort(),
                NodeFlags.of(myself.flags()),
                state.ok(),
                new MessageFlags(messageFlags));
    }
}
