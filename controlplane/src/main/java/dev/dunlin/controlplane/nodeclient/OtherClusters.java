// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import dev.dunlin.base.cluster.ClusterIdentity;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot.Report;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Finds the nodes of other clusters that answer at the addresses of members. Their views would bring all their nodes into a snapshot, and
/// a change would reach those too.
final class OtherClusters {
    private OtherClusters() {}

    /// {@return `reports`, in which such nodes count as silent}
    ///
    /// @param first the view of the seed, which decides what the cluster is
    static Map<HostPort, Report> silenced(List<ClusterNode> first, Map<HostPort, Report> reports) {
        Set<NodeId> members = first.stream().map(ClusterNode::id).collect(Collectors.toSet());
        NodeId seed =
                first.stream()
                        .filter(node -> node.flags().isMyself())
                        .map(ClusterNode::id)
                        .findFirst()
                        .orElse(null);
        if (seed == null) {
            return reports;
        }
        Optional<ClusterIdentity> ours =
                reports.values().stream()
                        .filter(Report.Answered.class::isInstance)
                        .map(Report.Answered.class::cast)
                        .filter(answer -> answer.isOf(seed))
                        .findFirst()
                        .flatMap(answer -> ClusterIdentity.of(answer.clusterInfo()));
        var result = new TreeMap<>(reports);
        reports.forEach((address, report) -> {
            // Members can name different ids for a moment, but then they know each other.
            if (report instanceof Report.Answered answer
                    && answer.view().stream().noneMatch(node -> node.id().equals(seed))
                    && isOfAnother(answer, ours, members)) {
                result.put(address, new Report.Silent(NodeException.replaced(address)));
            }
        });
        return result;
    }

    private static boolean isOfAnother(
            Report.Answered answer, Optional<ClusterIdentity> ours, Set<NodeId> members) {
        Optional<ClusterIdentity> theirs = ClusterIdentity.of(answer.clusterInfo());
        if (ours.isPresent() && theirs.isPresent()) {
            return !ours.get().isSameCluster(theirs.get());
        }
        List<NodeId> peers =
                answer.view().stream()
                        .filter(node -> !node.flags().isMyself() && !node.flags().isHandshake())
                        .map(ClusterNode::id)
                        .toList();
        return !peers.isEmpty() && peers.stream().noneMatch(members::contains);
    }
}
