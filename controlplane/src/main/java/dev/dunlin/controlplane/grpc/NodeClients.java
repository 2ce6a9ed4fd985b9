// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.v1.Client;
import dev.dunlin.controlplane.v1.ListClientsResponse;
import dev.dunlin.controlplane.workflow.plan.Refused;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;

/// Reads the clients of one member with `CLIENT LIST`.
///
/// Thread: any; it asks the node and blocks.
record NodeClients(NodeClient client) {
    private static final int CLIENTS_MAX = 500;
    private static final int TEXT_CHARS_MAX = 256;

    /// It takes an id and no address, so that a viewer cannot have the nodes' password sent elsewhere.
    ListClientsResponse read(Topology topology, String nodeId) throws Refused {
        HostPort address =
                topology.nodes().stream()
                        .filter(node -> node.id().value().equals(nodeId))
                        .findFirst()
                        .map(ClusterNode::address)
                        .orElseThrow(() ->
                                new Refused(
                                        Refused.Code.NOT_FOUND,
                                        "no member with an address has this id",
                                        clusterctl("status")));
        try {
            return parse(client.ask(address, "CLIENT", "LIST").string());
        } catch (NodeException e) {
            throw new Refused(
                    e.isTransient() ? Refused.Code.UNREACHABLE : Refused.Code.PRECONDITION,
                    "cannot list the clients of "
                            + e.text()
                            + (e.isTransient()
                                    ? ""
                                    : "; the control plane's user needs +client|list"),
                    clusterctl("check"));
        }
    }

    static ListClientsResponse parse(String reply) {
        List<Client> all =
                reply.lines().filter(line -> !line.isBlank()).map(NodeClients::client).toList();
        return ListClientsResponse.newBuilder()
                .setCount(all.size())
                .addAllClients(
                        all.stream()
                                .sorted(Comparator.comparingLong(Client::getMemoryBytes).reversed())
                                .limit(CLIENTS_MAX)
                                .toList())
                .build();
    }

    private static Client client(String line) {
        var fields = new HashMap<String, String>();
        for (String field : line.split(" ", -1)) {
            String[] pair = field.split("=", 2);
            if (pair.length == 2) {
                fields.put(
                        pair[0], pair[1].substring(0, Math.min(pair[1].length(), TEXT_CHARS_MAX)));
            }
        }
        return Client.newBuilder()
                .setAddress(fields.getOrDefault("addr", ""))
                .setName(fields.getOrDefault("name", ""))
                .setUser(fields.getOrDefault("user", ""))
                .setLibrary(
                        (fields.getOrDefault("lib-name", "")
                                        + " "
                                        + fields.getOrDefault("lib-ver", ""))
                                .strip())
                .setCommand(fields.getOrDefault("cmd", ""))
                .setFlags(fields.getOrDefault("flags", ""))
                .setAgeSeconds(Info.number(fields, "age", 0))
                .setIdleSeconds(Info.number(fields, "idle", 0))
                .setMemoryBytes(Info.number(fields, "tot-mem", 0))
                .build();
    }
}
