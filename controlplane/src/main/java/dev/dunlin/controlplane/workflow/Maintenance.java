// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.Voting;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import dev.dunlin.controlplane.workflow.known.Cordons;
import dev.dunlin.controlplane.workflow.plan.Drain;
import dev.dunlin.controlplane.workflow.plan.LosslessPlans;
import dev.dunlin.controlplane.workflow.plan.NodeProbe;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.ReplaceNode;
import dev.dunlin.controlplane.workflow.plan.RollingRestart;
import dev.dunlin.controlplane.workflow.plan.Scale;
import dev.dunlin.controlplane.workflow.plan.SpreadReplicas;
import dev.dunlin.controlplane.workflow.plan.Step;
import dev.dunlin.controlplane.workflow.plan.Target;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Plans restarts, drains, replacements of nodes, and changes of the cluster's size.
///
/// A target is a node or a host; see [Target]. For `settleMs`, see [Step.AwaitClients].
///
/// Thread: any; calls ask the nodes and block.
public final class Maintenance {
    private static final int SETTLE_MS_MAX = 3_600_000;

    private final Changes changes;

    public Maintenance(Changes changes) {
        this.changes = changes;
    }

    /// While a restart is running, this is its plan if the targets name the same nodes. So a caller can tell whether to continue it.
    ///
    /// @param targets empty for all nodes
    public Plan restart(List<String> targets, RollingRestart.Options options) throws Refused {
        requireSettle(options.settleMs());
        for (Workflow.Status running : changes.runner().running()) {
            if (running.plan().kind() == Plan.Kind.RESTART) {
                requireSameNodes(running, targets);
                return running.plan();
            }
        }
        ClusterSnapshot snapshot = changes.settled();
        return changes.keep(
                new RollingRestart(snapshot, changes.configurations(snapshot), options)
                        .plan(nodes(snapshot, targets), changes.drained(snapshot)));
    }

    /// A node that is down may be missing from a target, because only the node itself says on which host it is.
    private void requireSameNodes(Workflow.Status restart, List<String> targets) throws Refused {
        ClusterSnapshot snapshot = changes.changeable();
        List<ClusterNode> planned =
                restart.plan().stepsOf(Step.RestartNode.class).stream()
                        .flatMap(step -> snapshot.topology().node(step.node().id()).stream())
                        .toList();
        List<ClusterNode> named = nodes(snapshot, targets);
        if (planned.containsAll(named)
                && planned.stream()
                        .allMatch(node ->
                                named.contains(node) || snapshot.answerOf(node).isEmpty())) {
            return;
        }
        List<String> names = planned.stream().map(ClusterNode::name).sorted().toList();
        throw new Refused(
                Refused.Code.BUSY,
                "workflow " + restart.id() + " has not ended, and restarts other nodes than these",
                Advice.of(
                        names.size() == snapshot.topology().nodes().size()
                                ? clusterctl("restart")
                                : clusterctl("restart", names.toArray()),
                        " (to continue it), or ",
                        clusterctl("workflow cancel", restart.id())));
    }

    private static List<ClusterNode> nodes(ClusterSnapshot snapshot, List<String> targets)
            throws Refused {
        var nodes = new TreeSet<>(Comparator.comparing(ClusterNode::name));
        for (String target : targets) {
            nodes.addAll(Target.of(snapshot, target).nodes());
        }
        if (targets.isEmpty()) {
            nodes.addAll(snapshot.topology().nodes());
        }
        return List.copyOf(nodes);
    }

    public Plan drain(String target, int settleMs) throws Refused {
        requireSettle(settleMs);
        ClusterSnapshot snapshot = changes.settled();
        Plan plan =
                Drain.plan(
                        snapshot, Target.of(snapshot, target), changes.drained(snapshot), settleMs);
        return changes.checked(plan, snapshot);
    }

    public Plan uncordon(String text) throws Refused {
        ClusterSnapshot snapshot = changes.settled();
        Cordons cordons = changes.runner().store().cordons();
        // A drained host may have no members any more.
        Target target =
                cordons.find(text).isPresent()
                        ? new Target(text, text, List.of())
                        : Target.of(snapshot, text);
        Cordons.Cordon cordon =
                cordons.find(target.key())
                        .orElseThrow(() ->
                                new Refused(
                                        Refused.Code.NOT_FOUND,
                                        target.name()
                                                + " was not drained"
                                                + (cordons.all().isEmpty()
                                                        ? ""
                                                        : "; these were: "
                                                                + cordons.all().stream()
                                                                        .map(each ->
                                                                                snapshot.topology()
                                                                                        .find(
                                                                                                each
                                                                                                        .target())
                                                                                        .map(
                                                                                                ClusterNode
                                                                                                        ::name)
                                                                                        .orElse(
                                                                                                each
                                                                                                        .target()))
                                                                        .collect(
                                                                                Collectors.joining(
                                                                                        ", "))),
                                        clusterctl("status")));
        return changes.keep(Drain.uncordon(snapshot, cordon, target.name()));
    }

    public Plan replace(String name, HostPort address, int settleMs) throws Refused {
        requireSettle(settleMs);
        ClusterSnapshot snapshot = changes.settled();
        ClusterNode old = Target.leaving(snapshot, name);
        LosslessPlans.requireNotOnlyCopy(snapshot, old);
        List<NodeProbe> fresh = changes.probe(List.of(address));
        return changes.checkedJoin(
                ReplaceNode.plan(snapshot, old, fresh.getFirst(), settleMs), snapshot, fresh, true);
    }

    /// {@return how many empty nodes [#scale] needs}
    public int nodesNeeded(Scale.Size size) throws Refused {
        ClusterSnapshot snapshot = changes.settled();
        return new Scale(snapshot, size, changes.drained(snapshot)).nodesNeeded();
    }

    public Plan scale(Scale.Size size, List<HostPort> addresses, int settleMs) throws Refused {
        requireSettle(settleMs);
        ClusterSnapshot snapshot = changes.settled();
        var scale = new Scale(snapshot, size, changes.drained(snapshot));
        List<NodeProbe> fresh = changes.probe(addresses);
        Plan plan = scale.plan(fresh, settleMs);
        Map<String, String> settings =
                plan.steps().isEmpty()
                        ? Map.of()
                        : scale.newVoters()
                                .map(voters -> Map.of(Voting.DIRECTIVE, voters))
                                .orElse(Map.of());
        plan =
                changes.replicaDeclaration()
                        .afterScale(plan, snapshot, fresh, size.replicas(), settings);
        return changes.checkedJoin(plan, snapshot, fresh, true);
    }

    public Plan spreadReplicas() throws Refused {
        ClusterSnapshot snapshot = changes.settled();
        return changes.checked(SpreadReplicas.plan(snapshot), snapshot);
    }

    private static void requireSettle(int settleMs) throws Refused {
        if (settleMs < 0 || settleMs > SETTLE_MS_MAX) {
            throw new Refused(
                    Refused.Code.INVALID,
                    "the time to wait for clients must be between 0 and one hour",
                    "the same with --settle 10");
        }
    }
}
