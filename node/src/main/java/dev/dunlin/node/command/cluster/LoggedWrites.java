// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.cluster;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.link.ClientLink;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;

/// Commands of another server's log, given as `db count word ...` in the arguments of one command. They run as a replica runs those
/// of its primary, and are logged like those of a client.
///
/// Thread: runs on the node's loop.
final class LoggedWrites {
    /// One of the commands.
    ///
    /// @param first the argument with its name
    record Write(int database, Command command, int first, int count) {}

    private final CommandContext ctx;
    private final long[] addresses;
    private final int[] lengths;
    private final Args bound;
    private final List<Write> writes = new ArrayList<>();

    /// @param first the argument with the first database
    /// @param refusal the error for a command that is unknown or not `allowed`, before its name
    LoggedWrites(
            CommandContext ctx,
            Args args,
            int first,
            BiPredicate<Command, Args> allowed,
            String refusal) {
        this.ctx = ctx;
        HeapRoom.require(64L * args.count());
        addresses = new long[args.count()];
        lengths = new int[args.count()];
        for (int i = 0; i < args.count(); i++) {
            addresses[i] = args.address(i);
            lengths[i] = args.bytes(i);
        }
        bound = new Args(ctx.keyspace().index(), ctx.services().clusterEnabled());
        for (int at = first; at < args.count(); at += 2 + writes.getLast().count()) {
            CommandException.check(at + 2 < args.count(), RespError.SYNTAX);
            int database =
                    args.intAt(
                            at, 0, ctx.keyspace().databases() - 1, RespError.DB_INDEX_OUT_OF_RANGE);
            int count = args.intAt(at + 1, 1, args.count() - at - 2, RespError.SYNTAX);
            bound.bind(addresses, lengths, at + 2, count);
            Command row = ctx.services().commands().findLogged(bound);
            Command command = row == null ? null : row.resolve(bound);
            if (command == null || !command.acceptsArity(count) || !allowed.test(command, bound)) {
                throw new CommandException(
                        RespError.ofBytes(refusal + RespError.quoted(bound.copy(0), 64)));
            }
            writes.add(new Write(database, command, at + 2, count));
        }
    }

    /// {@return whether a command works only on the keys that it names}
    static boolean staysInItsKeys(CommandContext ctx, Command command) {
        // Some reads change how a value is stored, and are logged for that.
        return command.hasKeys()
                && (command.has(Flag.WRITE) || command.has(Flag.READONLY))
                && !ctx.client().runsScripts(command)
                && !command.name().equals("migrate");
    }

    List<Write> all() {
        return writes;
    }

    /// {@return the writes with this command} They are left to the caller, and [#run] skips them.
    List<Write> take(String name) {
        List<Write> taken =
                writes.stream().filter(each -> each.command().name().equals(name)).toList();
        writes.removeIf(each -> each.command().name().equals(name));
        return taken;
    }

    /// {@return the arguments of a write, which are valid until the next call}
    Args argumentsOf(Write write) {
        bound.bind(addresses, lengths, write.first(), write.count());
        return bound;
    }

    /// Runs all writes, and discards their replies. Allowed only within [dev.dunlin.node.command.CommandRunner#runTogether].
    void run(ReplyWriter reply, BiConsumer<Write, RespError> onFailure) {
        Client sender = ctx.client();
        var source = new Client(0, ClientLink.NONE, ctx.steadyMs(), true);
        source.fromPrimary(true);
        long mark = reply.mark();
        try {
            for (Write each : writes) {
                source.database(each.database());
                source.commandStarted(each.command(), ctx.steadyMs());
                ctx.enter(source, ctx.unixMs());
                ctx.runner().callInside(source, each.command(), argumentsOf(each), reply);
                reply.rewind(mark);
                RespError failure = ctx.runner().failure();
                if (failure != null) {
                    onFailure.accept(each, failure);
                }
            }
        } finally {
            ctx.enter(sender, ctx.unixMs());
        }
    }
}
