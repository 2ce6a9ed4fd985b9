// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.test;

import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.replication.Replication;
import dev.dunlin.node.replication.sync.LinkState;
import dev.dunlin.node.replication.sync.PrimaryAddress;
import dev.dunlin.node.server.Node;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What a running node knew at one moment.
///
/// @param primaryPort of the node that it replicates; 0 for a primary
/// @param serves whether a primary has its lease, or a replica its link
/// @param offset how far its replication log is
/// @param view null without a cluster
record NodeStatus(
        int port, int primaryPort, boolean serves, long offset, @Nullable ClusterView view) {
    /// On the node's loop.
    static NodeStatus of(Node node) {
        Replication replication = node.services().replication();
        ClusterMember member = node.services().cluster();
        return new NodeStatus(
                node.port(),
                replication.primary().map(PrimaryAddress::port).orElse(0),
                replication.isReplica()
                        ? replication.asReplica().linkState() == LinkState.CONNECTED
                        : member == null || member.mayServe(),
                replication.log().offset(),
                member == null ? null : member.view());
    }

    boolean isPrimary() {
        return primaryPort == 0;
    }

    boolean owns(int slot) {
        return view == null || view.isMine(slot);
    }

    ClusterView cluster() {
        return Objects.requireNonNull(view);
    }
}
