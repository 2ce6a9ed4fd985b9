// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static java.util.Objects.requireNonNull;

import dev.dunlin.base.receipt.RequestId;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.KeyName;
import dev.dunlin.node.command.blocking.KeyWaiters;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.records.HeldSlots;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Checks and runs the commands of blocked clients, for [KeyWaiters].
///
/// Thread: owned by the node's loop.
final class BlockedCalls implements KeyWaiters.Engine {
    private static final Set<String> END_A_WAIT =
            Set.of("MOVED", "CROSSSLOT", "CLUSTERDOWN", "NOPERM");

    private final CommandRunner runner;
    private final CommandContext ctx;
    private final Guards guards;
    private final OnceRequests once;

    BlockedCalls(CommandRunner runner, Guards guards, OnceRequests once) {
        this.once = once;
        this.runner = runner;
        this.ctx = runner.context();
        this.guards = guards;
    }

    @Override
    public void enter(Client client, long unixMs) {
        ctx.enter(client, unixMs);
    }

    @Override
    public boolean holds(KeyName key, IntPredicate kinds) {
        return ctx.finder().holds(key, kinds);
    }

    @Override
    public boolean isHeld(Client client, Command command, Args args) {
        return Guards.holds(guards.admit(ctx, client, command, args, true));
    }

    @Override
    public boolean retry(Client client, Command command, Args args, ReplyWriter reply) {
        RespError refusal = guards.refusal(ctx, client, command, args);
        if (refusal == null) {
            return runner.callAgain(client, command, args, reply);
        }
        count(command, refusal);
        reply.error(refusal);
        return true;
    }

    @Override
    public boolean hasChangedNothing() {
        return runner.hasChangedNothing();
    }

    @Override
    public @Nullable RespError endOfWait(Client client, Command command, Args args) {
        RespError refusal = guards.refusal(ctx, client, command, args);
        if (refusal == null || !endsWait(refusal)) {
            return null;
        }
        count(command, refusal);
        return refusal;
    }

    @Override
    public @Nullable Consumer<ReplyWriter> answerOfReceipt(Client client) {
        RequestId id = client.requestId();
        return id == null ? null : once.answer(client, id, false);
    }

    @Override
    public @Nullable Consumer<ReplyWriter> timedOut(
            Client client,
            Command command,
            Args args,
            Consumer<ReplyWriter> timedOut,
            ReplyWriter scratch) {
        if (runner.isRunning()) {
            return null;
        }
        ctx.enter(client, ctx.services().exactTime().toEpochMilli());
        RespError refusal = guards.admit(ctx, client, command, args, true);
        if (refusal == null) {
            refusal = once.timedOut(requireNonNull(client.requestId()), timedOut, scratch);
        }
        if (refusal == null) {
            return timedOut;
        }
        return Guards.holds(refusal) ? null : refused(command, refusal);
    }

    private Consumer<ReplyWriter> refused(Command command, RespError refusal) {
        count(command, refusal);
        return reply -> reply.error(refusal);
    }

    private static boolean endsWait(RespError refusal) {
        return END_A_WAIT.contains(refusal.prefix())
                || refusal.equals(RespError.STANDBY)
                || refusal.equals(HeldSlots.REFUSAL);
    }

    private void count(Command command, RespError refusal) {
        command.countRejectedAfterWait();
        ctx.services().stats().countError(refusal);
    }
}
