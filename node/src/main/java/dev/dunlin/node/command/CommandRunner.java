// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import dev.dunlin.base.Invariant;
import dev.dunlin.base.receipt.RequestId;
import dev.dunlin.node.acl.UserStats;
import dev.dunlin.node.command.access.CommandAudit;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.args.OncePrefix;
import dev.dunlin.node.command.link.ClientRoom;
import dev.dunlin.node.command.link.ClientWait;
import dev.dunlin.node.command.link.PortKind;
import dev.dunlin.node.command.link.UnfinishedWork;
import dev.dunlin.node.command.log.CommandQueue;
import dev.dunlin.node.command.log.Effects;
import dev.dunlin.node.command.log.LogUnit;
import dev.dunlin.node.command.log.ReceiptLog;
import dev.dunlin.node.command.log.WriteLog;
import dev.dunlin.node.command.observe.CommandTiming;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.session.Transaction;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.command.table.CommandTable;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.heap.HeapWatch;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.ReplyWriter.Waiting;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.node.tracking.Tracker;
import dev.dunlin.store.offheap.HashIndex;
import io.netty.buffer.ByteBuf;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Takes a command from its arrival through all checks to its handler, and then its effects to the log.
///
/// The order of the checks is Redis's, because it decides which of several errors a client sees: unknown, arity, authentication, cluster
/// redirects, memory, replica rules, loading; then either queueing (MULTI) or the call itself.
///
/// Thread: owned by the node's loop.
public final class CommandRunner {
    /// How many bytes of an unknown command the error reply quotes, as in Redis.
    private static final int QUOTED_BYTES_MAX = 128;

    /// A transaction or script checks the heap after so many commands.
    private static final int COMMANDS_UNCHECKED = 1024;

    private static final RespError TOO_MANY_MESSAGES =
            RespError.of(
                    "ERR the messages of this transaction or script exceed the memory for buffers; publish fewer at once, or raise the memory limit (DUNLIN_DIRECT, if set)");

    /// An earlier release logged this command after the libraries that it had changed. It is skipped in files and streams, because
    /// each node gets its stored configuration directly, and may have a newer one.
    private static final String LOGGED_BY_MISTAKE = "storedconfig";

    private final CommandTable table;
    private final CommandContext ctx;
    private final Guards guards;
    private final WriteLog log;
    private final LogUnit unit;
    private final Removals removals;
    private final ReceiptLog receiptLog;
    private final OnceRequests once;
    private final InternalErrors internalErrors;
    private final long messageBytesMax;

    /// The queued command that EXEC runs.
    private final Args queuedArgs;

    private final CommandTiming timing;
    private boolean inTransaction;

    /// How many transactions and scripts have run.
    private long unitsRun;

    /// How many commands of clients are running: a second one while a script is busy.
    private int running;

    /// Commands of the running transaction or script that replicas get after it; see [Effects#message].
    private final CommandQueue messages = new CommandQueue();

    /// For commands that are logged from a [CommandQueue].
    private final Args loggedArgs;

    private final HeapWatch heap = new HeapWatch();
    private final UnitClock unitClock = new UnitClock();
    private final IndexCommands indexCommands = new IndexCommands();

    /// How many commands the running transaction or script has called.
    private int commandsInside;

    /// Whether the heap has filled up during the running transaction or script, so that its remaining commands fail.
    private boolean heapOverfull;

    /// Arguments of a script's commands that are needed until the unit has been logged.
    private final List<ByteBuf> keptArguments = new ArrayList<>();

    /// Whether the last command was such a message.
    private boolean ranMessage;

    /// Whether the last command must run again later, because its reply has lacked memory or its work is unfinished.
    private boolean runsAgain;

    private Hold hold = Hold.PAUSED;

    /// [CommandContext#changesOfCommands] when the running command began.
    private long changesAtCall;

    /// The error that the last command has ended with, or null.
    private @Nullable RespError failure;

    /// Position in `reply` up to which the client wants the replies of the running command. If the client wants
    /// no reply when the command ends, the rest is dropped. This matters for EXEC, because CLIENT REPLY can
    /// switch replies on and off between its commands.
    private long wantedReplies;

    private long invalidationsWritten;

    /// @param guards decide whether a command may run now
    public CommandRunner(CommandTable table, CommandContext ctx, Guards guards, WriteLog log) {
        this.table = table;
        this.ctx = ctx;
        this.guards = guards;
        this.log = log;
        this.messageBytesMax = ctx.services().bufferShares().clientBytes();
        HashIndex index = ctx.keyspace().index();
        boolean slotted = ctx.database().slots() > 1;
        this.queuedArgs = new Args(index, slotted);
        this.loggedArgs = new Args(index, slotted);
        this.unit = new LogUnit(log, new Args(index, slotted));
        this.timing =
                new CommandTiming(
                        ctx.services().settings(),
                        ctx.services().observation(),
                        System::nanoTime,
                        new Args(index, slotted),
                        new Args(index, slotted));
        this.removals = new Removals(ctx, log);
        this.receiptLog = new ReceiptLog(ctx.keyspace().receipts(), this::logMark);
        this.once = new OnceRequests(ctx, guards, receiptLog);
        this.internalErrors = new InternalErrors(ctx);
        ctx.runner(this);
        ctx.listeners().blockedKeys().attach(new BlockedCalls(this, guards, once));
    }

    /// {@return what measures how long commands take}
    public CommandTiming timing() {
        return timing;
    }

    public CommandContext context() {
        return ctx;
    }

    /// {@return what deletes expired and evicted keys}
    public Removals removals() {
        return removals;
    }

    /// {@return what changes the receipts} Inside [#runTogether], the changes are a part of its unit.
    public ReceiptLog receiptLog() {
        return receiptLog;
    }

    /// Runs one command of `client`, or queues it, or refuses it.
    ///
    /// @param row the row of the command's name if the caller has looked it up already, else null
    /// @return false when the command must wait; it has not replied, and the caller must run it again later
    public boolean run(
            Client client, @Nullable Command row, Args args, long unixMs, ReplyWriter reply) {
        boolean silent = client.wantsNoReply();
        wantedReplies = reply.mark();
        boolean done;
        guards.holdState();
        try {
            done = check(client, row, args, unixMs, reply);
        } finally {
            guards.releaseState();
        }
        if ((silent && client.wantsNoReply()) || client.isDismissed()) {
            reply.rewind(wantedReplies);
        }
        return done;
    }

    /// Keeps what the running command has written so far, even if its client wants no replies. For messages, which are not
    /// replies.
    public void keepWritten(ReplyWriter reply) {
        wantedReplies = reply.mark();
    }

    /// {@return why [#run] has held the last command, unless that waits for memory}
    public Hold hold() {
        return hold;
    }

    /// {@return the error that the last command of [#run] has ended with, or null}
    public @Nullable RespError failure() {
        return failure;
    }

    private boolean check(
            Client client, @Nullable Command row, Args args, long unixMs, ReplyWriter reply) {
        ctx.enter(client, unixMs);
        Command command = find(client, row, args);
        client.commandStarted(command, ctx.steadyMs());
        RespError refusal = null;
        if (command == null
                && (args.is(0, "post") || args.is(0, "host:"))
                && !client.fromPrimary()) {
            // A web page can make a browser send HTTP to this port, with commands in the body.
            client.closeAfterReplies();
        }
        if (command == null) {
            if (client.fromPrimary() && indexCommands.skips(args)) {
                failure = null;
                return true;
            }
            timing.pause(unixMs);
            refusal = unknownCommand(args);
        } else if (command.isContainer() && args.count() > 1) {
            if (client.fromPrimary() && command.name().equals(LOGGED_BY_MISTAKE)) {
                failure = null;
                return true;
            }
            Command subcommand = command.resolve(args);
            if (subcommand == null) {
                refusal =
                        RespError.unknownSubcommand(
                                quoted(args, 1, QUOTED_BYTES_MAX),
                                command.name().toUpperCase(java.util.Locale.ROOT));
            } else {
                command = subcommand;
                client.commandStarted(command, ctx.steadyMs());
            }
        }
        if (refusal == null && command != null) {
            if (!command.acceptsArity(args.count())) {
                refusal = command.wrongArity();
            } else {
                Command judged = forGuards(client, command, args);
                refusal = guards.admit(ctx, client, judged, args, !willBeQueued(client, command));
                if (Guards.holds(refusal)) {
                    hold = refusal == Guards.WAIT ? Hold.PAUSED : Hold.THROTTLED;
                    return false;
                }
                if (args.prefixWords() > 0) {
                    refusal = once.admit(client, command, args, refusal);
                }
                // The checks may have evicted a key that this client has cached.
                writeInvalidations(client, reply);
            }
        }
        Transaction transaction = client.transaction();
        if (refusal == null && command != null && transaction.isOpen()) {
            refusal = command.has(Flag.NO_MULTI) ? RespError.NOT_IN_MULTI : null;
        }
        if (refusal != null) {
            refuse(client, command, refusal, reply);
            return true;
        }
        Command ready = java.util.Objects.requireNonNull(command);
        if (willBeQueued(client, ready)) {
            return queue(client, ready, args, reply);
        }
        callAlone(client, ready, args, reply, false);
        if (runsAgain) {
            runsAgain = false;
            return false;
        }
        if (client.crossesSlots()) {
            ctx.services().stats().crossSlotCommands++;
        }
        if (log.isActive()) {
            // After reads as well: a client that has read a write of another
            // client, and then sends WAIT, waits for that write.
            client.logOffset(log.offset());
        }
        Tracker tracker = client.tracker();
        if (tracker != null && !transaction.isOpen() && !ready.name().startsWith("client")) {
            tracker.commandEnded();
        }
        writeInvalidations(client, reply);
        if (client.asking() && !ready.name().equals("asking") && !transaction.isOpen()) {
            client.asking(false);
        }
        if (ctx.listeners().blockedKeys().hasReady() && !inTransaction) {
            // A key may have expired during a long transaction or script.
            long nowMs = Math.max(unixMs, ctx.services().exactTime().toEpochMilli());
            ctx.listeners().blockedKeys().serve(nowMs);
        }
        return true;
    }

    /// {@return false when the command must wait for memory}
    private boolean queue(Client client, Command command, Args args, ReplyWriter reply) {
        timing.pause(ctx.unixMs());
        Transaction transaction = client.transaction();
        try {
            if (!mayGrow(client, transaction.commandBytes(args))) {
                return false;
            }
        } catch (CommandException e) {
            transaction.dropQueue();
            refuse(client, command, e.error(), reply);
            return true;
        }
        transaction.add(command, args);
        ctx.access().queued(transaction, command, args);
        if (transaction.queuedBytes()
                > ctx.services().settings().get(Directives.QUERY_BUFFER_BYTES_MAX)) {
            // Queued commands are input that was not processed yet, and the same limit applies.
            TransactionCommands.discard(ctx, client);
            client.closeAfterReplies();
            return true;
        }
        reply.queued();
        return true;
    }

    /// @throws CommandException if the client's transaction can never take so much more
    private boolean mayGrow(Client client, int commandBytes) {
        if (commandBytes == 0) {
            return true;
        }
        ClientRoom room = client.link().room();
        long bytes = client.transaction().usedBytes() + commandBytes;
        if (bytes > ReplyWriter.SHORT_BYTES_MAX) {
            long bytesMax = room.workBytesMax() / Transaction.copies(log.isActive());
            if (bytes > bytesMax) {
                throw new CommandException(RespError.transactionTooLong(bytesMax));
            }
        }
        int moreBytes = client.transaction().growthBytes(commandBytes);
        return moreBytes == 0 || room.mayQueue(moreBytes);
    }

    private @Nullable Command find(Client client, @Nullable Command row, Args args) {
        if (client.port() == PortKind.SENTINEL) {
            return ctx.services().sentinelCommands().find(args.address(0), args.bytes(0));
        }
        Command found = row;
        if (found == null) {
            found =
                    client.fromPrimary()
                            ? table.findLogged(args)
                            : table.find(args.address(0), args.bytes(0));
        }
        return found != null && found.isContainer() && ClientPerspective.lacks(ctx, found)
                ? null
                : found;
    }

    private void writeInvalidations(Client client, ReplyWriter reply) {
        Tracker tracker = client.tracker();
        if (tracker != null && !client.isScript() && tracker.writeWaiting(reply)) {
            keepWritten(reply);
            invalidationsWritten++;
        }
    }

    /// {@return a number that rises when invalidations of a client-side cache are written among a client's replies}
    public long invalidationsWritten() {
        return invalidationsWritten;
    }

    /// A script with flags passes the same checks as a command with those flags, before it starts.
    private Command forGuards(Client client, Command command, Args args) {
        if (command.isExec()) {
            client.transaction().readScriptFlags(ctx.spareArgs());
        }
        return command.forGuards(args);
    }

    /// Checks the running command again, with the flags of a function that was not loaded when the command arrived. EXEC is past its
    /// checks by then, so in a transaction only the commands of the function are checked.
    ///
    /// @throws CommandException when it may not run
    public void checkAgain(Set<Flag> declared, Args args) {
        Client client = ctx.client();
        Command command = client.lastCommand();
        if (command != null && !inTransaction) {
            RespError refusal = guards.refusal(ctx, client, command.withFlags(declared), args);
            if (refusal != null) {
                throw new CommandException(refusal);
            }
        }
    }

    /// Calls a command that is not part of another one, and deals with a reply for which there is no room.
    private void callAlone(
            Client client, Command command, Args args, ReplyWriter reply, boolean again) {
        long mark = reply.mark();
        boolean dropped;
        changesAtCall = ctx.changesOfCommands();
        reply.mayWait(
                command.has(Flag.READONLY)
                        ? Waiting.ALWAYS
                        : command.has(Flag.WRITE) ? Waiting.WHILE_UNCHANGED : Waiting.NEVER);
        reply.beginDroppable();
        running++;
        try {
            RequestId id = client.requestId();
            if (id == null) {
                invoke(client, command, args, reply, again || client.unfinished() != null);
            } else {
                invokeOnce(id, client, command, args, reply, again);
            }
        } finally {
            reply.mayWait(Waiting.NEVER);
            dropped = reply.endDroppable(mark);
            running--;
        }
        if (dropped) {
            wantedReplies = mark;
            ctx.services().stats().countError(RespError.REPLY_DROPPED);
            reply.error(RespError.REPLY_DROPPED);
        }
    }

    /// Answers a request that has an id from its receipt, or runs it and logs its effects and its receipt as one unit.
    private void invokeOnce(
            RequestId id,
            Client client,
            Command command,
            Args args,
            ReplyWriter reply,
            boolean again) {
        Consumer<ReplyWriter> answer = once.answer(client, id, OncePrefix.isFetch(args));
        if (answer != null) {
            failure = null;
            if (command.isExec()) {
                TransactionCommands.discard(ctx, client);
            }
            reply.mayWait(Waiting.NEVER);
            answer.accept(reply);
            return;
        }
        long mark = reply.mark();
        long versionedBefore = reply.versionedParts();
        long unitsBefore = unitsRun;
        unit.expectMore();
        try {
            invoke(client, command, args, reply, again || client.unfinished() != null);
            ClientWait wait = client.blocked();
            if (runsAgain || (wait != null && wait.runsAgain())) {
                return;
            }
            boolean succeeded = failure == null && (!command.isExec() || unitsRun != unitsBefore);
            if (succeeded || ctx.changesOfCommands() != changesAtCall) {
                once.ran(id, reply, mark, versionedBefore);
            }
        } finally {
            endUnit();
        }
    }

    /// {@return whether the running command has changed nothing so far, so that it can still wait and run again}
    public boolean hasChangedNothing() {
        return ctx.changesOfCommands() == changesAtCall && !ctx.effects().hasOwn();
    }

    /// Holds the running command, which has done a slice of long work and has neither replied nor changed a key. When held clients are
    /// tried again, it passes all checks again and finds `work` in [Client#unfinished]. Allowed only if [CommandContext#mayBlock].
    public void runAgain(UnfinishedWork work) {
        ctx.client().unfinished(work);
        hold = Hold.UNFINISHED;
        runsAgain = true;
    }

    /// {@return Unix time in microseconds, for TIME} It stands still in a transaction or script.
    public long timeMicros() {
        long exact = ChronoUnit.MICROS.between(Instant.EPOCH, ctx.services().exactTime());
        return inTransaction ? unitClock.micros(ctx.unixMs(), exact) : exact;
    }

    /// {@return how many bytes have been logged so far}
    public long logOffset() {
        return log.offset();
    }

    public boolean isRunning() {
        return running > 0;
    }

    private static boolean willBeQueued(Client client, Command command) {
        return client.transaction().isOpen() && !command.has(Flag.NOT_QUEUED);
    }

    /// Runs the command of a blocked client again, after it has passed the checks.
    ///
    /// @return false if there is no room for its reply; then it has changed nothing
    boolean callAgain(Client client, Command command, Args args, ReplyWriter reply) {
        callAlone(client, command, args, reply, true);
        if (runsAgain) {
            runsAgain = false;
            return false;
        }
        if (log.isActive()) {
            client.logOffset(log.offset());
        }
        return true;
    }

    /// See `KeyWaiters.check`.
    public void checkBlocked(long unixMs) {
        ctx.listeners().blockedKeys().check(unixMs);
    }

    /// Runs a command that has passed all checks and logs what it changed.
    ///
    /// @param again whether this is another try of a command that was waiting
    private void invoke(
            Client client, Command command, Args args, ReplyWriter reply, boolean again) {
        if (!again) {
            command.countCall();
            ctx.services().stats().commandsProcessed++;
        }
        ctx.keyspace().keepUpWithGarbage();
        Effects effects = ctx.effects();
        boolean listening = log.isActive();
        effects.listening(listening);
        long dirtyBefore = ctx.dirty();
        long changesBefore = ctx.keyspace().changes();
        long mark = reply.mark();
        boolean alone = inTransaction;
        long startNs = timing.starting(client, command, alone, ctx.unixMs());
        ctx.starting(command);
        // The command may change or delete the client's user.
        String auditedUser = command.isAudited() && !again ? CommandAudit.userOf(client) : null;
        long errorsBefore = reply.errors();
        try {
            if (args.isLong() || heapOverfull || ctx.replicaKeys().isFull()) {
                requireRoom(client, command, args, listening);
                if (command.has(Flag.REPLIES_PER_ARG)) {
                    reply.requireRoom((long) ReplyWriter.ELEMENT_BYTES * args.count());
                }
            }
            try {
                Rows.handlerOf(command).run(ctx, args, reply);
            } catch (CommandException e) {
                if (e.error() != HeapRoom.FULL
                        || !client.fromPrimary()
                        || ctx.dirty() != dirtyBefore) {
                    throw e;
                }
                reply.rewind(mark);
                HeapRoom.withReserve(() -> Rows.handlerOf(command).run(ctx, args, reply));
            }
            failure = null;
            if (reply.errors() != errorsBefore && !command.isExec()) {
                // Such as a script that returns an error.
                command.countFailed();
            }
        } catch (CommandException e) {
            if (e.error() == HeapRoom.FULL
                    && command.has(Flag.WRITE)
                    && ctx.dirty() != dirtyBefore) {
                throw Invariant.broken("a write has stopped halfway", e);
            }
            fail(client, command, e, reply, mark);
        } catch (ReplyWriter.NoRoom e) {
            // The deletion of expired keys that the command has found is still logged below.
            reply.rewind(mark);
            runsAgain = true;
        } catch (ReplyWriter.Dropped e) {
            // A read has stopped early. The caller of the whole transaction reports the lost reply.
            failure = RespError.REPLY_DROPPED;
        } catch (RuntimeException | Error e) {
            internalErrors.requireUnchanged(client, command, e, dirtyBefore, changesBefore);
            if (inTransaction || !InternalErrors.canAnswer(client, e)) {
                throw e;
            }
            runsAgain = false;
            fail(
                    client,
                    command,
                    new CommandException(internalErrors.report(client, command, e)),
                    reply,
                    mark);
        }
        try {
            ctx.listeners().ended(command, args);
        } catch (RuntimeException | Error e) {
            internalErrors.requireUnchanged(client, command, e, dirtyBefore, changesBefore);
            throw e;
        }
        try {
            if (!runsAgain && client.blocked() == null) {
                client.countCommand();
            }
            if (auditedUser != null) {
                ctx.audit().ran(client, auditedUser, command, args, reply.errors() != errorsBefore);
            }
            if (client.tracker() != null) {
                ctx.listeners().track(command, args);
            }
            if (!again && !ctx.monitors().isEmpty()) {
                ctx.monitors().show(client, command, args, ctx.unixMs());
            }
        } finally {
            // The data has changed, even if an observer fails.
            ranMessage = listening && effects.isMessage();
            if (listening) {
                log(client, command, args, ctx.dirty() != dirtyBefore);
            }
            if (ranMessage && !inTransaction) {
                log.appendMessage(args);
            }
            effects.clear();
        }
        // Only now, so that AUTH counts for the user that it has logged in.
        UserStats user = ctx.access().statsOf(client);
        if (!again) {
            user.countCommand();
        }
        // Last, or the next command would be charged for logging this one.
        timing.ended(
                client, user, command, args, alone, !runsAgain, startNs, reply, mark, ctx.unixMs());
    }

    /// Replaces what a command has written since `mark` with its error.
    private void fail(
            Client client, Command command, CommandException e, ReplyWriter reply, long mark) {
        if (command.name().equals("watch") && !client.transaction().isOpen()) {
            // A pipelined EXEC must not run as if the keys were watched.
            client.transaction().markWatchedKeyChanged();
        }
        failure = e.error();
        command.countFailed();
        if (!e.isCounted()) {
            ctx.services().stats().countError(e.error());
        }
        // An error is short, and nothing here could make it wait for room.
        reply.mayWait(Waiting.NEVER);
        reply.mayStop(false);
        reply.rewind(mark);
        reply.error(e.error());
    }

    /// Checks the heap for a client's command that will run as if the primary had sent it, and so would not be checked.
    public void requireHeapFor(Command command, Args args) {
        if (args.isLong()) {
            requireRoom(ctx.client(), command, args, log.isActive());
        }
    }

    /// Refuses a command before it changes anything, unless the primary has sent it.
    private void requireRoom(Client client, Command command, Args args, boolean logged) {
        if (!client.fromPrimary()) {
            boolean remembersKeys = command.has(Flag.WRITE) && ctx.services().isWritableReplica();
            CommandException.check(
                    !heapOverfull && !(remembersKeys && ctx.replicaKeys().isFull()), HeapRoom.FULL);
            ArgumentRoom.require(command, args, logged, remembersKeys);
            if (ctx.listeners().copiesSubkeys()) {
                ArgumentRoom.requireForSubkeys(command, args);
            }
        }
    }

    /// Refuses a message for replicas when too many wait for the end of the running transaction or script.
    public void requireRoomForMessage() {
        CommandException.check(
                messages.memoryBytes() < messageBytesMax || ctx.client().fromPrimary(),
                TOO_MANY_MESSAGES);
    }

    private void refuse(
            Client client, @Nullable Command command, RespError refusal, ReplyWriter reply) {
        timing.pause(ctx.unixMs());
        RespError answer = refusal;
        if (client.transaction().isOpen()) {
            client.transaction().markBroken();
        }
        if (command != null) {
            command.countRejected();
            if (refusal == RespError.NO_AUTH) {
                ctx.audit().unauthenticated(client, command);
            }
            if (command.isExec()) {
                TransactionCommands.discard(ctx, client);
                answer = isRedirect(refusal) ? refusal : RespError.execAborted(refusal);
            }
        }
        failure = answer;
        reply.error(answer);
        ctx.services().stats().countError(answer);
    }

    private static boolean isRedirect(RespError error) {
        return switch (error.prefix()) {
            case "REDIRECT", "MOVED", "ASK", "CROSSSLOT", "TRYAGAIN", "CLUSTERDOWN" -> true;
            default -> false;
        };
    }

    /// Runs the commands that a client has queued, replies with all results, and logs all effects as one unit.
    void runQueued(Client client, ReplyWriter reply) {
        Transaction transaction = client.transaction();
        transaction.running(true);
        // The checks of EXEC are not a part of the first command.
        timing.pause(ctx.unixMs());
        try {
            runTogether(() -> {
                if (!client.wantsNoReply()) {
                    reply.array(transaction.size());
                }
                for (var cursor = transaction.cursor(); cursor.next(queuedArgs); ) {
                    Command queued = transaction.commandAt(cursor);
                    long mark = reply.mark();
                    boolean silent = client.wantsNoReply();
                    RespError refusal = ctx.access().refusalInExec(client, queued, queuedArgs);
                    if (refusal == null) {
                        callInside(client, queued, queuedArgs, reply);
                    } else {
                        reply.error(refusal);
                        ctx.services().stats().countError(refusal);
                    }
                    if (silent && client.wantsNoReply()) {
                        reply.rewind(mark);
                    } else {
                        wantedReplies = reply.mark();
                    }
                }
            });
        } finally {
            transaction.running(false);
            transaction.close();
        }
    }

    /// Runs `work`, whose commands take effect together. They are logged as one unit, or as part of the transaction that is already running.
    public void runTogether(Runnable work) {
        boolean inOther = inTransaction;
        inTransaction = true;
        try {
            work.run();
        } finally {
            inTransaction = inOther;
            if (!inOther) {
                unitsRun++;
                commandsInside = 0;
                unitClock.unitEnded();
                heapOverfull = false;
                if (!unit.expectsMore()) {
                    endUnit();
                }
            }
        }
    }

    private void endUnit() {
        unit.end();
        for (var cursor = messages.cursor(); cursor.next(loggedArgs); ) {
            log.appendMessage(loggedArgs);
        }
        messages.clear();
        releaseArguments();
    }

    /// Runs one command of [#runTogether]. Its arguments must stay in memory as long as [#needsArguments] says so.
    public void callInside(Client client, Command command, Args args, ReplyWriter reply) {
        ctx.keyspace().limitGarbage();
        if (++commandsInside % COMMANDS_UNCHECKED == 0 && !heapOverfull) {
            heapOverfull = heap.isOverfull();
        }
        reply.mayStop(command.has(Flag.READONLY) && !client.runsScripts(command));
        try {
            invoke(client, command, args, reply, false);
        } finally {
            reply.mayStop(false);
        }
        if (ranMessage) {
            messages.add(0, args);
        }
    }

    /// {@return whether the arguments of the last command are still needed} Then the caller leaves them to [#keepArguments].
    public boolean needsArguments() {
        return unit.needsArguments();
    }

    /// Takes memory with arguments, and releases it when they have been logged.
    public void keepArguments(ByteBuf memory) {
        keptArguments.add(memory);
    }

    private void releaseArguments() {
        if (!keptArguments.isEmpty()) {
            keptArguments.forEach(ByteBuf::release);
            keptArguments.clear();
        }
    }

    /// {@return whether the log may be read up to its end: no unit is half written}
    public boolean logIsComplete() {
        return !unit.isOpen();
    }

    /// {@return why the client of the running command could not send this one now, or null}
    public @Nullable RespError refusalOf(Command command, Args args) {
        return guards.refusal(ctx, ctx.client(), command, args);
    }

    /// {@return why a script may not run a command, or null when it may}
    ///
    /// @param hasWritten whether the script has already changed something, so that it should not be stopped in the middle
    public @Nullable RespError refusalInScript(
            Client client, Command command, Args args, boolean hasWritten) {
        return guards.refusalInScript(ctx, client, command, args, hasWritten);
    }

    /// Runs a command of another client in the middle of a script.
    public boolean runBeside(Client client, Args args, long unixMs, ReplyWriter reply) {
        Client scripts = ctx.client();
        long scriptsUnixMs = ctx.unixMs();
        long scriptsReplies = wantedReplies;
        boolean overfull = heapOverfull;
        // SCRIPT KILL and SHUTDOWN must still work.
        heapOverfull = false;
        timing.pause(unixMs);
        if (args.is(0, OncePrefix.NAME)) {
            var _ = OncePrefix.skip(args);
        }
        try {
            return run(client, null, args, unixMs, reply);
        } finally {
            ctx.enter(scripts, scriptsUnixMs);
            wantedReplies = scriptsReplies;
            heapOverfull = overfull;
        }
    }

    /// Logs a mark: as a part of the running transaction, script or request with an id, or else alone.
    public void logMark(byte[][] mark) {
        if (log.isActive()) {
            unit.add(ctx.client().database(), mark);
            if (!inTransaction && !unit.expectsMore()) {
                unit.end();
            }
        }
    }

    /// Logs changes that the node has made by itself as one unit, and counts them. Not allowed in a transaction or script.
    public void logOwnChanges(List<byte[][]> commands) {
        Invariant.check(!inTransaction, "the node has changed data during a transaction");
        ctx.countChanges(commands.size());
        if (log.isActive()) {
            commands.forEach(command -> unit.add(0, command));
            unit.end();
        }
    }

    private void log(Client client, Command command, Args args, boolean changed) {
        Effects effects = ctx.effects();
        boolean data = command.isLogged();
        Invariant.check(data || !effects.isRewritten(), "not a data command", command.name());
        boolean itself = changed && data && !effects.isReplaced();
        int database = client.database();
        try {
            if (!effects.isEmpty()) {
                // SCAN and similar reads only delete expired keys, which may be in different slots.
                boolean unrelated = !data && !command.hasKeys() && !inTransaction;
                effects.writeTo(unit, log, unrelated, database, loggedArgs);
            }
            if (itself) {
                unit.add(database, effects.takeForm(args, loggedArgs));
            }
            if (!inTransaction && !unit.expectsMore()) {
                unit.end();
                releaseArguments();
            }
        } catch (RuntimeException | Error e) {
            throw Invariant.broken("data has changed and could not be logged", e);
        }
    }

    private static RespError unknownCommand(Args args) {
        var text = new StringBuilder();
        for (int i = 1; i < args.count() && text.length() < QUOTED_BYTES_MAX; i++) {
            String word = quoted(args, i, QUOTED_BYTES_MAX - text.length());
            text.append('\'').append(word).append("' ");
        }
        return RespError.ofBytes(
                "ERR unknown command '"
                        + quoted(args, 0, QUOTED_BYTES_MAX)
                        + "', with args beginning with: "
                        + text);
    }

    private static String quoted(Args args, int argument, int bytesMax) {
        return RespError.quoted(
                HeapRoom.copy(args.address(argument), Math.min(args.bytes(argument), bytesMax)),
                bytesMax);
    }

    /// See [Guards#writeRefusal].
    public @Nullable RespError writeRefusal() {
        return guards.writeRefusal();
    }

    /// See [Guards#clientPauseLeftMs].
    public long clientPauseLeftMs() {
        return guards.clientPauseLeftMs(ctx.steadyMs());
    }
}
