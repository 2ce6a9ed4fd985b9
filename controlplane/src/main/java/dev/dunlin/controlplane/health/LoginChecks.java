// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.nodeclient.Logins.Access;
import java.util.List;
import java.util.Map;

/// Finds members that need no password although others do.
public final class LoginChecks {
    private LoginChecks() {}

    public static List<Finding> run(Map<HostPort, Access> members) {
        List<HostPort> open =
                members.keySet().stream().filter(node -> members.get(node) == Access.OPEN).toList();
        if (open.isEmpty() || !members.containsValue(Access.PROTECTED)) {
            return List.of();
        }
        return List.of(
                new Finding(
                        Finding.Check.NODE_WITHOUT_PASSWORD,
                        Finding.Severity.WARN,
                        (open.size() == 1 ? "node " : "nodes ") + ConfigurationChecks.names(open),
                        "anyone can use the data there without a password, although other nodes require one",
                        Remedy.NONE.noting(
                                "give each the requirepass of the others, with CONFIG SET and in its configuration file; its replicas need it as masterauth first")));
    }
}
