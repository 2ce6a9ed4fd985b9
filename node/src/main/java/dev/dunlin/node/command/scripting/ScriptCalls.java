// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.scripting;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.number.ScoreText;
import dev.dunlin.lua.LuaError;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.LuaString;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.CommandRunner;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.loop.BufferMemory;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Runs commands for scripts: `redis.call` and `redis.pcall`.
///
/// Thread: owned by the node's loop.
final class ScriptCalls {
    private static final int MEMORY_BYTES = 1024;
    private static final int ARGUMENTS = 16;

    private static final RespError NO_ARGUMENTS =
            RespError.of("ERR Please specify at least one argument for this redis lib call");
    private static final RespError WRONG_ARGUMENTS =
            RespError.of("ERR Lua redis lib command arguments must be strings or integers");
    private static final RespError UNKNOWN =
            RespError.of("ERR Unknown Redis command called from script");
    private static final RespError WRONG_ARITY =
            RespError.of("ERR Wrong number of args calling Redis command from script");
    static final RespError NOT_ALLOWED =
            RespError.of("ERR This Redis command is not allowed from script");
    private static final RespError NO_WRITES =
            RespError.of("ERR Write commands are not allowed from read-only scripts.");

    private static final RespError WROTE_TOO_MUCH =
            RespError.of(
                    "ERR the script has written more than can be buffered for replicas and the append-only file; write less in one script, or raise the memory limit (DUNLIN_DIRECT, if set)");

    private static final RespError REPLY_TOO_LONG =
            RespError.of(
                    "ERR the reply of this write does not fit into a script's memory, so it has not run; take less at once, or raise the memory limit");

    /// The address and the length of an argument, in arrays that double.
    private static final int ARGUMENT_BYTES = 24;

    /// The limit of what a script keeps outside the heap: the arguments of a command, its reply, and the writes that wait in the log.
    private final long bufferBytesMax;

    /// A reply that is much larger than the heap could not become a value anyway.
    private final long replyBytesMax;

    private final ReplyWriter.Room room =
            new ReplyWriter.Room() {
                // A script cannot wait. But a pop whose reply it could not take is refused before
                // it removes anything.
                @Override
                public void require(long takenBytes, long moreBytes, long ownBytes) {
                    if (!keeps(takenBytes, moreBytes, ownBytes) || !HeapBudget.hasRoom(ownBytes)) {
                        throw new CommandException(REPLY_TOO_LONG);
                    }
                }

                @Override
                public boolean keeps(long takenBytes, long moreBytes, long ownBytes) {
                    return takenBytes + moreBytes < replyBytesMax;
                }
            };

    private long firstLogOffset;
    private long changesAtCall;
    private final CommandContext ctx;
    private final Client client;
    private final BooleanSupplier loadsStoredLibrary;
    private final Args args;
    private final ReplyWriter reply = new ReplyWriter(PooledByteBufAllocator.DEFAULT);
    private final CommandReplies replies = new CommandReplies();
    private long[] addresses = new long[ARGUMENTS];
    private int[] lengths = new int[ARGUMENTS];

    /// Holds the arguments of a command. It is empty between scripts, so a node that stops has nothing to release here.
    private ByteBuf memory = Unpooled.EMPTY_BUFFER;

    private @Nullable ScriptRun run;
    private @Nullable LuaState state;

    /// Whether the log needs the arguments of an earlier command, so that their memory has been
    /// handed over.
    private boolean argumentsKept;

    /// @param client sends the commands
    ScriptCalls(CommandContext ctx, Client client, BooleanSupplier loadsStoredLibrary) {
        this.loadsStoredLibrary = loadsStoredLibrary;
        this.ctx = ctx;
        this.bufferBytesMax = ctx.services().bufferShares().clientBytes();
        this.replyBytesMax =
                Math.min(Math.min(bufferBytesMax, Integer.MAX_VALUE), 2 * HeapBudget.maxBytes());
        this.client = client;
        this.args = new Args(ctx.keyspace().index(), ctx.services().clusterEnabled());
        reply.unchanged(() -> ctx.changesOfCommands() == changesAtCall && !ctx.effects().hasOwn());
    }

    /// Called before a script runs.
    void begin(ScriptRun newRun, LuaState newState) {
        run = newRun;
        firstLogOffset = logOffset();
        state = newState;
        argumentsKept = false;
        // One byte, so that the writer keeps its buffer from one command to the next.
        reply.begin(false, room);
        reply.raw(new byte[1]);
    }

    private long logOffset() {
        return ctx.runner().logOffset();
    }

    /// Called after a script has run.
    void end() {
        run = null;
        state = null;
        reply.finish(ByteBuf::release);
        if (addresses.length > ARGUMENTS) {
            addresses = new long[ARGUMENTS];
            lengths = new int[ARGUMENTS];
        }
        memory.release();
        memory = Unpooled.EMPTY_BUFFER;
    }

    /// {@return the memory that was used so far} If there is no new memory, the old one stays in use.
    private ByteBuf replaceMemory(int bytes) {
        ByteBuf old = memory;
        // The usual size is also needed after a write, when a failure would end the node.
        memory =
                bytes <= MEMORY_BYTES
                        ? BufferMemory.required(bytes)
                        : PooledByteBufAllocator.DEFAULT.directBuffer(bytes);
        return old;
    }

    /// {@return whether a script or function runs, and not the top level of a library}
    boolean hasCaller() {
        return run != null;
    }

    boolean loadsStoredLibrary() {
        return loadsStoredLibrary.getAsBoolean();
    }

    void replicateTo(ReplicationTargets targets) {
        Objects.requireNonNull(run).targets = targets;
    }

    Client client() {
        return client;
    }

    /// {@return the command's reply as a value, or a [RespError] when it has failed}
    @Nullable Object call(Object[] words) {
        ScriptRun script = Objects.requireNonNull(run);
        RespError problem = bind(words);
        Command command = problem == null ? ctx.services().commands().find(args) : null;
        if (problem == null) {
            problem = refusal(script, command);
        }
        if (problem != null) {
            if (command != null) {
                command.countRejected();
            }
            ctx.services().stats().countError(problem);
            return problem;
        }
        return call(Objects.requireNonNull(command));
    }

    private @Nullable RespError refusal(ScriptRun script, @Nullable Command command) {
        if (command == null) {
            return UNKNOWN;
        }
        if (!command.acceptsArity(args.count())) {
            return WRONG_ARITY;
        }
        if (command.has(Flag.NOSCRIPT)) {
            return NOT_ALLOWED;
        }
        RespError denied = ctx.access().refusal(client, command, args);
        if (denied != null) {
            return denied;
        }
        boolean writes = command.has(Flag.WRITE);
        if (script.mayOnlyRead() && (writes || command.has(Flag.MAY_REPLICATE))) {
            return NO_WRITES;
        }
        if (writes && logOffset() - firstLogOffset > bufferBytesMax && !client.fromPrimary()) {
            return WROTE_TOO_MUCH;
        }
        RespError refusal = ctx.runner().refusalInScript(client, command, args, script.hasWritten);
        if (refusal == RespError.OOM && script.flags.has("allow-oom")) {
            refusal = null;
        }
        if (refusal == null && !client.fromPrimary() && !mayUseSlots(script, command)) {
            refusal = RespError.CROSS_SLOT_IN_SCRIPT;
        }
        script.hasWritten |= writes && refusal == null;
        return refusal;
    }

    private boolean mayUseSlots(ScriptRun script, Command command) {
        if (!ctx.isUnsharded()) {
            return !script.flags.needsOneSlot() || script.staysInSlot(command, args);
        }
        if (!script.staysInSlot(command, args)) {
            client.crossedSlots();
        }
        return true;
    }

    private @Nullable Object call(Command command) {
        CommandRunner runner = ctx.runner();
        client.commandStarted(command, ctx.steadyMs());
        reply.resp3(client.resp3());
        if (!Objects.requireNonNull(run).targets.needsLog(ctx.services())) {
            ctx.effects().withhold();
        }
        long mark = reply.mark();
        boolean dropped;
        changesAtCall = ctx.changesOfCommands();
        reply.mayWait(
                command.has(Flag.WRITE) && !client.fromPrimary()
                        ? ReplyWriter.Waiting.WHILE_UNCHANGED
                        : ReplyWriter.Waiting.NEVER);
        reply.beginDroppable();
        try {
            runner.callInside(client, command, args, reply);
        } finally {
            dropped = reply.endDroppable(mark);
        }
        if (runner.needsArguments() && !argumentsKept) {
            runner.keepArguments(replaceMemory(MEMORY_BYTES));
            argumentsKept = true;
            addresses = new long[ARGUMENTS];
            lengths = new int[ARGUMENTS];
        }
        if (dropped) {
            throw LuaError.noMemory();
        }
        Object[] result = new Object[1];
        try {
            reply.readFrom(
                    mark,
                    (address, bytes) ->
                            result[0] =
                                    replies.read(address, bytes, Objects.requireNonNull(state)));
        } catch (OutOfMemoryError _) {
            // There was no buffer in which to join the parts of a long reply.
            throw LuaError.noMemory();
        } finally {
            reply.rewind(mark);
        }
        return result[0];
    }

    // Arguments

    private @Nullable RespError bind(Object[] words) {
        if (words.length == 0) {
            return NO_ARGUMENTS;
        }
        if (words.length > addresses.length) {
            Objects.requireNonNull(state).allocate((long) ARGUMENT_BYTES * words.length);
            addresses = new long[Integer.highestOneBit(words.length) * 2];
            lengths = new int[addresses.length];
        }
        long bytes = 0;
        for (Object word : words) {
            if (!(word instanceof LuaString) && !(word instanceof Double)) {
                return WRONG_ARGUMENTS;
            }
            bytes += word instanceof LuaString text ? text.length() : ScoreText.BYTES_MAX;
        }
        if (bytes > memory.capacity() || memory.capacity() == 0) {
            if (bytes > Integer.MAX_VALUE) {
                return WRONG_ARGUMENTS;
            }
            growMemory(Math.max(MEMORY_BYTES, (int) bytes));
        }
        long at = memory.memoryAddress();
        for (int i = 0; i < words.length; i++) {
            byte[] text =
                    words[i] instanceof LuaString s ? s.bytes() : ScoreText.of((Double) words[i]);
            addresses[i] = at;
            lengths[i] = text.length;
            Memory.copyIn(text, 0, at, text.length);
            at += text.length;
        }
        args.bind(addresses, lengths, 0, words.length);
        return null;
    }

    private void growMemory(int bytes) {
        if (bytes > bufferBytesMax) {
            throw LuaError.noMemory();
        }
        try {
            replaceMemory(bytes).release();
        } catch (OutOfMemoryError _) {
            throw LuaError.noMemory();
        }
    }

    /// {@return the command that these words call, or null} They stay bound for [#fitsArity] and [#isAllowed].
    @Nullable Command find(Object[] words) {
        return bind(words) == null ? ctx.services().commands().find(args) : null;
    }

    boolean fitsArity(Command command) {
        return command.acceptsArity(args.count());
    }

    /// {@return whether the script's user may run the command, for `redis.acl_check_cmd`}
    boolean isAllowed(Command command) {
        return ctx.access().allows(client, command, args);
    }
}
