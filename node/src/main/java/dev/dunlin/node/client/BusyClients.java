// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RequestParser;
import dev.dunlin.node.resp.Requests;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Serves the other clients while a script takes too long: most commands are refused with BUSY, a few such as SCRIPT KILL run.
///
/// The script is in the middle of a batch of commands, so nothing of that batch may be touched. This class therefore has its own
/// arguments and replies. What it cannot answer stays in each [ClientInput] until the script has ended.
///
/// Thread: owned by the node's loop.
public final class BusyClients {
    private final ClientParts parts;
    private final Args args;
    private final Requests requests = new Requests();
    private final ReplyWriter reply = new ReplyWriter(PooledByteBufAllocator.DEFAULT);

    /// The connections with input, or the end of it, that this class has not dealt with.
    private final Set<ClientConnection> unanswered = new LinkedHashSet<>();

    private boolean isServing;

    BusyClients(ClientParts parts, Args args) {
        this.parts = parts;
        this.args = args;
    }

    /// {@return whether a script is running that takes too long}
    boolean isServing() {
        return isServing;
    }

    void add(ClientConnection connection) {
        unanswered.add(connection);
    }

    /// Reads the sockets and answers. Called by the script.
    public void serve() {
        if (!isServing) {
            begin();
        }
        parts.loop.serveSockets();
        for (ClientConnection connection : List.copyOf(unanswered)) {
            if (connection.input().mayHaveRequest() && mayAnswer(connection)) {
                answer(connection);
            }
            connection.settle();
            if (connection.input().isEmpty() || !connection.isOpen()) {
                unanswered.remove(connection);
            }
        }
        parts.memory.enforce();
    }

    private void begin() {
        isServing = true;
        parts.ready.suspend(true);
        // No client should wait for the end of the script only because its command came at the
        // same moment.
        for (Client client : List.copyOf(parts.registry.all())) {
            if (client.link() instanceof ClientConnection connection) {
                connection.keepBorrowed();
                if (connection.input().isKept()) {
                    unanswered.add(connection);
                }
            }
        }
        if (parts.runner.logIsComplete()) {
            // Commands that ran before the script must not wait for its end.
            parts.replies.sendNow();
        }
    }

    private static boolean mayAnswer(ClientConnection connection) {
        return connection.output().isIdle() && connection.takesCommands();
    }

    private void answer(ClientConnection connection) {
        ClientInput input = connection.input();
        reply.begin(connection.client().resp3());
        input.beginRun();
        long consumed = input.from();
        try {
            consumed = run(connection, consumed, input.to());
        } finally {
            requests.clear();
            input.endRun(consumed);
        }
        connection.sendAtOnce(reply);
    }

    /// {@return the address after the last request that has run}
    private long run(ClientConnection connection, long from, long to) {
        RequestParser parser = connection.input().parser();
        Client client = connection.client();
        long bulkBytesMax = parts.settings.bulkBytesMax();
        long at = from;
        while (at < to && mayAnswer(connection)) {
            requests.clear();
            long parsed = parser.parse(requests, at, to, bulkBytesMax, client.authenticated());
            if (requests.count() == 0) {
                connection.answerProtocolError(reply);
                return parsed;
            }
            for (int i = 0; i < requests.count(); i++) {
                requests.bindTo(args, i);
                if (!connection.takesCommands()
                        || !parts.runner.runBeside(client, args, parts.loop.unixMs(), reply)) {
                    parser.forget();
                    return at;
                }
                client.commandEnded();
                at = requests.end(i);
            }
            at = parsed;
        }
        return at;
    }

    /// Called when the script has ended. What was not answered runs after the current batch.
    public void end() {
        isServing = false;
        parts.ready.suspend(false);
        unanswered.forEach(ClientConnection::resume);
        unanswered.clear();
    }
}
