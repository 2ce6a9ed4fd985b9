// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.json;

import static dev.dunlin.node.command.args.Flag.DENYOOM;
import static dev.dunlin.node.command.args.Flag.MODULE;
import static dev.dunlin.node.command.args.Flag.READONLY;
import static dev.dunlin.node.command.args.Flag.WRITE;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.Handler;
import dev.dunlin.node.command.Rows;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.args.KeySpec;
import dev.dunlin.node.command.support.JsonWriteGuard;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.json.JsonException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The table of all JSON commands.
///
/// Thread: handlers run on the node's loop.
public final class JsonCommands {
    private static final String CATEGORY = "json";
    private static final KeySpec READ = KeySpec.first("RO", "access");
    private static final KeySpec ALL_BUT_LAST = KeySpec.range(1, -2, 1, "RO", "access");
    private static final KeySpec SECOND = KeySpec.range(2, 0, 1, "RO", "access");
    private static final KeySpec CHANGED = KeySpec.first("RW", "access", "update");
    private static final KeySpec TRIPLES = KeySpec.range(1, -1, 3, "RW", "access", "update");

    private interface JsonHandler {
        void run(JsonCall call, Args args, ReplyWriter reply);
    }

    /// Created by the node's first JSON command.
    private @Nullable JsonCall call;

    private JsonCommands() {}

    public static List<Command> table() {
        return new JsonCommands().rows();
    }

    private List<Command> rows() {
        // spotless:off
        return List.of(
            read("json.get",        -2, READ,         JsonGetCommands::get),
            read("json.mget",       -3, ALL_BUT_LAST, JsonGetCommands::mget),
            read("json.type",       -2, READ,         JsonReadCommands::type),
            read("json.strlen",     -2, READ,         JsonReadCommands::strlen),
            read("json.arrlen",     -2, READ,         JsonReadCommands::arrlen),
            read("json.objlen",     -2, READ,         JsonReadCommands::objlen),
            read("json.objkeys",    -2, READ,         JsonReadCommands::objkeys),
            read("json.arrindex",   -4, READ,         JsonReadCommands::arrindex),
            read("json.resp",       -2, READ,         JsonReadCommands::resp),
            read("json.debug",      -2, SECOND,       JsonReadCommands::debug),
            write("json.set",       -4, CHANGED,      JsonSetCommands::set,           DENYOOM),
            write("json.merge",     -4, CHANGED,      JsonSetCommands::merge,         DENYOOM),
            write("json.mset",      -4, TRIPLES,      JsonMsetCommand::mset,          DENYOOM),
            write("json.del",       -2, CHANGED,      JsonDeleteCommands::del),
            write("json.forget",    -2, CHANGED,      JsonDeleteCommands::del).emitting("json.del"),
            write("json.clear",     -2, CHANGED,      JsonDeleteCommands::clear),
            write("json.numincrby", -4, CHANGED,      JsonScalarCommands::numincrby),
            write("json.nummultby", -4, CHANGED,      JsonScalarCommands::nummultby),
            write("json.numpowby",  -4, CHANGED,      JsonScalarCommands::numpowby),
            write("json.toggle",    -3, CHANGED,      JsonScalarCommands::toggle,     DENYOOM),
            write("json.strappend", -3, CHANGED,      JsonScalarCommands::strappend,  DENYOOM),
            write("json.arrappend", -4, CHANGED,      JsonArrayCommands::arrappend,   DENYOOM),
            write("json.arrinsert", -5, CHANGED,      JsonArrayCommands::arrinsert,   DENYOOM),
            write("json.arrpop",    -2, CHANGED,      JsonArrayCommands::arrpop),
            write("json.arrtrim",   -5, CHANGED,      JsonArrayCommands::arrtrim));
        // spotless:on
    }

    private Command read(String name, int arity, KeySpec keys, JsonHandler handler) {
        Handler reading = (ctx, args, reply) -> run(handler, false, ctx, args, reply);
        return Rows.command(name, arity, keys, reading, CATEGORY, READONLY, MODULE);
    }

    private Command write(String name, int arity, KeySpec keys, JsonHandler handler, Flag... more) {
        Handler writing =
                (ctx, args, reply) -> {
                    JsonWriteGuard.check(ctx, args);
                    run(handler, true, ctx, args, reply);
                };
        Flag[] flags =
                Stream.concat(Stream.of(WRITE, MODULE), Stream.of(more)).toArray(Flag[]::new);
        return Rows.command(name, arity, keys, writing, CATEGORY, flags);
    }

    private void run(
            JsonHandler handler, boolean writes, CommandContext ctx, Args args, ReplyWriter reply) {
        if (call == null) {
            call = new JsonCall(ctx);
        }
        call.begin(args, writes);
        try {
            long dirty = ctx.dirty();
            handler.run(call, args, reply);
            if (ctx.dirty() != dirty) {
                ValkeyLog.afterWrite(call, args);
            }
        } catch (JsonException refused) {
            throw new CommandException(RespError.of(refused.reply()));
        } finally {
            call.end();
        }
    }
}
