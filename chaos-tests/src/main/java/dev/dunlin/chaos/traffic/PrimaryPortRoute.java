// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.traffic;

import dev.dunlin.chaos.client.Outcome;
import dev.dunlin.chaos.client.RawRespClient;
import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.ClusterSettings;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// A connection through the primary port of some node, and the node that serves it. The checkers need to know that node.
///
/// The connection stays with that node until it fails, so it must not be used after a failure.
record PrimaryPortRoute(RawRespClient socket, ChaosNode server) {
    /// {@return a route through `entry`, if a node answers there}
    static Optional<PrimaryPortRoute> open(
            Cluster cluster, ChaosNode entry, String group, Duration timeout) {
        InetSocketAddress address = entry.address();
        RawRespClient socket =
                cluster.client(
                        new InetSocketAddress(
                                address.getAddress(),
                                ClusterSettings.primaryPortOf(address.getPort())),
                        group,
                        timeout);
        String portDirective = cluster.settings().options().tls() ? "tls-port" : "port";
        String served =
                socket.invoke("CONFIG", "GET", "bind")
                                        instanceof Outcome.Ok(Reply.Array(List<Reply> bind))
                                && socket.invoke("CONFIG", "GET", portDirective)
                                        instanceof Outcome.Ok(Reply.Array(List<Reply> port))
                        ? bind.getLast().asText() + ":" + port.getLast().asText()
                        : "";
        Optional<ChaosNode> server =
                cluster.nodes().stream()
                        .filter(node ->
                                served.equals(
                                        node.address().getHostString()
                                                + ":"
                                                + node.address().getPort()))
                        .findFirst();
        if (server.isEmpty()) {
            socket.close();
        }
        return server.map(node -> new PrimaryPortRoute(socket, node));
    }
}
