// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Hosts;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.workflow.known.Cordons;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/// A node or a host that an operator has named.
///
/// @param key the node's id, or the host
/// @param name for people
public record Target(String key, String name, List<ClusterNode> nodes) {
    /// A host takes precedence over a node of the same name.
    public static Target of(ClusterSnapshot snapshot, String text) throws Refused {
        List<ClusterNode> onHost =
                snapshot.topology().nodes().stream()
                        .filter(node -> Cordons.isOnHost(snapshot, node, text))
                        .sorted(Comparator.comparing(ClusterNode::name))
                        .toList();
        if (!onHost.isEmpty()) {
            String host = Hosts.canonical(text);
            return new Target(host, "host " + host, onHost);
        }
        if (snapshot.topology().find(text).isEmpty()
                && HostPort.parse(text) == null
                && !text.matches("\\d+")) {
            throw new Refused(
                    Refused.Code.NOT_FOUND,
                    "no node or host is called "
                            + text
                            + "; the hosts are "
                            + snapshot.topology().nodes().stream()
                                    .map(node -> snapshot.placeOf(node).host())
                                    .distinct()
                                    .sorted()
                                    .limit(20)
                                    .collect(Collectors.joining(", ")),
                    clusterctl("status"));
        }
        ClusterNode node = node(snapshot.topology(), text);
        return new Target(node.id().value(), node.name(), List.of(node));
    }

    /// {@return the one node that has this name, or else the one member that has lost this address}
    public static ClusterNode leaving(ClusterSnapshot snapshot, String name) throws Refused {
        HostPort address = HostPort.parse(name);
        List<ClusterNode> there =
                snapshot.topology().nodes().stream()
                        .filter(node ->
                                snapshot.lastAddressOf(node)
                                        .filter(last -> last.equals(address))
                                        .isPresent())
                        .toList();
        return there.size() == 1 ? there.getFirst() : node(snapshot.topology(), name);
    }

    /// {@return the one node that has this name}
    public static ClusterNode node(Topology topology, String name) throws Refused {
        return topology.find(name)
                .orElseThrow(() ->
                        new Refused(
                                Refused.Code.NOT_FOUND,
                                "no node (or more than one) is called "
                                        + name
                                        + "; give HOST:PORT, an id, or the first"
                                        + " characters of one"
                                        + withSamePort(topology, name),
                                clusterctl("status")));
    }

    /// {@return a suggestion if `name` ends with the port of exactly one node}
    private static String withSamePort(Topology topology, String name) {
        String port = name.substring(name.lastIndexOf(':') + 1);
        List<String> found =
                topology.nodes().stream()
                        .map(ClusterNode::name)
                        .filter(address -> address.endsWith(":" + port))
                        .toList();
        return found.size() == 1 ? ". Did you mean " + found.getFirst() + "?" : "";
    }
}
