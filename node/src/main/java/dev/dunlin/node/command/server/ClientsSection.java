// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.server;

import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.link.ClientWait;
import dev.dunlin.node.command.link.PortKind;
import dev.dunlin.node.command.services.NodeServices;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.observe.InfoText;

/// INFO's section about connections.
///
/// Thread: the node's loop.
final class ClientsSection {
    private ClientsSection() {}

    static void write(InfoText text, CommandContext ctx) {
        NodeServices services = ctx.services();
        int connected = 0;
        int blocked = 0;
        int withTimeout = 0;
        int subscribed = 0;
        int atPrimaryPort = 0;
        int atReplicaPort = 0;
        int atSentinelPort = 0;
        long inputMax = 0;
        long outputMax = 0;
        for (Client client : services.clients()) {
            connected += client.replica() || client.port() == PortKind.SENTINEL ? 0 : 1;
            ClientWait wait = client.blocked();
            blocked += wait != null || client.link().retriesHeldCommand() ? 1 : 0;
            withTimeout += wait != null && wait.hasTimeout() ? 1 : 0;
            subscribed += client.isSubscribed() ? 1 : 0;
            atPrimaryPort += client.port() == PortKind.PRIMARY ? 1 : 0;
            atReplicaPort += client.port() == PortKind.REPLICA ? 1 : 0;
            atSentinelPort += client.port() == PortKind.SENTINEL ? 1 : 0;
            inputMax = Math.max(inputMax, client.link().queryBufferBytes());
            outputMax = Math.max(outputMax, client.link().outputBufferBytes());
        }
        ClusterMember member = services.cluster();
        // Two links to each other node: the one we opened and the one it opened.
        int busLinks = member == null ? 0 : 2 * Math.max(0, member.view().nodes().size() - 1);
        text.field("connected_clients", connected)
                .field("cluster_connections", busLinks)
                .field("maxclients", services.settings().get(Directives.MAX_CLIENTS))
                .field("client_recent_max_input_buffer", inputMax)
                .field("client_recent_max_output_buffer", outputMax)
                .field("blocked_clients", blocked)
                .field("clients_waiting_for_memory", services.stats().clientsWaitingForMemory)
                .field("clients_memory_room", services.stats().clientRoomBytes)
                .field("tracking_clients", services.tracking().clients())
                .field("pubsub_clients", subscribed)
                .field("watching_clients", ctx.listeners().watches().clients())
                .field("clients_in_timeout_table", withTimeout)
                .field("total_watched_keys", ctx.listeners().watches().keys())
                .field("total_blocking_keys", ctx.listeners().blockedKeys().keys())
                .field(
                        "total_blocking_keys_on_nokey",
                        ctx.listeners().blockedKeys().keysAlsoDeleted())
                .field("primary_port_clients", atPrimaryPort)
                .field("replica_port_clients", atReplicaPort)
                .field("sentinel_port_clients", atSentinelPort);
    }
}
