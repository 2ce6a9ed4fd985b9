// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.topology.Durability;
import dev.dunlin.controlplane.workflow.plan.SwitchDurability;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Lossless mode in a [FakeCluster]: each shard's record, the commands that change it, and what it forbids.
///
/// A change takes effect with the next gossip, so a workflow has to wait for it.
public final class FakeRecords {
    /// The record of one shard.
    public static final class Shard {
        public boolean lossless;
        public int copiesMin = 1;
        public final Set<NodeId> members = new TreeSet<>();
        final Set<NodeId> keepers = new TreeSet<>();
        final Set<NodeId> released = new TreeSet<>();
        @Nullable Durability wanted;
        int losses;

        /// How many rounds of gossip a failed migration still needs to complete by itself.
        int undecidedRounds;

        Runnable decided = () -> {};
    }

    /// Replicas that do not catch up.
    public final Set<NodeId> lagging = new TreeSet<>();

    /// How many of the next migrations report a failure after the source has decided.
    int lateMigrations;

    private final FakeCluster cluster;

    FakeRecords(FakeCluster cluster) {
        this.cluster = cluster;
    }

    void step() {
        for (FakeCluster.Node node : cluster.nodes.values()) {
            Shard shard = node.data.record;
            if (!node.up || !node.isPrimary()) {
                continue;
            }
            if (shard.wanted != null) {
                shard.lossless = shard.wanted.lossless();
                shard.copiesMin = shard.wanted.copiesMin();
                shard.members.add(node.id);
                shard.wanted = null;
            } else if (shard.lossless && shard.members.contains(node.id)) {
                choose(node, shard);
            }
            if (shard.undecidedRounds > 0 && --shard.undecidedRounds == 0) {
                shard.decided.run();
            }
        }
    }

    private void choose(FakeCluster.Node primary, Shard shard) {
        shard.members.retainAll(Set.of(primary.id));
        shard.keepers.clear();
        shard.keepers.add(primary.id);
        for (NodeId id : primary.known.descendingSet()) {
            FakeCluster.Node node = cluster.byId(id);
            if (node.up && !shard.released.contains(id)) {
                if (primary.id.equals(node.primary) && !lagging.contains(id)) {
                    shard.members.add(id);
                }
                if (shard.keepers.size() < SwitchDurability.KEEPERS) {
                    shard.keepers.add(id);
                }
            }
        }
    }

    void report(FakeCluster.Node node, Map<String, String> info) {
        Shard shard = node.data.record;
        info.put("aof_enabled", node.appendonly ? "1" : "0");
        if (!node.knowsLossless) {
            return;
        }
        if (node.ownVoters != null) {
            info.put("cluster_voters", node.voters());
            report(node, info, "cluster-voters", node.voters(), node.ownVoters);
        }
        if (!node.needsSlotsFirst) {
            report(node, info, "appendonly", yesNo(node.appendonly), yesNo(node.ownAppendonly));
            report(node, info, "appendfsync", node.appendfsync, node.ownAppendfsync);
        }
        info.put(
                "durability_mode",
                shard.lossless ? "lossless" : shard.wanted == null ? "async" : "switching");
        if (shard.lossless) {
            info.put("durability_state", state(node, shard));
            info.put("durability_strength", node.appendfsync.equals("always") ? "disk" : "memory");
            info.put("durability_in_sync", shard.members.contains(node.id) ? "1" : "0");
            info.put("durability_term", "1");
            info.put("durability_members", text(shard.members));
            info.put("durability_keepers", text(shard.keepers));
            info.put("durability_min_copies", Integer.toString(shard.copiesMin));
            info.put("durability_migrations", shard.undecidedRounds > 0 ? "1" : "0");
            info.put("durability_losses_accepted", Integer.toString(shard.losses));
        }
    }

    private static void report(
            FakeCluster.Node node, Map<String, String> info, String name, String now, String own) {
        String stored =
                node.entry(name)
                        .map(entry -> ",stored=" + entry.value() + ",version=" + entry.version())
                        .orElse("");
        String given =
                name.equals("appendfsync") && (node.givesAppendfsync || !own.equals("everysec"))
                        ? ",given=1"
                        : "";
        info.put(
                "directive_" + name.replace('-', '_'),
                "now=" + now + ",own=" + own + stored + given);
    }

    private static String yesNo(boolean value) {
        return value ? "yes" : "no";
    }

    private static String state(FakeCluster.Node node, Shard shard) {
        if (!node.isPrimary()) {
            return "ok";
        }
        if (!shard.members.contains(node.id)) {
            return "waiting-for-member";
        }
        return shard.members.size() < shard.copiesMin ? "waiting-for-copies" : "ok";
    }

    private static String text(Set<NodeId> ids) {
        return ids.stream().map(NodeId::value).collect(Collectors.joining(","));
    }

    void set(FakeCluster.Node node, Durability wanted) throws NodeException {
        refuseIf(!node.knowsLossless, node, "unknown subcommand 'DURABILITY'. Try CLUSTER HELP.");
        refuseIf(
                !node.isPrimary(), node, "This node is a replica. Send the command to its primary");
        refuseIf(
                wanted.lossless() && !node.appendonly,
                node,
                "Lossless mode is not possible: appendonly is off");
        node.data.record.wanted = wanted;
    }

    void acceptLoss(FakeCluster.Node node) throws NodeException {
        Shard shard = node.data.record;
        FakeCluster.Node primary = node.primary == null ? node : cluster.byId(node.primary);
        refuseIf(
                !shard.lossless && shard.wanted == null,
                node,
                "This shard is not in lossless mode");
        refuseIf(
                primary.up
                        && shard.members.contains(primary.id)
                        && (primary != node || hasKeepers(shard)),
                node,
                "This shard has a working primary, so there is no loss to accept");
        boolean member = shard.lossless && shard.members.contains(node.id);
        boolean allFollow =
                primary == node && shard.members.stream().allMatch(id -> cluster.byId(id).up);
        if (!member || !(hasKeepers(shard) || allFollow)) {
            shard.losses++;
        }
        if (!member || !allFollow) {
            shard.members.clear();
            shard.members.add(node.id);
        }
        if (primary != node) {
            cluster.failOver(primary);
        }
    }

    boolean hasKeepers(Shard shard) {
        return 2 * shard.keepers.stream().filter(id -> !cluster.byId(id).failed).count()
                > shard.keepers.size();
    }

    /// Refuses FORGET and RESET of a member or keeper.
    void requireReleased(FakeCluster.Node asked, NodeId id) throws NodeException {
        for (FakeCluster.Node primary : cluster.nodes.values()) {
            requireReleased(asked, id, primary);
        }
    }

    /// Refuses unless the shard of `primary` can do without the node.
    void requireReleased(FakeCluster.Node asked, NodeId id, FakeCluster.Node primary)
            throws NodeException {
        Shard shard = primary.data.record;
        refuseIf(
                shard.lossless
                        && !primary.slots.isEmpty()
                        && (shard.members.contains(id) || shard.keepers.contains(id)),
                asked,
                "Node "
                        + id
                        + " is a member of the lossless shard of "
                        + primary.id
                        + ". Send CLUSTER DURABILITY RELEASE "
                        + id
                        + " to that primary, then try again");
    }

    static void refuseIf(boolean refused, FakeCluster.Node node, String text) throws NodeException {
        if (refused) {
            throw NodeException.replied(node.address, "ERR " + text);
        }
    }
}
