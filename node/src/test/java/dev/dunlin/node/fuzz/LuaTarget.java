// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.fuzz;

import dev.dunlin.lua.Closure;
import dev.dunlin.lua.InterpretedClosure;
import dev.dunlin.lua.LuaAbort;
import dev.dunlin.lua.LuaError;
import dev.dunlin.lua.LuaFunction;
import dev.dunlin.lua.LuaState;
import dev.dunlin.lua.LuaString;
import dev.dunlin.lua.compile.Compiler;
import dev.dunlin.lua.library.Libraries;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An input is a script. It runs for a limited number of steps, with Lua's libraries and without `redis`.
///
/// The generated class and the interpreter must give the same result.
final class LuaTarget implements FuzzTarget {
    /// As on a node's thread.
    private static final long STACK_BYTES = 64L << 20;

    /// There is a check after some thousand steps, and before each large allocation.
    private static final int CHECKS_MAX = 1;

    /// The interpreter's instructions take memory that a class does not need.
    private static final Pattern MEASURES_MEMORY = Pattern.compile("gcinfo|collectgarbage");

    private static final int REPEATS = 20;
    private static final String INVALID = "invalid";
    private static final String STOPPED = "stopped";

    private final ExecutorService thread =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().daemon().stackSize(STACK_BYTES).factory());

    @Override
    public List<byte[]> samples() throws IOException {
        List<String> all = new ArrayList<>();
        for (String name : List.of("programs", "coroutines", "invalid")) {
            all.addAll(List.of(Samples.read("lua/" + name + ".lua").split("\n---\n")));
        }
        all.add("return cjson.encode(cjson.decode('{\"a\":[1.5e3,null,true,\"\\\\u00e9\"]}'))");
        all.add(
                "return cmsgpack.pack(cmsgpack.unpack('\\130\\161a\\205\\1\\2\\1\\146\\195\\192'))");
        all.add("return struct.unpack('>!4i2c0sd', struct.pack('>!4i2c0sd', 1, 'a', 'b', 1.5))");
        all.add("return ('%5.2f %q %x'):format(1, 'a(b)', 3):gsub('%f[%w](%a-)%b()', '%1')");
        return all.stream().map(Samples::bytes).toList();
    }

    @Override
    public boolean run(byte[] source) throws Exception {
        return thread.submit(() -> compare(source)).get();
    }

    private static boolean compare(byte[] source) {
        String compiled = result(source, false);
        if (compiled.equals(INVALID)) {
            return false;
        }
        String interpreted = result(source, true);
        if (compiled.equals(interpreted)
                || compiled.equals(STOPPED)
                || interpreted.equals(STOPPED)) {
            return true;
        }
        if (MEASURES_MEMORY.matcher(Samples.text(source)).find()) {
            return true;
        }
        // A script can see the addresses of its tables, which differ in each run.
        for (int i = 0; i < REPEATS; i++) {
            if (!result(source, false).equals(compiled)
                    || !result(source, true).equals(interpreted)) {
                return true;
            }
        }
        throw new AssertionError("compiled: " + compiled + "\ninterpreted: " + interpreted);
    }

    private static String result(byte[] source, boolean interpret) {
        int[] checks = {0};
        var state =
                new LuaState(() -> {
                    if (++checks[0] > CHECKS_MAX) {
                        throw new LuaAbort(STOPPED);
                    }
                });
        Closure script = null;
        try {
            Libraries.open(state);
            script = (Closure) Compiler.compile(source, "script", state).code();
            if (interpret) {
                script = new InterpretedClosure(state, 0, LuaFunction.NONE, script.routines());
            }
            return Stream.of(LuaFunction.all(script.call0()))
                    .map(LuaTarget::describe)
                    .toList()
                    .toString();
        } catch (LuaError e) {
            return script == null ? INVALID : "error " + describe(e.value());
        } catch (LuaAbort _) {
            return STOPPED;
        }
    }

    private static String describe(@Nullable Object value) {
        return switch (value) {
            case null -> "nil";
            case LuaString text -> "'" + text + "'";
            case Number _, Boolean _ -> value.toString();
            case LuaFunction _ -> "function";
            default -> value.getClass().getSimpleName();
        };
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
