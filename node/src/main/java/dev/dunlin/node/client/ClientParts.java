// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.CommandRunner;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.stats.KeyspaceStats;
import dev.dunlin.node.command.table.CommandTable;
import dev.dunlin.node.config.BufferShares;
import dev.dunlin.node.durability.ReplyBarrier;
import dev.dunlin.node.loop.TurnLoop;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Creates the parts that all connections of a node share, and connects them. The node and the simulation both use this wiring.
///
/// Thread: created by the thread that starts the node, then owned by its loop.
public final class ClientParts {
    /// The replication log, as connections see it.
    ///
    /// @param publish hands it to its readers, before replies are sent
    /// @param isPublished whether replicas and the file were given all writes so far
    public record Log(ReplyBarrier barrier, Runnable publish, BooleanSupplier isPublished) {}

    final TurnLoop loop;
    final HotSettings settings;
    final ClientRegistry registry;
    final ClientMemory memory;
    final KeyspaceStats stats;
    final CommandRunner runner;
    final ReplyBarrier barrier;
    final long requestBytesMax;
    final HeldClients heldClients = new HeldClients();
    final UnauthenticatedBuffers unauthenticated;
    final ClientAccounting accounting;
    final ReadyClients ready;
    final TurnReplies replies;
    final BackPressure pressure;
    final BusyClients busy;
    final CommandProcessor processor;

    public ClientParts(
            TurnLoop loop,
            HotSettings settings,
            BufferShares shares,
            ClientRegistry registry,
            ClientMemory memory,
            CommandTable table,
            CommandRunner runner,
            Log log) {
        this.loop = loop;
        this.settings = settings;
        this.registry = registry;
        this.memory = memory;
        this.runner = runner;
        stats = runner.context().services().stats();
        barrier = log.barrier();
        requestBytesMax = shares.requestBytes();
        unauthenticated = new UnauthenticatedBuffers(shares.clientBytes());
        accounting = new ClientAccounting(loop, stats, memory, runner.context().access());
        ready = new ReadyClients(loop, this::run);
        replies = new TurnReplies(this, log.publish());
        pressure = new BackPressure(loop, registry, memory, stats, ready);
        busy = new BusyClients(this, newArgs());
        processor =
                new CommandProcessor(
                        this, table, newArgs(), new LongGets(loop, barrier, log.isPublished()));
    }

    private void run(List<ClientConnection> connections) {
        processor.runAll(connections);
    }

    private Args newArgs() {
        CommandContext context = runner.context();
        return new Args(context.keyspace().index(), context.services().clusterEnabled());
    }

    /// Makes a client of a socket. The caller passes the socket's events on to the connection.
    ClientConnection connect(ClientSocket socket, ClientOrigin origin) {
        stats.connectionsReceived++;
        loop.turn();
        var connection = new ClientConnection(this, socket, origin);
        registry.add(connection.client());
        return connection;
    }

    /// Tries the held commands again. They run in this call if no other command is running, because their chance may be short, as between
    /// two batches of a migration.
    public void retryCommands() {
        if (heldClients.release()) {
            ready.run();
        }
    }

    public TurnReplies replies() {
        return replies;
    }

    public BackPressure pressure() {
        return pressure;
    }

    public BusyClients busy() {
        return busy;
    }
}
