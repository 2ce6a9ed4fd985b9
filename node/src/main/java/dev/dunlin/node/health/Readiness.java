// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.health;

import dev.dunlin.clusterbus.model.ClusterHealth;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.node.replication.sync.LinkState;
import org.jspecify.annotations.Nullable;

/// Decides whether clients should be sent to this node. This is only the rule; [NodeHealth] publishes the result.
///
/// Anyone can read the result, so it contains no addresses and no data.
public final class Readiness {
    /// The result before the first tick.
    static final String STARTING = "the node is starting";

    /// @param ending whether the node is about to shut down
    /// @param clustered whether the node runs in cluster mode
    /// @param cluster the cluster as the node sees it, null before the node has joined
    /// @param link to the primary
    public record Facts(
            boolean ending,
            boolean loading,
            boolean clustered,
            @Nullable ClusterView cluster,
            LinkState link,
            boolean warmingUp) {}

    private Readiness() {}

    /// {@return why the node is not ready, or null when it is}
    public static @Nullable String obstacle(Facts facts) {
        if (facts.ending) {
            return "the node is shutting down";
        }
        if (facts.loading) {
            return "the data set is being loaded";
        }
        ClusterView cluster = facts.cluster;
        if (facts.clustered) {
            if (cluster == null) {
                return STARTING;
            }
            if (cluster.nodes().size() == 1 && cluster.me().slots().isEmpty()) {
                return "the node is in no cluster yet";
            }
        }
        if (facts.link != LinkState.NONE && facts.link != LinkState.CONNECTED) {
            return "the replica is not in sync with its primary";
        }
        // In a rolling update, Kubernetes stops the primary once its replica is ready.
        if (facts.link == LinkState.CONNECTED && facts.warmingUp) {
            return "the replica is warming up";
        }
        return cluster == null ? null : obstacle(cluster.health().reason());
    }

    private static @Nullable String obstacle(ClusterHealth.Reason reason) {
        return switch (reason) {
            case OK -> null;
            case STARTING -> "the cluster state is fail: the node has just joined";
            case RECOVERING -> "the cluster state is fail: a replica may have newer data";
            case NOT_COVERED -> "the cluster state is fail: slots are not served";
            case MINORITY -> "the cluster state is fail: no majority of the voters is reachable";
            case REJOINING -> "the cluster state is fail: the node has just come back";
            case LOST -> "the cluster was recovered without this node";
        };
    }
}
