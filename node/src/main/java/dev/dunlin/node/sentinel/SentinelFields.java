// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.sentinel;

import dev.dunlin.base.cluster.Hosts;
import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.clusterbus.model.ReplicaOffer;
import java.util.LinkedHashMap;
import java.util.Map;

/// Describes nodes for SENTINEL MASTER, REPLICAS and SENTINELS. The fields and their order are those of Redis 8.8.
///
/// Pure.
public record SentinelFields(SentinelView view, NodeView primary) {
    public Map<String, Object> ofPrimary() {
        Map<String, Object> fields =
                common(
                        primary,
                        view.name(),
                        view.namedAsPrimary(primary),
                        "master",
                        view.isSuspect(primary));
        addRole(fields, primary, "master");
        fields.put("config-epoch", primary.configEpoch());
        fields.put("num-slaves", view.replicas().size());
        fields.put("num-other-sentinels", view.otherSentinels().size());
        fields.put("quorum", view.quorum());
        fields.put("failover-timeout", 2 * view.nodeTimeoutMs());
        fields.put("parallel-syncs", 1);
        return fields;
    }

    public Map<String, Object> ofReplica(NodeView replica) {
        int port = view.namedAsReplica(replica);
        ReplicaOffer offer = replica.endpoints().offerOrUsual();
        Map<String, Object> fields =
                common(replica, address(view.host(replica), port), port, "slave", replica.isDown());
        addRole(fields, replica, "slave");
        fields.put("master-link-down-time", 0);
        fields.put("master-link-status", view.replicates(replica) ? "ok" : "err");
        fields.put("master-host", view.host(primary));
        fields.put("master-port", view.namedAsPrimary(primary));
        fields.put(
                "slave-priority",
                replica.flags().has(NodeFlags.NO_FAILOVER) ? 0 : offer.priority());
        fields.put("slave-repl-offset", replica.offset());
        fields.put("replica-announced", offer.listed() ? 1 : 0);
        return fields;
    }

    public Map<String, Object> ofSentinel(NodeView node) {
        Map<String, Object> fields =
                common(
                        node,
                        node.id().toString(),
                        view.sentinelPort(node),
                        "sentinel",
                        node.isDown());
        fields.put("last-hello-message", sinceMs(node.pongReceivedMs()));
        fields.put("voted-leader", "?");
        fields.put("voted-leader-epoch", 0);
        return fields;
    }

    /// {@return the name of a replica}
    static String address(String host, int port) {
        return Hosts.inBrackets(host) + ":" + port;
    }

    private Map<String, Object> common(
            NodeView node, String name, int port, String role, boolean suspect) {
        boolean failed = role.equals("master") && node.flags().isFailed();
        long silentMs = sinceMs(node.pongReceivedMs());
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", name);
        fields.put("ip", view.host(node));
        fields.put("port", port);
        fields.put("runid", node.id());
        fields.put(
                "flags",
                (suspect ? "s_down," : "")
                        + (failed ? "o_down," : "")
                        + role
                        + (node.connected() ? "" : ",disconnected"));
        fields.put("link-pending-commands", 0);
        fields.put("link-refcount", 1);
        fields.put("last-ping-sent", sinceMs(node.pingSentMs()));
        fields.put("last-ok-ping-reply", silentMs);
        fields.put("last-ping-reply", silentMs);
        long downMs = Math.max(0, silentMs - view.nodeTimeoutMs());
        if (suspect) {
            fields.put("s-down-time", downMs);
        }
        if (failed) {
            fields.put("o-down-time", downMs);
        }
        fields.put("down-after-milliseconds", view.nodeTimeoutMs());
        return fields;
    }

    private void addRole(Map<String, Object> fields, NodeView node, String role) {
        fields.put("info-refresh", sinceMs(node.pongReceivedMs()));
        fields.put("role-reported", role);
        fields.put("role-reported-time", 0);
    }

    private long sinceMs(long timeMs) {
        return timeMs == 0 ? 0 : Math.max(0, view.cluster().asOfMs() - timeMs);
    }
}
