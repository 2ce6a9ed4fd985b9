// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.cluster;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.FeedTransfer;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.StandbyPosition;
import dev.dunlin.base.receipt.Receipt;
import dev.dunlin.base.text.Phrase;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.formats.number.Decimal;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.services.SlotMigrationInfo;
import dev.dunlin.node.command.services.SlotMigrations;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// CLUSTER MIGRATESLOTS, GETSLOTMIGRATIONS and CANCELSLOTMIGRATIONS of Valkey 9, and SYNCSLOTS, by
/// which two nodes migrate slots between them. Between Dunlins, SYNCSLOTS has its own protocol, which a
/// Valkey does not speak. Towards a Redis it has that of Redis (ADR 21).
///
/// `MIGRATESLOTS SLOTSRANGE first last [first last ...] NODE id [SLOTSRANGE ...]`
///
/// Thread: handlers run on the node's loop.
final class SlotMigrationCommands {
    private static final RespError OF_ANOTHER_SERVER =
            RespError.of(
                    "ERR This node takes whole slots only from nodes "
                            + Phrase.ONLY_FROM_OWN_KIND
                            + "; move their keys"
                            + " with MIGRATE");

    private SlotMigrationCommands() {}

    /// Slots that follow each other in the arguments.
    ///
    /// @param end the argument after the last one
    private record Ranges(List<SlotRange> ranges, NodeView owner, int end) {}

    static SlotMigrations migrations(CommandContext ctx) {
        return ctx.services().slotMigrations();
    }

    static CommandException refused(String text) {
        return new CommandException(RespError.of("ERR " + text));
    }

    static void migrateSlots(CommandContext ctx, Args args, ReplyWriter reply) {
        ClusterView view = ClusterCommands.member(ctx).view();
        checkThatItMayStart(view);
        List<SlotMigrations.Order> orders = new ArrayList<>();
        SlotSet ordered = SlotSet.EMPTY;
        int at = 2;
        while (at < args.count()) {
            if (!args.is(at, "slotsrange")) {
                throw new CommandException(RespError.SYNTAX);
            }
            Ranges slots = ranges(view, args, at + 1);
            if (!slots.owner.id().equals(view.myself())) {
                throw refused("Slots are not served by this node.");
            }
            for (SlotRange range : slots.ranges) {
                int moving = SlotSet.of(range).intersect(migrations(ctx).leaving()).next(0);
                if (moving >= 0) {
                    throw refused("I am already migrating slot " + moving + ".");
                }
                if (SlotSet.of(range).intersects(ordered)) {
                    throw refused("Slot ranges in migrations overlap");
                }
            }
            NodeId target = target(view, args, slots.end);
            var order = new SlotMigrations.Order(target, slots.ranges);
            orders.add(order);
            ordered = ordered.union(order.slots());
            at = slots.end + 2;
        }
        migrations(ctx).begin(orders);
        reply.ok();
    }

    static void checkThatItMayStart(ClusterView view) {
        if (!view.isPrimary()) {
            throw refused("Slot migration can only be used on primary nodes.");
        }
        if (!view.importing().isEmpty()) {
            throw refused("Slots are being manually imported");
        }
        if (!view.migrating().isEmpty()) {
            throw refused("Slots are being manually migrated");
        }
    }

    private static Ranges ranges(ClusterView view, Args args, int from) {
        List<SlotRange> ranges = new ArrayList<>();
        NodeView owner = null;
        int at = from;
        for (; at < args.count() && Decimal.isLong(args.address(at), args.bytes(at)); at += 2) {
            int first = args.intAt(at, 0, Slot.COUNT - 1, RespError.INVALID_SLOT);
            if (at + 1 == args.count()) {
                throw refused("No end slot for final slot range");
            }
            int last = args.intAt(at + 1, 0, Slot.COUNT - 1, RespError.INVALID_SLOT);
            if (first > last) {
                throw refused(
                        "Start slot number "
                                + first
                                + " is greater than end slot number "
                                + last
                                + ".");
            }
            for (int slot = first; slot <= last; slot++) {
                NodeView has = view.ownerOf(slot);
                if (has == null) {
                    throw refused("Slot " + slot + " has no node served.");
                }
                if (owner != null && !owner.id().equals(has.id())) {
                    throw refused("Requested slots span multiple shards");
                }
                owner = has;
            }
            for (SlotRange before : ranges) {
                if (before.last() >= first && before.first() <= last) {
                    throw refused(
                            "Slot range %d-%d overlaps with previous range %d-%d."
                                    .formatted(first, last, before.first(), before.last()));
                }
            }
            ranges.add(new SlotRange(first, last));
        }
        if (owner == null) {
            throw refused("No slot ranges specified");
        }
        return new Ranges(ranges, owner, at);
    }

    private static NodeId target(ClusterView view, Args args, int at) {
        if (at + 1 >= args.count() || !args.is(at, "node")) {
            throw new CommandException(RespError.SYNTAX);
        }
        String text = args.text(at + 1);
        if (args.bytes(at + 1) != NodeId.BYTES) {
            throw refused("Invalid node name: " + text);
        }
        NodeId target = NodeId.parse(text);
        if (target == null || view.node(target) == null) {
            throw refused("Unknown node name: " + text);
        }
        if (target.equals(view.myself())) {
            throw refused("Target node can not be this node.");
        }
        return target;
    }

    static void cancelSlotMigrations(CommandContext ctx, Args args, ReplyWriter reply) {
        ClusterCommands.member(ctx);
        if (!migrations(ctx).cancel()) {
            throw refused("No migrations ongoing");
        }
        reply.ok();
    }

    static void getSlotMigrations(CommandContext ctx, Args args, ReplyWriter reply) {
        ClusterCommands.member(ctx);
        List<SlotMigrationInfo> moves = migrations(ctx).list();
        reply.array(moves.size());
        for (SlotMigrationInfo move : moves) {
            reply.map(12);
            text(reply, "name", move.name());
            text(reply, "operation", move.leaves() ? "EXPORT" : "IMPORT");
            text(reply, "slot_ranges", move.slots());
            text(reply, "target_node", move.target());
            text(reply, "source_node", move.source());
            number(reply, "create_time", move.createdMs() / 1000);
            number(reply, "last_update_time", move.updatedMs() / 1000);
            number(reply, "last_ack_time", move.heardMs() / 1000);
            text(reply, "state", move.state());
            text(reply, "message", move.message());
            // There is no process that copies pages.
            number(reply, "cow_size", 0);
            number(reply, "remaining_repl_size", move.bytesUnderWay());
        }
    }

    static void text(ReplyWriter reply, String field, String value) {
        reply.bulk(field);
        reply.bulk(value);
    }

    static void number(ReplyWriter reply, String field, long value) {
        reply.bulk(field);
        reply.integer(value);
    }

    /// `TRIMSLOTS RANGES count first last ...` deletes the keys of slots that this shard does not serve.
    static void trimSlots(CommandContext ctx, Args args, ReplyWriter reply) {
        if (!ctx.services().clusterEnabled()) {
            throw new CommandException(RespError.CLUSTER_DISABLED);
        }
        if (!args.is(1, "ranges")) {
            throw refused("missing ranges argument");
        }
        if (args.count() % 2 == 0 || args.longAt(2) != (args.count() - 3) / 2) {
            throw refused("invalid number of ranges");
        }
        SlotSet slots = SlotArguments.distinct(args, 3);
        if (ctx.client().fromPrimary()) {
            PrimaryNotices.trimSlots(ctx, slots);
        } else {
            int served = slots.intersect(ClusterCommands.member(ctx).view().myShardSlots()).next(0);
            if (served >= 0) {
                throw refused("the slot " + served + " is served by this node");
            }
            if (ctx.inTransaction()) {
                throw new CommandException(RespError.NOT_IN_MULTI);
            }
            migrations(ctx).trim(slots);
        }
        reply.ok();
    }

    /// SETSLOT cannot be used beside moves of whole slots.
    static void checkThatNoSlotMoves(CommandContext ctx) {
        if (!migrations(ctx).coming().isEmpty()) {
            throw refused("Slot import in progress.");
        }
        if (!migrations(ctx).leaving().isEmpty()) {
            throw refused("Slot export in progress.");
        }
    }

    /// `SYNCSLOTS IMPORT SOURCE id TARGET id NAME name SLOTSRANGE first last ...`, then `PREPARE [POLL]`, then `TAKE`, with the id of the migration in lossless mode.
    /// While its change feed is on, the source also sends `FEED` before `IMPORT`, and `HANDOVER handover pairing position` before `TAKE`.
    /// After `IMPORT`, it sends `RECEIPTS horizon [receipt ...]` at least once, which is answered with 1.
    /// A target sends `SYNCSLOTS EXPORT name id first last ...` to make the source begin.
    static void syncSlots(CommandContext ctx, Args args, ReplyWriter reply) {
        if (ctx.client().fromPrimary()) {
            PrimaryNotices.syncSlots(ctx, args);
            reply.ok();
            return;
        }
        ClusterMember member = ClusterCommands.member(ctx);
        if (ctx.client().isInternal() && !ctx.inTransaction()) {
            MigrationTaskCommands.syncSlotsOfRedis(ctx, args, reply);
            return;
        }
        if (args.is(2, "establish")) {
            throw new CommandException(OF_ANOTHER_SERVER);
        }
        if (ctx.inTransaction()) {
            throw new CommandException(RespError.NOT_IN_MULTI);
        }
        if (args.is(2, "prepare")
                && (args.count() == 3 || (args.count() == 4 && args.is(3, "poll")))) {
            migrations(ctx).prepare(ctx.client(), args.count() == 4);
        } else if (args.is(2, "feed") && args.count() == 3) {
            ctx.client().offersExpired(true);
            reply.ok();
        } else if (args.is(2, "handover") && args.count() == 6) {
            migrations(ctx)
                    .handOver(
                            ctx.client(),
                            FeedCommands.parsed(args, 3, FeedTransfer::parse),
                            FeedCommands.parsed(args, 4, Pairing::parse),
                            FeedCommands.parsed(args, 5, StandbyPosition::parse));
            reply.ok();
        } else if (args.is(2, "receipts") && args.count() >= 4) {
            addReceipts(ctx, args, reply);
        } else if (args.is(2, "take") && args.count() <= 4) {
            migrations(ctx).take(ctx.client(), args.count() == 4 ? args.longAt(3) : 0);
        } else if (args.is(2, "import")
                && args.count() > 10
                && args.is(3, "source")
                && args.is(5, "target")
                && args.is(7, "name")
                && args.is(9, "slotsrange")) {
            reply.integer(migrations(ctx).expect(ctx.client(), offer(member.view(), args)));
        } else if (args.is(2, "export") && args.count() >= 7 && ctx.mayBlock()) {
            migrations(ctx)
                    .export(
                            ctx.client(),
                            MigrationTaskCommands.taskName(args),
                            MigrationTaskCommands.order(ctx, NodeId.parse(args.text(4)), args, 5));
        } else if (Stream.of("conf", "sync", "rdbchannel", "ack")
                .anyMatch(word -> args.is(2, word))) {
            throw refused("CLUSTER SYNCSLOTS subcommands are only allowed for internal clients");
        } else {
            throw new CommandException(RespError.SYNTAX);
        }
    }

    private static void addReceipts(CommandContext ctx, Args args, ReplyWriter reply) {
        List<Receipt> receipts;
        try {
            receipts =
                    IntStream.range(4, args.count())
                            .mapToObj(args::copy)
                            .map(Receipt::decode)
                            .toList();
        } catch (IllegalArgumentException e) {
            throw new CommandException(RespError.SYNTAX);
        }
        if (migrations(ctx).addReceipts(ctx.client(), args.longAt(3), receipts)) {
            reply.integer(1);
        } else {
            ctx.runner().runAgain(() -> {});
        }
    }

    private static SlotMigrations.Offer offer(ClusterView view, Args args) {
        if (!view.myself().toString().equals(args.text(6))) {
            throw refused("Another node is at the address of the target node");
        }
        checkThatItMayStart(view);
        NodeId source = NodeId.parse(args.text(4));
        if (source == null || view.node(source) == null) {
            throw refused("Target node does not know the source node");
        }
        Ranges slots = ranges(view, args, 10);
        if (slots.end != args.count()) {
            throw new CommandException(RespError.SYNTAX);
        }
        if (!slots.owner.id().equals(source)) {
            throw refused("Target node does not agree about current slot ownership");
        }
        return new SlotMigrations.Offer(source, args.text(8), slots.ranges);
    }
}
