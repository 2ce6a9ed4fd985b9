// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.controlplane.configuration.NodeConfiguration;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.workflow.known.KnownNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Adapts plans to the roles that nodes would change by themselves, with `cluster-allow-replica-migration yes`. A plan either prevents such a
/// change, or warns of it.
///
/// Thread: the caller's; it asks the nodes and blocks.
public record RoleChanges(KnownNodes known, ClusterSnapshot snapshot) {
    private static final ConfigItem ALLOWED =
            new ConfigItem(ConfigItem.Kind.SETTING, Step.AllowReplicaMigration.NAME);
    private static final ConfigItem BARRIER =
            new ConfigItem(ConfigItem.Kind.SETTING, "cluster-migration-barrier");

    public Plan in(Plan plan) throws Refused {
        return keepingRoles(plan).withWarnings(movingReplicas(plan));
    }

    /// {@return the plan, in which the nodes of a shard that gives away all slots keep their roles}
    ///
    /// Otherwise they would each copy the data of the shard that gets the last slot, and could take no slots again.
    private Plan keepingRoles(Plan plan) throws Refused {
        Topology topology = snapshot.topology();
        List<ClusterNode> emptied =
                plan.shards().stream()
                        .filter(shard -> shard.slotsBefore() > 0 && shard.slotsAfter() == 0)
                        .flatMap(shard -> topology.node(shard.primary()).stream())
                        .flatMap(primary -> topology.shardOf(primary).stream())
                        .toList();
        if (emptied.isEmpty()) {
            return plan;
        }
        Map<HostPort, NodeConfiguration> configurations = configurations(emptied);
        var kept = new ArrayList<Step.Member>();
        var unknown = new ArrayList<ClusterNode>();
        for (ClusterNode node : emptied) {
            Optional<NodeConfiguration> own = settings(node, configurations);
            if (own.filter(RoleChanges::allowsMigration).isPresent()) {
                kept.add(SlotChanges.member(node));
            } else if (own.isEmpty() && isAsync(node)) {
                unknown.add(node);
            }
        }
        var steps = new ArrayList<>(plan.steps());
        if (!kept.isEmpty()) {
            // Each of these nodes must have heard of the last slot before it may follow another
            // shard again.
            int lastMove = steps.lastIndexOf(plan.moves().getLast());
            int agreed =
                    lastMove
                            + steps.subList(lastMove, steps.size())
                                    .indexOf(new Step.AwaitAgreement());
            steps.add(agreed + 1, new Step.AllowReplicaMigration(kept, true));
            steps.add(
                    steps.indexOf(plan.moves().getFirst()),
                    new Step.AllowReplicaMigration(kept, false));
        }
        return plan.withSteps(steps)
                .withWarnings(
                        unknown.stream()
                                .map(node ->
                                        node.name()
                                                + " may become a replica of the shard that gets the last slot of its own, because its "
                                                + ALLOWED.name()
                                                + " cannot be read")
                                .toList());
    }

    /// {@return a warning for each shard that the plan leaves without a replica, if a spare one may move there}
    private List<String> movingReplicas(Plan plan) {
        Topology topology = snapshot.topology();
        List<ShardSize> shards = ShardSize.after(plan, topology);
        List<ShardSize> alone =
                shards.stream()
                        .filter(shard -> shard.nodes() == 1 && shard.isNewOrSmaller())
                        .toList();
        if (alone.isEmpty()) {
            return List.of();
        }
        String donors =
                shards.stream()
                        .filter(this::hasSpareReplica)
                        .map(shard -> shard.name(plan, topology))
                        .collect(Collectors.joining(" or "));
        return alone.stream()
                .filter(_ -> !donors.isEmpty())
                .map(shard ->
                        "a replica of "
                                + donors
                                + " may move to "
                                + shard.name(plan, topology)
                                + ", which will have none ("
                                + ALLOWED.name()
                                + ")")
                .toList();
    }

    private boolean hasSpareReplica(ShardSize shard) {
        int replicasAfter = shard.nodes() - 1;
        List<ClusterNode> replicas = snapshot.topology().replicasOf(shard.primary());
        if (replicasAfter < 2 || replicas.isEmpty() || !isAsync(replicas.getFirst())) {
            return false;
        }
        Map<HostPort, NodeConfiguration> configurations = configurations(replicas);
        return replicas.stream()
                .anyMatch(replica ->
                        settings(replica, configurations)
                                .map(own -> allowsMigration(own) && replicasAfter > barrier(own))
                                .orElse(true));
    }

    /// The nodes of a lossless shard never follow another shard.
    private boolean isAsync(ClusterNode node) {
        return !ShardDurability.of(snapshot, node).isLossless();
    }

    private Map<HostPort, NodeConfiguration> configurations(List<ClusterNode> nodes) {
        return known.configurations(snapshot.answering(nodes::contains));
    }

    /// {@return empty if the node does not answer, or denies CONFIG GET}
    private static Optional<NodeConfiguration> settings(
            ClusterNode node, Map<HostPort, NodeConfiguration> configurations) {
        return Optional.ofNullable(node.address())
                .map(configurations::get)
                .filter(own -> own.shows(ConfigItem.Kind.SETTING));
    }

    private static boolean allowsMigration(NodeConfiguration node) {
        return "yes".equals(node.values().get(ALLOWED));
    }

    private static int barrier(NodeConfiguration node) {
        String value = node.values().getOrDefault(BARRIER, "1");
        return value.matches("[0-9]{1,9}") ? Integer.parseInt(value) : Integer.MAX_VALUE;
    }
}
