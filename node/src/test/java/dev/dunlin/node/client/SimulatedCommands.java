// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import static dev.dunlin.node.command.Rows.command;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.Guards;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.args.KeySpec;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.support.KeyRouting;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.command.table.CommandTable;
import dev.dunlin.node.pubsub.Kind;
import dev.dunlin.node.pubsub.PubSub;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.node.server.Families;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Commands that move many bytes without keeping data, and the guards that hold commands. Transactions, blocking and Pub/Sub are the real
/// ones.
///
/// The arguments of the first four are a key, the number for the [Stamp], and the length of the reply.
final class SimulatedCommands implements Guards {
    private static final int ELEMENT_BYTES = 4000;
    private static final Set<String> REAL = Set.of("multi", "exec", "subscribe", "blpop", "rpush");

    private final SimulatedNode node;
    private final KeyRouting routing = new KeyRouting();
    private final Command pop = command("pop", -4, KeySpec.first("RW"), this::pop, "", Flag.WRITE);

    SimulatedCommands(SimulatedNode node) {
        this.node = node;
    }

    /// @param scriptsAsk false plants a bug: the node does not know that scripts cannot wait
    CommandTable table(boolean scriptsAsk) {
        Command script =
                command("script", -5, this::script, "", Flag.MAY_REPLICATE, Flag.SHOWS_DATA);
        return new CommandTable(
                List.of(
                        Families.all().stream()
                                .flatMap(List::stream)
                                .filter(row -> REAL.contains(row.name()))
                                .toList(),
                        List.of(
                                command("read", -4, this::read, "", Flag.READONLY),
                                command("scan", -4, this::scan, "", Flag.READONLY),
                                pop,
                                scriptsAsk ? script.runningScripts() : script,
                                command(
                                        "tell",
                                        3,
                                        this::tell,
                                        "",
                                        Flag.PUBSUB,
                                        Flag.MAY_REPLICATE))));
    }

    /// Knows the length of its reply beforehand, as GET does.
    private void read(CommandContext ctx, Args args, ReplyWriter reply) {
        value(ctx, reply, new Stamp(args.intAt(2), node.log.offset(), false), args.intAt(3));
    }

    /// Learns it while it writes, as HGETALL does.
    private void scan(CommandContext ctx, Args args, ReplyWriter reply) {
        // Each buffer ends in a gap, which must not make the reply longer than it was drawn.
        int elements = args.intAt(3) / ELEMENT_BYTES * 15 / 16;
        reply.array(elements);
        for (int i = 0; i < elements; i++) {
            value(ctx, reply, new Stamp(args.intAt(2), node.log.offset(), false), ELEMENT_BYTES);
        }
    }

    /// Any write. Further arguments make it an upload.
    private void pop(CommandContext ctx, Args args, ReplyWriter reply) {
        value(ctx, reply, new Stamp(args.intAt(2), node.log.offset() + 1, true), args.intAt(3));
        ctx.changed();
    }

    /// Writes, and then replies. Its last argument is for how many steps it serves the other clients.
    private void script(CommandContext ctx, Args args, ReplyWriter reply) {
        // This tells the connection that the reply is that of a write.
        ctx.client().commandStarted(pop, ctx.steadyMs());
        int steps = args.intAt(4);
        if (steps > 0) {
            ctx.busyScript().running(RespError.BUSY_SCRIPT, false);
            node.serveBesideScript(steps);
            ctx.busyScript().ended();
        }
        ctx.changed();
        value(ctx, reply, new Stamp(args.intAt(2), node.log.offset() + 1, true), args.intAt(3));
        if (reply.isDropping()) {
            node.scriptReplyDropped(args.intAt(3));
        }
    }

    /// PUBLISH, with a stamp in the message.
    private void tell(CommandContext ctx, Args args, ReplyWriter reply) {
        stamp(new Stamp(0, node.log.offset(), false), args.address(2));
        PubSub pubSub = ctx.services().pubSub();
        reply.integer(
                pubSub.publish(
                        Kind.CHANNEL,
                        args.address(1),
                        args.bytes(1),
                        args.address(2),
                        args.bytes(2)));
    }

    private void value(CommandContext ctx, ReplyWriter reply, Stamp stamp, int bytes) {
        long address = node.values.memoryAddress();
        stamp(stamp, address);
        reply.bulk(address, Math.max(Stamp.BYTES, bytes));
        node.replied(ctx.client(), stamp);
    }

    private static void stamp(Stamp stamp, long address) {
        Memory.copyIn(stamp.bytes(), 0, address, Stamp.BYTES);
    }

    @Override
    public @Nullable RespError admit(
            CommandContext ctx, Client client, Command command, Args args, boolean mayWait) {
        boolean isHeld =
                (!node.log.hasLease && command.showsData())
                        || (routing.mayWrite(client, command)
                                && node.parts.replies.holdsPublishers());
        if (mayWait && isHeld) {
            return WAIT;
        }
        return command.has(Flag.ALLOW_BUSY) ? null : ctx.busyScript().error();
    }

    @Override
    public @Nullable RespError refusalInScript(
            CommandContext ctx, Client client, Command command, Args args, boolean hasWritten) {
        return null;
    }

    @Override
    public void holdState() {}

    @Override
    public void releaseState() {}
}
