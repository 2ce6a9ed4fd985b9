// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.sentinel;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.clusterbus.model.ClientEndpoints;
import dev.dunlin.clusterbus.model.ClusterHealth;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.cluster.EndpointType;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The shard in Sentinel's terms, for one client: which node is the primary, which are its replicas, and which are down.
///
/// Pure.
///
/// @param name `sentinel-primary-name`
/// @param tls whether the client uses TLS; it gets the ports of its own kind where nodes have both
/// @param ownIp the address at which the client has reached this node, for a node that does not know its own yet
/// @param allVote whether replicas vote too
/// @param hasLease false if this node is a primary that may have been replaced
/// @param replicates whether this node's own replication link is up
public record SentinelView(
        ClusterView cluster,
        String name,
        EndpointType endpointType,
        boolean tls,
        String ownIp,
        long nodeTimeoutMs,
        boolean allVote,
        boolean hasLease,
        boolean replicates) {

    /// With fewer voters, those that remain after a failure are no majority.
    private static final int VOTERS_MIN = 3;

    /// {@return the primary, or null if none is known} As in Sentinel, a failed primary stays until it is replaced.
    public @Nullable NodeView primary() {
        NodeView primary = cluster.servingPrimary();
        return primary != null && primary.endpoints().primary().isOpen() ? primary : null;
    }

    /// {@return whether a majority may have another primary, so that clients should ask another node}
    public boolean mayBeOutdated() {
        return !hasLease
                || cluster.health().reason() == ClusterHealth.Reason.MINORITY
                || cluster.health().reason() == ClusterHealth.Reason.LOST;
    }

    /// {@return Sentinel's `s_down` for the primary}
    public boolean isSuspect(NodeView primary) {
        return primary.isDown() || mayBeOutdated();
    }

    public String host(NodeView node) {
        String host =
                (endpointType == EndpointType.HOSTNAME ? endpointType : EndpointType.IP).of(node);
        return host.isEmpty() && node.flags().isMyself() ? ownIp : host;
    }

    public int primaryPort(NodeView node) {
        return node.endpoints().primary().preferring(tls);
    }

    /// {@return the port for readers} Without a replica port it is the primary port, because the ordinary port answers with MOVED.
    public int replicaPort(NodeView node) {
        int port = node.endpoints().offerOrUsual().ports().preferring(tls);
        return port != 0 ? port : primaryPort(node);
    }

    /// {@return the port under which the node is named while it is the primary}
    public int namedAsPrimary(NodeView node) {
        int port = standalonePort(node);
        return port != 0 ? port : primaryPort(node);
    }

    /// {@return the port under which the node is named while it is a replica}
    public int namedAsReplica(NodeView node) {
        int port = standalonePort(node);
        return port != 0 ? port : replicaPort(node);
    }

    /// {@return 0 if there is none} A client gets a port of the other kind only if the node has no primary port of its kind either.
    private int standalonePort(NodeView node) {
        ClientEndpoints endpoints = node.endpoints();
        return endpoints.primary().of(tls) != 0
                ? endpoints.standalone().of(tls)
                : endpoints.standalone().preferring(tls);
    }

    public int sentinelPort(NodeView node) {
        return node.endpoints().sentinel().preferring(tls);
    }

    /// {@return the replicas that have a primary port} A former primary that has not returned yet is one of them.
    public List<NodeView> replicas() {
        return followers().filter(node -> node.endpoints().primary().isOpen()).toList();
    }

    /// {@return the other nodes of this shard that have a Sentinel port}
    public List<NodeView> otherSentinels() {
        return Stream.concat(Stream.ofNullable(cluster.servingPrimary()), followers())
                .filter(node -> node.endpoints().sentinel().isOpen() && !node.flags().isMyself())
                .toList();
    }

    private Stream<NodeView> followers() {
        NodeView primary = cluster.servingPrimary();
        return primary == null
                ? Stream.empty()
                : cluster.nodes().values().stream().filter(node -> follows(node, primary));
    }

    private static boolean follows(NodeView node, NodeView primary) {
        return primary.id().equals(node.primary())
                || (node.slots().isEmpty()
                        && node.shardId() != null
                        && node.shardId().equals(primary.shardId())
                        && !node.id().equals(primary.id()));
    }

    /// {@return whether the replica's replication link is up}
    public boolean replicates(NodeView replica) {
        return replica.flags().isMyself() ? replicates : replica.replicates() && !replica.isDown();
    }

    /// {@return the replica for SENTINEL FAILOVER, or null} The lowest priority comes first, then this node, then the most data.
    ///
    /// @param staying false if this node is shutting down
    public @Nullable NodeView candidate(boolean staying) {
        return replicas().stream()
                .filter(node ->
                        !node.isPrimary()
                                && node.connected()
                                && !node.isDown()
                                && !node.flags().has(NodeFlags.NO_FAILOVER)
                                && (staying || !node.flags().isMyself()))
                .max(
                        Comparator.comparingInt((NodeView node) ->
                                        -node.endpoints().offerOrUsual().priority())
                                .thenComparing(node -> node.flags().isMyself())
                                .thenComparingLong(NodeView::offset))
                .orElse(null);
    }

    private List<NodeView> voters() {
        return cluster.nodes().values().stream()
                .filter(node -> allVote ? !node.flags().isHandshake() : !node.slots().isEmpty())
                .toList();
    }

    public int quorum() {
        return voters().size() / 2 + 1;
    }

    public long usableVoters() {
        return voters().stream().filter(node -> !node.isDown()).count();
    }

    public boolean hasQuorum() {
        return voters().size() >= VOTERS_MIN && usableVoters() >= quorum();
    }
}
