// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static java.util.Objects.requireNonNull;

import dev.dunlin.base.receipt.Receipt;
import dev.dunlin.base.receipt.Receipt.Outcome;
import dev.dunlin.base.receipt.ReceiptRules;
import dev.dunlin.base.receipt.ReceiptRules.Verdict;
import dev.dunlin.base.receipt.RequestId;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.args.OncePrefix;
import dev.dunlin.node.command.log.ReceiptLog;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.session.Transaction;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.node.resp.StoredReply;
import dev.dunlin.store.keyspace.OpenSlots;
import dev.dunlin.store.keyspace.Receipts;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The part of the [CommandRunner] that lets a request with an id run once (ADR 140). It answers repeats from their receipts, and stores
/// the receipt of a request that has run.
///
/// Thread: owned by the node's loop.
final class OnceRequests {
    /// The refusals that would deny a write which has run already, although this node may still answer for its slot.
    private static final Set<String> ONLY_FOR_NEW = Set.of("OOM", "ASK", "TRYAGAIN");

    private final CommandContext ctx;
    private final Guards guards;
    private final Receipts receipts;
    private final ReceiptLog log;
    private final ReceiptRoom room;
    private final RequestShape shape;

    OnceRequests(CommandContext ctx, Guards guards, ReceiptLog log) {
        this.ctx = ctx;
        this.guards = guards;
        this.receipts = ctx.keyspace().receipts();
        this.log = log;
        this.room = new ReceiptRoom(ctx.services(), receipts);
        this.shape = new RequestShape(ctx.spareArgs());
    }

    /// Checks a command that has an [OncePrefix], after the [Guards]. If it needs a receipt, its client gets the [Client#requestId].
    ///
    /// @param refusal the answer of the guards
    /// @return why the command is refused, or null if it is to be called
    @Nullable RespError admit(
            Client client, Command command, Args args, @Nullable RespError refusal) {
        if (refusal != null && !yieldsToReceipt(refusal)) {
            return refusal;
        }
        RequestId id;
        try {
            id = identify(client, command, args);
        } catch (CommandException e) {
            return e.error();
        }
        if (id == null) {
            return refusal;
        }
        if (receipts.judge(id, ctx.unixMs()) == Verdict.NEW) {
            RespError ofNew = refusalOfNew(id, OncePrefix.isFetch(args), refusal);
            if (ofNew != null) {
                return ofNew;
            }
        } else if (guards.writeRefusal() != null) {
            // A replica or a stalled primary sends replies at once, but the write may be
            // uncommitted.
            return guards.writeRefusal();
        }
        client.requestId(id);
        return null;
    }

    /// While a script is busy, replies leave without waiting for a commit.
    private boolean yieldsToReceipt(RespError refusal) {
        return ONLY_FOR_NEW.contains(refusal.prefix()) && !ctx.busyScript().isRunning();
    }

    /// {@return the id of the request, or null if it runs without a receipt}
    ///
    /// @throws CommandException if it cannot have this id
    private @Nullable RequestId identify(Client client, Command command, Args args) {
        Transaction transaction = client.transaction();
        if (!command.isExec()) {
            CommandException.check(!transaction.isOpen(), OnceErrors.IN_MULTI);
            CommandException.check(takesId(command), OnceErrors.NOT_A_WRITE);
        } else if (!transaction.isOpen() || transaction.isBroken()) {
            return null;
        } else if (transaction.watchedKeyChanged()) {
            // Its commands were not even queued.
            CommandException.check(!OncePrefix.isFetch(args), OnceErrors.FETCH_AFTER_WATCH);
            return null;
        }
        shape.measure(client, command, args);
        RequestId id = OncePrefix.id(args, client.user(), Math.max(0, shape.slot), shape.digest);
        if (!shape.mayWrite) {
            CommandException.check(!OncePrefix.isFetch(args), OnceErrors.NOT_RUN);
            return null;
        }
        CommandException.check(
                shape.slot != RequestShape.NO_SLOT
                        || !ctx.services().clusterEnabled()
                        || ctx.isUnsharded(),
                OnceErrors.NO_KEY);
        return id;
    }

    /// MIGRATE changes its keys after its handler has returned.
    private static boolean takesId(Command command) {
        return (RequestShape.mayWrite(command) || command.has(Flag.READONLY))
                && !command.has(Flag.ADMIN)
                && !command.name().equals("migrate");
    }

    private @Nullable RespError refusalOfNew(
            RequestId id, boolean fetch, @Nullable RespError ofGuards) {
        if (ofGuards != null && !(fetch && ofGuards.equals(RespError.OOM))) {
            return ofGuards;
        }
        // The guards let a script without flags begin, but its receipt is a write.
        RespError ofWrites = guards.writeRefusal();
        if (ofWrites == null && id.isOwn() && receipts.missesOwnIds(ctx.unixMs())) {
            return OnceErrors.MISSING_OWN_IDS;
        }
        if (ofWrites != null || (id.isOwn() && fetch)) {
            return ofWrites;
        }
        if (id.isOwn()) {
            if (!ctx.services().replicasKeepReceipts()) {
                return OnceErrors.OLD_REPLICA;
            }
            OpenSlots.Mark open = ctx.keyspace().openSlots().marks().get(id.slot());
            if (open != null && open.migrating()) {
                return OnceErrors.OPEN_SLOT;
            }
        }
        return room.refusal(id, shape.mayGrow && !fetch);
    }

    /// {@return what writes the reply of a request that must not run, or null if it may run}
    ///
    /// @param fetch whether the client only asks for the receipt. A session's request is cancelled then, if it has not run
    @Nullable Consumer<ReplyWriter> answer(Client client, RequestId id, boolean fetch) {
        long unixMs = ctx.unixMs();
        Verdict verdict =
                client.blocked() == null
                        ? receipts.judge(id, unixMs)
                        : receipts.judgeWaiting(id, unixMs);
        return switch (verdict) {
            case NEW -> {
                if (fetch && !id.isOwn()) {
                    store(id, Outcome.CANCELLED, Receipt.NO_REPLY);
                }
                yield fetch ? error(OnceErrors.NOT_RUN) : null;
            }
            case REPEAT -> {
                ctx.services().stats().repeatedRequests++;
                Receipt receipt = requireNonNull(receipts.find(id.name(), id.slot(), true));
                yield reply -> repeat(receipt, reply);
            }
            case CANCELLED -> error(OnceErrors.NOT_RUN);
            case REUSED -> error(OnceErrors.REUSED);
            case GONE -> error(OnceErrors.gone(unixMs));
            case AHEAD -> error(OnceErrors.ahead(unixMs));
        };
    }

    private Consumer<ReplyWriter> error(RespError error) {
        ctx.services().stats().countError(error);
        return reply -> reply.error(error);
    }

    private void repeat(Receipt receipt, ReplyWriter reply) {
        Outcome outcome = receipt.outcome();
        RespError ambiguous = OnceErrors.ofStoredRefusal(receipt.reply());
        if (ambiguous != null) {
            error(ambiguous).accept(reply);
        } else if (outcome == Outcome.ANY_RESP) {
            StoredReply.write(receipt.reply(), reply);
        } else if (outcome == Outcome.RAN) {
            error(OnceErrors.REPLY_NOT_STORED).accept(reply);
        } else if (reply.resp3() == (outcome == Outcome.RESP3)) {
            reply.raw(receipt.reply());
        } else {
            error(OnceErrors.OTHER_PROTOCOL).accept(reply);
        }
    }

    /// Stores the receipt of a request that has written its reply since `mark`, or has none yet.
    ///
    /// @param versionedBefore [ReplyWriter#versionedParts] at `mark`
    void ran(RequestId id, ReplyWriter reply, long mark, long versionedBefore) {
        long bytes = reply.isDropping() ? 0 : reply.bytesSince(mark);
        if (bytes == 0 || bytes > ReceiptRules.REPLY_BYTES_MAX) {
            store(id, Outcome.RAN, Receipt.NO_REPLY);
        } else if (reply.versionedParts() == versionedBefore) {
            store(id, Outcome.ANY_RESP, reply.copySince(mark));
        } else {
            store(id, reply.resp3() ? Outcome.RESP3 : Outcome.RESP2, reply.copySince(mark));
        }
    }

    private void store(RequestId id, Outcome outcome, byte[] reply) {
        long ownMs = 1000L * ctx.services().settings().get(Directives.RECEIPT_TTL);
        log.put(ReceiptRules.receipt(id, outcome, reply, ctx.unixMs(), ownMs));
    }

    /// The wait of a request with an id has timed out. Its receipt keeps a copy that is still on its way from popping for nobody.
    ///
    /// @param scratch has no replies, and has none afterwards
    /// @return why there is no room for the receipt, or null
    @Nullable RespError timedOut(
            RequestId id, Consumer<ReplyWriter> timedOut, ReplyWriter scratch) {
        RespError refusal = room.refusal(id, false);
        if (refusal == null) {
            long mark = scratch.mark();
            long versionedBefore = scratch.versionedParts();
            timedOut.accept(scratch);
            ran(id, scratch, mark, versionedBefore);
            scratch.rewind(mark);
        }
        return refusal;
    }
}
