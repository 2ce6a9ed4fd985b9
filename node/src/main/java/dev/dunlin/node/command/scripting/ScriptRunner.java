// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.scripting;

import dev.dunlin.base.Invariant;
import dev.dunlin.lua.LuaAbort;
import dev.dunlin.lua.LuaError;
import dev.dunlin.lua.LuaFunction;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.LuaString;
import dev.dunlin.lua.LuaTable;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.services.Shutdown;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs scripts and functions, one at a time, and supervises the one that is running.
///
/// After `busy-reply-threshold`, the other clients are served in between: they get a BUSY error,
/// and one of them may kill the script. All user code runs in [#watch], so a shutdown can always
/// stop it.
///
/// Thread: owned by the node's loop.
final class ScriptRunner {
    private static final Logger LOG = LoggerFactory.getLogger(ScriptRunner.class);
    private static final RespError NOT_BUSY =
            RespError.of("NOTBUSY No scripts in execution right now.");
    private static final RespError UNKILLABLE =
            RespError.of(
                    "UNKILLABLE Sorry the script already executed write commands against the"
                            + " dataset. You can either wait the script termination or kill the server"
                            + " in a hard way using the SHUTDOWN NOSAVE command.");

    private static final RespError LOAD_TIMEOUT =
            RespError.of("ERR Error registering functions: ERR FUNCTION LOAD timeout");

    /// How often other clients are served while a script takes too long.
    private static final long SERVICE_NS = TimeUnit.MILLISECONDS.toNanos(5);

    /// How long the top level of a library may run for a client, as in Redis.
    private static final int LOAD_MS = 500;

    private final CommandContext ctx;
    private final Client client = Client.ofScript();
    private final ScriptCalls calls;
    private @Nullable ScriptRun running;
    private long thresholdNs;
    private long servedNs;

    /// Whether EXEC runs the script. Stopping it would then leave a gap in the transaction.
    private boolean inTransaction;

    /// Run at each check while a library is loaded; it may end the load.
    private @Nullable Runnable loadDeadline;

    ScriptRunner(CommandContext ctx) {
        this.ctx = ctx;
        this.calls = new ScriptCalls(ctx, client, () -> running != null && running.isStoredLibrary);
    }

    @Nullable ScriptRun running() {
        return running;
    }

    /// {@return an environment for scripts or functions, with all libraries}
    LuaState createState() {
        var state = new LuaState(this::check);
        RedisLibrary.open(state, calls, ctx.services().settings().get(Directives.REDIS_VERSION));
        return state;
    }

    /// Runs a script or function and replies with its result.
    ///
    /// @param arguments what the function gets; a script finds them in its global variables
    /// @throws CommandException when it fails
    void run(
            LuaState state,
            ScriptRun run,
            LuaFunction code,
            Object[] arguments,
            ReplyWriter reply) {
        Client caller = ctx.client();
        requireAllowed(run);
        client.runsScriptOf(caller);
        client.database(caller.database());
        client.logOffset(caller.logOffset());
        client.readOnly(caller.readOnly());
        client.asking(caller.asking());
        client.importSource(caller.importSource());
        client.tracker(caller.tracker());
        client.fromPrimary(caller.fromPrimary());
        client.resp3(false);
        long unixMs = ctx.unixMs();
        try {
            watch(
                    state,
                    run,
                    () -> {
                        ctx.runner()
                                .runTogether(() -> {
                                    ctx.enter(client, unixMs);
                                    calls.begin(run, state);
                                    Object result = LuaFunction.first(code.callAll(arguments));
                                    new LuaReplies(
                                                    reply,
                                                    client.resp3(),
                                                    ctx.services().stats(),
                                                    state)
                                            .write(result);
                                });
                        return run;
                    });
        } catch (LuaError e) {
            boolean counted =
                    e.value() instanceof LuaTable table
                            && Boolean.TRUE.equals(table.get(RedisLibrary.COUNTED));
            throw new CommandException(reply(run, e), counted);
        } finally {
            calls.end();
            ctx.enter(caller, unixMs);
            // The commands that have run were logged, so the script itself is not.
            ctx.effects().none();
        }
    }

    /// Runs or compiles user code. Other clients and a shutdown can stop it.
    ///
    /// @throws CommandException when it was stopped
    /// @throws LuaError when it fails
    <T> T watch(LuaState state, ScriptRun run, Supplier<T> work) {
        Invariant.check(running == null, "one script runs at a time");
        long thresholdMs = ctx.services().settings().get(Directives.BUSY_REPLY_THRESHOLD);
        thresholdNs =
                thresholdMs <= 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(thresholdMs);
        running = run;
        inTransaction = ctx.inTransaction();
        try {
            // A script that has not begun is easier to stop than one that has written.
            stopForShutdown(run);
            return work.get();
        } catch (LuaAbort e) {
            throw new CommandException(
                    RespError.ofBytes(
                            "ERR "
                                    + e.getMessage()
                                    + " script: "
                                    + run.name
                                    + ", on @user_script."));
        } catch (StackOverflowError _) {
            throw new CommandException(RespError.of("ERR stack overflow script: " + run.name));
        } finally {
            running = null;
            state.endScript();
            ctx.services().scriptEnded();
            if (ctx.busyScript().isRunning()) {
                ctx.busyScript().ended();
                ctx.services().othersServed();
                LOG.warn(
                        "slow script finished name={} ms={}",
                        run.name,
                        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - run.startedNs));
            }
        }
    }

    /// Runs the top level of a library within [#watch], for at most [#LOAD_MS].
    ///
    /// @throws CommandException when it takes longer
    void runWithLoadDeadline(LuaState state, LuaFunction code) {
        // Counted in timed checks, so that a pause of the process does not use up the time.
        long lastCheck = state.timedChecks() + LOAD_MS / LuaState.CHECK_MS;
        loadDeadline = () -> CommandException.check(state.timedChecks() <= lastCheck, LOAD_TIMEOUT);
        try {
            code.call0();
        } finally {
            loadDeadline = null;
        }
    }

    private void requireAllowed(ScriptRun run) {
        if (!run.flags.declared()) {
            return;
        }
        if (run.flags.has("no-cluster") && !ctx.claimAllSlots()) {
            throw new CommandException(
                    RespError.of("ERR Can not run script on cluster, 'no-cluster' flag is set."));
        }
        if (run.readOnlyCommand && !run.flags.has("no-writes")) {
            throw new CommandException(
                    RespError.of(
                            "ERR Can not execute a script with write flag using *_ro command."));
        }
    }

    private static RespError reply(ScriptRun run, LuaError e) {
        String message =
                e.value() instanceof LuaTable table
                        ? table.get(RedisLibrary.ERR) instanceof LuaString text
                                ? RedisLibrary.errorText(text)
                                : "ERR unknown error"
                        : "ERR " + RedisLibrary.errorText(e.value());
        String place =
                e.place().line() < 0
                        ? ""
                        : ", on @" + e.place().source() + ":" + e.place().line() + ".";
        return RespError.ofBytes(
                place.isEmpty() ? message : message + " script: " + run.name + place);
    }

    /// Called periodically by the running script.
    private void check() {
        ScriptRun run = running;
        if (run == null) {
            // Arguments are being copied, or a state is being set up.
            return;
        }
        long nowNs = System.nanoTime();
        boolean overLimit =
                ctx.services()
                        .scriptRuns(
                                TimeUnit.NANOSECONDS.toMillis(nowNs - run.startedNs),
                                run.hasWritten);
        if (loadDeadline != null) {
            loadDeadline.run();
        }
        // A library from a file or a primary must be loaded, however long that takes.
        if (overLimit && !run.hasWritten && !run.isStoredLibrary) {
            LOG.warn("script stopped by cluster-script-timeout name={}", run.name);
            throw new LuaAbort("Script stopped because it ran longer than cluster-script-timeout.");
        }
        if (overLimit || nowNs - run.startedNs >= thresholdNs) {
            serveOthers(run, nowNs);
        }
        if (run.killed) {
            LOG.warn("script killed name={}", run.name);
            throw new LuaAbort(
                    run.isFunction
                            ? "Script killed by user with FUNCTION KILL."
                            : "Script killed by user with SCRIPT KILL.");
        }
        stopForShutdown(run);
    }

    private void serveOthers(ScriptRun run, long nowNs) {
        if (!ctx.busyScript().isRunning()) {
            LOG.warn("slow script detected name={}", run.name);
            servedNs = nowNs - SERVICE_NS;
        }
        ctx.busyScript()
                .running(
                        run.isFunction ? RespError.BUSY_FUNCTION : RespError.BUSY_SCRIPT,
                        run.hasWritten);
        if (nowNs - servedNs >= SERVICE_NS) {
            ctx.services().serveOthers();
            servedNs = System.nanoTime();
        }
    }

    private void stopForShutdown(ScriptRun run) {
        Shutdown shutdown = ctx.services().shutdown();
        if (shutdown.stopsScript(run.hasWritten || inTransaction)) {
            LOG.warn(
                    "script stopped for shutdown name={} has_written={}", run.name, run.hasWritten);
            if (run.hasWritten) {
                shutdown.endWithoutSaving();
            }
            throw new LuaAbort("the node shuts down");
        }
    }

    /// SCRIPT KILL and FUNCTION KILL.
    ///
    /// @throws CommandException when nothing is running that this command may end
    void kill(boolean function) {
        ScriptRun run = running;
        if (run == null) {
            throw new CommandException(NOT_BUSY);
        }
        if (run.hasWritten) {
            throw new CommandException(UNKILLABLE);
        }
        if (run.isFunction != function) {
            throw new CommandException(
                    run.isFunction ? RespError.BUSY_FUNCTION : RespError.BUSY_SCRIPT);
        }
        run.killed = true;
    }
}
