// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.cluster;

import static dev.dunlin.node.command.Rows.command;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.link.ClientWait;
import dev.dunlin.node.command.services.NodeServices;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.replication.Replication;
import dev.dunlin.node.replication.primary.AckWaits;
import dev.dunlin.node.replication.primary.ReplicaAcks;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// WAIT blocks a client until a number of replicas have its writes. WAITAOF (Redis 7.2) blocks it until its writes are on this
/// node's disk, on the disks of a number of replicas, or both.
///
/// Thread: handlers run on the node's loop and never block.
public final class WaitCommands {
    private static final RespError WAIT_ON_REPLICA =
            RespError.of(
                    "ERR WAIT cannot be used with replica instances. Please also note that since"
                            + " Redis 4.0 if a replica is configured to be writable (which is not"
                            + " the default) writes to replicas are just local and are not"
                            + " propagated.");
    private static final RespError WAITAOF_ON_REPLICA =
            RespError.of(
                    "ERR WAITAOF cannot be used with replica instances. Please also note that"
                            + " writes to replicas are just local and are not propagated.");
    private static final RespError WITHOUT_FILE =
            RespError.of(
                    "ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled.");
    private static final RespError LOCAL_RANGE =
            RespError.of("ERR value is out of range, value must between 0 and 1");
    private static final RespError BAD_TIMEOUT =
            RespError.of("ERR timeout is not an integer or out of range");
    private static final RespError NEGATIVE_TIMEOUT = RespError.of("ERR timeout is negative");

    private static final RespError TIMEOUT_OUT_OF_RANGE =
            RespError.of("ERR timeout is out of range");

    private WaitCommands() {}

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() { return List.of(
        //       name        arity  handler                category      flags
        command("wait",        3,   WaitCommands::waitFor, "connection", Flag.BLOCKING),
        command("waitaof",     4,   WaitCommands::waitaof, "connection", Flag.BLOCKING)); }
    // spotless:on

    /// What a client waits for, and the reply that it gets, whether that was reached or not.
    private interface Wanted extends AckWaits.Goal {
        void reply(ReplyWriter reply);
    }

    /// At least `replicas` replicas have received the log up to `offset`.
    private record InReplicas(Replication replication, long offset, long replicas)
            implements Wanted {
        @Override
        public boolean isReached(ReplicaAcks acks) {
            return acks.countAcked(offset) >= replicas;
        }

        @Override
        public void reply(ReplyWriter reply) {
            reply.integer(replication.asPrimary().acks().countAcked(offset));
        }
    }

    /// At least `replicas` replicas, and this node too if `local`, have the log up to `offset` on disk.
    private record OnDisks(NodeServices services, long offset, boolean local, long replicas)
            implements Wanted {
        private boolean hasLostItsFile() {
            return local && !services.appendOnly().isOn();
        }

        private boolean isHere() {
            return services.appendOnly().syncedOffset() >= offset;
        }

        @Override
        public boolean isReached(ReplicaAcks acks) {
            return hasLostItsFile()
                    || ((!local || isHere()) && acks.countFsynced(offset) >= replicas);
        }

        @Override
        public void reply(ReplyWriter reply) {
            if (hasLostItsFile()) {
                reply.error(WITHOUT_FILE);
                return;
            }
            reply.array(2);
            reply.integer(isHere() ? 1 : 0);
            reply.integer(services.replication().asPrimary().acks().countFsynced(offset));
        }
    }

    private record Waiting(
            Replication replication, AckWaits.Wait handle, Wanted wanted, boolean hasTimeout)
            implements ClientWait {
        @Override
        public Kind kind() {
            return Kind.COMMAND;
        }

        @Override
        public void cancel() {
            replication.asPrimary().cancelWait(handle);
        }

        @Override
        public boolean endsWithInput() {
            return true;
        }

        @Override
        public boolean endsWithRole() {
            return true;
        }

        @Override
        public Consumer<ReplyWriter> timedOut() {
            return wanted::reply;
        }
    }

    private static void waitFor(CommandContext ctx, Args args, ReplyWriter reply) {
        Replication replication = ctx.services().replication();
        if (replication.isReplica()) {
            throw new CommandException(WAIT_ON_REPLICA);
        }
        long replicas = args.longAt(1);
        long timeoutMs = timeoutMs(ctx, args, 2);
        await(
                ctx,
                new InReplicas(replication, ctx.client().logOffset(), replicas),
                timeoutMs,
                reply);
    }

    private static void waitaof(CommandContext ctx, Args args, ReplyWriter reply) {
        long local = args.longAt(1);
        if (local < 0 || local > 1) {
            throw new CommandException(LOCAL_RANGE);
        }
        long replicas = args.longAt(2);
        if (replicas < 0) {
            throw new CommandException(RespError.POSITIVE_RANGE);
        }
        long timeoutMs = timeoutMs(ctx, args, 3);
        NodeServices services = ctx.services();
        if (services.replication().isReplica()) {
            throw new CommandException(WAITAOF_ON_REPLICA);
        }
        if (local > 0 && !services.appendOnly().isOn()) {
            throw new CommandException(WITHOUT_FILE);
        }
        await(
                ctx,
                new OnDisks(services, ctx.client().logOffset(), local > 0, replicas),
                timeoutMs,
                reply);
    }

    private static long timeoutMs(CommandContext ctx, Args args, int argument) {
        long timeoutMs = args.longAt(argument, BAD_TIMEOUT);
        if (timeoutMs < 0) {
            throw new CommandException(NEGATIVE_TIMEOUT);
        }
        CommandException.check(timeoutMs <= Long.MAX_VALUE - ctx.steadyMs(), TIMEOUT_OUT_OF_RANGE);
        return timeoutMs;
    }

    /// Replies at once if the goal is reached or the client is in a transaction or script, and blocks the client otherwise.
    private static void await(
            CommandContext ctx, Wanted wanted, long timeoutMs, ReplyWriter reply) {
        Replication replication = ctx.services().replication();
        if (ctx.inTransaction()
                || ctx.client().isScript()
                || wanted.isReached(replication.asPrimary().acks())) {
            wanted.reply(reply);
            return;
        }
        long deadlineMs = timeoutMs == 0 ? AckWaits.NEVER : ctx.steadyMs() + timeoutMs;
        Client client = ctx.client();
        Optional<AckWaits.Wait> wait =
                replication
                        .asPrimary()
                        .waitForAcks(
                                wanted, deadlineMs, () -> client.link().endWait(wanted::reply));
        wait.ifPresent(handle ->
                client.block(
                        new Waiting(replication, handle, wanted, deadlineMs != AckWaits.NEVER)));
    }
}
