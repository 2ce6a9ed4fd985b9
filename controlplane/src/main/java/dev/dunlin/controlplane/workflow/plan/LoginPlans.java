// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.config.StoredConfiguration;
import dev.dunlin.controlplane.configuration.ConfigurationCopy;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.Logins;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Refuses nodes whose passwords do not fit their cluster, because no plan copies `requirepass` or `masterauth`.
///
/// Thread: the caller's; it asks the nodes and blocks.
public record LoginPlans(Logins logins) {
    /// Throws [Refused] if only some nodes of a new cluster require a password.
    public void requireAtCreation(List<NodeProbe> nodes) throws Refused {
        List<NodeProbe> open = open(nodes);
        if (open.size() < nodes.size()) {
            refuseOpen(open);
        }
    }

    /// Throws [Refused] if one of these nodes would need no password, although a member requires one.
    public void requireAtJoin(ClusterSnapshot snapshot, List<NodeProbe> joining, StoredUsers stored)
            throws Refused {
        List<NodeProbe> open = open(joining);
        if (open.isEmpty() || !logins.ofMembers(snapshot).containsValue(Logins.Access.PROTECTED)) {
            return;
        }
        // A Dunlin node gets the stored configuration before it joins.
        boolean isStored = stored.read().entries().containsKey(ConfigurationCopy.DEFAULT_USER);
        refuseOpen(
                open.stream()
                        .filter(node -> !isStored || Info.configurationVersion(node.info()) < 0)
                        .toList());
    }

    /// Reads the cluster's stored configuration, which is rarely needed.
    @FunctionalInterface
    public interface StoredUsers {
        StoredConfiguration read() throws Refused;
    }

    private List<NodeProbe> open(List<NodeProbe> nodes) throws Refused {
        var open = new ArrayList<NodeProbe>();
        for (NodeProbe node : nodes) {
            Logins.Access access = logins.of(node.address(), node.info());
            if (access == Logins.Access.UNKNOWN) {
                throw new Refused(
                        Refused.Code.UNREACHABLE,
                        "no answer from "
                                + node.address()
                                + ", so it is not known whether it requires a password",
                        "run the command again");
            }
            if (access == Logins.Access.OPEN) {
                open.add(node);
            }
        }
        return open;
    }

    private static void refuseOpen(List<NodeProbe> open) throws Refused {
        refuse(
                open,
                _ -> true,
                "other nodes require a password, but anyone could read their data at ",
                "give each of those the requirepass or the ACL file of the others, and run the command again");
    }

    /// Throws [Refused] if a new replica could not log in. With a TLS port it may use its certificate, and Redis and Valkey do not say.
    public static void requireMasterauth(Plan plan, List<NodeProbe> nodes) throws Refused {
        var replicas =
                plan.stepsOf(Step.AttachReplica.class).stream()
                        .map(attach -> attach.replica().id())
                        .collect(Collectors.toSet());
        refuse(
                nodes,
                node ->
                        replicas.contains(node.id())
                                && Info.requiresLogin(node.info())
                                && "0".equals(node.info().get("masterauth_set"))
                                && !node.info().containsKey("listener2"),
                "a replica logs in to its primary with masterauth, which is missing at ",
                "set masterauth on all nodes, with CONFIG SET and in their configuration files, and run the command again");
    }

    private static void refuse(
            List<NodeProbe> nodes, Predicate<NodeProbe> wrong, String cause, String next)
            throws Refused {
        List<String> names =
                nodes.stream().filter(wrong).map(node -> node.address().toString()).toList();
        if (!names.isEmpty()) {
            throw new Refused(Refused.Code.PRECONDITION, cause + String.join(", ", names), next);
        }
    }
}
