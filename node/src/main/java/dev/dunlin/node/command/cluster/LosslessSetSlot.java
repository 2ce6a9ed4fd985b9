// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.cluster;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.InSyncView;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.services.NodeServices;
import dev.dunlin.node.command.services.SlotMigrationInfo;
import dev.dunlin.node.command.services.SlotMigrations;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.lossless.StopLimit;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.store.keyspace.Keyspace;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// CLUSTER SETSLOT for a slot of a lossless shard, in the order in which `redis-cli --cluster reshard` sends it (ADR 128).
///
/// No slot is ever open. MIGRATING runs a whole atomic migration, so the caller then finds no key to move. IMPORTING only makes the target
/// ready, and NODE only confirms the result.
///
/// Thread: runs on the node's loop.
final class LosslessSetSlot {
    private final NodeServices services;
    private final Keyspace keyspace;
    private final ClusterMember member;
    private final int slot;
    private final NodeId other;
    private final long timeoutMs;

    private LosslessSetSlot(CommandContext ctx, int slot, NodeId other) {
        this.services = ctx.services();
        this.keyspace = ctx.keyspace();
        this.member = ClusterCommands.member(ctx);
        this.slot = slot;
        this.other = other;
        this.timeoutMs =
                StopLimit.limitMs(services.settings().get(Directives.CLUSTER_NODE_TIMEOUT));
    }

    /// @param args those of MIGRATING, IMPORTING or NODE
    static void run(CommandContext ctx, Args args, int slot, ReplyWriter reply) {
        ClusterView view = ClusterCommands.member(ctx).view();
        NodeId other = NodeId.parse(args.text(4));
        if (other == null || view.node(other) == null) {
            throw SlotMigrationCommands.refused("I don't know about node " + args.text(4));
        }
        var command = new LosslessSetSlot(ctx, slot, other);
        if (!ctx.mayBlock()) {
            ClusterCommands.reply(CommandResult.ONLY_WHOLE_SLOTS, reply);
        } else if (args.is(3, "migrating")) {
            command.beginMigration(view);
            PolledReply.send(ctx, reply, _ -> command.migrated());
        } else if (args.is(3, "importing")) {
            if (view.isMine(slot)) {
                throw SlotMigrationCommands.refused("I'm already the owner of hash slot " + slot);
            }
            PolledReply.send(ctx, reply, command::ready);
        } else {
            PolledReply.send(ctx, reply, command::assigned);
        }
    }

    private void beginMigration(ClusterView view) {
        SlotMigrationCommands.checkThatItMayStart(view);
        if (!view.isMine(slot)) {
            throw SlotMigrationCommands.refused("I'm not the owner of hash slot " + slot);
        }
        if (other.equals(view.myself())) {
            throw SlotMigrationCommands.refused("Target node can not be this node.");
        }
        if (!isLeaving()) {
            var order = new SlotMigrations.Order(other, List.of(new SlotRange(slot, slot)));
            services.slotMigrations().begin(List.of(order));
        }
    }

    private boolean isLeaving() {
        return services.slotMigrations().leaving().contains(slot);
    }

    /// The migration has its own limits. Old copies are deleted unless this node stops being a primary.
    private @Nullable CommandResult migrated() {
        if (isLeaving()) {
            return null;
        }
        ClusterView view = member.view();
        if (other.equals(view.owners().owner(slot)) && view.isPrimary()) {
            return keyspace.slotSize(slot) == 0 ? CommandResult.OK : null;
        }
        String reason =
                services.slotMigrations().list().stream()
                        .filter(migration -> migration.slots().equals(slot + "-" + slot))
                        .findFirst()
                        .map(SlotMigrationInfo::message)
                        .orElse("");
        return CommandResult.error(
                "The migration of slot "
                        + slot
                        + " has not ended well; see CLUSTER GETSLOTMIGRATIONS. "
                        + reason);
    }

    /// A node that has just joined gets `appendonly yes` from the stored configuration, and needs a moment to serve.
    private @Nullable CommandResult ready(long waitedMs) {
        CommandResult result =
                services.appendOnly().isOn()
                        ? member.execute(new ClusterCommand.MatchDurability(other.value()))
                        : CommandResult.error("Lossless mode needs appendonly yes on this node");
        InSyncView inSync = member.view().inSync();
        InSyncView.Leadership leadership = inSync.leadership();
        if (result instanceof CommandResult.Ok) {
            if (leadership != null
                    && leadership.written().lossless()
                    && leadership.hasEnoughCopies()) {
                return result;
            }
            result =
                    CommandResult.error(
                            "This shard cannot commit writes yet; see CLUSTER DURABILITY STATUS");
        } else if (!member.view().me().slots().isEmpty()) {
            return result;
        }
        return waitedMs < timeoutMs ? null : result;
    }

    /// Any node but the two sides may hear of the migration only after the caller has.
    private @Nullable CommandResult assigned(long waitedMs) {
        ClusterView view = member.view();
        if (other.equals(view.owners().owner(slot))) {
            return CommandResult.OK;
        }
        boolean isSide = view.isMine(slot) || other.equals(view.myself());
        boolean moves = isLeaving() || services.slotMigrations().coming().contains(slot);
        return (isSide && !moves) || waitedMs >= timeoutMs ? CommandResult.ONLY_WHOLE_SLOTS : null;
    }
}
