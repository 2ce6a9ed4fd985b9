// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.scripting;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.Rows.container;
import static dev.dunlin.node.command.args.Flag.ALLOW_APPLY;
import static dev.dunlin.node.command.args.Flag.ALLOW_BUSY;
import static dev.dunlin.node.command.args.Flag.AUDITED;
import static dev.dunlin.node.command.args.Flag.DENYOOM;
import static dev.dunlin.node.command.args.Flag.FLUSHES;
import static dev.dunlin.node.command.args.Flag.LOADING;
import static dev.dunlin.node.command.args.Flag.MAY_REPLICATE;
import static dev.dunlin.node.command.args.Flag.MOVABLEKEYS;
import static dev.dunlin.node.command.args.Flag.NOSCRIPT;
import static dev.dunlin.node.command.args.Flag.NO_MANDATORY_KEYS;
import static dev.dunlin.node.command.args.Flag.PLAIN_ARGS;
import static dev.dunlin.node.command.args.Flag.READONLY;
import static dev.dunlin.node.command.args.Flag.SHOWS_DATA;
import static dev.dunlin.node.command.args.Flag.SKIP_MONITOR;
import static dev.dunlin.node.command.args.Flag.STALE;
import static dev.dunlin.node.command.args.Flag.STREAMS_ARGS;
import static dev.dunlin.node.command.args.Flag.WRITE;
import static dev.dunlin.node.command.scripting.Scripting.guarded;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.codec.Glob;
import dev.dunlin.formats.rdb.FunctionPayload;
import dev.dunlin.formats.rdb.RdbFormatException;
import dev.dunlin.lua.LuaState;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.Handler;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.args.KeySpec;
import dev.dunlin.node.command.docs.HelpText;
import dev.dunlin.node.command.scripting.FunctionRegistry.Function;
import dev.dunlin.node.command.scripting.FunctionRegistry.Library;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.FunctionLibraries;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// FUNCTION and FCALL. Libraries belong to the data set, so commands that change them are logged.
///
/// Thread: handlers run on the node's loop; a function that takes long lets other clients be served in between.
final class FunctionCommands {
    private static final RespError NOT_FOUND = RespError.of("ERR Function not found");
    private static final RespError BAD_KEY_COUNT = RespError.of("ERR Bad number of keys provided");
    private static final RespError NO_LIBRARY = RespError.of("ERR Library not found");

    /// What an argument takes in the copy for FUNCTION STATS, besides its bytes.
    private static final int ARGUMENT_BYTES = 24;

    /// A payload is built in a buffer that grows, and then copied.
    private static final int PAYLOAD_COPIES = 3;

    private final Scripting scripting;
    private @Nullable FunctionRegistry registry;

    FunctionCommands(Scripting scripting) {
        this.scripting = scripting;
    }

    // spotless:off
    List<Command> table() {
        return List.of(
        //       name               arity  keys                                         handler                  category     flags
        command("fcall",            -3,    KeySpec.numbered(2, "RW", "access", "update"), call(false),           "scripting", NOSCRIPT, STALE, SKIP_MONITOR, NO_MANDATORY_KEYS, MOVABLEKEYS, MAY_REPLICATE, STREAMS_ARGS).runningScripts(flags(false)),
        command("fcall_ro",         -3,    KeySpec.numbered(2, "RO", "access"),           call(true),            "scripting", READONLY, NOSCRIPT, STALE, SKIP_MONITOR, NO_MANDATORY_KEYS, MOVABLEKEYS, STREAMS_ARGS).runningScripts(flags(true)),
        container("function",       -2, "", List.of(
            command("function|delete",   3, this::delete,            "scripting", WRITE, NOSCRIPT, AUDITED, PLAIN_ARGS, ALLOW_APPLY),
            command("function|dump",     2, this::dump,              "scripting", NOSCRIPT),
            command("function|flush",   -2, this::flush,             "scripting", WRITE, NOSCRIPT, FLUSHES, ALLOW_APPLY),
            command("function|help",     2, FunctionCommands::help,  "scripting", LOADING, STALE),
            command("function|kill",     2, this::kill,              "scripting", NOSCRIPT, ALLOW_BUSY, AUDITED),
            command("function|list",    -2, guarded(this::list),     "scripting", NOSCRIPT).runningScripts(),
            command("function|load",    -3, guarded(this::load),     "scripting", WRITE, DENYOOM, NOSCRIPT, AUDITED, ALLOW_APPLY).runningScripts(),
            command("function|restore", -3, guarded(this::restore),  "scripting", WRITE, DENYOOM, NOSCRIPT, AUDITED, ALLOW_APPLY)
                    .showing(argument -> argument > 2).runningScripts(),
            command("function|stats",    2, guarded(this::stats),    "scripting", NOSCRIPT, ALLOW_BUSY).runningScripts()), SHOWS_DATA));
    }
    // spotless:on

    private FunctionRegistry registry(CommandContext ctx) {
        FunctionRegistry known = registry;
        if (known == null) {
            known =
                    new FunctionRegistry(
                            ctx.keyspace().libraries(),
                            ctx.services().stats(),
                            scripting.runner(ctx));
            registry = known;
        }
        return known;
    }

    private Command.CallFlags flags(boolean readOnly) {
        return args -> {
            Function function = peek(args);
            return function == null ? null : function.flags().ofCall(readOnly);
        };
    }

    /// {@return the function that FCALL names, if it is known without loading a library}
    private @Nullable Function peek(Args args) {
        try {
            return registry == null ? null : registry.peek(args.text(1));
        } catch (CommandException _) {
            // The handler reports that the heap has no room for the name.
            return null;
        }
    }

    private Handler call(boolean readOnly) {
        return guarded((ctx, args, reply) -> {
            ctx.monitors().showScript(ctx.client(), args, ctx.unixMs());
            Function function = peek(args);
            if (function == null) {
                function = registry(ctx).find(args.text(1));
                if (function == null) {
                    throw new CommandException(NOT_FOUND);
                }
                ctx.runner().checkAgain(function.flags().ofCall(readOnly), args);
            }
            int firstArgument = 3 + ScriptCommands.keyCount(args, BAD_KEY_COUNT);
            LuaState state = registry(ctx).state();
            Object[] arguments = {
                RedisLibrary.table(state, args, 3, firstArgument),
                RedisLibrary.table(state, args, firstArgument, args.count())
            };
            long copyBytes = 0;
            for (int i = 0; i < args.count(); i++) {
                copyBytes += ARGUMENT_BYTES + (long) args.bytes(i);
            }
            state.allocate(copyBytes);
            var run =
                    new ScriptRun(
                            function.name(),
                            true,
                            function.flags(),
                            readOnly,
                            Arrays.asList(args.copyAll()));
            run.declareKeys(args, firstArgument);
            scripting.runner(ctx).run(state, run, function.code(), arguments, reply);
        });
    }

    // Libraries

    private void load(CommandContext ctx, Args args, ReplyWriter reply) {
        boolean replace = false;
        for (int i = 2; i < args.count() - 1; i++) {
            if (!args.is(i, "replace")) {
                throw new CommandException(
                        RespError.ofBytes(
                                "ERR Unknown option given: "
                                        + RespError.quoted(args.copy(i), args.bytes(i))));
            }
            replace = true;
        }
        FunctionLibraries stored = ctx.keyspace().libraries();
        if (ctx.client().fromPrimary()) {
            byte[] text = args.copy(args.count() - 1);
            stored.put(text);
            ctx.changed();
            reply.bulk(FunctionLibraries.name(text));
            return;
        }
        FunctionRegistry.requireTextRoom(args.bytes(args.count() - 1));
        FunctionRegistry functions = registry(ctx);
        functions.refresh();
        Library library = functions.load(args.copy(args.count() - 1), System.nanoTime());
        if (!replace && stored.byName().containsKey(library.name())) {
            throw exists("Library '" + library.name() + "' already exists");
        }
        requireNewNames(functions, library);
        FunctionRegistry.requireTextRoom(stored.bytes() + addedBytes(stored, library));
        functions.put(library);
        ctx.changed();
        reply.bulk(library.name());
    }

    private static long addedBytes(FunctionLibraries stored, Library library) {
        byte[] old = stored.byName().get(library.name());
        return (long) library.text().length - (old == null ? 0 : old.length);
    }

    private static CommandException exists(String text) {
        return new CommandException(RespError.ofBytes("ERR " + text));
    }

    static void requireNewNames(FunctionRegistry functions, Library library) {
        String taken = functions.conflict(library);
        if (taken != null) {
            throw exists("Function " + taken + " already exists");
        }
    }

    private void delete(CommandContext ctx, Args args, ReplyWriter reply) {
        if (!ctx.keyspace().libraries().byName().containsKey(args.text(2))) {
            throw new CommandException(NO_LIBRARY);
        }
        FunctionRegistry known = registry;
        if (known == null) {
            ctx.keyspace().libraries().remove(args.text(2));
        } else {
            known.remove(args.text(2));
        }
        ctx.changed();
        reply.ok();
    }

    private void flush(CommandContext ctx, Args args, ReplyWriter reply) {
        requireAtMost(3, args);
        if (args.count() == 3 && !args.is(2, "sync") && !args.is(2, "async")) {
            throw new CommandException(
                    RespError.of("ERR FUNCTION FLUSH only supports SYNC|ASYNC option"));
        }
        clear(ctx);
        ctx.changed();
        reply.ok();
    }

    private static void requireAtMost(int arguments, Args args) {
        if (args.count() > arguments) {
            throw new CommandException(RespError.subcommandSyntax(args.text(1), "FUNCTION"));
        }
    }

    private void clear(CommandContext ctx) {
        ctx.keyspace().libraries().clear();
        if (registry != null) {
            registry.forgetReplaced();
        }
    }

    private void dump(CommandContext ctx, Args args, ReplyWriter reply) {
        HeapRoom.require(PAYLOAD_COPIES * ctx.keyspace().libraries().bytes());
        reply.bulk(FunctionPayload.write(ctx.keyspace().libraries().sources()));
    }

    private void restore(CommandContext ctx, Args args, ReplyWriter reply) {
        requireAtMost(4, args);
        boolean flush = args.count() == 4 && args.is(3, "flush");
        boolean replace = args.count() == 4 && args.is(3, "replace");
        if (args.count() == 4 && !flush && !replace && !args.is(3, "append")) {
            throw new CommandException(
                    RespError.of(
                            "ERR Wrong restore policy given, value should be either FLUSH, APPEND or"
                                    + " REPLACE."));
        }
        byte[] payload = args.copy(2);
        List<byte[]> texts;
        try {
            // Compressed texts can be many times as long as the payload.
            texts =
                    FunctionPayload.read(
                            payload,
                            ctx.client().fromPrimary()
                                    ? _ -> {}
                                    : FunctionRegistry::requireTextRoom);
        } catch (RdbFormatException e) {
            throw new CommandException(RespError.of("ERR " + e.reason()));
        }
        if (ctx.client().fromPrimary()) {
            if (flush) {
                clear(ctx);
            }
            texts.forEach(ctx.keyspace().libraries()::put);
        } else {
            restore(ctx, texts, flush, replace);
        }
        ctx.changed();
        reply.ok();
    }

    private void restore(CommandContext ctx, List<byte[]> texts, boolean flush, boolean replace) {
        FunctionLibraries stored = ctx.keyspace().libraries();
        FunctionRegistry functions = registry(ctx);
        if (!flush) {
            functions.refresh();
        }
        // Load all of them before anything changes.
        List<Library> added = new ArrayList<>();
        long bytes = stored.bytes();
        long startedNs = System.nanoTime();
        for (byte[] text : texts) {
            Library library = functions.load(text, startedNs);
            if (!flush) {
                if (!replace && stored.byName().containsKey(library.name())) {
                    throw exists("Library " + library.name() + " already exists");
                }
                requireNewNames(functions, library);
                bytes += addedBytes(stored, library);
            }
            added.add(library);
        }
        if (flush) {
            clear(ctx);
        } else {
            FunctionRegistry.requireTextRoom(bytes);
        }
        added.forEach(functions::put);
    }

    private void list(CommandContext ctx, Args args, ReplyWriter reply) {
        boolean withCode = false;
        Glob pattern = null;
        for (int i = 2; i < args.count(); i++) {
            if (!withCode && args.is(i, "withcode")) {
                withCode = true;
            } else if (pattern == null && args.is(i, "libraryname")) {
                if (++i == args.count()) {
                    throw new CommandException(
                            RespError.of("ERR library name argument was not given"));
                }
                pattern = new Glob(args.copy(i), true);
            } else {
                throw new CommandException(
                        RespError.ofBytes(
                                "ERR Unknown argument "
                                        + RespError.quoted(args.copy(i), args.bytes(i))));
            }
        }
        List<Library> shown = new ArrayList<>();
        for (Library library : registry(ctx).libraries()) {
            if (pattern == null || pattern.matches(library.name().getBytes(ISO_8859_1))) {
                shown.add(library);
            }
        }
        reply.array(shown.size());
        for (Library library : shown) {
            write(library, withCode, reply);
        }
    }

    private static void write(Library library, boolean withCode, ReplyWriter reply) {
        reply.map(withCode ? 4 : 3);
        reply.bulk("library_name");
        reply.bulk(library.name());
        reply.bulk("engine");
        reply.bulk("LUA");
        reply.bulk("functions");
        reply.array(library.functions().size());
        for (Function function : library.functions().values()) {
            reply.map(3);
            reply.bulk("name");
            reply.bulk(function.name());
            reply.bulk("description");
            if (function.description() == null) {
                reply.nil();
            } else {
                reply.bulk(function.description().bytes());
            }
            reply.bulk("flags");
            reply.set(function.flags().names().size());
            function.flags().names().forEach(reply::simple);
        }
        if (withCode) {
            reply.bulk("library_code");
            reply.bulk(library.text());
        }
    }

    // The running function

    private void kill(CommandContext ctx, Args args, ReplyWriter reply) {
        scripting.runner(ctx).kill(true);
        reply.ok();
    }

    private void stats(CommandContext ctx, Args args, ReplyWriter reply) {
        ScriptRun running = scripting.runner(ctx).running();
        reply.map(2);
        reply.bulk("running_script");
        if (running == null) {
            reply.nil();
        } else {
            reply.map(3);
            reply.bulk("name");
            reply.bulk(running.name);
            reply.bulk("command");
            reply.array(running.command.size());
            running.command.forEach(reply::bulk);
            reply.bulk("duration_ms");
            reply.integer(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - running.startedNs));
        }
        if (running == null) {
            // Libraries that came with the data set are counted once they are loaded.
            registry(ctx).refresh();
        }
        reply.bulk("engines");
        reply.map(1);
        reply.bulk("LUA");
        reply.map(2);
        reply.bulk("libraries_count");
        reply.integer(ctx.keyspace().libraries().size());
        reply.bulk("functions_count");
        reply.integer(ctx.services().stats().functions);
    }

    private static void help(CommandContext ctx, Args args, ReplyWriter reply) {
        HelpText.reply(
                reply,
                "FUNCTION",
                List.of(
                        "LOAD [REPLACE] <FUNCTION CODE>",
                        "    Create a new library with the given library name and code.",
                        "DELETE <LIBRARY NAME>",
                        "    Delete the given library.",
                        "LIST [LIBRARYNAME PATTERN] [WITHCODE]",
                        "    Return general information on all the libraries:",
                        "    * Library name",
                        "    * The engine used to run the Library",
                        "    * Library description",
                        "    * Functions list",
                        "    * Library code (if WITHCODE is given)",
                        "    It also possible to get only function that matches a pattern using LIBRARYNAME argument.",
                        "STATS",
                        "    Return information about the current function running:",
                        "    * Function name",
                        "    * Command used to run the function",
                        "    * Duration in MS that the function is running",
                        "    If no function is running, return nil",
                        "    In addition, returns a list of available engines.",
                        "KILL",
                        "    Kill the current running function.",
                        "FLUSH [ASYNC|SYNC]",
                        "    Delete all the libraries.",
                        "    When called without the optional mode argument, the behavior is determined by the",
                        "    lazyfree-lazy-user-flush configuration directive. Valid modes are:",
                        "    * ASYNC: Asynchronously flush the libraries.",
                        "    * SYNC: Synchronously flush the libraries.",
                        "DUMP",
                        "    Return a serialized payload representing the current libraries, can be restored using FUNCTION RESTORE command",
                        "RESTORE <PAYLOAD> [FLUSH|APPEND|REPLACE]",
                        "    Restore the libraries represented by the given payload, it is possible to give a restore policy to",
                        "    control how to handle existing libraries (default APPEND):",
                        "    * FLUSH: delete all existing libraries.",
                        "    * APPEND: appends the restored libraries to the existing libraries. On collision, abort.",
                        "    * REPLACE: appends the restored libraries to the existing libraries, On collision, replace the old",
                        "      libraries with the new libraries (notice that even on this option there is a chance of failure",
                        "      in case of functions name conflict with another library)."));
    }
}
