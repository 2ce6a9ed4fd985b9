// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.cluster;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.FeedMarks;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.StandbyPosition;
import dev.dunlin.base.receipt.Receipt;
import dev.dunlin.base.receipt.ReceiptMark;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.log.ReceiptLog;
import dev.dunlin.node.command.support.KeyRouting;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.feed.ChangeFeed;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.FeedData;
import java.util.List;

/// `STANDBY APPLY pairing expected-version slots position [db count word ...]` applies writes of the source to a standby.
///
/// The writes and the new position are one transaction in the log, so a failover or a crash keeps both or neither. The writes run like
/// those of a primary on its replica. A [ReceiptMark] may be among them.
///
/// Thread: runs on the node's loop.
final class StandbyBatch {
    private static final int FIRST_WRITE = 6;
    private static final int ALL_DATABASES = -1;
    private static final String MARK = "replconf";

    private static final RespError OTHER_POSITION =
            RespError.of("CONFLICT This shard has another role, other slots or another position");

    private final CommandContext ctx;
    private final SlotSet slots;
    private final LoggedWrites writes;
    private final List<ReceiptMark> receipts;

    /// The slots that lack a write, and why the first of those has failed.
    private SlotSet failed = SlotSet.EMPTY;

    private String reason = "";

    private StandbyBatch(CommandContext ctx, Args args, SlotSet slots) {
        this.ctx = ctx;
        this.slots = slots;
        writes =
                new LoggedWrites(
                        ctx,
                        args,
                        FIRST_WRITE,
                        this::isAllowed,
                        "ERR This shard of the standby cannot apply ");
        receipts = writes.take(MARK).stream().map(this::markOf).toList();
    }

    private ReceiptMark markOf(LoggedWrites.Write write) {
        ReceiptMark mark;
        try {
            mark = write.count() == 3 ? ReceiptMark.parse(writes.argumentsOf(write).copy(2)) : null;
        } catch (IllegalArgumentException _) {
            throw new CommandException(RespError.SYNTAX);
        }
        if (mark == null) {
            throw new CommandException(RespError.SYNTAX);
        }
        return mark;
    }

    private void apply(ReceiptMark mark) {
        ReceiptLog log = ctx.runner().receiptLog();
        switch (mark) {
            case ReceiptMark.Put(Receipt receipt) -> log.put(receipt);
            case ReceiptMark.Horizon(long unixMs) -> log.raiseHorizon(unixMs);
            case ReceiptMark.Drop(SlotSet dropped) -> log.dropSlots(dropped.intersect(slots));
            case ReceiptMark.Flush(long horizonMsMax, SlotSet flushed) ->
                    ctx.services()
                            .changeFeed()
                            .followReceiptFlush(flushed.intersect(slots), horizonMsMax);
        }
    }

    static void apply(CommandContext ctx, Args args, ReplyWriter reply) {
        FeedCommands.changeable(ctx);
        FeedData data = ctx.keyspace().feed();
        Pairing pairing = FeedCommands.parsed(args, 2, Pairing::parse);
        SlotSet slots = FeedCommands.parsed(args, 4, SlotSet::parse);
        StandbyPosition next = FeedCommands.parsed(args, 5, StandbyPosition::parse);
        CommandException.check(
                pairing.role() == Pairing.Role.STANDBY
                        && pairing.equals(data.state().pairing())
                        && args.text(3).equals(data.position().version())
                        && slots.equals(data.state().owned()),
                OTHER_POSITION);
        var batch = new StandbyBatch(ctx, args, slots);
        CommandException.check(batch.fits(), RespError.OOM);
        ctx.runner()
                .runTogether(() -> {
                    batch.writes.run(reply, batch::noteFailure);
                    batch.receipts.forEach(batch::apply);
                    // The position of slots that are on their way here stays.
                    data.position(
                            data.position()
                                    .within(data.state().handedOver())
                                    .replacing(slots, next.within(batch.failed.complement())));
                    ctx.runner()
                            .logMark(ChangeFeed.mark(FeedMarks.POSITION, data.position().encode()));
                });
        ctx.effects().none();
        if (batch.failed.isEmpty()) {
            reply.ok();
        } else {
            reply.error(
                    RespError.of(
                            "CONFLICT The slots "
                                    + batch.failed
                                    + " must be copied again, because a write has failed: "
                                    + batch.reason));
        }
    }

    /// A full standby can still be told to delete slots. A session's receipt only replaces the last one.
    private boolean fits() {
        return ctx.services().hasRoomForStandby()
                || (writes.all().stream().noneMatch(each -> each.command().has(Flag.DENYOOM))
                        && receipts.stream().noneMatch(StandbyBatch::addsOwnId));
    }

    private static boolean addsOwnId(ReceiptMark mark) {
        return mark instanceof ReceiptMark.Put(Receipt receipt)
                && receipt.kind() == Receipt.Kind.OWN;
    }

    private boolean isAllowed(Command command, Args write) {
        return command.has(Flag.ALLOW_APPLY)
                || command.name().equals(MARK)
                || (LoggedWrites.staysInItsKeys(ctx, command)
                        && KeyRouting.usesOnly(command, write, slots));
    }

    private SlotSet slotsOf(LoggedWrites.Write write) {
        var found = SlotSet.builder();
        Args words = writes.argumentsOf(write);
        write.command().forEachKey(words, key -> found.add(words.slot(key)));
        return found.build();
    }

    /// Each shard of the source deletes the same library, and only the first finds it.
    private void noteFailure(LoggedWrites.Write write, RespError failure) {
        Command command = write.command();
        if (!command.name().equals("function|delete")) {
            reason = failed.isEmpty() ? command.name() + ": " + failure : reason;
            failed = failed.union(command.hasKeys() ? slotsOf(write) : slots);
        }
    }

    /// `STANDBY CLEAR slots db` is what FLUSHDB on one shard of the source means here. The database -1 stands for FLUSHALL.
    static void clear(CommandContext ctx, Args args, ReplyWriter reply) {
        CommandException.check(
                ctx.client().fromPrimary() && ctx.services().clusterEnabled(),
                RespError.of("ERR STANDBY CLEAR is allowed only within STANDBY APPLY"));
        SlotSet slots = FeedCommands.parsed(args, 2, SlotSet::parse);
        int only =
                args.intAt(
                        3,
                        ALL_DATABASES,
                        ctx.keyspace().databases() - 1,
                        RespError.DB_INDEX_OUT_OF_RANGE);
        for (int number = 0; number < ctx.keyspace().databases(); number++) {
            if (only == ALL_DATABASES || only == number) {
                ctx.deletes().flushSlots(ctx.keyspace().database(number), slots);
            }
        }
        ctx.listeners().emptied();
        ctx.changed();
        reply.ok();
    }
}
