// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.sentinel;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.clusterbus.model.ClusterHealth;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.cluster.ClusterReplies;
import dev.dunlin.node.cluster.EndpointType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The shard in Sentinel's terms, for one client. The fields and their order are those of Redis 8.8.
///
/// The primary and its replicas are listed under their primary ports, because the ordinary port of a replica answers with MOVED.
///
/// Pure.
///
/// @param name `sentinel-primary-name`
/// @param tls whether the client uses TLS; it gets the ports of its own kind where nodes have both
/// @param ownIp the address at which the client has reached this node, for a node that does not know its own yet
/// @param allVote whether replicas vote too
public record SentinelView(
        ClusterView cluster,
        String name,
        EndpointType endpointType,
        boolean tls,
        String ownIp,
        long nodeTimeoutMs,
        boolean allVote) {
    /// With fewer voters, those that remain after a failure are no majority.
    private static final int VOTERS_MIN = 3;

    /// {@return the node that clients should connect to, or null if none is known}
    ///
    /// While the primary is out of reach and a failover can follow, that is this node: its primary port holds clients until there is a new
    /// primary. At the address of the old one they would get errors.
    public @Nullable NodeView primary() {
        NodeView primary = cluster.servingPrimary();
        if (primary == null) {
            return null;
        }
        if ((primary.isDown() || !primary.connected()) && !isInMinority()) {
            return cluster.me();
        }
        return primary.endpoints().primary().isOpen() ? primary : null;
    }

    /// {@return whether this node is cut off, so that clients should ask another one}
    public boolean isInMinority() {
        return cluster.health().reason() == ClusterHealth.Reason.MINORITY;
    }

    public String host(NodeView node) {
        String host =
                (endpointType == EndpointType.HOSTNAME ? endpointType : EndpointType.IP).of(node);
        return host.isEmpty() && node.flags().isMyself() ? ownIp : host;
    }

    /// {@return the node's primary port}
    public int port(NodeView node) {
        return node.endpoints().primary().preferring(tls);
    }

    /// {@return the replicas that have a primary port}
    public List<NodeView> replicas() {
        NodeView primary = cluster.servingPrimary();
        NodeView named = primary();
        return primary == null || named == null
                ? List.of()
                : ClusterReplies.replicasOf(cluster, primary.id()).stream()
                        .filter(node ->
                                node.endpoints().primary().isOpen()
                                        && !node.id().equals(named.id()))
                        .toList();
    }

    /// {@return the other nodes of this shard that have a Sentinel port}
    public List<NodeView> otherSentinels() {
        NodeView primary = cluster.servingPrimary();
        return primary == null
                ? List.of()
                : cluster.nodes().values().stream()
                        .filter(node ->
                                node.id().equals(primary.id())
                                        || primary.id().equals(node.primary()))
                        .filter(node ->
                                node.endpoints().sentinel().isOpen() && !node.flags().isMyself())
                        .toList();
    }

    private List<NodeView> voters() {
        return cluster.nodes().values().stream()
                .filter(node -> allVote ? !node.flags().isHandshake() : !node.slots().isEmpty())
                .toList();
    }

    private int quorum() {
        return voters().size() / 2 + 1;
    }

    public long usableVoters() {
        return voters().stream().filter(node -> !node.isDown()).count();
    }

    public boolean hasQuorum() {
        return voters().size() >= VOTERS_MIN && usableVoters() >= quorum();
    }

    public Map<String, Object> primaryFields(NodeView primary) {
        Map<String, Object> fields =
                commonFields(
                        primary, name, port(primary), isInMinority() ? "s_down,master" : "master");
        roleFields(fields, primary, "master");
        fields.put("config-epoch", primary.configEpoch());
        fields.put("num-slaves", replicas().size());
        fields.put("num-other-sentinels", otherSentinels().size());
        fields.put("quorum", quorum());
        fields.put("failover-timeout", 2 * nodeTimeoutMs);
        fields.put("parallel-syncs", 1);
        return fields;
    }

    public Map<String, Object> replicaFields(NodeView replica, NodeView primary) {
        Map<String, Object> fields =
                commonFields(
                        replica,
                        host(replica) + ":" + port(replica),
                        port(replica),
                        flags(replica, "slave"));
        roleFields(fields, replica, "slave");
        fields.put("master-link-down-time", 0);
        fields.put("master-link-status", replica.isDown() ? "err" : "ok");
        fields.put("master-host", host(primary));
        fields.put("master-port", port(primary));
        fields.put("slave-priority", replica.flags().has(NodeFlags.NO_FAILOVER) ? 0 : 100);
        fields.put("slave-repl-offset", replica.offset());
        fields.put("replica-announced", 1);
        return fields;
    }

    public Map<String, Object> sentinelFields(NodeView node) {
        Map<String, Object> fields =
                commonFields(
                        node,
                        node.id().toString(),
                        node.endpoints().sentinel().preferring(tls),
                        flags(node, "sentinel"));
        fields.put("last-hello-message", sinceMs(node.pongReceivedMs()));
        fields.put("voted-leader", "?");
        fields.put("voted-leader-epoch", 0);
        return fields;
    }

    private static String flags(NodeView node, String role) {
        return (node.isDown() ? "s_down," : "") + role + (node.connected() ? "" : ",disconnected");
    }

    private Map<String, Object> commonFields(NodeView node, String title, int port, String flags) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", title);
        fields.put("ip", host(node));
        fields.put("port", port);
        fields.put("runid", node.id());
        fields.put("flags", flags);
        fields.put("link-pending-commands", 0);
        fields.put("link-refcount", 1);
        fields.put("last-ping-sent", sinceMs(node.pingSentMs()));
        fields.put("last-ok-ping-reply", sinceMs(node.pongReceivedMs()));
        fields.put("last-ping-reply", sinceMs(node.pongReceivedMs()));
        fields.put("down-after-milliseconds", nodeTimeoutMs);
        return fields;
    }

    private void roleFields(Map<String, Object> fields, NodeView node, String role) {
        fields.put("info-refresh", sinceMs(node.pongReceivedMs()));
        fields.put("role-reported", role);
        fields.put("role-reported-time", 0);
    }

    private long sinceMs(long timeMs) {
        return timeMs == 0 ? 0 : Math.max(0, cluster.asOfMs() - timeMs);
    }
}
