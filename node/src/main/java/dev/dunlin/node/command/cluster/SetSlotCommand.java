// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.cluster;

import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.link.ClientWait;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.replication.Replication;
import dev.dunlin.node.replication.primary.AckWaits;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;

/// `CLUSTER SETSLOT slot (IMPORTING id | MIGRATING id | NODE id | STABLE) [TIMEOUT ms]`
///
/// With TIMEOUT, which is Valkey's, the reply waits until the connected replicas have the change.
///
/// Thread: runs on the node's loop.
final class SetSlotCommand {
    private static final RespError INVALID =
            RespError.of(
                    "ERR Invalid CLUSTER SETSLOT action or number of arguments. Try CLUSTER HELP");

    private static final RespError ON_STANDBY =
            RespError.of(
                    "ERR A standby cluster migrates only whole slots; use clusterctl or CLUSTER MIGRATESLOTS");

    private static final RespError HAS_OWN_IDS =
            RespError.of(
                    "ERR The slot has receipts of ONCE ID, which migrate only with the whole slot; use clusterctl or CLUSTER MIGRATESLOTS, or forget them with RECEIPTS FLUSH");

    private SetSlotCommand() {}

    static void setSlot(CommandContext ctx, Args args, ReplyWriter reply) {
        if (ctx.client().fromPrimary()) {
            PrimaryNotices.setSlot(ctx, args);
            reply.ok();
            return;
        }
        ClusterMember member = ClusterCommands.member(ctx);
        boolean isLossless = member.isPrimary() && ctx.services().inSync().isLossless();
        if (!isLossless) {
            SlotMigrationCommands.checkThatNoSlotMoves(ctx);
        }
        CommandException.check(
                !ctx.keyspace().feed().refusesWrites()
                        || args.is(3, "stable")
                        || args.is(3, "node"),
                ON_STANDBY);
        int slot = SlotArguments.slot(args, 2);
        int end = args.is(3, "stable") ? 4 : 5;
        CommandException.check(args.count() >= end, INVALID);
        long timeoutMs = args.count() == end ? -1 : timeoutMs(args, end);
        CommandException.check(
                isLossless
                        || !args.is(3, "migrating")
                        || !ctx.keyspace().receipts().hasOwnIds(slot),
                HAS_OWN_IDS);
        CommandResult result = member.execute(command(ctx, args, slot));
        if (result.equals(CommandResult.ONLY_WHOLE_SLOTS) && member.isPrimary()) {
            LosslessSetSlot.run(ctx, args, slot, reply);
            return;
        }
        if (result instanceof CommandResult.Refused(String text, _)) {
            reply.error(RespError.of(text));
            return;
        }
        if (args.is(3, "importing")) {
            ctx.services().changeFeed().importsByKey(slot);
        }
        ctx.services().slotMigrations().logOpenSlots();
        if (timeoutMs >= 0 && ctx.mayBlock() && member.isPrimary()) {
            awaitReplicas(ctx, timeoutMs);
        } else {
            reply.ok();
        }
    }

    private static long timeoutMs(Args args, int at) {
        CommandException.check(args.is(at, "timeout") && args.count() <= at + 2, INVALID);
        CommandException.check(args.count() == at + 2, RespError.of("ERR Missing timeout value"));
        long timeoutMs =
                args.longAt(at + 1, RespError.of("ERR timeout is not an integer or out of range"));
        CommandException.check(timeoutMs >= 0, RespError.of("ERR timeout is negative"));
        return timeoutMs;
    }

    private static ClusterCommand command(CommandContext ctx, Args args, int slot) {
        if (args.is(3, "migrating")) {
            return new ClusterCommand.SetSlotMigrating(slot, args.text(4));
        }
        if (args.is(3, "importing")) {
            ctx.services().slotMigrations().opened(slot);
            return new ClusterCommand.SetSlotImporting(slot, args.text(4));
        }
        if (args.is(3, "stable")) {
            return new ClusterCommand.SetSlotStable(slot);
        }
        CommandException.check(args.is(3, "node"), INVALID);
        return new ClusterCommand.SetSlotNode(slot, args.text(4), ctx.keyspace().slotSize(slot));
    }

    /// @param timeoutMs 0 for no limit, as for WAIT
    private static void awaitReplicas(CommandContext ctx, long timeoutMs) {
        Replication replication = ctx.services().replication();
        long offset = replication.log().offset();
        AckWaits.Goal goal = acks -> acks.allOnlineHave(offset);
        long deadlineMs =
                timeoutMs == 0 || timeoutMs > Long.MAX_VALUE - ctx.steadyMs()
                        ? AckWaits.NEVER
                        : ctx.steadyMs() + timeoutMs;
        Client client = ctx.client();
        replication
                .asPrimary()
                .waitForAcks(
                        goal,
                        deadlineMs,
                        () ->
                                client.link()
                                        .endWait(
                                                goal.isReached(replication.asPrimary().acks())
                                                        ? ReplyWriter::ok
                                                        : reply ->
                                                                reply.error(RespError.NO_REPLICAS)))
                .ifPresent(wait -> client.block(new Waiting(replication, wait)));
    }

    private record Waiting(Replication replication, AckWaits.Wait handle) implements ClientWait {
        @Override
        public Kind kind() {
            return Kind.COMMAND;
        }

        @Override
        public void cancel() {
            replication.asPrimary().cancelWait(handle);
        }

        @Override
        public boolean endsWithInput() {
            return true;
        }

        @Override
        public boolean endsWithRole() {
            return true;
        }
    }
}
