// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.scripting;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.Rows.container;
import static dev.dunlin.node.command.args.Flag.ALLOW_BUSY;
import static dev.dunlin.node.command.args.Flag.AUDITED;
import static dev.dunlin.node.command.args.Flag.LOADING;
import static dev.dunlin.node.command.args.Flag.MAY_REPLICATE;
import static dev.dunlin.node.command.args.Flag.MOVABLEKEYS;
import static dev.dunlin.node.command.args.Flag.NOSCRIPT;
import static dev.dunlin.node.command.args.Flag.NO_MANDATORY_KEYS;
import static dev.dunlin.node.command.args.Flag.READONLY;
import static dev.dunlin.node.command.args.Flag.SKIP_MONITOR;
import static dev.dunlin.node.command.args.Flag.STALE;
import static dev.dunlin.node.command.args.Flag.STREAMS_ARGS;
import static dev.dunlin.node.command.scripting.Scripting.guarded;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.lua.LuaError;
import dev.dunlin.lua.LuaFunction;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.LuaString;
import dev.dunlin.lua.compile.Compiler;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.Handler;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.args.KeySpec;
import dev.dunlin.node.command.docs.HelpText;
import dev.dunlin.node.command.scripting.ScriptCache.Script;
import dev.dunlin.node.command.stats.KeyspaceStats;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// EVAL, EVALSHA and SCRIPT.
///
/// Thread: handlers run on the node's loop; a script that takes long lets other clients be served in between.
public final class ScriptCommands {
    static final RespError TOO_MANY_KEYS =
            RespError.of("ERR Number of keys can't be greater than number of args");
    static final RespError NEGATIVE_KEYS = RespError.of("ERR Number of keys can't be negative");

    /// How error messages call a script.
    private static final String SOURCE_NAME = "user_script";

    private static final int SHA1_CHARS = 40;
    private static final RespError NO_SCRIPT =
            RespError.of("NOSCRIPT No matching script. Please use EVAL.");
    private static final LuaString KEYS = LuaString.of("KEYS");
    private static final LuaString ARGV = LuaString.of("ARGV");

    private final Scripting scripting;
    private final ScriptCache cache = new ScriptCache();
    private @Nullable LuaState state;

    ScriptCommands(Scripting scripting) {
        this.scripting = scripting;
    }

    // spotless:off
    List<Command> table() {
        KeySpec write = KeySpec.numbered(2, "RW", "access", "update");
        KeySpec read = KeySpec.numbered(2, "RO", "access");
        return List.of(
        //       name            arity  keys   handler              category     flags
        command("eval",          -3,    write, eval(false, false),  "scripting", NOSCRIPT, STALE, SKIP_MONITOR, NO_MANDATORY_KEYS, MOVABLEKEYS, MAY_REPLICATE, STREAMS_ARGS).runningScripts(flags(false, false)),
        command("evalsha",       -3,    write, eval(true, false),   "scripting", NOSCRIPT, STALE, SKIP_MONITOR, NO_MANDATORY_KEYS, MOVABLEKEYS, MAY_REPLICATE, STREAMS_ARGS).runningScripts(flags(true, false)),
        command("eval_ro",       -3,    read,  eval(false, true),   "scripting", READONLY, NOSCRIPT, STALE, SKIP_MONITOR, NO_MANDATORY_KEYS, MOVABLEKEYS, STREAMS_ARGS).runningScripts(flags(false, true)),
        command("evalsha_ro",    -3,    read,  eval(true, true),    "scripting", READONLY, NOSCRIPT, STALE, SKIP_MONITOR, NO_MANDATORY_KEYS, MOVABLEKEYS, STREAMS_ARGS).runningScripts(flags(true, true)),
        container("script",      -2, "", List.of(
            command("script|debug",   3, ScriptCommands::debug,     "scripting", NOSCRIPT),
            command("script|exists", -3, this::exists,              "scripting", NOSCRIPT),
            command("script|flush",  -2, this::flush,               "scripting", NOSCRIPT, AUDITED),
            command("script|help",    2, ScriptCommands::help,      "scripting", LOADING, STALE),
            command("script|kill",    2, this::kill,                "scripting", NOSCRIPT, ALLOW_BUSY, AUDITED),
            command("script|load",    3, guarded(this::load),       "scripting", NOSCRIPT, STALE).runningScripts(),
            command("script|show",    3, this::show,                "scripting", NOSCRIPT))));
    }
    // spotless:on

    private LuaState state(CommandContext ctx) {
        LuaState known = state;
        if (known == null) {
            known = scripting.runner(ctx).createState();
            known.globals.set(KEYS, false);
            known.globals.set(ARGV, false);
            state = known;
        }
        return known;
    }

    private Command.CallFlags flags(boolean bySha1, boolean readOnly) {
        return args -> {
            try {
                ScriptFlags flags = bySha1 ? cachedFlags(args) : ScriptCache.flags(firstLine(args));
                return flags == null ? null : flags.ofCall(readOnly);
            } catch (CommandException _) {
                // The handler reports a first line that is not valid.
                return null;
            }
        };
    }

    private @Nullable ScriptFlags cachedFlags(Args args) {
        Script script = args.bytes(1) == SHA1_CHARS ? cache.peek(sha1(args, 1)) : null;
        return script == null ? null : script.flags();
    }

    /// {@return the first line of the script with its line end if it starts with `#`, else nothing}
    private static byte[] firstLine(Args args) {
        long text = args.address(1);
        int bytesMax = Math.min(args.bytes(1), ScriptCache.FIRST_LINE_BYTES_MAX + 1);
        int bytes = 0;
        if (bytesMax > 0 && Memory.getByte(text) == '#') {
            do {
                bytes++;
            } while (bytes < bytesMax && Memory.getByte(text + bytes - 1) != '\n');
        }
        return HeapRoom.copy(text, bytes);
    }

    private static String sha1(Args args, int argument) {
        return args.text(argument).toLowerCase(Locale.ROOT);
    }

    private Handler eval(boolean bySha1, boolean readOnly) {
        return guarded((ctx, args, reply) -> {
            ctx.monitors().showScript(ctx.client(), args, ctx.unixMs());
            int firstArgument = 3 + keyCount(args, RespError.NOT_AN_INTEGER);
            LuaState environment = state(ctx);
            Script script = bySha1 ? require(args, 1) : add(ctx, args, 1, false);
            ScriptCode.Entry code = code(ctx, script);
            long stepsBefore = environment.takenSteps();
            // The table of global variables is read-only for scripts, but not for the node.
            try {
                environment.globals.set(
                        KEYS, RedisLibrary.table(environment, args, 3, firstArgument));
                environment.globals.set(
                        ARGV, RedisLibrary.table(environment, args, firstArgument, args.count()));
                var run = new ScriptRun(script.sha1(), false, script.flags(), readOnly, List.of());
                run.declareKeys(args, firstArgument);
                scripting
                        .runner(ctx)
                        .run(environment, run, code.function(), LuaFunction.NONE, reply);
            } finally {
                code.countRun(environment.takenSteps() - stepsBefore);
                // Long arguments must not stay on the heap. Nil would let other keys take their
                // place.
                environment.globals.set(KEYS, false);
                environment.globals.set(ARGV, false);
            }
        });
    }

    private Script add(CommandContext ctx, Args args, int argument, boolean keep) {
        ScriptCache.requireLength(args.bytes(argument));
        try {
            Script script = cache.add(args.copy(argument), keep, added -> maker(ctx, added));
            count(ctx);
            return script;
        } catch (LuaError e) {
            throw cannotCompile(e);
        }
    }

    private ScriptCode.Entry code(CommandContext ctx, Script script) {
        try {
            return cache.code(script, maker(ctx, script));
        } catch (LuaError e) {
            throw cannotCompile(e);
        }
    }

    private ScriptCode.Maker maker(CommandContext ctx, Script script) {
        return compiles -> {
            LuaState environment = state(ctx);
            return scripting
                    .runner(ctx)
                    .watch(
                            environment,
                            ScriptRun.withoutCommands(script.sha1(), false),
                            () ->
                                    Compiler.prepare(
                                            script.text(), SOURCE_NAME, environment, compiles));
        };
    }

    private static CommandException cannotCompile(LuaError e) {
        return new CommandException(
                RespError.ofBytes(
                        "ERR Error compiling script (new function): "
                                + RedisLibrary.errorText(e.value())));
    }

    /// {@return how many keys the command names}
    ///
    /// @throws CommandException when there are fewer arguments, or it is not a number
    static int keyCount(Args args, RespError notANumber) {
        long keys = args.longAt(2, notANumber);
        if (keys > args.count() - 3) {
            throw new CommandException(TOO_MANY_KEYS);
        }
        if (keys < 0) {
            throw new CommandException(NEGATIVE_KEYS);
        }
        return (int) keys;
    }

    /// {@return the script whose SHA-1 is in this argument, null when it is not known}
    private @Nullable Script find(Args args, int argument) {
        return args.bytes(argument) == SHA1_CHARS ? cache.find(sha1(args, argument)) : null;
    }

    private Script require(Args args, int argument) {
        Script script = find(args, argument);
        if (script == null) {
            throw new CommandException(NO_SCRIPT);
        }
        return script;
    }

    private void load(CommandContext ctx, Args args, ReplyWriter reply) {
        reply.bulk(add(ctx, args, 2, true).sha1());
    }

    private void count(CommandContext ctx) {
        KeyspaceStats stats = ctx.services().stats();
        stats.scripts = cache.size();
        stats.scriptBytes = cache.textBytes();
        stats.evictedScripts += cache.takeEvicted();
    }

    private void exists(CommandContext ctx, Args args, ReplyWriter reply) {
        reply.array(args.count() - 2);
        for (int i = 2; i < args.count(); i++) {
            reply.integer(find(args, i) != null);
        }
    }

    private void show(CommandContext ctx, Args args, ReplyWriter reply) {
        reply.bulk(require(args, 2).text());
    }

    private void flush(CommandContext ctx, Args args, ReplyWriter reply) {
        if (args.count() > 3
                || (args.count() == 3 && !args.is(2, "sync") && !args.is(2, "async"))) {
            throw new CommandException(
                    RespError.of("ERR SCRIPT FLUSH only support SYNC|ASYNC option"));
        }
        cache.clear();
        count(ctx);
        state = null;
        reply.ok();
    }

    private void kill(CommandContext ctx, Args args, ReplyWriter reply) {
        scripting.runner(ctx).kill(false);
        reply.ok();
    }

    private static void debug(CommandContext ctx, Args args, ReplyWriter reply) {
        if (!args.is(2, "no")) {
            throw new CommandException(
                    RespError.of(
                            "ERR There is no script debugger. Use redis.log() to see what a script"
                                    + " does."));
        }
        reply.ok();
    }

    private static void help(CommandContext ctx, Args args, ReplyWriter reply) {
        HelpText.reply(
                reply,
                "SCRIPT",
                List.of(
                        "DEBUG (YES|SYNC|NO)",
                        "    Set the debug mode for subsequent scripts executed.",
                        "EXISTS <sha1> [<sha1> ...]",
                        "    Return information about the existence of the scripts in the script cache.",
                        "FLUSH [ASYNC|SYNC]",
                        "    Flush the Lua scripts cache. Very dangerous on replicas.",
                        "    When called without the optional mode argument, the behavior is determined",
                        "    by the lazyfree-lazy-user-flush configuration directive. Valid modes are:",
                        "    * ASYNC: Asynchronously flush the scripts cache.",
                        "    * SYNC: Synchronously flush the scripts cache.",
                        "KILL",
                        "    Kill the currently executing Lua script.",
                        "LOAD <script>",
                        "    Load a script into the scripts cache without executing it."));
    }
}
