// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.scripting;

import dev.dunlin.lua.LuaError;
import dev.dunlin.lua.Ops;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.Handler;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.stats.KeyspaceStats;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.FunctionLibraries;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The commands of scripts and functions, which share the runner: only one of them can run at a time.
public final class Scripting {
    private @Nullable ScriptRunner runner;

    private Scripting() {}

    /// {@return the rows of both families, fresh for each node because they keep its scripts}
    public static List<Command> table() {
        var scripting = new Scripting();
        List<Command> all = new ArrayList<>(new ScriptCommands(scripting).table());
        all.addAll(new FunctionCommands(scripting).table());
        return all;
    }

    /// {@return a handler that also answers errors of Lua outside a script, as when its arguments do not fit into the heap}
    public static Handler guarded(Handler handler) {
        return (ctx, args, reply) -> {
            try {
                handler.run(ctx, args, reply);
            } catch (LuaError e) {
                throw new CommandException(RespError.ofBytes("ERR " + Ops.rawText(e.value())));
            }
        };
    }

    ScriptRunner runner(CommandContext ctx) {
        ScriptRunner known = runner;
        if (known == null) {
            known = new ScriptRunner(ctx);
            runner = known;
        }
        return known;
    }

    /// Loads libraries into a scratch copy of the node's own, as FUNCTION LOAD REPLACE would. The command must be one that runs scripts.
    ///
    /// @param changed the code of each library, by its name
    /// @param removed the names of libraries that are deleted at the same time
    /// @throws CommandException unless all of them can be loaded
    public static void checkLibraries(
            CommandContext ctx, Map<String, byte[]> changed, List<String> removed) {
        if (changed.isEmpty()) {
            return;
        }
        var scratch = new FunctionLibraries();
        ctx.keyspace().libraries().sources().forEach(scratch::put);
        removed.forEach(scratch::remove);
        changed.keySet().forEach(scratch::remove);
        var registry = new FunctionRegistry(scratch, new KeyspaceStats(), new ScriptRunner(ctx));
        registry.refresh();
        changed.forEach((name, code) -> {
            FunctionRegistry.requireTextRoom(scratch.bytes() + code.length);
            FunctionRegistry.Library library = registry.load(code, System.nanoTime());
            CommandException.check(
                    library.name().equals(name),
                    RespError.ofBytes(
                            "ERR the code of " + name + " names the library " + library.name()));
            FunctionCommands.requireNewNames(registry, library);
            registry.put(library);
        });
    }
}
