// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.CopyAge;
import dev.dunlin.base.cluster.DataPosition;
import dev.dunlin.base.cluster.HistoryStamp;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.ShardCopy;
import dev.dunlin.controlplane.nodeclient.NodeException.Fact;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What is left of a cluster, and what each shard needs to serve again. `check` and `recover` both decide by it.
///
/// Pure.
public record Survivors(ClusterSnapshot snapshot) {
    /// What a shard needs.
    public enum Need {
        /// Its primary answers and can write.
        NOTHING,
        /// Its primary is down. A replica can take over, if a majority of the voters is left.
        ELECTION,
        /// A copy is left, but the rules let no node lead.
        LEADER,
        /// No node of it answers.
        DATA
    }

    /// @param best the copy that loses least; null if the need is [Need#DATA]
    public record Shard(ShardDurability durability, Need need, @Nullable ClusterNode best) {
        public ClusterNode primary() {
            return durability.primary();
        }
    }

    public boolean answers(ClusterNode node) {
        return snapshot.answerOf(node).isPresent();
    }

    /// {@return the members that do not answer}
    public List<ClusterNode> silent() {
        return snapshot.topology().nodes().stream()
                .filter(node -> !answers(node))
                .sorted(Comparator.comparing(ClusterNode::name))
                .toList();
    }

    /// {@return whether the other nodes cannot reach a silent member either}
    public boolean isDown(ClusterNode node) {
        return !answers(node) && (!node.isUsable() || node.flags().isSuspected());
    }

    /// {@return that a member still reaches a node that others report as down, and what to do; empty if none does}
    ///
    /// That member would refuse to declare it lost, after the others have done so.
    public Optional<String> partlyReached() {
        for (ClusterNode down : silent()) {
            for (HostPort member :
                    isDown(down) ? snapshot.answering(_ -> true) : List.<HostPort>of()) {
                boolean reaches =
                        snapshot.answered(member).stream()
                                .flatMap(answer -> answer.view().stream())
                                .anyMatch(seen ->
                                        seen.id().equals(down.id())
                                                && seen.connected()
                                                && !seen.flags().isFailed()
                                                && !seen.flags().isSuspected());
                if (reaches) {
                    return Optional.of(
                            member
                                    + " still reaches "
                                    + down.name()
                                    + ", but other nodes do not; if that lasts for a node timeout, repair the network, or stop "
                                    + down.name());
                }
            }
        }
        return Optional.empty();
    }

    /// {@return whether a member runs, but knows that the cluster was recovered without it}
    public boolean isDeclaredLost(ClusterNode node) {
        return isSilentBecause(node, Fact.DECLARED_LOST);
    }

    /// {@return whether a node that knows no other has started at a member's address}
    public boolean isReplaced(ClusterNode node) {
        return isSilentBecause(node, Fact.REPLACED) || snapshot.emptyNodeAt(node).isPresent();
    }

    /// {@return the last address of a silent member if another node runs there now} That may be an empty one, or a spare that has joined.
    public Optional<HostPort> takenAddressOf(ClusterNode node) {
        return snapshot.emptyNodeAt(node)
                .or(() -> snapshot.lastAddressOf(node))
                .filter(address ->
                        !answers(node)
                                && (isReplaced(node) || snapshot.answered(address).isPresent()));
    }

    private boolean isSilentBecause(ClusterNode node, Fact fact) {
        return snapshot.silence(node.address()).filter(failure -> failure.shows(fact)).isPresent();
    }

    /// {@return whether a silent member may still run, behind a broken network} Only a refused connection shows that it does not.
    public boolean mayStillRun(ClusterNode node) {
        return snapshot.silence(node.address()).isPresent()
                && !isSilentBecause(node, Fact.CONNECTION_REFUSED)
                && !isDeclaredLost(node)
                && !isReplaced(node);
    }

    /// {@return whether no majority of the voters is left} Nodes that only the control plane cannot reach still count.
    public boolean lacksMajority() {
        var voting = new Voting(snapshot);
        return !voting.voters().isEmpty() && !voting.hasMajorityWithout(this::isDown);
    }

    /// {@return what the operator must rule out before a recovery; empty if a majority confirms this view}
    ///
    /// An old machine whose peers have all been replaced looks exactly like a survivor.
    public Optional<String> doubt() {
        return lacksMajority()
                ? Optional.of(
                        "first check that the nodes that answer are not old machines that were replaced: if the cluster runs elsewhere, a recovery makes a second one, so use a present member as the seed instead")
                : Optional.empty();
    }

    /// {@return whether the cluster cannot serve all slots again without an operator or the nodes that are down}
    public boolean needsRecovery() {
        return lacksMajority()
                || shards().stream()
                        .anyMatch(shard -> shard.need == Need.LEADER || shard.need == Need.DATA);
    }

    /// {@return whether a recovery decides with which data the shard goes on}
    public boolean isStopped(Shard shard) {
        return shard.need != Need.NOTHING || lacksMajority();
    }

    /// {@return the shards that have slots}
    public List<Shard> shards() {
        return ShardDurability.all(snapshot).stream()
                .filter(ShardDurability::hasSlots)
                .map(this::shard)
                .toList();
    }

    public Shard shard(ShardDurability shard) {
        List<ShardCopy<ClusterNode>> copies =
                shard.nodes().stream()
                        .filter(this::answers)
                        .map(node -> copyOf(shard, node))
                        .toList();
        ClusterNode best = ShardCopy.best(copies).map(ShardCopy::node).orElse(null);
        if (best == null) {
            return new Shard(
                    shard,
                    shard.nodes().stream().allMatch(this::isDown) ? Need.DATA : Need.NOTHING,
                    null);
        }
        boolean leads =
                answers(shard.primary())
                        && (shard.isLossless()
                                ? shard.inSync().contains(shard.primary())
                                : !hasRestartedBehind(shard, best));
        boolean stuck =
                shard.isLossless()
                        && (lacksKeepers(shard) || shard.inSync().isEmpty())
                        && (answers(shard.primary()) || isDown(shard.primary()));
        Need need = stuck ? Need.LEADER : isDown(shard.primary()) ? Need.ELECTION : Need.NOTHING;
        // A primary that still has its data stays. Its replicas may have been asked a moment later.
        return new Shard(shard, need, leads ? shard.primary() : best);
    }

    /// {@return whether the primary has only its files, and this node has newer data}
    public boolean hasRestartedBehind(ShardDurability shard, ClusterNode node) {
        return CopyAge.of(snapshot.infoOf(shard.primary())).fromFiles()
                && copyOf(shard, node)
                        .position()
                        .isAheadOf(copyOf(shard, shard.primary()).position());
    }

    /// {@return whether a lossless shard cannot write its record}
    public boolean lacksKeepers(ShardDurability shard) {
        return !hasKeepersWithout(shard, this::isDown);
    }

    /// {@return whether a lossless shard needs new keepers, and certainly has all acknowledged writes}
    ///
    /// Only a node of the shard could have won a later term than its primary, and it would say so.
    public boolean hasLostOnlyKeepers(ShardDurability shard) {
        return lacksKeepers(shard)
                && shard.atPrimary().holdsTerm()
                && shard.nodes().stream()
                        .allMatch(node ->
                                DurabilityStatus.of(snapshot, node).term() <= shard.newest().term())
                && answersWithItsData(shard);
    }

    /// {@return whether all nodes of a lossless shard answer, and each member still has the data with which it joined the in-sync set}
    public boolean answersWithItsData(ShardDurability shard) {
        return shard.nodes().stream().allMatch(node -> answers(node) && !snapshot.isLoading(node))
                && shard.inSync().size() == shard.newest().members().size();
    }

    /// {@return whether the in-sync set that the shard's survivors name is known to be the newest}
    ///
    /// Otherwise only the keepers and the primary that are down may know that a survivor was dropped from it.
    public boolean knowsInSyncSet(ShardDurability shard) {
        return !lacksKeepers(shard)
                || (answers(shard.primary())
                        && !CopyAge.of(snapshot.infoOf(shard.primary())).fromFiles());
    }

    /// While the keepers are being changed, the old and the new ones count as one list.
    public boolean hasKeepersWithout(ShardDurability shard, Predicate<ClusterNode> down) {
        List<NodeId> keepers = shard.newest().keepers();
        long left =
                keepers.stream()
                        .flatMap(id -> snapshot.topology().node(id).stream())
                        .filter(down.negate())
                        .count();
        return !shard.isLossless() || 2 * left > keepers.size();
    }

    public ShardCopy<ClusterNode> copyOf(ShardDurability shard, ClusterNode node) {
        Map<String, String> info = snapshot.infoOf(node);
        // Other servers tell only their replication id and offset.
        String id = info.getOrDefault("master_replid", "");
        long epoch =
                (id.matches("[0-9a-f]{40}")
                                ? HistoryStamp.ofReplicationId(id)
                                : HistoryStamp.UNKNOWN)
                        .epoch();
        long offset =
                Info.number(info, "slave_repl_offset", Info.number(info, "master_repl_offset", 0));
        var position =
                new DataPosition(
                        Info.number(info, "data_epoch", epoch),
                        Info.number(info, "data_offset", offset));
        return new ShardCopy<>(node, position, shard.newest().members().contains(node.id()));
    }
}
