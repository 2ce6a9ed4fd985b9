// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.cluster;

import dev.dunlin.clusterbus.model.NodeView;

/// How redirects refer to a node (`cluster-preferred-endpoint-type`).
public enum EndpointType {
    IP,
    HOSTNAME,
    UNKNOWN_ENDPOINT;

    /// {@return the type for a value of the setting}
    public static EndpointType parse(String value) {
        return switch (value) {
            case "hostname" -> HOSTNAME;
            case "unknown-endpoint" -> UNKNOWN_ENDPOINT;
            default -> IP;
        };
    }

    /// {@return the node's endpoint; an empty one tells the client to keep the address it is using}
    ///
    /// If we do not know the node's hostname, its address is used instead. Redis and Valkey send `?` then, which their
    /// documentation calls a mistake in the configuration. But it also happens for a moment when nodes come and go, and no
    /// client can connect to `?`.
    public String of(NodeView node) {
        return switch (this) {
            case IP -> node.address().ip();
            case HOSTNAME -> {
                String hostname = node.address().hostname();
                yield hostname == null || hostname.isEmpty() ? node.address().ip() : hostname;
            }
            case UNKNOWN_ENDPOINT -> "";
        };
    }
}
