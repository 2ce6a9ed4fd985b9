// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.config.StoredConfiguration;
import dev.dunlin.controlplane.configuration.ConfigurationCopy;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Refuses nodes whose passwords do not fit their cluster, because no plan copies `requirepass` or `masterauth`.
///
/// Redis and Valkey do not report their logins, so they pass. Pure.
public final class LoginPlans {
    private LoginPlans() {}

    /// Throws [Refused] unless these nodes can form the cluster of the plan.
    public static void requireAtCreation(Plan plan, List<NodeProbe> nodes) throws Refused {
        if (nodes.stream().anyMatch(node -> Info.requiresLogin(node.info()))) {
            requireNoneOpen(nodes);
        }
        requireMasterauth(plan, nodes);
    }

    /// Throws [Refused] unless these nodes can join. While some members have no password yet, a new one needs none either.
    public static void requireAtJoin(
            Plan plan,
            ClusterSnapshot snapshot,
            StoredConfiguration stored,
            List<NodeProbe> joining)
            throws Refused {
        List<Map<String, String>> members =
                snapshot.topology().nodes().stream().map(snapshot::infoOf).toList();
        boolean locked =
                members.stream().anyMatch(Info::requiresLogin)
                        && members.stream().noneMatch(Info::isOpen);
        if (locked && !stored.entries().containsKey(ConfigurationCopy.DEFAULT_USER)) {
            requireNoneOpen(joining);
        }
        requireMasterauth(plan, joining);
    }

    private static void requireNoneOpen(List<NodeProbe> nodes) throws Refused {
        refuse(
                nodes,
                node -> Info.isOpen(node.info()),
                "the other nodes require a password, but anyone could read their data at ",
                "give each of those the requirepass or the ACL file of the others, and run the command again");
    }

    /// With a TLS port, a replica may log in with its certificate instead.
    private static void requireMasterauth(Plan plan, List<NodeProbe> nodes) throws Refused {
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
