// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.scripting;

import dev.dunlin.node.command.Command;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.Handler;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.lua.LuaError;
import dev.dunlin.node.lua.Ops;
import dev.dunlin.node.resp.RespError;
import java.util.ArrayList;
import java.util.List;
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
    static Handler guarded(Handler handler) {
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
}
