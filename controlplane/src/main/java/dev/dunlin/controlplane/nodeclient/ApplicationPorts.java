// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.discovery.PortRules;
import java.util.Map;
import java.util.Optional;

/// Asks the questions of the [PortRules], after a server has refused CLUSTER.
public final class ApplicationPorts {
    private ApplicationPorts() {}

    /// {@return empty unless the refusal is from a port that hides its cluster}
    public static Optional<PortRules.Result> follow(NodeClient client, NodeException refusal) {
        if (refusal.reason() != NodeException.Reason.OTHER) {
            return Optional.empty();
        }
        HostPort port = refusal.node();
        return Optional.of(info(client, port))
                .filter(PortRules::hidesCluster)
                .map(info ->
                        PortRules.follow(port, info, client.usesTls(), node -> info(client, node)));
    }

    private static Map<String, String> info(NodeClient client, HostPort address) {
        try {
            return client.info(address);
        } catch (NodeException _) {
            // The caller reports the refusal, or the address as out of reach.
            return Map.of();
        }
    }
}
