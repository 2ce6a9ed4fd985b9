// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.node.command.Client;
import dev.dunlin.node.command.CommandRunner;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.loop.BufferMemory;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.pressure.RequestRoom;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RequestParser;
import dev.dunlin.node.resp.Requests;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Serves the other clients while a script takes too long: most commands are refused with BUSY, a few such as SCRIPT KILL run.
///
/// The script is in the middle of a batch of commands, so nothing of that batch may be touched. This class therefore has its own parser,
/// arguments and replies. What it cannot answer yet, it keeps until the script has ended. That counts as the clients' memory.
///
/// Thread: owned by the node's loop.
public final class BusyClients {
    private final NodeLoop loop;
    private final CommandRunner runner;
    private final Args args;
    private final HotSettings settings;
    private final TurnReplies turn;
    private final ClientMemory memory;
    private final Requests requests = new Requests();
    private final ReplyWriter reply = new ReplyWriter(PooledByteBufAllocator.DEFAULT);

    /// What clients have sent since the script became slow.
    private final Map<ClientConnection, ByteBuf> received = new LinkedHashMap<>();

    /// Whether a script is running that takes too long.
    private boolean serving;

    /// Whether received bytes come here: while `serving`, and after that until the connections have theirs back.
    private boolean active;

    public BusyClients(
            NodeLoop loop,
            CommandRunner runner,
            Args args,
            HotSettings settings,
            TurnReplies turn,
            ClientMemory memory) {
        this.loop = loop;
        this.runner = runner;
        this.args = args;
        this.settings = settings;
        this.turn = turn;
        this.memory = memory;
    }

    /// {@return whether connections have to pass on what they receive}
    boolean isActive() {
        return active;
    }

    /// Reads the sockets and answers. Called by the script.
    public void serve() {
        if (!serving) {
            serving = true;
            active = true;
            takeWaiting();
            if (runner.logIsComplete()) {
                // Commands that ran before the script must not wait for its end.
                turn.sendNow();
            }
        }
        loop.serveSockets();
        for (Map.Entry<ClientConnection, ByteBuf> entry : List.copyOf(received.entrySet())) {
            if (entry.getKey().isIdle()) {
                answer(entry.getKey(), entry.getValue());
            }
            // Nothing can wait its turn for memory here, so the rest of a long request stays in
            // the socket.
            ByteBuf kept = received.get(entry.getKey());
            entry.getKey().reading(kept == null || kept.readableBytes() <= memory.unaskedBytes());
        }
        memory.enforce();
    }

    /// {@return the memory for what a client has sent since the script became slow}
    long bytes(ClientConnection connection) {
        ByteBuf bytes = received.get(connection);
        return bytes == null ? 0 : bytes.capacity();
    }

    /// Drops what a client has sent, because its connection is closed.
    void forget(ClientConnection connection) {
        ByteBuf bytes = received.remove(connection);
        if (bytes != null) {
            bytes.release();
        }
    }

    /// Takes over what has arrived before, so that no client waits for the end of the script only because its command came at the
    /// same moment.
    private void takeWaiting() {
        for (Client client : runner.context().services().clients()) {
            if (client.link() instanceof ClientConnection connection) {
                ByteBuf bytes = connection.handOver();
                if (bytes != null) {
                    receive(connection, bytes);
                }
            }
        }
    }

    /// Takes bytes that a connection has received, together with their ownership.
    void receive(ClientConnection connection, ByteBuf bytes) {
        ByteBuf before = received.get(connection);
        if (before == null) {
            ByteBuf kept = BufferMemory.fitted(bytes);
            memory.grew(kept.capacity());
            received.put(connection, kept);
            return;
        }
        int more = bytes.readableBytes();
        if (before.readerIndex() > 0 && before.writableBytes() < more) {
            before.discardReadBytes();
        }
        ByteBuf both =
                before.writableBytes() < more
                        ? memory.grow(
                                before,
                                RequestRoom.forReceived((long) before.readableBytes() + more))
                        : before;
        received.put(connection, both);
        both.writeBytes(bytes);
        bytes.release();
        if (both.readableBytes() > settings.queryBufferBytesMax()) {
            connection.close();
        }
    }

    private void answer(ClientConnection connection, ByteBuf bytes) {
        RequestParser parser = connection.parser();
        if (bytes.readableBytes() < parser.bytesNeeded()) {
            return;
        }
        Client client = connection.client();
        // A command may close its own connection.
        bytes.retain();
        long base = bytes.memoryAddress();
        long at = base + bytes.readerIndex();
        long end = base + bytes.writerIndex();
        reply.begin(client.resp3());
        boolean waits = false;
        while (at < end && !waits && connection.isIdle() && !client.closeAfterReply()) {
            requests.clear();
            long parsed =
                    parser.parse(
                            requests, at, end, settings.bulkBytesMax(), client.authenticated());
            String error = parser.error();
            if (requests.count() == 0 && error != null) {
                connection.protocolError(error, reply);
            }
            if (requests.count() == 0) {
                break;
            }
            for (int i = 0; i < requests.count() && !waits && client.blocked() == null; i++) {
                requests.bindTo(args, i);
                waits = !runner.runBeside(client, args, loop.unixMs(), reply);
                if (!waits) {
                    client.commandEnded();
                    at = requests.end(i);
                }
            }
            if (at < parsed) {
                parser.forget();
                break;
            }
        }
        requests.clear();
        connection.sendAtOnce(reply);
        bytes.readerIndex((int) (at - base));
        if (!bytes.isReadable()) {
            forget(connection);
        }
        bytes.release();
    }

    /// Called when the script has ended. The rest runs as if it had just arrived, once the current batch is done. Until then,
    /// what arrives is added to it, so that it stays in order.
    public void end() {
        serving = false;
        loop.submit(this::giveBack);
    }

    private void giveBack() {
        if (serving) {
            return;
        }
        active = false;
        var rest = new ArrayList<>(received.entrySet());
        received.clear();
        for (Map.Entry<ClientConnection, ByteBuf> entry : rest) {
            loop.turn();
            entry.getKey().read(entry.getValue());
        }
    }
}
