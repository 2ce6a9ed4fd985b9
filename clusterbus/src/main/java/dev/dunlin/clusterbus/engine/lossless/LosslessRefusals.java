// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.lossless;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.text.Phrase;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.model.ShardRecord;
import org.jspecify.annotations.Nullable;

/// Refuses the CLUSTER subcommands that would bypass a shard's record in lossless mode.
public final class LosslessRefusals {
    private LosslessRefusals() {}

    /// {@return the error for `command`, or null when it may run}
    public static @Nullable CommandResult of(ClusterCommand command, Core core) {
        boolean active = core.records.mine() != null;
        return switch (command) {
            case ClusterCommand.AddSlots _,
                    ClusterCommand.DelSlots _,
                    ClusterCommand.FlushSlots _,
                    ClusterCommand.SetSlotMigrating _,
                    ClusterCommand.SetSlotImporting _,
                    ClusterCommand.SetSlotNode _,
                    ClusterCommand.TakeSlots _ ->
                    active || takesLosslessSlots(command, core)
                            ? CommandResult.ONLY_WHOLE_SLOTS
                            : null;
            case ClusterCommand.Forget(String node) -> ifNeeded(NodeId.parse(node), core);
            case ClusterCommand.LeaveShard _ ->
                    core.myself().isReplica() ? ifNeeded(core.myself().id(), core) : null;
            case ClusterCommand.Reset _ -> ifNeeded(core.myself().id(), core);
            case ClusterCommand.Replicate(String node, boolean _) ->
                    replicate(core.table.find(node), core);
            case ClusterCommand.Failover(ClusterCommand.FailoverMode mode) ->
                    active ? failover(mode, core) : null;
            default -> null;
        };
    }

    /// {@return whether `command` would give slots of a lossless shard to an asynchronous one, such as a node that has just joined}
    private static boolean takesLosslessSlots(ClusterCommand command, Core core) {
        return switch (command) {
            case ClusterCommand.AddSlots add ->
                    add.ranges().stream().anyMatch(range -> isOwned(SlotSet.of(range), core));
            case ClusterCommand.TakeSlots take ->
                    isLossless(take.source(), core) || isOwned(take.slots(), core);
            case ClusterCommand.SetSlotImporting set ->
                    isLossless(set.node(), core) || isOwned(set.slot(), core);
            case ClusterCommand.SetSlotNode set ->
                    !isLossless(set.node(), core) && isOwned(set.slot(), core);
            default -> false;
        };
    }

    private static boolean isLossless(String id, Core core) {
        Node node = core.table.find(id);
        return node != null && core.records.isLossless(node);
    }

    private static boolean isOwned(int slot, Core core) {
        Node owner = core.table.owner(slot);
        return (owner != null && owner.header.isInSync) || isOwned(SlotSet.of(slot), core);
    }

    private static boolean isOwned(SlotSet slots, Core core) {
        return !core.records.owning(slots).isEmpty();
    }

    private static @Nullable CommandResult ifNeeded(@Nullable NodeId node, Core core) {
        ShardRecord record = node == null ? null : core.records.needing(node);
        // A record of an earlier cluster is no obstacle.
        if (node == null || record == null || core.table.find(record.primary()) == null) {
            return null;
        }
        return needed(node, record);
    }

    private static CommandResult needed(NodeId node, ShardRecord record) {
        return new CommandResult.Refused(
                "ERR Node "
                        + node
                        + " is a "
                        + (record.hasMember(node) ? "member" : "keeper")
                        + " of the lossless shard of "
                        + record.primary()
                        + ". Send CLUSTER DURABILITY RELEASE "
                        + node
                        + " to that primary"
                        + Phrase.THEN_TRY_AGAIN,
                true);
    }

    private static @Nullable CommandResult replicate(@Nullable Node primary, Core core) {
        ShardRecord record = core.records.mine();
        boolean leaves = primary != null && !primary.shardId().equals(core.myself().shardId());
        return record != null && leaves && core.records.bindsUs()
                ? needed(core.myself().id(), record)
                : null;
    }

    private static @Nullable CommandResult failover(ClusterCommand.FailoverMode mode, Core core) {
        if (core.myself().isPrimary()) {
            return null;
        }
        if (mode == ClusterCommand.FailoverMode.TAKEOVER) {
            return CommandResult.error(
                    "TAKEOVER could lose writes of this lossless shard. Use CLUSTER FAILOVER FORCE, or CLUSTER DURABILITY ACCEPT-LOSS");
        }
        return core.records.isExcluded()
                ? CommandResult.error(
                        Phrase.NOT_IN_SYNC_SET
                                + ". Wait until it has joined, or use CLUSTER DURABILITY ACCEPT-LOSS")
                : null;
    }
}
