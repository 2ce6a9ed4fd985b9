// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.BusProtection;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Hosts;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.config.StoredBusSecret;
import dev.dunlin.base.config.StoredConfiguration;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ConfigurationCommands;
import dev.dunlin.controlplane.nodeclient.NodeException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Decides when a cluster gets a bus secret, and which nodes can join one that has it (ADR 120).
public final class BusSecretPlans {
    /// For a node that cannot be given the cluster's secret.
    public static final Advice UPGRADE_OR_REMOVE =
            Advice.of(
                    "run this release on that node, or open the cluster bus to every node with ",
                    clusterctl("config unset", StoredBusSecret.ITEM.name()));

    private static final String OTHER_PROGRAM = " runs Redis, Valkey or Dunlin 1.3.0";

    private BusSecretPlans() {}

    /// {@return the plan of a new cluster, which gets a secret if it has a password and the operator has given it none}
    static Plan atCreation(Plan plan, List<NodeProbe> nodes) throws Refused {
        boolean wanted =
                nodes.stream().anyMatch(node -> hasPassword(node.info()))
                        && nodes.stream()
                                .noneMatch(node -> BusProtection.OWN_SECRET.isShownIn(node.info()));
        Optional<NodeProbe> other =
                nodes.stream().filter(node -> BusProtection.of(node.info()).isEmpty()).findFirst();
        if (!wanted) {
            return withSecret(plan, "");
        }
        if (other.isEmpty()) {
            return withSecret(plan, StoredBusSecret.fileName(nodes.stream().map(NodeProbe::id)));
        }
        String cause =
                "the cluster gets no bus secret, because " + other.get().address() + OTHER_PROGRAM;
        if (!nodes.stream().map(NodeProbe::address).allMatch(BusSecretPlans::isLoopback)) {
            for (NodeProbe node : nodes) {
                if (isClosed(node.info())) {
                    throw new Refused(
                            Refused.Code.PRECONDITION,
                            cause
                                    + ", and without one, "
                                    + node.address()
                                    + " accepts only loopback peers",
                            "set cluster-bus-port-protected-mode no on the nodes of this release, and let a firewall protect the bus ports");
                }
            }
        }
        return withSecret(plan, "")
                .withWarnings(List.of(cause + "; the password does not protect the cluster bus"));
    }

    /// Throws [Refused] if the control plane's user may not hand out the secret of this new cluster, before any node gets slots.
    public static void requireRights(ConfigurationCommands commands, Plan creation) throws Refused {
        Step.JoinNodes join = creation.stepsOf(Step.JoinNodes.class).getFirst();
        String file = join.busSecretFile();
        try {
            if (file != null && !file.isEmpty()) {
                var _ = commands.busSecrets(join.peer().address(), file);
            }
        } catch (NodeException e) {
            throw e.isTransient()
                    ? ConfigurationPreconditions.refusal(e)
                    : new Refused(
                            Refused.Code.DENIED,
                            "a cluster with a password needs a bus secret, which is refused by "
                                    + e.text(),
                            "give the user +storedconfig and +config|get, or give the nodes a cluster-bus-secret-file");
        }
    }

    /// A node of 1.3.0 reports only whether the user `default` needs a password.
    private static boolean hasPassword(Map<String, String> info) {
        return BusProtection.hasPassword(info) || Info.requiresLogin(info);
    }

    private static Plan withSecret(Plan plan, String file) {
        return plan.withSteps(
                plan.steps().stream()
                        .map(step ->
                                step instanceof Step.JoinNodes join
                                        ? new Step.JoinNodes(join.nodes(), join.peer(), file)
                                        : step)
                        .toList());
    }

    /// {@return whether the node accepts only loopback peers, because it has a password}
    public static boolean isClosed(Map<String, String> info) {
        return BusProtection.LOOPBACK.isShownIn(info) && BusProtection.hasPassword(info);
    }

    public static boolean isLoopback(HostPort address) {
        return Hosts.isLoopback(address.host());
    }

    /// Throws [Refused] if the cluster has a secret that a node at this address could never use.
    public static void requireCanJoin(
            StoredConfiguration stored, HostPort node, Map<String, String> info) throws Refused {
        if (StoredBusSecret.fileIn(stored).isPresent() && Info.configurationVersion(info) < 0) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "the cluster has a bus secret, and " + node + OTHER_PROGRAM,
                    UPGRADE_OR_REMOVE);
        }
    }

    /// A member that misses a new secret could not fetch it, because the others would refuse its links.
    static void requireAllCanTake(
            ClusterSnapshot snapshot, StoredConfiguration before, StoredConfiguration next)
            throws Refused {
        Optional<String> file = StoredBusSecret.fileIn(next);
        if (file.isEmpty() || file.equals(StoredBusSecret.fileIn(before))) {
            return;
        }
        for (ClusterNode node : snapshot.topology().nodes()) {
            if (snapshot.answerOf(node).isEmpty()) {
                throw new Refused(
                        Refused.Code.UNREACHABLE,
                        "every member must get the bus secret, and there is no answer from "
                                + node.name(),
                        Advice.of("start it again, or ", clusterctl("remove-node", node.name())));
            }
            if (BusProtection.of(snapshot.infoOf(node)).isEmpty()) {
                throw new Refused(
                        Refused.Code.PRECONDITION,
                        "every member must get the bus secret, and " + node.name() + OTHER_PROGRAM,
                        "upgrade that node first");
            }
        }
    }
}
