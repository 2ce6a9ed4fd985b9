// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.scripting;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.codec.ConfigWords;
import dev.dunlin.lua.Arguments;
import dev.dunlin.lua.Builtin;
import dev.dunlin.lua.LuaError;
import dev.dunlin.lua.LuaFunction;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.LuaString;
import dev.dunlin.lua.LuaTable;
import dev.dunlin.lua.Ops;
import dev.dunlin.lua.compile.Compiler;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.scripting.FunctionRegistry.Function;
import dev.dunlin.node.command.scripting.FunctionRegistry.Library;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.FunctionLibraries;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Compiles a library and runs its top level, which registers its functions.
///
/// Thread: owned by the node's loop.
final class LibraryLoader {
    private static final String SOURCE_NAME = "user_function";
    private static final LuaString REDIS = LuaString.of("redis");
    private static final LuaString REGISTER = LuaString.of("register_function");

    /// What a registered function takes besides its name.
    private static final int FUNCTION_BYTES = 256;

    private final ScriptRunner runner;
    private final LuaState state;

    LibraryLoader(ScriptRunner runner, LuaState state) {
        this.runner = runner;
        this.state = state;
    }

    /// {@return the library, which is not added anywhere yet}
    ///
    /// @param isStored whether it came from a file or a primary
    /// @param withDeadline whether its top level may only run for half a second; if not, it runs until it ends or is killed
    /// @param startedNs when the command began
    /// @throws CommandException when that fails
    Library load(byte[] text, boolean isStored, boolean withDeadline, long startedNs) {
        int lineEnd = 0;
        while (lineEnd < text.length && text[lineEnd] != '\n') {
            lineEnd++;
        }
        String name =
                libraryName(
                        new String(
                                text,
                                0,
                                Math.min(lineEnd, ScriptCache.FIRST_LINE_BYTES_MAX),
                                ISO_8859_1));
        if (lineEnd > ScriptCache.FIRST_LINE_BYTES_MAX
                || !name.equals(FunctionLibraries.name(text))) {
            throw refusal("Invalid library metadata");
        }
        ScriptRun run = ScriptRun.withoutCommands(name, true);
        run.startedNs = startedNs;
        run.isStoredLibrary = isStored;
        return runner.watch(
                state, run, () -> new Library(name, text, register(text, withDeadline)));
    }

    private Map<String, Function> register(byte[] text, boolean withDeadline) {
        LuaFunction code;
        try {
            code = Compiler.compile(text, SOURCE_NAME, state).code();
        } catch (LuaError e) {
            throw refusal("Error compiling function: " + Ops.rawText(e.value()));
        }
        Map<String, Function> registered = new LinkedHashMap<>();
        LuaTable redis = (LuaTable) java.util.Objects.requireNonNull(state.globals.get(REDIS));
        var loading = new AtomicBoolean(true);
        var register =
                new Builtin(
                        "register_function",
                        arguments -> {
                            // A function may keep a reference to this function, and call it when
                            // the load is over.
                            if (!loading.get()) {
                                throw failure(
                                        "redis.register_function can only be called on FUNCTION LOAD command");
                            }
                            Function function = function(arguments);
                            state.allocate((long) FUNCTION_BYTES + function.name().length());
                            if (registered.put(function.name(), function) != null) {
                                throw failure("Function already exists in the library");
                            }
                            return LuaFunction.NONE;
                        });
        try {
            redis.set(REGISTER, register);
            if (withDeadline) {
                runner.runWithLoadDeadline(state, code);
            } else {
                code.call0();
            }
        } catch (LuaError e) {
            throw refusal("Error registering functions: " + message(e));
        } finally {
            loading.set(false);
            if (redis.get(REGISTER) != null) {
                redis.set(REGISTER, null);
            }
        }
        if (registered.isEmpty()) {
            throw refusal("No functions registered");
        }
        return registered;
    }

    private static String message(LuaError e) {
        return e.value() instanceof LuaTable table
                        && table.get(RedisLibrary.ERR) instanceof LuaString text
                ? text.toString()
                : "ERR " + Ops.rawText(e.value());
    }

    private static CommandException refusal(String text) {
        return new CommandException(RespError.ofBytes("ERR " + text));
    }

    private LuaError failure(String text) {
        return LuaError.of(RedisLibrary.errorTable(RespError.ofBytes("ERR " + text), state));
    }

    private static boolean isName(String name) {
        return !name.isEmpty()
                && name.chars()
                        .allMatch(c ->
                                (c >= 'a' && c <= 'z')
                                        || (c >= 'A' && c <= 'Z')
                                        || (c >= '0' && c <= '9')
                                        || c == '_');
    }

    private static final String NAMES =
            "Library names can only contain letters, numbers, or underscores(_) and must be at least"
                    + " one character long";

    /// {@return the name in a library's first line}
    ///
    /// @param line `#!lua name=mylib`
    private static String libraryName(String line) {
        if (!line.startsWith("#!")) {
            throw refusal("Missing library metadata");
        }
        List<String> words =
                ConfigWords.splitBytes(line).orElseThrow(() -> refusal("Invalid library metadata"));
        String name = null;
        for (String word : words.subList(1, words.size())) {
            if (!FunctionLibraries.isName(word)) {
                throw refusal("Invalid metadata value given: " + word);
            }
            if (name != null) {
                throw refusal("Invalid metadata value, name argument was given multiple times");
            }
            name = word.substring("name=".length());
        }
        if (name == null) {
            throw refusal("Library name was not given");
        }
        if (!isName(name)) {
            throw refusal(NAMES);
        }
        String engine = words.getFirst().substring("#!".length());
        if (!engine.equalsIgnoreCase("lua")) {
            throw refusal("Engine '" + engine + "' not found");
        }
        return name;
    }

    private Function function(Arguments arguments) {
        if (arguments.count() == 1) {
            if (arguments.get(0) instanceof LuaTable named) {
                return function(named);
            }
            throw failure(
                    "calling redis.register_function with a single argument is only applicable to Lua"
                            + " table (representing named arguments).");
        }
        if (arguments.count() != 2) {
            throw failure("wrong number of arguments to redis.register_function");
        }
        if (!(arguments.get(0) instanceof LuaString name)) {
            throw failure("first argument to redis.register_function must be a string");
        }
        if (!(arguments.get(1) instanceof LuaFunction code)) {
            throw failure("second argument to redis.register_function must be a function");
        }
        return function(name, code, ScriptFlags.of(List.of()), null);
    }

    private Function function(
            LuaString name, LuaFunction code, ScriptFlags flags, @Nullable LuaString description) {
        if (!isName(name.toString())) {
            throw failure(NAMES);
        }
        return new Function(name.toString(), code, flags, description);
    }

    private Function function(LuaTable named) {
        LuaString name = null;
        LuaFunction code = null;
        LuaString description = null;
        Set<String> flags = new HashSet<>();
        for (int place = named.after(-1); place >= 0; place = named.after(place)) {
            Object value = named.valueAt(place);
            String key = Ops.rawText(named.keyAt(place));
            switch (key) {
                case "function_name" -> {
                    if (!(value instanceof LuaString text)) {
                        throw failure(
                                "function_name argument given to redis.register_function must be a"
                                        + " string");
                    }
                    name = text;
                }
                case "description" -> {
                    if (!(value instanceof LuaString text)) {
                        throw failure(
                                "description argument given to redis.register_function must be a"
                                        + " string");
                    }
                    description = text;
                }
                case "callback" -> {
                    if (!(value instanceof LuaFunction function)) {
                        throw failure(
                                "callback argument given to redis.register_function must be a"
                                        + " function");
                    }
                    code = function;
                }
                case "flags" -> flags.addAll(flags(value));
                default -> throw failure("unknown argument given to redis.register_function");
            }
        }
        if (name == null) {
            throw failure("redis.register_function must get a function name argument");
        }
        if (code == null) {
            throw failure("redis.register_function must get a callback argument");
        }
        return function(name, code, ScriptFlags.of(flags), description);
    }

    private Set<String> flags(@Nullable Object value) {
        if (!(value instanceof LuaTable table)) {
            throw failure(
                    "flags argument to redis.register_function must be a table representing function"
                            + " flags");
        }
        Set<String> flags = new HashSet<>();
        for (int i = 1; table.get(i) != null; i++) {
            String flag = Ops.rawText(table.get(i));
            if (!ScriptFlags.isFlag(flag)) {
                throw failure("unknown flag given");
            }
            flags.add(flag);
        }
        return flags;
    }
}
