// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.controlplane.configuration.NodeConfiguration;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.FailoverObstacles;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.nodeclient.Voting;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Plans to restart nodes one by one. The replicas come first. Then each primary hands over to a replica, restarts, and takes over again.
public final class RollingRestart {
    /// @param settleMs see [Step.AwaitClients]
    /// @param allowDowntime whether a node is restarted even if its shard refuses writes meanwhile
    /// @param acceptChanges whether a node may come back without its users or its append-only file
    public record Options(int settleMs, boolean allowDowntime, boolean acceptChanges) {}

    public static final String REPLICAS_MIN = "min-replicas-to-write";

    private final ClusterSnapshot snapshot;
    private final Map<HostPort, NodeConfiguration> configurations;
    private final Options options;
    private final List<String> warnings = new ArrayList<>();

    public RollingRestart(
            ClusterSnapshot snapshot,
            Map<HostPort, NodeConfiguration> configurations,
            Options options) {
        this.snapshot = snapshot;
        this.configurations = configurations;
        this.options = options;
    }

    /// {@return why no node should be stopped now, or null}
    static @Nullable String problem(ClusterSnapshot snapshot) {
        return snapshot.topology().nodes().stream()
                .map(node -> ownProblem(snapshot, node))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseGet(() -> disagreement(snapshot));
    }

    /// {@return why this node is not fully in service, or null}
    public static @Nullable String problem(ClusterSnapshot snapshot, ClusterNode node) {
        String own = ownProblem(snapshot, node);
        return own != null ? own : disagreement(snapshot);
    }

    static @Nullable String disagreement(ClusterSnapshot snapshot) {
        return snapshot.agreed() ? null : "the nodes do not agree that the cluster is ok";
    }

    /// {@return why this node is not in service, whatever the others agree on, or null}
    static @Nullable String ownProblem(ClusterSnapshot snapshot, ClusterNode node) {
        if (snapshot.answerOf(node).isEmpty()) {
            return node.name() + " does not answer";
        }
        if (!node.isUsable() || node.flags().isSuspected()) {
            return "other nodes count " + node.name() + " as down";
        }
        if (!node.isPrimary() && !"up".equals(snapshot.infoOf(node).get("master_link_status"))) {
            return node.name() + " is not connected to its primary";
        }
        return ShardDurability.of(snapshot, node).missing().contains(node)
                ? node.name() + " is not in the in-sync set"
                : null;
    }

    public Plan plan(List<ClusterNode> nodes, Set<NodeId> drained) throws Refused {
        String problem = problem(snapshot);
        if (problem != null) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "a restart needs a healthy cluster, but " + problem,
                    clusterctl("check"));
        }
        var steps = new ArrayList<Step>();
        var standIns = new LinkedHashMap<ClusterNode, ClusterNode>();
        var last = new ArrayList<Step>();
        for (ClusterNode node : nodes) {
            requireWritesWithout(node, nodes);
            Optional<ClusterNode> standIn =
                    snapshot.topology().replicasOf(node.id()).stream()
                            .min(
                                    Comparator.comparing((ClusterNode replica) ->
                                                    drained.contains(replica.id()))
                                            .thenComparing(Failover.byPriority(snapshot)));
            if (node.slots().isEmpty()) {
                steps.add(restart(node, false));
            } else if (standIn.isEmpty()) {
                last.add(restart(node, true));
            } else {
                standIns.put(node, standIn.get());
                if (drained.contains(standIn.get().id())) {
                    warnings.add(
                            standIn.get().name()
                                    + " is drained, but is the primary while "
                                    + node.name()
                                    + " restarts");
                }
            }
        }
        if (!standIns.isEmpty()) {
            steps.addAll(restartPrimaries(standIns));
        }
        steps.addAll(last);
        return Plan.of(
                Plan.Kind.RESTART,
                snapshot.topology().fingerprint(),
                steps,
                List.of(),
                warnings,
                0);
    }

    /// All primaries hand over before the first restarts, so that the workflow waits for clients only once.
    private List<Step> restartPrimaries(Map<ClusterNode, ClusterNode> standIns) throws Refused {
        var steps = new ArrayList<Step>();
        var primaries = new ArrayList<Step.Member>();
        var back = new ArrayList<Step>();
        for (var shard : standIns.entrySet()) {
            Step.Member primary = SlotChanges.member(shard.getKey());
            Step.Member standIn = SlotChanges.member(shard.getValue());
            primaries.add(primary);
            steps.addAll(Failover.steps(standIn, primary));
            back.addAll(Failover.steps(primary, standIn));
            FailoverObstacles.of(snapshot, shard.getKey())
                    .forEach(obstacle ->
                            warnings.add(
                                    obstacle.node().name()
                                            + ": "
                                            + obstacle.text()
                                            + "; "
                                            + obstacle.advice()));
        }
        steps.add(new Step.AwaitClients(primaries, options.settleMs()));
        for (ClusterNode primary : standIns.keySet()) {
            steps.add(restart(primary, false));
        }
        steps.addAll(back);
        return steps;
    }

    /// {@return the value of [#REPLICAS_MIN] as a number; 0 if it is none}
    public static int replicasMin(String value) {
        return value.matches("\\d{1,9}") ? Integer.parseInt(value) : 0;
    }

    /// {@return why the node's shard refuses writes while the node restarts, or null}
    static @Nullable String downtime(ClusterSnapshot snapshot, ClusterNode node, int replicasMin) {
        ShardDurability shard = ShardDurability.of(snapshot, node);
        int others = shard.nodes().size() - 1;
        String loss = null;
        if (others == 0) {
            loss =
                    "has no replica, so it is down during the restart and loses the data that it does not save";
        } else if (new Voting(snapshot).stopsWithout(node::equals)) {
            loss = "refuses writes during the restart, because the other nodes are no majority";
        } else if (shard.isLossless() && others < shard.newest().copiesMin()) {
            loss =
                    "refuses writes during the restart, because min-copies is "
                            + shard.newest().copiesMin();
        } else if (others - 1 < replicasMin) {
            loss =
                    "refuses writes during the restart, because min-replicas-to-write is "
                            + replicasMin;
        }
        return loss == null || !shard.hasSlots()
                ? null
                : "the shard of " + shard.primary().name() + " " + loss;
    }

    /// @param nodes all that are to restart
    private void requireWritesWithout(ClusterNode node, List<ClusterNode> nodes) throws Refused {
        ShardDurability shard = ShardDurability.of(snapshot, node);
        String setting =
                configuration(shard.primary())
                        .getOrDefault(new ConfigItem(ConfigItem.Kind.SETTING, REPLICAS_MIN), "");
        String text = downtime(snapshot, node, replicasMin(setting));
        if (text == null) {
            return;
        }
        if (!options.allowDowntime()) {
            Object[] named =
                    nodes.containsAll(snapshot.topology().nodes())
                            ? new Object[0]
                            : nodes.stream().map(ClusterNode::name).toArray();
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    text,
                    Advice.of(
                            clusterctl("add-node --replica --primary", shard.primary().name()),
                            " (or ",
                            clusterctl("restart", named).with("--allow-downtime").asTyped(),
                            ")"));
        }
        if (!warnings.contains(text)) {
            warnings.add(text);
        }
    }

    private Map<ConfigItem, String> configuration(ClusterNode node) {
        return Optional.ofNullable(node.address())
                .map(configurations::get)
                .map(NodeConfiguration::values)
                .orElse(Map.of());
    }

    private Step restart(ClusterNode node, boolean asPrimary) throws Refused {
        Map<String, String> info = snapshot.infoOf(node);
        List<String> users =
                configuration(node).keySet().stream()
                        .filter(item -> item.kind() == ConfigItem.Kind.USER)
                        .map(ConfigItem::name)
                        .toList();
        return new Step.RestartNode(
                SlotChanges.member(node),
                info.getOrDefault("run_id", ""),
                asPrimary,
                options.acceptChanges() ? List.of() : users,
                !options.acceptChanges() && Info.number(info, "aof_enabled", 0) == 1,
                options.allowDowntime());
    }
}
