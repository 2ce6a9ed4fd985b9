// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import static dev.dunlin.base.advice.Advice.clusterctl;
import static dev.dunlin.base.advice.Advice.commandName;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.Declaration;
import dev.dunlin.base.config.StoredConfiguration;
import dev.dunlin.controlplane.configuration.ConfigurationCopy;
import dev.dunlin.controlplane.configuration.NodeConfiguration;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.workflow.known.KnownNodes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Adapts plans so that a node has the cluster's settings, users and function libraries before it serves clients.
///
/// Thread: the caller's; it asks the nodes and blocks.
public record ConfigurationPlans(KnownNodes known, ClusterSnapshot snapshot) {
    /// {@return the addresses of the primaries that have slots and answer}
    public static List<HostPort> owners(ClusterSnapshot snapshot) {
        return snapshot.answering(node -> !node.slots().isEmpty());
    }

    /// {@return the plan, with a first step that copies items of these kinds if the joining node lacks some}
    ///
    /// @param stored what the node gets anyway when it joins
    public Plan joining(
            Plan plan, NodeProbe node, List<ConfigItem.Kind> kinds, StoredConfiguration stored)
            throws Refused {
        if (kinds.isEmpty()) {
            return plan;
        }
        NodeConfiguration own = known.configurations(List.of(node.address())).get(node.address());
        Map<HostPort, NodeConfiguration> primaries = known.configurations(owners(snapshot));
        if (own == null || primaries.isEmpty()) {
            throw new Refused(
                    Refused.Code.UNREACHABLE,
                    "the configuration of "
                            + (own == null ? node.address() : "the primaries")
                            + " cannot be read",
                    clusterctl("check"));
        }
        Set<ConfigItem> missing =
                ConfigurationCopy.missing(primaries.values(), own, kinds).keySet();
        if (Info.configurationVersion(node.info()) >= 0) {
            missing.removeAll(stored.entries().keySet());
        }
        if (missing.isEmpty()) {
            return plan;
        }
        var steps = new ArrayList<>(plan.steps());
        steps.addFirst(new Step.CopyConfiguration(node.member(), kinds, ConfigItem.text(missing)));
        return plan.withSteps(steps);
    }

    /// {@return a warning for each joining node that cannot store the cluster's stored configuration}
    public List<String> cannotStore(List<NodeProbe> joining) {
        // The first version of a cluster without replicas says only that, and no node needs it.
        long emptyVersion = snapshot.declares(Declaration.NO_REPLICAS) ? 1 : 0;
        boolean anyStored =
                snapshot.topology().nodes().stream()
                        .anyMatch(node ->
                                Info.configurationVersion(snapshot.infoOf(node)) > emptyVersion);
        return joining.stream()
                .filter(node -> anyStored && Info.configurationVersion(node.info()) < 0)
                .map(node ->
                        node.address()
                                + " cannot store the configuration: it loses the copy at a restart, and "
                                + commandName("config")
                                + ", user and function are refused while it is a member")
                .toList();
    }

    /// {@return a warning for each member that gets slots and lacks users or libraries of their source}
    public List<String> warnings(Plan plan) {
        var ends = new HashSet<NodeId>();
        plan.moves()
                .forEach(move ->
                        ends.addAll(List.of(move.source().primary(), move.target().primary())));
        Map<HostPort, NodeConfiguration> nodes =
                known.configurations(snapshot.answering(node -> ends.contains(node.id())));
        var lacking = new TreeMap<String, Set<ConfigItem>>();
        for (Step.MigrateSlots move : plan.moves()) {
            Optional<NodeConfiguration> source = address(move.source()).map(nodes::get);
            Optional<NodeConfiguration> target = address(move.target()).map(nodes::get);
            if (source.isPresent() && target.isPresent()) {
                target.get()
                        .lacks(source.get())
                        .forEach(item ->
                                lacking.computeIfAbsent(move.targetName(), _ -> new TreeSet<>())
                                        .add(item));
            }
        }
        return lacking.entrySet().stream()
                .map(entry ->
                        "clients may get errors from "
                                + entry.getKey()
                                + ", which lacks: "
                                + ConfigItem.text(entry.getValue()))
                .toList();
    }

    private Optional<HostPort> address(ShardRef shard) {
        return snapshot.topology().node(shard.primary()).map(ClusterNode::address);
    }
}
