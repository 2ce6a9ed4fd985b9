// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.reconcile;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The state of the cluster and its platform at one moment, for [Rules] to decide on.
///
/// @param members the nodes that the cluster knows; empty when there is no cluster yet
/// @param nodes what is at each place of the layout
/// @param agreed whether every node that answers sees the same cluster, whole and serving
/// @param migrationInterrupted whether the last slot migration for the layout did not finish
/// @param platform what the platform says about the nodes' processes
/// @param durability that of each shard of the cluster
/// @param directives where the nodes have `appendonly`, `appendfsync` and `cluster-voters` from
/// @param outage what keeps the cluster from healing by itself
/// @param upgradeRefusal why this release must leave the cluster alone; empty if it need not
/// @param copiesOverdue whether a default `min-copies` is still lowered, although every shard has two replicas in sync
record ClusterObservation(
        Topology members,
        Map<HostPort, NodeObservation> nodes,
        boolean agreed,
        boolean migrationInterrupted,
        Platform.Facts platform,
        List<ShardDurability> durability,
        DirectiveRules.Facts directives,
        RecoveryRules.Outage outage,
        Optional<String> upgradeRefusal,
        boolean copiesOverdue) {
    /// Copies the map and the list.
    ClusterObservation {
        nodes = Map.copyOf(nodes);
        durability = List.copyOf(durability);
    }
}
