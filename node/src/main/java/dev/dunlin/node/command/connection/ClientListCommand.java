// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.connection;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.session.ClientLine;
import dev.dunlin.node.resp.ReplyWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// CLIENT LIST and CLIENT INFO: a line of `field=value` for each connection, with the fields of Redis 7.2 in their order.
///
/// Thread: handlers run on the node's loop and never block.
public final class ClientListCommand {
    private ClientListCommand() {}

    static void list(CommandContext ctx, Args args, ReplyWriter reply) {
        List<byte[]> lines = new ArrayList<>();
        var room = new HeapRoom();
        long bytes = 0;
        for (Client client : ClientFilter.parse(ctx, args, true).selected()) {
            lines.add(room.keep(withLineEnd(ClientLine.full(client, ctx.steadyMs()))));
            bytes += lines.getLast().length;
        }
        HeapRoom.require(bytes);
        ByteBuffer text = ByteBuffer.allocate(Math.toIntExact(bytes));
        lines.forEach(text::put);
        reply.verbatim("txt", text.array());
    }

    static void info(CommandContext ctx, Args args, ReplyWriter reply) {
        reply.verbatim("txt", withLineEnd(ClientLine.basic(ctx.client(), ctx.steadyMs())));
    }

    private static byte[] withLineEnd(String line) {
        return (line + '\n').getBytes(ISO_8859_1);
    }
}
