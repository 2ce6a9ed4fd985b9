// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.cluster;

import dev.dunlin.clusterbus.model.NodeAddress;

/// Which of a node's two ports is reported to a client: the TLS port to a TLS client, and the plain
/// port to any other.
///
/// @param tlsCluster whether the main port of each node is its TLS port
/// @param tlsClient whether the client uses TLS
public record ClientPorts(boolean tlsCluster, boolean tlsClient) {
    /// {@return the address with the asker's port as its main one}
    NodeAddress of(NodeAddress address) {
        return tlsCluster == tlsClient || address.secondaryPort() == 0
                ? address
                : address.withPortsSwapped();
    }

    /// {@return the plain port; 0 if there is none}
    int plain(NodeAddress address) {
        return tlsCluster ? address.secondaryPort() : address.port();
    }

    /// {@return the TLS port; 0 if there is none}
    int tls(NodeAddress address) {
        return tlsCluster ? address.port() : address.secondaryPort();
    }
}
