// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.formats.replication.RedisJsonMark;
import dev.dunlin.formats.replication.ReplicatedCommand;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.link.ClientLink;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.support.KeyRouting;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import org.jspecify.annotations.Nullable;

/// Runs the writes that a Redis sends for slots that this node imports. They run like the commands of a primary, so expired keys are
/// still visible, and they are logged like those of a client.
///
/// Thread: owned by the node's loop.
final class ImportedWrites {
    private final CommandContext context;
    private final SlotSet slots;
    private final Client client;
    private final Args args;
    private final ReplyWriter unread = new ReplyWriter(PooledByteBufAllocator.DEFAULT);

    ImportedWrites(CommandContext context, SlotSet slots, long steadyMs) {
        this.context = context;
        this.slots = slots;
        this.args = new Args(context.keyspace().index(), true);
        this.client = new Client(0, ClientLink.NONE, steadyMs, true);
        client.fromPrimary(true);
    }

    Client client() {
        return client;
    }

    /// {@return why the import must fail, or null}
    @Nullable String apply(ReplicatedCommand write, long unixMs) {
        RedisJsonMark.put(write);
        bind(write);
        Command row = context.services().commands().findLogged(args);
        Command command = row == null ? null : row.resolve(args);
        if (command == null || !command.acceptsArity(args.count()) || !writesOnlyToSlots(command)) {
            return "The source node has sent a command that cannot be imported: "
                    + RespError.quoted(write.bytes(0), 64);
        }
        unread.begin(false);
        long mark = unread.mark();
        boolean ran = context.runner().run(client, row, args, unixMs, unread);
        unread.rewind(mark);
        client.commandEnded();
        RespError failure = ran ? context.runner().failure() : RespError.OOM;
        return failure == null ? null : "An imported " + command.name() + " has failed: " + failure;
    }

    private boolean writesOnlyToSlots(Command command) {
        boolean loggedRead = command.has(Flag.READONLY) && command.has(Flag.MAY_REPLICATE);
        return (command.has(Flag.WRITE) || loggedRead) && KeyRouting.usesOnly(command, args, slots);
    }

    private void bind(ReplicatedCommand write) {
        int count = write.argumentCount();
        long[] addresses = new long[count];
        int[] lengths = new int[count];
        long base = write.buffer().memoryAddress();
        for (int i = 0; i < count; i++) {
            addresses[i] = base + write.index(i);
            lengths[i] = write.length(i);
        }
        args.bind(addresses, lengths, 0, count);
    }

    void close() {
        unread.finish(ByteBuf::release);
    }
}
