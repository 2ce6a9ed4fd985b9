// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.test;

import dev.dunlin.clusterbus.model.NodeView;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// The rules that say whether a cluster is ready for a test.
///
/// @param before the running nodes when the wait began; replicas need not have what was written later
record Agreement(List<NodeStatus> before) {
    /// {@return the first thing that is not as it should be among the running nodes}
    Optional<String> missing(List<NodeStatus> now) {
        for (NodeStatus node : now) {
            Optional<String> missing =
                    stoppedOwner(node, now)
                            .or(() -> ownState(node, now))
                            .or(() -> outdatedView(node, now));
            if (missing.isPresent()) {
                return missing.map(what -> "the node on port " + node.port() + " " + what);
            }
        }
        return hasUnlistedReplica(now)
                ? Optional.of("CLUSTER SLOTS does not list all replicas")
                : Optional.empty();
    }

    static boolean hasUnlistedReplica(List<NodeStatus> now) {
        for (NodeStatus replica : now) {
            for (NodeStatus node : now) {
                NodeView seen = node.cluster().node(replica.cluster().myself());
                if (!replica.isPrimary()
                        && replica.serves()
                        && seen != null
                        && seen.offset() == 0) {
                    return true;
                }
            }
        }
        return false;
    }

    private static Optional<String> stoppedOwner(NodeStatus node, List<NodeStatus> now) {
        for (NodeView seen : node.cluster().nodes().values()) {
            if (!seen.slots().isEmpty()
                    && now.stream()
                            .noneMatch(other -> other.cluster().myself().equals(seen.id()))) {
                return Optional.of(
                        "waits for the stopped primary on port "
                                + seen.address().port()
                                + "; only a replica can replace it, and only while most primaries run");
            }
        }
        return Optional.empty();
    }

    private Optional<String> ownState(NodeStatus node, List<NodeStatus> now) {
        if (!node.cluster().health().ok()) {
            return Optional.of("finds the cluster down: " + node.cluster().health().reason());
        }
        if (node.isPrimary() != node.cluster().isPrimary()) {
            return Optional.of("is changing its role");
        }
        if (!node.serves()) {
            return Optional.of(
                    node.isPrimary()
                            ? "has not heard from most primaries"
                            : "has no link to its primary");
        }
        // The offset of a primary falls if it is restarted without its data.
        long wanted =
                Math.min(offsetOf(node.primaryPort(), before), offsetOf(node.primaryPort(), now));
        return node.offset() < wanted ? Optional.of("is behind its primary") : Optional.empty();
    }

    private static long offsetOf(int port, List<NodeStatus> nodes) {
        return nodes.stream()
                .filter(node -> node.port() == port)
                .mapToLong(NodeStatus::offset)
                .sum();
    }

    private static Optional<String> outdatedView(NodeStatus node, List<NodeStatus> now) {
        for (NodeStatus other : now) {
            NodeView real = other.cluster().me();
            NodeView seen = node.cluster().node(real.id());
            if (seen == null
                    || !seen.connected()
                    || seen.flags().isFailed()
                    || seen.flags().isSuspected()
                    || !Objects.equals(seen.primary(), real.primary())
                    || !seen.slots().equals(real.slots())) {
                return Optional.of("has no news of the node on port " + other.port());
            }
        }
        return Optional.empty();
    }
}
