// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine;

import dev.dunlin.base.cluster.RoleRecord;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import java.util.List;

/// The CLUSTER subcommands that change or query the engine's state, with the facts about the data
/// set that a rule needs.
///
/// The caller has checked the form of the arguments (numbers, ranges). A node is given as the
/// client wrote it, because error texts repeat that.
public sealed interface ClusterCommand {
    /// CLUSTER MEET. `ip` is numeric; `busPort` is `port + 10000` when the client gave none.
    record Meet(String ip, int port, int busPort) implements ClusterCommand {}

    /// CLUSTER ADDSLOTS and ADDSLOTSRANGE, arguments in order.
    record AddSlots(List<SlotRange> ranges) implements ClusterCommand {}

    /// CLUSTER DELSLOTS and DELSLOTSRANGE, arguments in order.
    record DelSlots(List<SlotRange> ranges) implements ClusterCommand {}

    /// CLUSTER FLUSHSLOTS.
    record FlushSlots(boolean databaseEmpty) implements ClusterCommand {}

    /// CLUSTER SETSLOT slot MIGRATING id.
    record SetSlotMigrating(int slot, String node) implements ClusterCommand {}

    /// CLUSTER SETSLOT slot IMPORTING id.
    record SetSlotImporting(int slot, String node) implements ClusterCommand {}

    /// CLUSTER SETSLOT slot STABLE.
    record SetSlotStable(int slot) implements ClusterCommand {}

    /// CLUSTER SETSLOT slot NODE id.
    ///
    /// @param keysInSlot how many keys this node holds in `slot`
    record SetSlotNode(int slot, String node, long keysInSlot) implements ClusterCommand {}

    /// Makes this node the owner of all of `slots` at once, because it has copies of their keys and
    /// `source` has stopped serving them.
    ///
    /// @param epochMax the newest configEpoch under which it may claim them
    record TakeSlots(SlotSet slots, String source, long epochMax) implements ClusterCommand {
        /// How far `epochMax` lies ahead of the epoch in which the node has agreed to take the
        /// slots.
        public static final long EPOCHS_AHEAD = 1000;
    }

    /// Lets this node's claim to its slots win over one that another node may have made, without
    /// this node having heard of it.
    ///
    /// @param epochMax the newest configEpoch that the other claim can have
    record KeepSlots(long epochMax) implements ClusterCommand {}

    /// Begins a migration of `slots` to the shard of the primary `target` in lossless mode. The view shows its id once it is written.
    record OfferSlots(SlotSet slots, String target) implements ClusterCommand {}

    /// This node has stopped serving the offered `slots`, and has sent all their writes. They are given away once the target is prepared.
    record GiveSlots(SlotSet slots) implements ClusterCommand {}

    /// Aborts the migration of `slots`, unless they are given away already. The view shows whether they may be served again.
    record WithdrawSlots(SlotSet slots) implements ClusterCommand {}

    /// This node has committed all keys of `slots`, which the primary `source` has offered under `id`.
    record PrepareSlots(SlotSet slots, String source, long id) implements ClusterCommand {}

    /// CLUSTER DURABILITY LOSSLESS and ASYNC.
    record SetDurability(boolean lossless, int copiesMin) implements ClusterCommand {}

    /// CLUSTER SETSLOT IMPORTING where one side is lossless. A shard without slots begins to switch to the mode of `source`.
    record MatchDurability(String source) implements ClusterCommand {}

    /// CLUSTER DURABILITY RELEASE.
    record ReleaseNode(String node) implements ClusterCommand {}

    /// CLUSTER DURABILITY DECLARE-LOST.
    record DeclareLost(String node) implements ClusterCommand {}

    /// CLUSTER DURABILITY ACCEPT-LOSS.
    record AcceptLoss() implements ClusterCommand {}

    /// CLUSTER SETNAME. An empty `name` removes the cluster's name.
    record SetName(String name) implements ClusterCommand {}

    /// This node's shard has got a role in a pair of clusters. It counts unless the cluster has a newer one.
    record MergeRole(RoleRecord role) implements ClusterCommand {}

    /// CLUSTER BUMPEPOCH.
    record BumpEpoch() implements ClusterCommand {}

    /// CLUSTER SET-CONFIG-EPOCH.
    record SetConfigEpoch(long epoch) implements ClusterCommand {}

    /// CLUSTER FORGET.
    record Forget(String node) implements ClusterCommand {}

    /// CLUSTER REPLICATE.
    record Replicate(String node, boolean databaseEmpty) implements ClusterCommand {}

    /// CLUSTER REPLICATE NO ONE.
    record LeaveShard() implements ClusterCommand {}

    /// CLUSTER RESET.
    record Reset(boolean hard, boolean databaseEmpty) implements ClusterCommand {}

    /// CLUSTER FAILOVER.
    record Failover(FailoverMode mode) implements ClusterCommand {}

    /// CLUSTER COUNT-FAILURE-REPORTS.
    record CountFailureReports(String node) implements ClusterCommand {}

    /// CLUSTER SAVECONFIG.
    record SaveConfig() implements ClusterCommand {}

    /// The three forms of CLUSTER FAILOVER.
    enum FailoverMode {
        /// Agreed with the primary: nothing is lost.
        COORDINATED,
        /// Elected, but without the primary.
        FORCE,
        /// Without an election.
        TAKEOVER
    }
}
