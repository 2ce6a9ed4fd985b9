// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.state;

import dev.dunlin.base.Invariant;
import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.model.SlotOwners;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What this node knows: nodes, slot bindings, open slots and epochs. It has no rules of the
/// cluster; it only keeps both ends of each relation consistent.
public final class ClusterTable {
    /// The table never gets larger than this, whatever gossip and MEET bring.
    public static final int NODES_MAX = 4096;

    private final HashMap<NodeId, Node> byId = new HashMap<>();

    /// The same nodes, ascending by id. All loops go over this list, so that their order is always
    /// the same.
    private final ArrayList<Node> ordered = new ArrayList<>();

    private final @Nullable Node[] owners = new Node[Slot.COUNT];

    /// Slots that are bound to a node that no longer claims them. Clients are still redirected to
    /// it, but any other node can claim them.
    private final BitSet notClaimed = new BitSet(Slot.COUNT);

    private SlotOwners ownersView = SlotOwners.NONE;

    /// Slots whose owner may differ from the one in `ownersView`, or null for none.
    private SlotSet.@Nullable Builder rebound;

    public final TreeMap<Integer, Node> migrating = new TreeMap<>();
    public final TreeMap<Integer, Node> importing = new TreeMap<>();

    private Node myself;
    private long currentEpoch;
    private long lastVoteEpoch;
    private long revision;

    public ClusterTable(Node myself) {
        this.myself = myself;
        add(myself);
    }

    Node myself() {
        return myself;
    }

    /// {@return a number that changes with the members, and with their roles, health, slots, shards and primaries}
    public long revision() {
        return revision;
    }

    public long currentEpoch() {
        return currentEpoch;
    }

    /// Invariant: currentEpoch never goes back.
    public void raiseCurrentEpoch(long epoch) {
        currentEpoch = Math.max(currentEpoch, epoch);
    }

    public long lastVoteEpoch() {
        return lastVoteEpoch;
    }

    /// Invariant: lastVoteEpoch only rises, so no epoch gets a second vote.
    public void recordVote(long epoch) {
        Invariant.check(epoch > lastVoteEpoch, "a vote is for a later epoch than the last", epoch);
        lastVoteEpoch = epoch;
    }

    /// For loading only.
    public void restoreEpochs(long current, long lastVote) {
        currentEpoch = current;
        lastVoteEpoch = lastVote;
    }

    /// CLUSTER RESET HARD: a new node in all but its address.
    public void resetEpochs(NodeId newId) {
        currentEpoch = 0;
        lastVoteEpoch = 0;
        myself.configEpoch = 0;
        rename(myself, newId);
    }

    public List<Node> nodes() {
        return Collections.unmodifiableList(ordered);
    }

    public int size() {
        return ordered.size();
    }

    public @Nullable Node find(@Nullable NodeId id) {
        return id == null ? null : byId.get(id);
    }

    /// {@return the node with the id written in `text`, or null}
    public @Nullable Node find(String text) {
        return find(NodeId.parse(text));
    }

    public boolean contains(Node node) {
        return byId.get(node.id()) == node;
    }

    public void add(Node node) {
        Invariant.check(byId.put(node.id(), node) == null, "a node is added once", node);
        int index = Collections.binarySearch(ordered, node);
        ordered.add(-index - 1, node);
        node.onChange(() -> revision++);
        revision++;
    }

    /// Changes the id of a node: to its real one after a handshake, or to a new one by CLUSTER
    /// RESET HARD.
    public void rename(Node node, NodeId newId) {
        Node primary = node.primary;
        if (primary != null) {
            primary.replicas.remove(node);
        }
        ordered.remove(Collections.binarySearch(ordered, node));
        byId.remove(node.id());
        node.rename(newId);
        add(node);
        if (primary != null) {
            primary.replicas.add(node);
        }
        node.slots().ranges().forEach(this::markRebound);
    }

    /// Removes a node and all its relations. The caller closes its links.
    public void remove(Node node) {
        Invariant.check(!node.isMyself(), "a node never removes itself", node);
        unbindAll(node);
        migrating.values().removeIf(target -> target == node);
        importing.values().removeIf(source -> source == node);
        for (Node other : ordered) {
            if (other.failure.forgetReportOf(node.id())) {
                other.touch();
            }
        }
        setPrimary(node, null);
        for (Node replica : List.copyOf(node.replicas)) {
            replica.primary = null;
            replica.touch();
        }
        node.replicas.clear();
        revision++;
        ordered.remove(Collections.binarySearch(ordered, node));
        byId.remove(node.id());
    }

    /// Moves a replica to another primary's list, or to none. `Roles` sets the role flags.
    public void setPrimary(Node replica, @Nullable Node primary) {
        if (replica.primary == primary) {
            return;
        }
        if (replica.primary != null) {
            replica.primary.replicas.remove(replica);
            if (replica.primary.replicas.isEmpty()) {
                replica.primary.clear(NodeFlags.MIGRATE_TO);
            }
        }
        replica.primary = primary;
        revision++;
        if (primary != null) {
            primary.replicas.add(replica);
            primary.set(NodeFlags.MIGRATE_TO);
        }
        replica.touch();
    }

    public @Nullable Node owner(int slot) {
        return owners[slot];
    }

    /// {@return `slots` as ranges in which all slots have the same owner, and are all claimed or all unclaimed}
    ///
    /// Rules decide once for each range. A failover moves thousands of slots while clients wait, in code that is rarely compiled yet.
    public List<SlotRange> runsOf(SlotSet slots) {
        var runs = new ArrayList<SlotRange>();
        for (SlotRange range : slots.ranges()) {
            for (int first = range.first();
                    first <= range.last();
                    first = runs.getLast().last() + 1) {
                runs.add(runFrom(first, range.last()));
            }
        }
        return runs;
    }

    private SlotRange runFrom(int first, int lastMax) {
        Node owner = owners[first];
        int end = first + 1;
        if (owner == null) {
            while (end <= lastMax && owners[end] == null) {
                end++;
            }
        } else if (end <= lastMax) {
            int change =
                    notClaimed.get(first)
                            ? notClaimed.nextClearBit(first)
                            : notClaimed.nextSetBit(first);
            end = Math.min(owner.slots().nextAbsent(first), change < 0 ? Slot.COUNT : change);
        }
        return new SlotRange(first, Math.min(end - 1, lastMax));
    }

    public void bind(int slot, Node owner) {
        bindRun(new SlotRange(slot, slot), owner);
    }

    public void bind(SlotSet slots, Node owner) {
        for (SlotRange run : runsOf(slots)) {
            bindRun(run, owner);
        }
    }

    public void unbind(SlotSet slots) {
        for (SlotRange run : runsOf(slots)) {
            bindRun(run, null);
        }
    }

    /// @param run one of [#runsOf]
    /// @param owner null for none
    public void bindRun(SlotRange run, @Nullable Node owner) {
        Node old = owners[run.first()];
        if (old != null) {
            old.removeSlots(run);
        }
        if (owner != null) {
            if (owner.slotCount() == 0 && anyPrimaryHasReplicas()) {
                // A primary that gets its first slot in a cluster with replicas should get one as
                // well.
                owner.set(NodeFlags.MIGRATE_TO);
            }
            owner.addSlots(run);
        }
        Arrays.fill(owners, run.first(), run.last() + 1, owner);
        notClaimed.clear(run.first(), run.last() + 1);
        markRebound(run);
    }

    private void markRebound(SlotRange range) {
        if (rebound == null) {
            rebound = SlotSet.builder();
        }
        rebound.add(range);
    }

    public void unbindAll(Node node) {
        unbind(node.slots());
    }

    private boolean anyPrimaryHasReplicas() {
        for (Node node : ordered) {
            if (node.isPrimary() && !node.replicas.isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /// {@return whether `slot` may be claimed by anyone: not bound, or not claimed by its owner any
    /// more}
    public boolean isUnclaimed(int slot) {
        return owners[slot] == null || notClaimed.get(slot);
    }

    /// Notes that the owner of `slots` no longer claims them.
    public void relinquish(SlotSet slots) {
        for (SlotRange range : slots.ranges()) {
            notClaimed.set(range.first(), range.last() + 1);
        }
    }

    /// Notes that those of `slots` which are bound to `owner` are claimed by it.
    public void confirmClaims(Node owner, SlotSet slots) {
        for (int slot = notClaimed.nextSetBit(0);
                slot >= 0;
                slot = notClaimed.nextSetBit(slot + 1)) {
            if (owners[slot] == owner && slots.contains(slot)) {
                notClaimed.clear(slot);
            }
        }
    }

    /// {@return the slots of `node` that it still claims}
    public SlotSet claimedSlots(Node node) {
        if (notClaimed.isEmpty()) {
            return node.slots();
        }
        var builder = node.slots().toBuilder();
        for (int slot = notClaimed.nextSetBit(0);
                slot >= 0;
                slot = notClaimed.nextSetBit(slot + 1)) {
            builder.remove(slot);
        }
        return builder.build();
    }

    /// {@return the slots that have an owner}
    public SlotSet ownedSlots() {
        SlotSet.Builder owned = SlotSet.builder();
        nodes().forEach(node -> owned.addAll(node.slots()));
        return owned.build();
    }

    public boolean hasUnclaimed() {
        return !notClaimed.isEmpty();
    }

    public SlotOwners ownersView() {
        if (rebound != null) {
            ownersView = ownersView.with(runsOf(rebound.build()), this::ownerId);
            rebound = null;
        }
        return ownersView;
    }

    private @Nullable NodeId ownerId(int slot) {
        Node owner = owners[slot];
        return owner == null ? null : owner.id();
    }

    /// {@return how many primaries have slots, including failed ones}
    public int primariesWithSlots() {
        int count = 0;
        for (Node node : ordered) {
            if (node.leadsSlots()) {
                count++;
            }
        }
        return count;
    }

    /// {@return the largest epoch anyone is known to have}
    public long maxEpoch() {
        long max = currentEpoch;
        for (Node node : ordered) {
            max = Math.max(max, node.configEpoch);
        }
        return max;
    }

    /// {@return the other nodes that may have data of this primary's slots: its replicas, former
    /// primaries, and their replicas}
    public List<Node> shardPeers() {
        var peers = new ArrayList<Node>();
        for (Node node : ordered) {
            if (node.primary == myself
                    || (node != myself
                            && node.head().slotCount() == 0
                            && node.shardId().equals(myself.shardId()))) {
                peers.add(node);
            }
        }
        return peers;
    }

    /// {@return the primary that has replaced `primary` in its shard, or null}
    public @Nullable Node newPrimaryOf(Node primary) {
        for (Node node : nodes()) {
            if (node.leadsSlots()
                    && node.configEpoch > primary.configEpoch
                    && sameShard(node, primary)) {
                return node;
            }
        }
        return null;
    }

    /// {@return whether all slots that we knew `primary` to have went to a new primary of its
    /// shard}
    public boolean isReplaced(Node primary) {
        return primary.slotCount() == 0 && newPrimaryOf(primary) != null;
    }

    /// {@return whether `claimant`, which has been replaced or has restarted, is too late to take
    /// `slot` from its owner}
    public boolean isLateClaim(Node claimant, int slot) {
        Node owner = owners[slot];
        if (owner == null || notClaimed.get(slot) || owner.isReplica()) {
            return false;
        }
        // Its own replicas accept the claim, so that none is elected without the slot.
        boolean restarted = claimant.header.recoveringSinceMs != 0 && !sameShard(myself, claimant);
        return (restarted && !sameShard(owner, claimant) && !owner.isFailed())
                || isReplaced(claimant);
    }

    /// {@return whether both belong to one shard: by role as we know it, or by announced shard id}
    public static boolean sameShard(Node one, Node other) {
        return one.head() == other.head() || one.shardId().equals(other.shardId());
    }
}
