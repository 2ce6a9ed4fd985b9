// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.cluster;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.formats.number.Decimal;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.log.ReceiptLog;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.FeedData;
import dev.dunlin.store.keyspace.MigratingSlots;
import dev.dunlin.store.keyspace.OpenSlots;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/// Applies what a primary logs about its slot migrations, in the replication stream or in an append-only file. A replica needs it
/// when it takes over: keys of slots that another node owns are then copies, which it deletes.
///
/// Thread: called on the node's loop.
final class PrimaryNotices {
    /// Marks migrating slots in the replication log. Every Redis and Valkey accepts unknown
    /// capabilities, in the stream to replicas and in files, and ignores them.
    private static final String MOVING_SLOTS = MigratingSlots.NAME + ":";

    private static final String OPEN_SLOTS = OpenSlots.NAME + ":";

    private PrimaryNotices() {}

    /// `REPLCONF capa text` of a Dunlin primary.
    static void capability(CommandContext ctx, byte[] mark) {
        try {
            if (!ReceiptLog.apply(ctx.keyspace().receipts(), mark)) {
                textMark(ctx, new String(mark, StandardCharsets.UTF_8));
            }
        } catch (IllegalArgumentException e) {
            throw new CommandException(RespError.SYNTAX);
        }
    }

    private static void textMark(CommandContext ctx, String text) {
        if (text.startsWith(MOVING_SLOTS)) {
            change(ctx, moving -> moving.read(text.substring(MOVING_SLOTS.length())));
        } else if (text.startsWith(OPEN_SLOTS)) {
            noteMigrating(ctx);
            ctx.keyspace().openSlots().read(text.substring(OPEN_SLOTS.length()));
        } else {
            feedMark(ctx, text);
        }
    }

    private static void feedMark(CommandContext ctx, String mark) {
        int colon = mark.indexOf(':');
        FeedData feed = ctx.keyspace().feed();
        boolean lackedReceipts = isStandby(feed) && feed.position().lacksReceipts();
        feed.read(mark.substring(0, Math.max(0, colon)), mark.substring(colon + 1));
        if (lackedReceipts && !isStandby(feed)) {
            ctx.services().changeFeed().promotedWithoutReceipts();
        }
    }

    private static boolean isStandby(FeedData feed) {
        return feed.state().pairing().role() == Pairing.Role.STANDBY;
    }

    /// CLUSTER SETSLOT of a Valkey primary. The slot's new owner becomes known over the cluster bus.
    static void setSlot(CommandContext ctx, Args args) {
        boolean migrating = args.is(3, "migrating");
        NodeId peer =
                args.count() > 4 && (migrating || args.is(3, "importing"))
                        ? NodeId.parse(args.text(4))
                        : null;
        noteMigrating(ctx);
        ctx.keyspace()
                .openSlots()
                .set(
                        SlotArguments.slot(args, 2),
                        peer == null ? null : new OpenSlots.Mark(migrating, peer));
    }

    /// A migrating slot may be closed before the cluster bus names its new owner.
    private static void noteMigrating(CommandContext ctx) {
        ClusterMember member = ctx.services().cluster();
        if (member != null) {
            var slots = SlotSet.builder();
            ctx.keyspace().openSlots().marks().keySet().forEach(slots::add);
            member.copiedByPrimary(slots.build());
        }
    }

    /// CLUSTER SYNCSLOTS of a Redis or Valkey primary. The keys come as ordinary writes, and the other subcommands change nothing.
    static void syncSlots(CommandContext ctx, Args args) {
        if (args.count() == 5 && args.is(2, "conf") && args.is(3, "asm-task")) {
            change(
                    ctx,
                    moving ->
                            moving.readRedisTask(
                                    args.text(4), slot -> ctx.keyspace().slotSize(slot) > 0));
        } else if (args.count() > 9
                && args.is(2, "establish")
                && args.is(5, "name")
                && args.is(7, "slotsrange")) {
            var slots = SlotSet.builder();
            for (int at = 8;
                    at + 1 < args.count() && Decimal.isLong(args.address(at), args.bytes(at));
                    at += 2) {
                slots.add(SlotArguments.range(args, at));
            }
            ctx.keyspace().moving().valkeyImportBegun(args.text(6), slots.build());
        } else if (args.count() > 6 && args.is(2, "finish") && args.is(5, "name")) {
            ctx.keyspace().moving().valkeyImportEnded(args.text(6));
        }
    }

    /// TRIMSLOTS of a Redis primary.
    static void trimSlots(CommandContext ctx, SlotSet slots) {
        slots.forEach(ctx.deletes()::flushSlot);
        MigratingSlots moving = ctx.keyspace().moving();
        moving.slots(moving.slots().minus(slots));
    }

    private static void change(CommandContext ctx, Consumer<MigratingSlots> change) {
        MigratingSlots moving = ctx.keyspace().moving();
        SlotSet before = moving.slots();
        change.accept(moving);
        ClusterMember member = ctx.services().cluster();
        if (member != null) {
            member.copiedByPrimary(moving.slots().minus(before));
        }
    }
}
