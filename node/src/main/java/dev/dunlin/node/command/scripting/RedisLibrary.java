// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.scripting;

import dev.dunlin.base.Digests;
import dev.dunlin.lua.Arguments;
import dev.dunlin.lua.Builtin;
import dev.dunlin.lua.LuaBuffer;
import dev.dunlin.lua.LuaError;
import dev.dunlin.lua.LuaFunction;
import dev.dunlin.lua.LuaNumbers;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.LuaString;
import dev.dunlin.lua.LuaTable;
import dev.dunlin.lua.Ops;
import dev.dunlin.lua.library.Libraries;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.RespError;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The table `redis`, and the rules for global variables: scripts can neither create nor change any, so that one script cannot influence
/// another.
final class RedisLibrary {
    /// Each EVAL needs one, and looking up the algorithm is slow.
    private static final ThreadLocal<MessageDigest> SHA1 = ThreadLocal.withInitial(Digests::sha1);

    private static final Logger LOG = LoggerFactory.getLogger("script");
    static final LuaString ERR = LuaString.of("err");

    /// Marks an error that `errorstats` have already.
    static final LuaString COUNTED = LuaString.of("ignore_error_stats_update");

    private static final int ERROR_BYTES_MAX = 64 * 1024;

    /// The log cuts longer messages.
    private static final int LOG_BYTES_MAX = 16 * 1024;

    private static final LuaString DEFAULT_CODE = LuaString.of("ERR ");

    private RedisLibrary() {}

    /// {@return the text of a value for an error reply, cut after 64 KiB}
    static String errorText(@Nullable Object value) {
        return value instanceof LuaString text
                ? text.abbreviated(ERROR_BYTES_MAX)
                : Ops.rawText(value);
    }

    static void open(LuaState state, ScriptCalls calls, String version) {
        Libraries.open(state);
        var redis = new LuaTable(state);
        state.globals.set(LuaString.of("redis"), redis);
        // Valkey's name for the same table.
        state.globals.set(LuaString.of("server"), redis);
        addConstants(redis, version);
        addForCaller(state, redis, calls, "call", arguments -> call(state, calls, arguments, true));
        addForCaller(
                state, redis, calls, "pcall", arguments -> call(state, calls, arguments, false));
        add(redis, "error_reply", arguments -> errorReply(state, arguments));
        add(redis, "status_reply", arguments -> statusReply(state, arguments));
        add(redis, "sha1hex", arguments -> sha1(state, arguments));
        add(redis, "log", arguments -> log(state, arguments));
        addForCaller(
                state, redis, calls, "setresp", arguments -> setProtocol(state, calls, arguments));
        add(redis, "replicate_commands", _ -> true);
        addForCaller(
                state,
                redis,
                calls,
                "set_repl",
                arguments -> setReplication(state, calls, arguments));
        addForCaller(
                state,
                redis,
                calls,
                "acl_check_cmd",
                arguments -> checkCommand(state, calls, arguments));
        add(redis, "breakpoint", _ -> false);
        add(redis, "debug", _ -> LuaFunction.NONE);
        replaceProtectedCall(state);
        protect(state);
    }

    private static void add(LuaTable library, String name, Builtin.Body body) {
        library.set(LuaString.of(name), new Builtin(name, body));
    }

    /// Adds a function that the top level of a library cannot call. Redis does not have it there, which explains the error's text.
    private static void addForCaller(
            LuaState state, LuaTable library, ScriptCalls calls, String name, Builtin.Body body) {
        add(
                library,
                name,
                arguments -> {
                    if (calls.hasCaller()) {
                        return body.run(arguments);
                    }
                    // An earlier release accepted these calls, and the libraries that it has stored
                    // must still load.
                    return switch (calls.loadsStoredLibrary() ? name : "") {
                        case "setresp", "set_repl" -> LuaFunction.NONE;
                        case "pcall" -> errorOfCommand(ScriptCalls.NOT_ALLOWED, state);
                        default -> throw nonexistent(name);
                    };
                });
    }

    private static void addConstants(LuaTable redis, String version) {
        List<String> levels = List.of("LOG_DEBUG", "LOG_VERBOSE", "LOG_NOTICE", "LOG_WARNING");
        for (int i = 0; i < levels.size(); i++) {
            redis.set(LuaString.of(levels.get(i)), (double) i);
        }
        for (ReplicationTargets targets : ReplicationTargets.values()) {
            redis.set(LuaString.of("REPL_" + targets), (double) targets.flags);
        }
        redis.set(LuaString.of("REPL_SLAVE"), (double) ReplicationTargets.REPLICA.flags);
        redis.set(LuaString.of("REDIS_VERSION"), LuaString.of(version));
        int number = 0;
        for (String part : version.split("\\.", -1)) {
            number = (number << 8) + Integer.parseInt(part);
        }
        redis.set(LuaString.of("REDIS_VERSION_NUM"), (double) number);
    }

    /// {@return an error as a table, which is how scripts see it}
    static LuaTable errorTable(RespError error, LuaState state) {
        var table = new LuaTable(state, 0, 2);
        table.set(ERR, LuaString.copy(state, error.line(), 0, error.line().length));
        return table;
    }

    /// {@return the error of a command that a script has called}
    static LuaTable errorOfCommand(RespError error, LuaState state) {
        LuaTable table = errorTable(error, state);
        table.set(COUNTED, true);
        return table;
    }

    private static LuaError failure(String text, LuaState state) {
        return LuaError.of(errorTable(RespError.ofBytes("ERR " + text), state));
    }

    private static @Nullable Object call(
            LuaState state, ScriptCalls calls, Arguments arguments, boolean raise) {
        // A call counts as many Lua steps.
        state.steps(20);
        Object result = calls.call(arguments.all());
        if (!(result instanceof RespError error)) {
            return result;
        }
        LuaTable table = errorOfCommand(error, state);
        if (raise) {
            throw LuaError.of(table);
        }
        return table;
    }

    private static Object errorReply(LuaState state, Arguments arguments) {
        var table = new LuaTable(state, 0, 1);
        if (arguments.count() != 1 || !(arguments.get(0) instanceof LuaString text)) {
            table.set(ERR, LuaString.of("ERR wrong number or type of arguments"));
            return table;
        }
        byte[] bytes = text.bytes();
        int start = bytes.length > 0 && bytes[0] == '-' ? 1 : 0;
        // The first word is the code, by which clients tell errors apart.
        int space = start;
        while (space < bytes.length && bytes[space] != ' ') {
            space++;
        }
        LuaString code = space == bytes.length ? DEFAULT_CODE : LuaString.EMPTY;
        var message = new LuaBuffer(state, (long) code.length() + bytes.length - start);
        message.write(code);
        message.write(bytes, start, bytes.length);
        table.set(ERR, message.result());
        return table;
    }

    private static Object statusReply(LuaState state, Arguments arguments) {
        var table = new LuaTable(state, 0, 1);
        if (arguments.count() != 1 || !(arguments.get(0) instanceof LuaString text)) {
            table.set(ERR, LuaString.of("ERR wrong number or type of arguments"));
        } else {
            table.set(LuaString.of("ok"), text);
        }
        return table;
    }

    private static Object sha1(LuaState state, Arguments arguments) {
        if (arguments.count() != 1) {
            throw failure("wrong number of arguments", state);
        }
        state.step();
        return LuaString.of(sha1(arguments.string(0).bytes()));
    }

    /// {@return the SHA-1 in hexadecimal}
    static String sha1(byte[] bytes) {
        return HexFormat.of().formatHex(SHA1.get().digest(bytes));
    }

    private static Object log(LuaState state, Arguments arguments) {
        if (arguments.count() < 2) {
            throw failure("redis.log() requires two arguments or more.", state);
        }
        Double level = LuaNumbers.convert(arguments.get(0));
        if (level == null) {
            throw failure("First argument must be a number (log level).", state);
        }
        if (level < 0 || level > 3) {
            throw failure("Invalid log level.", state);
        }
        var text = new StringBuilder();
        for (int i = 1; i < arguments.count() && text.length() < LOG_BYTES_MAX; i++) {
            if (arguments.get(i) instanceof LuaString || arguments.get(i) instanceof Double) {
                text.append(i > 1 ? " " : "")
                        .append(arguments.string(i).abbreviated(LOG_BYTES_MAX));
            }
        }
        String line = text.toString().replaceAll("\\p{Cntrl}", " ");
        switch (level.intValue()) {
            case 0 -> LOG.trace("{}", line);
            case 1 -> LOG.debug("{}", line);
            case 2 -> LOG.info("{}", line);
            default -> LOG.warn("{}", line);
        }
        return LuaFunction.NONE;
    }

    private static Object setProtocol(LuaState state, ScriptCalls calls, Arguments arguments) {
        if (arguments.count() != 1) {
            throw failure("redis.setresp() requires one argument.", state);
        }
        Double version = LuaNumbers.convert(arguments.get(0));
        if (version == null || (version != 2 && version != 3)) {
            throw failure("RESP version must be 2 or 3.", state);
        }
        calls.client().resp3(version == 3);
        return LuaFunction.NONE;
    }

    private static Object setReplication(LuaState state, ScriptCalls calls, Arguments arguments) {
        if (arguments.count() != 1) {
            throw failure("redis.set_repl() requires one argument.", state);
        }
        // As in Redis, what is not a number counts as 0.
        Double number = LuaNumbers.convert(arguments.get(0));
        int flags = number == null ? 0 : LuaNumbers.toInt(number);
        for (ReplicationTargets targets : ReplicationTargets.values()) {
            if (targets.flags == flags) {
                calls.replicateTo(targets);
                return LuaFunction.NONE;
            }
        }
        throw failure(
                "Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.",
                state);
    }

    private static Object checkCommand(LuaState state, ScriptCalls calls, Arguments arguments) {
        if (arguments.count() == 0) {
            throw failure("Please specify at least one argument for this redis lib call", state);
        }
        Command command = calls.find(arguments.all());
        if (command == null) {
            throw failure("Invalid command passed to redis.acl_check_cmd()", state);
        }
        if (!calls.fitsArity(command)) {
            throw failure("Wrong number of args for redis.acl_check_cmd()", state);
        }
        return calls.isAllowed(command);
    }

    /// Redis's own `pcall` returns the text of an error that is a table with a text.
    private static void replaceProtectedCall(LuaState state) {
        LuaString name = LuaString.of("pcall");
        if (!(state.globals.get(name) instanceof LuaFunction original)) {
            throw new IllegalStateException("pcall is missing");
        }
        state.globals.set(
                name,
                // Not a builtin, which would be one more level for `error`.
                new LuaFunction() {
                    @Override
                    public @Nullable Object callAll(Object[] arguments) {
                        Object results = original.callAll(arguments);
                        if (LuaFunction.first(results) instanceof Boolean success
                                && !success
                                && LuaFunction.result(results, 1) instanceof LuaTable error) {
                            return error.get(ERR) instanceof LuaString text
                                    ? new Object[] {false, text}
                                    : new Object[] {false, error, error.get(ERR)};
                        }
                        return results;
                    }
                });
    }

    private static void protect(LuaState state) {
        LuaTable globals = state.globals;
        for (int place = globals.after(-1); place >= 0; place = globals.after(place)) {
            if (globals.valueAt(place) instanceof LuaTable library) {
                library.readOnly(true);
            }
        }
        LuaTable strings = state.metatable(LuaString.EMPTY);
        if (strings != null) {
            strings.readOnly(true);
        }
        var metatable = new LuaTable(state);
        metatable.set(LuaString.of("__index"), new Builtin("__index", RedisLibrary::missing));
        metatable.readOnly(true);
        globals.metatable(metatable);
        globals.readOnly(true);
    }

    private static Object missing(Arguments arguments) {
        throw nonexistent(arguments.string(1).toString());
    }

    private static LuaError nonexistent(String name) {
        return LuaError.inBuiltin(
                "Script attempted to access nonexistent global variable '" + name + "'");
    }

    /// {@return a table of the arguments from `first` to before `end`}
    static LuaTable table(
            LuaState state, dev.dunlin.node.command.args.Args args, int first, int end) {
        var table = new LuaTable(state, end - first, 0);
        for (int i = first; i < end; i++) {
            table.set(i - first + 1, CommandReplies.copy(args.address(i), args.bytes(i), state));
        }
        return table;
    }
}
