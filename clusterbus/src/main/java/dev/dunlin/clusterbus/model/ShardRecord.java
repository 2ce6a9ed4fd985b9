// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.model;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.base.cluster.SlotSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the keepers store about one shard (ADR 37). A record is *written* when a majority of each of its lists of keepers has stored it.
///
/// @param term each term has one proposer, `primary`
/// @param version rises with every record of the shard, across terms
/// @param lossless false while the mode is being switched on or off, and after it was switched off
/// @param members the in-sync set, including the primary. Every member has every committed write
/// @param copiesMin with fewer members than this, the shard refuses writes
/// @param nextKeepers the keepers that replace `keepers`; empty when no change is under way
/// @param slots the slots that the shard may serve
/// @param lossesAccepted how often an operator has started the shard from a node that may have lacked writes
public record ShardRecord(
        ShardId shard,
        long term,
        long version,
        boolean lossless,
        NodeId primary,
        List<Member> members,
        int copiesMin,
        List<NodeId> keepers,
        List<NodeId> nextKeepers,
        SlotSet slots,
        List<SlotTransfer> transfers,
        long lossesAccepted) {
    /// How many keepers a shard has.
    public static final int KEEPERS = 3;

    public ShardRecord {
        members = List.copyOf(members);
        keepers = List.copyOf(keepers);
        nextKeepers = List.copyOf(nextKeepers);
        transfers = List.copyOf(transfers);
    }

    public boolean isNewerThan(@Nullable ShardRecord other) {
        return other == null
                || term > other.term
                || (term == other.term && version > other.version);
    }

    /// {@return whether some incarnation of `node` is a member}
    public boolean hasMember(NodeId node) {
        return members.stream().anyMatch(member -> member.node().equals(node));
    }

    public boolean hasKeeper(NodeId node) {
        return keepers.contains(node) || nextKeepers.contains(node);
    }

    /// {@return whether the shard is lossless and may have keys that matter}
    public boolean protectsData() {
        return lossless && !(slots.isEmpty() && transfers.isEmpty());
    }

    /// {@return the slots of all migrations in this stage}
    public SlotSet slotsIn(SlotTransfer.Stage stage) {
        SlotSet found = SlotSet.EMPTY;
        for (SlotTransfer transfer : transfers) {
            found = transfer.stage() == stage ? found.union(transfer.slots()) : found;
        }
        return found;
    }

    /// {@return the slots whose keys the shard must not delete}
    public SlotSet keptSlots() {
        return slots.union(slotsIn(SlotTransfer.Stage.PREPARED))
                .union(slotsIn(SlotTransfer.Stage.GIVEN));
    }

    /// {@return the next version of this record, as `proposer` proposes it in `newTerm`}
    public ShardRecord next(long newTerm, NodeId proposer) {
        return new ShardRecord(
                shard,
                newTerm,
                version + 1,
                lossless,
                proposer,
                members,
                copiesMin,
                keepers,
                nextKeepers,
                slots,
                transfers,
                lossesAccepted);
    }

    public ShardRecord withMode(boolean newLossless, int newCopiesMin) {
        return new ShardRecord(
                shard,
                term,
                version,
                newLossless,
                primary,
                members,
                newCopiesMin,
                keepers,
                nextKeepers,
                slots,
                transfers,
                lossesAccepted);
    }

    public ShardRecord withMembers(List<Member> newMembers) {
        return withMembers(newMembers, lossesAccepted);
    }

    private ShardRecord withMembers(List<Member> newMembers, long losses) {
        return new ShardRecord(
                shard,
                term,
                version,
                lossless,
                primary,
                newMembers,
                copiesMin,
                keepers,
                nextKeepers,
                slots,
                transfers,
                losses);
    }

    /// {@return this record without any incarnation of `node`}
    public ShardRecord withoutMember(NodeId node) {
        return withMembers(members.stream().filter(member -> !member.node().equals(node)).toList());
    }

    public ShardRecord withKeepers(List<NodeId> newKeepers, List<NodeId> newNextKeepers) {
        return new ShardRecord(
                shard,
                term,
                version,
                lossless,
                primary,
                members,
                copiesMin,
                newKeepers,
                newNextKeepers,
                slots,
                transfers,
                lossesAccepted);
    }

    public ShardRecord withSlots(SlotSet newSlots, List<SlotTransfer> newTransfers) {
        return new ShardRecord(
                shard,
                term,
                version,
                lossless,
                primary,
                members,
                copiesMin,
                keepers,
                nextKeepers,
                newSlots,
                newTransfers,
                lossesAccepted);
    }

    /// {@return this record with `survivor` as its only member, and one more accepted loss}
    public ShardRecord restartedFrom(Member survivor) {
        return withMembers(List.of(survivor), lossesAccepted + 1);
    }
}
