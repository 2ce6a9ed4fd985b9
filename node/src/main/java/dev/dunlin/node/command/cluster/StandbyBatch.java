// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.cluster;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.FeedMarks;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.StandbyPosition;
import dev.dunlin.node.command.Client;
import dev.dunlin.node.command.Command;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.link.ClientLink;
import dev.dunlin.node.feed.ChangeFeed;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.FeedData;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// `STANDBY APPLY pairing expected-version slots position [db count word ...]` applies writes of the source to a standby.
///
/// The writes and the new position are one transaction in the log, so a failover or a crash keeps both or neither. The writes run like
/// those of a primary on its replica.
///
/// Thread: runs on the node's loop.
final class StandbyBatch {
    private static final int FIRST_WRITE = 6;
    private static final int ALL_DATABASES = -1;

    /// The commands without keys that a source may log.
    private static final Set<String> KEYLESS =
            Set.of(
                    "function|load",
                    "function|delete",
                    "function|flush",
                    "function|restore",
                    "swapdb",
                    "standby|clear");

    private static final RespError OTHER_POSITION =
            RespError.of("CONFLICT This shard has another role, other slots or another position");

    /// One command of the batch.
    ///
    /// @param first the argument with its name
    private record Write(int database, Command command, int first, int count) {}

    private final CommandContext ctx;
    private final SlotSet slots;
    private final long[] addresses;
    private final int[] lengths;
    private final Args write;
    private final List<Write> writes = new ArrayList<>();

    /// The slots that lack a write, and why the first of those has failed.
    private SlotSet failed = SlotSet.EMPTY;

    private String reason = "";

    private StandbyBatch(CommandContext ctx, Args args, SlotSet slots) {
        this.ctx = ctx;
        this.slots = slots;
        HeapRoom.require(64L * args.count());
        addresses = new long[args.count()];
        lengths = new int[args.count()];
        for (int i = 0; i < args.count(); i++) {
            addresses[i] = args.address(i);
            lengths[i] = args.bytes(i);
        }
        write = new Args(ctx.keyspace().index(), true);
        for (int at = FIRST_WRITE; at < args.count(); at += 2 + writes.getLast().count()) {
            CommandException.check(at + 2 < args.count(), RespError.SYNTAX);
            int database =
                    args.intAt(
                            at, 0, ctx.keyspace().databases() - 1, RespError.DB_INDEX_OUT_OF_RANGE);
            int count = args.intAt(at + 1, 1, args.count() - at - 2, RespError.SYNTAX);
            write.bind(addresses, lengths, at + 2, count);
            writes.add(new Write(database, allowedCommand(), at + 2, count));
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
                    batch.run(reply);
                    // The position of slots that are on their way here stays.
                    data.position(
                            data.position()
                                    .within(data.state().handedOver())
                                    .replacing(slots, next.within(batch.failed.complement())));
                    ctx.runner().logInside(ChangeFeed.mark(FeedMarks.POSITION, data.position()));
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

    /// A full standby can still be told to delete slots.
    private boolean fits() {
        return ctx.services().hasRoomForStandby()
                || writes.stream().noneMatch(each -> each.command().has(Flag.DENYOOM));
    }

    private Command allowedCommand() {
        Command row = ctx.services().commands().findLogged(write);
        Command command =
                row != null && row.isContainer() && write.count() > 1 ? row.subcommand(write) : row;
        if (command == null
                || !command.acceptsArity(write.count())
                || !(KEYLESS.contains(command.name()) || changesOnlyOwnKeys(command))) {
            throw new CommandException(
                    RespError.of(
                            "ERR This shard of the standby cannot apply "
                                    + RespError.quoted(write.copy(0), 64)));
        }
        return command;
    }

    private boolean changesOnlyOwnKeys(Command command) {
        if (command.runsScripts(ctx.client()) || command.name().equals("migrate")) {
            return false;
        }
        boolean[] found = new boolean[2];
        command.forEachKey(write, key -> found[slots.contains(write.slot(key)) ? 0 : 1] = true);
        return command.hasKeys() && found[0] && !found[1];
    }

    private SlotSet slotsOf(Command command) {
        var found = SlotSet.builder();
        command.forEachKey(write, key -> found.add(write.slot(key)));
        return found.build();
    }

    private void run(ReplyWriter reply) {
        Client follower = ctx.client();
        var source = new Client(0, ClientLink.NONE, ctx.steadyMs(), true);
        source.fromPrimary(true);
        long mark = reply.mark();
        try {
            for (Write each : writes) {
                write.bind(addresses, lengths, each.first(), each.count());
                source.database(each.database());
                source.commandStarted(each.command(), ctx.steadyMs());
                ctx.enter(source, ctx.unixMs());
                ctx.runner().callInside(source, each.command(), write, reply);
                reply.rewind(mark);
                noteFailure(each.command(), ctx.runner().failure());
            }
        } finally {
            ctx.enter(follower, ctx.unixMs());
        }
    }

    /// Each shard of the source deletes the same library, and only the first finds it.
    private void noteFailure(Command command, @Nullable RespError failure) {
        if (failure != null && !command.name().equals("function|delete")) {
            reason = failed.isEmpty() ? command.name() + ": " + failure : reason;
            failed = failed.union(command.hasKeys() ? slotsOf(command) : slots);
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
