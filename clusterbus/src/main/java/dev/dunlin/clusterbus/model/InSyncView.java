// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.model;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the data node must know about lossless mode in its own shard (ADR 37).
///
/// @param serial rises with every change of this view
/// @param record the newest record that this node knows. It is on disk. Null when the shard is asynchronous
/// @param lossless whether replies must wait for the in-sync set. False with a record while the mode is being switched
/// @param leadership null unless this node is a primary that has won a term
public record InSyncView(
        long serial,
        @Nullable ShardRecord record,
        boolean lossless,
        @Nullable Leadership leadership) {
    /// The view of a shard that has never been lossless.
    public static final InSyncView ASYNC = new InSyncView(0, null, false, null);

    /// Leaves a serial for [#withoutLeadership] between those of two views.
    public static final int SERIAL_STEP = 2;

    /// The time from winning a term until the node restarts or learns that another node has proposed a record.
    ///
    /// @param term the first term of this leadership
    /// @param incarnation that of this node when it won
    /// @param awaited the other nodes whose acknowledgement a commit needs
    /// @param hasEnoughCopies whether the written in-sync set has at least `min-copies` members
    /// @param slots the slots that this node may serve
    /// @param keptSlots the slots whose keys it must not delete
    /// @param written the last written record
    /// @param lagMs how long a member may hold up a commit without progress
    public record Leadership(
            long term,
            long incarnation,
            List<Member> awaited,
            boolean hasEnoughCopies,
            SlotSet slots,
            SlotSet keptSlots,
            ShardRecord written,
            long lagMs) {
        /// {@return the written migration of exactly these slots, or null}
        public @Nullable SlotTransfer transferOf(SlotSet moved) {
            return written.transfers().stream()
                    .filter(transfer -> transfer.slots().equals(moved))
                    .findFirst()
                    .orElse(null);
        }
    }

    /// {@return the view that follows this one when the term is lost}
    public InSyncView withoutLeadership() {
        return leadership == null ? this : new InSyncView(serial + 1, record, lossless, null);
    }

    /// {@return whether a primary may serve `slot` as far as this mode is concerned}
    public boolean mayServe(int slot) {
        return !lossless || (leadership != null && leadership.slots().contains(slot));
    }

    /// {@return whether a primary may delete the keys of `slot` as far as this mode is concerned}
    public boolean mayDelete(int slot) {
        return !lossless || (leadership != null && !leadership.keptSlots().contains(slot));
    }

    /// {@return whether a replica may take data from `primary`} In lossless mode, only the primary of the newest record may feed it.
    public boolean mayFollow(NodeId primary) {
        return record == null || !lossless || record.primary().equals(primary);
    }
}
