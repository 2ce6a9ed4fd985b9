// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import dev.dunlin.base.cluster.BusProtection;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.controlplane.configuration.UserRules;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Finds out which nodes serve clients that have not logged in. Redis and Valkey do not say that in `INFO`.
///
/// Thread: the caller's; it asks the nodes and blocks.
public record Logins(NodeClient client, Round round) {
    /// Whether a client needs a password to use a node.
    public enum Access {
        OPEN,
        PROTECTED,
        /// The node has stopped answering.
        UNKNOWN
    }

    /// {@return the access to each member that has answered}
    public Map<HostPort, Access> ofMembers(ClusterSnapshot snapshot) {
        return round.ask(
                snapshot.answering(_ -> true),
                node -> of(node, snapshot.answered(node).orElseThrow().info()));
    }

    /// @param info the node's `INFO`
    public Access of(HostPort node, Map<String, String> info) {
        try {
            return isOpen(node, info) ? Access.OPEN : Access.PROTECTED;
        } catch (NodeException _) {
            return Access.UNKNOWN;
        }
    }

    /// A client that has not logged in is the user `default`. Trying that comes last, because it does not show the user's rights.
    private boolean isOpen(HostPort node, Map<String, String> info) throws NodeException {
        if (Info.requiresLogin(info)) {
            return false;
        }
        if ("0".equals(info.get(BusProtection.PASSWORD_FIELD))) {
            return true;
        }
        Optional<List<String>> rules =
                client.pipeline(node, 0, List.of(List.of("ACL", "LIST"))).getFirst().list().stream()
                        .map(Reply::string)
                        .filter(line -> line.startsWith("user default "))
                        .map(line -> List.of(line.split(" ", -1)))
                        .findFirst();
        return rules.isPresent()
                ? UserRules.isOpen(rules.get())
                : Info.isOpen(info) || client.answersWithoutLogin(node);
    }
}
