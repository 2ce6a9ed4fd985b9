// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

import dev.dunlin.node.command.Args;
import dev.dunlin.node.command.Client;
import dev.dunlin.node.command.ClientLink;
import dev.dunlin.node.command.CommandRunner;
import dev.dunlin.node.command.CommandTable;
import dev.dunlin.node.command.LogWriter;
import dev.dunlin.node.command.PropagationErrors;
import dev.dunlin.node.persistence.aof.CommandBlock;
import dev.dunlin.node.replication.ReplicationLog;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Runs the commands of an append-only file. They run like the commands of a primary, so that nothing is refused and expired
/// keys are still visible, and they are not logged again.
///
/// Thread: owned by the node's loop.
final class ReplayedCommands {
    private static final int NAME_BYTES_MAX = 128;

    private final CommandTable commands;
    private final CommandRunner runner;
    private final LogWriter log;
    private final Args args;
    private final PropagationErrors errors;
    private final Client client = new Client(0, ClientLink.NONE, 0, true);
    private final ReplyWriter unread = new ReplyWriter(PooledByteBufAllocator.DEFAULT);
    private long[] addresses = new long[16];
    private int[] lengths = new int[16];

    /// The database that the last command has left selected.
    private int database = ReplicationLog.NO_DB;

    ReplayedCommands(CommandTable commands, CommandRunner runner, LogWriter log, Args args) {
        this.commands = commands;
        this.runner = runner;
        this.log = log;
        this.args = args;
        this.errors =
                new PropagationErrors(
                        PropagationErrors.Source.FILE,
                        runner.context().services().settings(),
                        runner.context().services().stats());
        client.fromPrimary(true);
    }

    /// The next command is the first of a file. Each file begins in database 0.
    void beginFile() {
        client.database(0);
    }

    /// {@return the database that the last command of all files has left selected, or `before` when there was none}
    int databaseOr(int before) {
        return database == ReplicationLog.NO_DB ? before : database;
    }

    /// Runs all commands of a block.
    ///
    /// @return the name of an unknown command, at which the replay has stopped, or null
    @Nullable String run(CommandBlock block, long nowMs) {
        log.mute(true);
        try {
            while (block.nextCommand()) {
                bind(block);
                if (commands.findLogged(args) == null) {
                    return RespError.quoted(args.copy(0), NAME_BYTES_MAX);
                }
                unread.begin(false);
                long mark = unread.mark();
                runner.run(client, null, args, nowMs, unread);
                unread.rewind(mark);
                client.commandEnded();
                RespError failure = runner.failure();
                if (failure != null) {
                    errors.report(failure, client.lastCommand(), nowMs);
                }
            }
            return null;
        } finally {
            database = client.database();
            log.mute(false);
        }
    }

    private void bind(CommandBlock block) {
        int count = block.argumentCount();
        if (count > addresses.length) {
            addresses = Arrays.copyOf(addresses, Integer.highestOneBit(count) * 2);
            lengths = Arrays.copyOf(lengths, addresses.length);
        }
        for (int i = 0; i < count; i++) {
            addresses[i] = block.address(i);
            lengths[i] = block.length(i);
        }
        args.bind(addresses, lengths, 0, count);
    }
}
