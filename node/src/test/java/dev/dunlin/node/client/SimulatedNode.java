// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import dev.dunlin.clusterbus.model.CommittedLog;
import dev.dunlin.clusterbus.model.Lineage;
import dev.dunlin.formats.memory.MappedBuffer;
import dev.dunlin.node.command.CommandHarness;
import dev.dunlin.node.command.Guards;
import dev.dunlin.node.command.link.ClientWait;
import dev.dunlin.node.command.log.WriteLog;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.table.CommandTable;
import dev.dunlin.node.config.BufferShares;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.loop.Timer;
import dev.dunlin.node.memory.SimulatedMemory;
import dev.dunlin.node.pubsub.PubSub;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// The real [ClientParts] and command engine in virtual time. Only the loop, the sockets, the log and the sizes of the process are
/// simulated.
final class SimulatedNode implements AutoCloseable {
    static final int STEP_MS = 20;
    static final long NODE_TIMEOUT_MS = 2000;

    /// The node polls its sockets so often in a step.
    private static final int TURNS_PER_STEP = 5;

    /// What the simulation plants to prove that its checks work.
    enum Bug {
        NONE,
        SCRIPTS_DO_NOT_ASK,
        REPLIES_SKIP_COMMIT,
        REPLIES_IGNORE_FORK,
        DOUBT_NEVER_ENDS,
        OUTCOME_IS_IGNORED
    }

    final boolean usesEpoll;
    final SimulatedLog log;
    final SimulatedMemory memory;
    final ClientParts parts;
    final List<SimulatedClient> clients = new ArrayList<>();

    /// The clients whose unanswered commands are tracked.
    final List<SimulatedClient> watched = new ArrayList<>();

    final ByteBuf receiveBuffer = MappedBuffer.allocate(64 << 10);

    /// The source of all values. Only its first page is ever written.
    final ByteBuf values = MappedBuffer.allocate(1 << 28);

    private final Random random;
    private final Bug bug;
    private final SimulatedLoop loop = new SimulatedLoop(this::pollSockets);
    private final Services services;
    private final List<SimulatedClient> sending = new ArrayList<>();
    private long tickedAtMs;

    private static final class Services extends CommandHarness {
        private final SimulatedLoop loop;
        private final PubSub pubSub;

        Services(
                SimulatedLoop loop,
                PubSub pubSub,
                CommandTable table,
                Guards guards,
                WriteLog log) {
            this.loop = loop;
            this.pubSub = pubSub;
            super(table, guards, log);
        }

        @Override
        public long steadyMs() {
            return loop.steadyMs();
        }

        @Override
        public Timer after(long delayMs, Runnable task) {
            return loop.timer(delayMs, TimeUnit.MILLISECONDS, task);
        }

        @Override
        public PubSub pubSub() {
            return pubSub;
        }
    }

    SimulatedNode(
            Random random, SimulatedMemory memory, BufferShares shares, SimulatedLog log, Bug bug) {
        this.random = random;
        this.usesEpoll = random.nextBoolean();
        this.memory = memory;
        this.log = log;
        log.reportsAllCommitted = bug == Bug.REPLIES_SKIP_COMMIT;
        log.reportsNoFork = bug == Bug.REPLIES_IGNORE_FORK;
        this.bug = bug;
        var commands = new SimulatedCommands(this);
        CommandTable table = commands.table(bug != Bug.SCRIPTS_DO_NOT_ASK);
        var pubSub =
                new PubSub(loop::submit, PooledByteBufAllocator.DEFAULT, shares.clientBytes() / 2);
        services = new Services(loop, pubSub, table, commands, log);
        var registry = new ClientRegistry(this::clientGone, services.heap());
        var clientMemory =
                new ClientMemory(
                        registry,
                        services.settings(),
                        shares,
                        memory.account,
                        services.stats(),
                        loop::steadyMs,
                        services.heap());
        parts =
                new ClientParts(
                        loop,
                        new HotSettings(services.settings()),
                        shares,
                        registry,
                        clientMemory,
                        table,
                        services.runner,
                        log.asSeenByClients());
        clientMemory.tick();
    }

    private void clientGone(Client client) {
        services.runner.context().clientGone(client);
        client.gone();
        ClientWait wait = client.blocked();
        if (wait != null) {
            wait.cancel();
        }
    }

    /// Notes that a command of this client has replied with a stamp.
    void replied(Client client, Stamp stamp) {
        for (SimulatedClient each : watched) {
            if (each.connection.client() == client && stamp.number() != 0) {
                each.unanswered.add(stamp);
            }
        }
    }

    long nowMs() {
        return loop.steadyMs();
    }

    void step() {
        stepClients();
        log.step(random.nextBoolean());
        loop.submit(this::retry);
        if (nowMs() - tickedAtMs >= NodeLoop.TICK_MS) {
            tickedAtMs = nowMs();
            loop.submit(this::tick);
        }
        for (int i = 0; i < TURNS_PER_STEP; i++) {
            loop.runTurn();
            loop.advance(STEP_MS / TURNS_PER_STEP);
        }
        measure();
    }

    /// Lets time pass in the middle of a script.
    void serveBesideScript(int steps) {
        for (int i = 0; i < steps; i++) {
            stepClients();
            parts.busy.serve();
            loop.advance(STEP_MS);
            measure();
        }
        parts.busy.end();
    }

    private void stepClients() {
        clients.removeIf(SimulatedClient::isGone);
        sending.clear();
        for (SimulatedClient client : clients) {
            client.step();
            if (client.availableBytes() > 0) {
                sending.add(client);
            }
        }
        Collections.shuffle(sending, random);
    }

    private void pollSockets() {
        sending.forEach(SimulatedClient::poll);
    }

    private void retry() {
        parts.replies.retry();
        parts.retryCommands();
    }

    /// The duties of a node that concern clients, in their order.
    private void tick() {
        if (bug == Bug.OUTCOME_IS_IGNORED) {
            log.inDoubt.learn(new CommittedLog(Lineage.NONE, 0));
        }
        if (bug != Bug.DOUBT_NEVER_ENDS) {
            log.inDoubt.tick(NODE_TIMEOUT_MS, nowMs());
        }
        services.runner.checkBlocked(loop.unixMs());
        memory.account.tick();
        parts.memory.tick();
        parts.pressure.tick();
    }

    private void measure() {
        memory.clientBytes = takenBytes();
        if (memory.freeBytes() < 0) {
            fail("the process exceeds its memory limit " + this);
        }
    }

    private long takenBytes() {
        long bytes = 0;
        for (SimulatedClient client : clients) {
            bytes += client.connection.room().bufferBytes();
        }
        return bytes;
    }

    /// {@return the longest reply that must be served} Replies and the log share what is free, so it is shorter while the log has
    /// borrowed memory.
    long replyBytesMax() {
        return Workloads.replyBytesMax(memory.account.clientRoomBytesMax()) - memory.logBytes;
    }

    /// A reply that cannot wait may be lost only if it exceeds the reserve, and clients would take a good part of all free memory.
    void scriptReplyDropped(long bytes) {
        // The budget keeps 8 MiB for the page cache and three times the excess of 4 MiB. Another
        // excess is for what has grown since the slack was measured.
        long marginBytes = 24L << 20;
        if (bytes <= memory.account.clientRoomBytesMax() / 8
                || takenBytes() + bytes < (memory.freeWithoutClientsBytes() - marginBytes) / 2) {
            fail("the reply of a write is lost: " + bytes + " bytes " + this);
        }
    }

    /// Disconnects all clients, and checks that nothing of them remains.
    void checkCleanUp() {
        clients.forEach(SimulatedClient::disconnect);
        step();
        assertThat(parts.registry.all()).isEmpty();
        assertThat(parts.pressure.queue().size()).as("waiting for memory").isZero();
        assertThat(parts.replies.held().count()).as("held replies").isZero();
        assertThat(parts.replies.held().messageBytes()).as("held messages").isZero();
    }

    @Override
    public void close() {
        clients.forEach(SimulatedClient::disconnect);
        services.close();
        receiveBuffer.release();
        values.release();
    }

    /// {@return what each group of clients holds and waits for}
    @Override
    public String toString() {
        Map<String, LongSummaryStatistics> groups = new TreeMap<>();
        for (SimulatedClient client : clients) {
            groups.computeIfAbsent(client.state(), _ -> new LongSummaryStatistics())
                    .accept(client.connection.room().bufferBytes());
        }
        var text = new StringBuilder("at " + nowMs() + " ms, " + log.mode);
        text.append(", ").append(parts.memory.rules(0, 0));
        groups.forEach((state, bytes) ->
                text.append(
                        "%n  %d %s hold %d, at most %d"
                                .formatted(
                                        bytes.getCount(), state, bytes.getSum(), bytes.getMax())));
        return text.toString();
    }
}
