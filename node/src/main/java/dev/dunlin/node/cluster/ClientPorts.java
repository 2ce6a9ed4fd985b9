// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.cluster;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.clusterbus.model.ExternalAddress;
import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.clusterbus.model.NodeView;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Which address of a node is reported to a client: the TLS port to a TLS client, and the plain port to any other. A client of the
/// external port gets the external address of each node that announces one.
///
/// @param tlsCluster whether the main port of each node is its TLS port
/// @param tlsClient whether the client uses TLS
/// @param externalClient whether the client has come through the external port
public record ClientPorts(boolean tlsCluster, boolean tlsClient, boolean externalClient) {
    /// {@return the address with the asker's port as its main one}
    public NodeAddress of(NodeAddress address) {
        return tlsCluster == tlsClient || address.secondaryPort() == 0
                ? address
                : address.withPortsSwapped();
    }

    private @Nullable ExternalAddress external(NodeView node) {
        return externalClient ? node.endpoints().external() : null;
    }

    /// {@return the host that the client should connect to; see [EndpointType#of]}
    String endpoint(NodeView node, EndpointType preferred) {
        ExternalAddress external = external(node);
        return external == null ? preferred.of(node) : external.host();
    }

    /// {@return how the node is named} An external host takes the place of the IP address, even if it is a name.
    EndpointType type(NodeView node, EndpointType preferred) {
        return external(node) == null ? preferred : EndpointType.IP;
    }

    String ip(NodeView node) {
        return endpoint(node, EndpointType.IP);
    }

    @Nullable String hostname(NodeView node) {
        return external(node) == null ? node.address().hostname() : null;
    }

    /// {@return the port that the client should connect to}
    int port(NodeView node) {
        ExternalAddress external = external(node);
        return external == null ? of(node.address()).port() : external.port();
    }

    /// {@return the TLS port or the plain port; 0 if there is none}
    int port(NodeView node, boolean tls) {
        if (external(node) != null) {
            return tls == tlsClient ? port(node) : 0;
        }
        return tls == tlsCluster ? node.address().port() : node.address().secondaryPort();
    }

    /// {@return the node's own address, and then its external one}
    ///
    /// @param ownIp for a node that does not know its own yet
    public List<HostPort> addresses(NodeView node, String ownIp) {
        NodeAddress own = of(node.address());
        ExternalAddress external = node.endpoints().external();
        return Stream.concat(
                        Stream.of((own.ip().isEmpty() ? ownIp : own.ip()) + ":" + own.port()),
                        Stream.ofNullable(external).map(each -> each.host() + ":" + each.port()))
                .flatMap(text -> Stream.ofNullable(HostPort.parse(text)))
                .toList();
    }

    /// {@return the address as CLUSTER NODES prints it}
    String text(NodeView node) {
        return external(node) == null
                ? of(node.address()).toString()
                : ip(node) + ":" + port(node) + "@" + node.address().busPort();
    }
}
