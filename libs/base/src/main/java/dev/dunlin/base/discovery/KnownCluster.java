// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.discovery;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/// A cluster as it was seen earlier. Any of its addresses may belong to another cluster by now.
///
/// @param id empty if it had none
/// @param addresses the most promising first
public record KnownCluster(String id, Set<NodeId> nodes, List<HostPort> addresses) {
    public static final KnownCluster NONE = new KnownCluster("", Set.of(), List.of());

    /// Copies the collections.
    public KnownCluster {
        nodes = Set.copyOf(nodes);
        addresses = List.copyOf(addresses);
    }

    public static KnownCluster of(Candidate found) {
        return new KnownCluster(found.clusterId(), found.view().nodeIds(), found.view().members());
    }

    /// Node ids decide only without a cluster id, because a node keeps its id through CLUSTER RESET SOFT.
    public boolean includes(Candidate found) {
        return (id.isEmpty() || found.identity() == null)
                ? !Collections.disjoint(nodes, found.view().nodeIds())
                : id.equals(found.clusterId());
    }

    boolean hasMostNodesIn(Candidate found) {
        return 2 * found.view().nodeIds().stream().filter(nodes::contains).count() > nodes.size();
    }

    boolean isUnknown() {
        return id.isEmpty() && nodes.isEmpty();
    }
}
