// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.base.UserData;
import dev.dunlin.base.receipt.ReceiptRules;
import dev.dunlin.formats.aof.CommandBlock;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.replication.RedisJsonMark;
import dev.dunlin.node.command.CommandRunner;
import dev.dunlin.node.command.IndexCommands;
import dev.dunlin.node.command.PropagationErrors;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.link.ClientLink;
import dev.dunlin.node.command.log.LogWriter;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.support.JsonWriteGuard;
import dev.dunlin.node.command.table.CommandTable;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.persistence.CommandReplay;
import dev.dunlin.node.replication.log.ReplicationLog;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the commands of an append-only file. They run like the commands of a primary, so that nothing is refused and expired
/// keys are still visible, and they are not logged again.
///
/// Thread: owned by the node's loop.
final class ReplayedCommands implements CommandReplay {
    private static final Logger LOG = LoggerFactory.getLogger(ReplayedCommands.class);

    private static final int NAMED_FAILURES_MAX = 1000;
    private static final int NAME_BYTES_MAX = 128;

    /// RedisJSON 2.8.3 crashes in a rewrite without the preamble.
    private static final String REWRITE_FIRST =
            "; run BGREWRITEAOF on the server that wrote it (with 'aof-use-rdb-preamble yes' if it has JSON documents),"
                    + " and copy the directory again";

    /// Errors that mean: the command has an option, a payload or a result of another server. Skipping it would
    /// lose its write.
    private static final List<String> NOT_UNDERSTOOD =
            List.of(
                    "ERR syntax error",
                    "ERR wrong number of arguments",
                    "ERR Invalid stream ID",
                    "ERR Bad data format",
                    "ERR DUMP payload version",
                    JsonWriteGuard.OF_VALKEY);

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

    /// Whether a failed write stops the load if the files have JSON writes of another server. Any command can fail
    /// because such a write has had another result here.
    private boolean refusesFailures;

    private boolean lacksReceipts;

    private boolean hasForeignJson;

    /// The message for the first failed write, or null.
    private @Nullable String firstFailure;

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

    @Override
    public long failures() {
        return errors.reported();
    }

    @Override
    public boolean isFollowed() {
        return runner.context().keyspace().feed().isOn();
    }

    @Override
    public void beginFile() {
        client.database(0);
    }

    @Override
    public void ofOtherServer() {
        lacksReceipts = true;
        refusesFailures =
                !runner.context().services().settings().get(Directives.AOF_LOAD_FAILED_JSON);
    }

    @Override
    public void ofValkey() {
        client.replaysValkey(true);
    }

    @Override
    public int databaseOr(int before) {
        return database == ReplicationLog.NO_DB ? before : database;
    }

    @Override
    public @Nullable String run(CommandBlock block, long unixMs, String file) {
        if (lacksReceipts) {
            runner.context()
                    .keyspace()
                    .receipts()
                    .raiseHorizon(ReceiptRules.horizonWithoutReceipts(unixMs));
        }
        log.mute(true);
        try {
            while (block.nextCommand()) {
                bind(block);
                if (commands.findLogged(args) == null && !IndexCommands.includes(args)) {
                    return "Unknown command '"
                            + name()
                            + "' reading the append only file "
                            + file
                            + firstArgument()
                            + REWRITE_FIRST;
                }
                if (!hasForeignJson && RedisJsonMark.isOn(args.address(0), args.bytes(0))) {
                    hasForeignJson = true;
                    LOG.warn("the append only file {} {}", file, RedisJsonMark.WARNING);
                }
                unread.begin(false);
                long mark = unread.mark();
                runner.run(client, null, args, unixMs, unread);
                unread.rewind(mark);
                client.commandEnded();
                RespError failure = runner.failure();
                if (failure != null) {
                    errors.report(failure, client.lastCommand(), unixMs);
                    if (errors.reported() <= NAMED_FAILURES_MAX) {
                        LOG.warn(
                                "logged write failed: {}{} file={} reason=\"{}\"",
                                name(),
                                UserData.withoutKey(firstArgument()),
                                file,
                                failure.forLog());
                    }
                    if (NOT_UNDERSTOOD.stream().anyMatch(failure.toString()::startsWith)) {
                        return "Unsupported form of command " + advice(file, failure);
                    }
                    if (failure.equals(RespError.DB_INDEX_OUT_OF_RANGE)
                            || failure.equals(RespError.SELECT_IN_CLUSTER)) {
                        // After a failed SELECT, the next commands would change another database.
                        return "the append only file "
                                + file
                                + " uses a database that this node lacks; raise 'databases', or 'cluster-databases' in a cluster";
                    }
                    if (firstFailure == null) {
                        firstFailure = "Failed command " + advice(file, failure);
                    }
                }
                if (refusesFailures && hasForeignJson && firstFailure != null) {
                    return firstFailure
                            + ", or set 'aof-load-failed-json yes' to start without such writes";
                }
            }
            return null;
        } finally {
            database = client.database();
            log.mute(false);
        }
    }

    private String advice(String file, RespError failure) {
        return "'"
                + name()
                + "' reading the append only file "
                + file
                + firstArgument()
                + ": "
                + failure.forLog()
                + REWRITE_FIRST;
    }

    private String name() {
        return RedisJsonMark.without(word(0));
    }

    private String word(int index) {
        byte[] start = new byte[Math.min(args.bytes(index), NAME_BYTES_MAX)];
        Memory.copyOut(args.address(index), start, 0, start.length);
        return RespError.quoted(start, NAME_BYTES_MAX);
    }

    /// {@return the first argument for a message; for most commands it is the key}
    private String firstArgument() {
        return args.count() > 1 ? " (first argument '" + word(1) + "')" : "";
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
