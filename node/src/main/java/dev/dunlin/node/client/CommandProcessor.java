// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import static java.util.Objects.requireNonNull;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.CommandRunner;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.args.OncePrefix;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.command.table.CommandTable;
import dev.dunlin.node.durability.ReplyBarrier;
import dev.dunlin.node.loop.TurnLoop;
import dev.dunlin.node.pressure.DisconnectRules;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.Requests;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.KeysAhead;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Turns received bytes into executed commands, a batch at a time.
///
/// A batch runs in two phases. First all its requests are parsed, and the memory that they will
/// need is prefetched ([KeysAhead]). Then the commands run one after the other and find their data
/// in the CPU cache. A batch is what one client has sent in a pipeline, or what several clients
/// have sent in one turn of the loop ([ReadyClients]); the clock and the settings are read once for
/// it.
///
/// Thread: owned by the node's loop.
final class CommandProcessor {
    /// How many keys are prefetched besides the first of each request. More would evict each other
    /// from the CPU cache.
    private static final int FURTHER_KEYS_MAX = 1024;

    /// Hashing a longer member twice would cost more than prefetching it saves.
    private static final int MEMBER_BYTES_MAX = 256;

    private final TurnLoop loop;
    private final CommandTable table;
    private final CommandRunner runner;
    private final CommandContext ctx;
    private final ClientAccounting accounting;
    private final HotSettings settings;
    private final ReplyWriter reply = new ReplyWriter(PooledByteBufAllocator.DEFAULT);
    private final HeldClients heldClients;
    private final ReadyClients ready;
    private final TurnReplies turn;
    private final ReplyBarrier barrier;
    private final BatchDependence batchDependence;
    private final ClientMemory clientMemory;
    private final BackPressure pressure;
    private final BusyClients busy;
    private final LongGets longGets;
    private final @Nullable Command get;
    private final @Nullable Command once;

    private final Requests requests = new Requests();
    private final Args args;

    // For each request in the batch: its command, whether an [OncePrefix] precedes that, the hash
    // and
    // slot of its first key, and the client's database.
    private final @Nullable Command[] rows = new Command[Requests.BATCH_MAX];
    private final boolean[] hasId = new boolean[Requests.BATCH_MAX];
    private final long[] hashes = new long[Requests.BATCH_MAX];
    private final int[] slots = new int[Requests.BATCH_MAX];
    private final Database[] databases = new Database[Requests.BATCH_MAX];
    private final KeysAhead ahead;
    private final KeysAhead.Members members = this::memberHash;

    // For each client in a batch of several: its connection, how far its bytes were
    // parsed, and the number of its last request plus one.
    private final ClientConnection[] sources = new ClientConnection[Requests.BATCH_MAX];
    private final long[] parsedTo = new long[Requests.BATCH_MAX];
    private final int[] lastRequest = new int[Requests.BATCH_MAX];

    private boolean replying;

    /// The connection whose commands ran last, or are running.
    private @Nullable ClientConnection running;

    /// The number of the request in the batch that ran last, or is running.
    private int runningRequest;

    // For the current client: whether its commands run on a primary with a valid lease, and whether
    // the reply to one of them depends on which node owns the keys.

    private boolean underLease;
    private boolean ranOnKeys;

    /// Whether the current client's commands began during a planned failover; see [ReplyBarrier#isHandingOver].
    private boolean inHandover;

    CommandProcessor(ClientParts parts, CommandTable table, Args args, LongGets longGets) {
        this.loop = parts.loop;
        this.table = table;
        this.runner = parts.runner;
        this.ctx = runner.context();
        this.ahead = new KeysAhead(ctx.keyspace(), Requests.BATCH_MAX + FURTHER_KEYS_MAX);
        this.args = args;
        this.accounting = parts.accounting;
        this.settings = parts.settings;
        this.heldClients = parts.heldClients;
        this.ready = parts.ready;
        this.turn = parts.replies;
        this.barrier = parts.barrier;
        this.batchDependence = new BatchDependence(barrier, runner, reply);
        this.clientMemory = parts.memory;
        this.pressure = parts.pressure;
        this.busy = parts.busy;
        this.longGets = longGets;
        this.get = table.find("get");
        this.once = table.find(OncePrefix.NAME);
        reply.shortcut(this::sendLongGet);
        reply.unchanged(runner::hasChangedNothing);
    }

    /// Runs the complete requests in a connection's input, and queues their replies.
    void process(ClientConnection connection) {
        Client client = connection.client();
        ClientInput input = connection.input();
        beginBatch();
        beginReplies(connection);
        input.beginRun();
        long at = input.from();
        try {
            while (at < input.to() && connection.takesCommands() && !ready.isDeferring()) {
                requests.clear();
                long parsed = parse(connection, at);
                int count = requests.count();
                if (count == 0) {
                    connection.answerProtocolError(reply);
                    at = parsed;
                    break;
                }
                lookUp(client, 0, count);
                lookAhead(count);
                at = execute(connection, 0, count, at, parsed);
                runner.timing().groupEnded(loop.unixMs());
            }
        } finally {
            endBatch();
            queueReplies(connection);
            input.endRun(at);
        }
    }

    /// Runs the [ReadyClients] in their order. Those that have just received short requests share their batches.
    void runAll(List<ClientConnection> connections) {
        int next = 0;
        while (next < connections.size()) {
            ClientConnection connection = connections.get(next);
            if (joinsBatch(connection)) {
                next = processTogether(connections, next);
            } else {
                next++;
                connection.taken();
                sendIfMuch();
                connection.run();
            }
        }
    }

    private static boolean joinsBatch(ClientConnection connection) {
        return connection.input().isBorrowed() && connection.takesCommands();
    }

    /// {@return the index of the first connection that is not in the batch}
    private int processTogether(List<ClientConnection> connections, int first) {
        int clients = 0;
        beginBatch();
        try {
            // Clients without a complete request take room as well.
            while (first + clients < connections.size()
                    && clients < Requests.BATCH_MAX
                    && !requests.isFull()
                    && joinsBatch(connections.get(first + clients))) {
                ClientConnection connection = connections.get(first + clients);
                connection.taken();
                int before = requests.count();
                sources[clients] = connection;
                parsedTo[clients] = parse(connection, connection.input().from());
                lastRequest[clients++] = requests.count();
                lookUp(connection.client(), before, requests.count());
            }
            lookAhead(requests.count());
            runTogether(clients);
        } finally {
            endBatch();
            for (int i = 0; i < clients; i++) {
                // What did not fit into the batch, is incomplete, or is not a valid request.
                sendIfMuch();
                sources[i].runRest();
            }
        }
        return first + clients;
    }

    private void runTogether(int clients) {
        int first = 0;
        for (int i = 0; i < clients; i++) {
            ClientConnection connection = sources[i];
            // A slow script may have answered this client meanwhile. And after long replies, each
            // further client gets a batch of its own, with a chance to send before it.
            if (joinsBatch(connection) && !turn.hasMuch() && !ready.isDeferring()) {
                runPart(connection, first, lastRequest[i], parsedTo[i]);
            } else {
                connection.input().parser().forget();
            }
            first = lastRequest[i];
        }
        runner.timing().groupEnded(loop.unixMs());
    }

    private void runPart(ClientConnection connection, int first, int end, long parsed) {
        ClientInput input = connection.input();
        beginReplies(connection);
        input.beginRun();
        long consumed = input.from();
        try {
            consumed = execute(connection, first, end, consumed, parsed);
        } catch (Throwable e) {
            connection.failed(e);
        }
        queueReplies(connection);
        input.endRun(consumed);
    }

    /// Sends long replies before the end of the turn, if they have piled up.
    private void sendIfMuch() {
        if (!replying && !busy.isServing()) {
            turn.sendIfMuch();
        }
    }

    /// Limits what clients take before the end of the turn, because one turn can read much.
    ///
    /// @param keepsInput whether the read has left input
    void afterRead(boolean keepsInput) {
        sendIfMuch();
        if (keepsInput && !replying) {
            clientMemory.enforceIfFarOver();
        }
    }

    /// Parses a connection's requests into the batch.
    ///
    /// @return the address after the last complete request
    private long parse(ClientConnection connection, long from) {
        ClientInput input = connection.input();
        boolean authenticated = !ctx.access().isAnonymous(connection.client());
        return input.parser()
                .parse(requests, from, input.to(), settings.bulkBytesMax(), authenticated);
    }

    private void beginBatch() {
        loop.turn();
        settings.refresh();
        runner.timing().batchStarted(loop.turnNs());
        replying = true;
    }

    private void endBatch() {
        replying = false;
        requests.clear();
        runner.timing().batchEnded();
    }

    private void beginReplies(ClientConnection connection) {
        inHandover = barrier.isHandingOver();
        underLease = barrier.holdsLease();
        ranOnKeys = false;
        batchDependence.begin();
        reply.begin(connection.client().resp3(), connection.room());
    }

    private void queueReplies(ClientConnection connection) {
        // Replies that do not concern keys are sent even without a lease, so the node can be
        // inspected.
        boolean leased = underLease && ranOnKeys && !batchDependence.replacesLease();
        queue(connection, leased, inHandover, batchDependence.value());
        turn.commandsRan();
    }

    private void queue(
            ClientConnection connection, boolean leased, boolean handingOver, long dependence) {
        boolean needsLease = leased && !(handingOver && barrier.survivesHandover(dependence));
        connection.queue(reply, needsLease, dependence);
    }

    /// Looks up the commands of a client's requests, and hashes their first keys.
    @SuppressWarnings("ReferenceEquality") // The table has one object for each command.
    private void lookUp(Client client, int from, int to) {
        Database database = ctx.keyspace().database(client.database());
        for (int i = from; i < to; i++) {
            databases[i] = database;
            int first = requests.firstArgument(i);
            Command row = table.find(requests.address(first), requests.bytes(first));
            int count = requests.argumentCount(i);
            hasId[i] = row == once && bindsAfterPrefix(i);
            if (hasId[i]) {
                first += args.prefixWords();
                count = args.count();
                row = table.find(args.address(0), args.bytes(0));
            }
            rows[i] = row;
            if (row == null || row.firstKey() == 0 || row.firstKey() >= count) {
                hashes[i] = 0;
                slots[i] = -1;
                continue;
            }
            int key = first + row.firstKey();
            hashes[i] = ctx.keyspace().hash(requests.address(key), requests.bytes(key));
            slots[i] = args.slotOf(requests.address(key), requests.bytes(key));
        }
    }

    /// {@return whether the request is a valid ONCE} Then `args` are those of its command.
    private boolean bindsAfterPrefix(int request) {
        requests.bindTo(args, request);
        return args.is(0, OncePrefix.NAME) && OncePrefix.skip(args);
    }

    /// Prefetches the memory that the requests will need into the CPU cache. A single key would
    /// gain nothing, because there is nothing else to load at the same time.
    private void lookAhead(int count) {
        if (count == 1 && !hasFurtherKeys(0)) {
            return;
        }
        int room = FURTHER_KEYS_MAX;
        for (int i = 0; i < count; i++) {
            if (slots[i] >= 0) {
                ahead.add(
                        databases[i],
                        slots[i],
                        hashes[i],
                        requests.argumentCount(i) > 2 && !hasId[i] ? i : KeysAhead.NO_REQUEST);
            }
            if (hasFurtherKeys(i)) {
                room -= addFurtherKeys(i, room);
            }
        }
        ahead.load(members);
        runner.timing().parsed(count, loop.unixMs());
    }

    /// The member follows the key, but ZADD and ZINCRBY have a score in between.
    private long memberHash(int request, boolean sorted) {
        int member =
                sorted
                        ? requests.firstArgument(request + 1) - 1
                        : requests.firstArgument(request) + 2;
        return ctx.keyspace()
                .hash(requests.address(member), Math.min(requests.bytes(member), MEMBER_BYTES_MAX));
    }

    private boolean hasFurtherKeys(int request) {
        Command row = rows[request];
        return slots[request] >= 0 && !hasId[request] && row != null && row.lastKey() == -1;
    }

    /// {@return how many it has added} They share the slot of the first key, or the command will be refused.
    private int addFurtherKeys(int request, int keysMax) {
        Command row = requireNonNull(rows[request]);
        int end = requests.firstArgument(request + 1);
        int added = 0;
        for (int key = requests.firstArgument(request) + row.firstKey() + row.keyStep();
                key < end && added < keysMax;
                key += row.keyStep()) {
            ahead.add(
                    databases[request],
                    slots[request],
                    ctx.keyspace().hash(requests.address(key), requests.bytes(key)),
                    KeysAhead.NO_REQUEST);
            added++;
        }
        return added;
    }

    /// Runs the requests from `first` to `end` of the batch.
    ///
    /// @return the address after the last request that ran
    private long execute(ClientConnection connection, int first, int end, long start, long parsed) {
        running = connection;
        long ran = runRequests(connection, first, end, start, parsed);
        if (ran != parsed) {
            // The next request to parse is not the incomplete one that the parser remembers.
            connection.input().parser().forget();
        }
        return ran;
    }

    private long runRequests(
            ClientConnection connection, int first, int end, long start, long parsed) {
        Client client = connection.client();
        boolean limited = settings.outputBuffer().hardBytes() > 0;
        long unaskedBytes = pressure.unaskedReplyBytes();
        if (unaskedBytes < 0 && first < end) {
            connection.room().needsNoRequests();
        }
        for (int i = first; i < end; i++) {
            if (!hasId[i] || !bindsAfterPrefix(i)) {
                requests.bindTo(args, i);
            }
            runningRequest = i;
            if (slots[i] >= 0) {
                args.cacheKeyHash(requireNonNull(rows[i]).firstKey(), hashes[i], slots[i]);
            }
            Command called = called(rows[i]);
            if (called != null && client.runsScripts(called) && !loop.isInTask()) {
                // It may have to serve the sockets while it runs.
                ready.deferScript();
                connection.makeReady();
                return i == first ? start : requests.end(i - 1);
            }
            if (!runWithRoom(connection, rows[i], called, reply.takenBytes() <= unaskedBytes)) {
                hold(connection);
                return i == first ? start : requests.end(i - 1);
            }
            if (limited && connection.limitOutput(reply.writtenBytes())) {
                reply.finish(ByteBuf::release);
            }
            if (!connection.takesCommands()) {
                return requests.end(i);
            }
        }
        return parsed;
    }

    /// {@return false if the command must wait}
    ///
    /// @param isPlenty whether so much memory is free that short replies need not ask for it
    private boolean runWithRoom(
            ClientConnection connection,
            @Nullable Command row,
            @Nullable Command called,
            boolean isPlenty) {
        ConnectionRoom room = connection.room();
        if (called == null) {
            return run(connection, row);
        }
        if (!isPlenty
                && called.showsData()
                && !room.mayRun(reply.takenBytes(), called.has(Flag.WRITE))) {
            return false;
        }
        if (!connection.client().runsCommands(called)) {
            return run(connection, row);
        }
        long shape = called.isExec() ? connection.client().transaction().shape() : scriptShape();
        if (!room.mayRunUnknown(reply.takenBytes(), shape, isPlenty) || !run(connection, row)) {
            return false;
        }
        room.ranUnknown(shape);
        return true;
    }

    /// The first argument is the script's text, its SHA1 or the name of its function.
    private long scriptShape() {
        return args.count() < 2
                ? 0
                : args.bytes(1)
                        + ctx.keyspace()
                                .hash(args.address(1), Math.min(args.bytes(1), MEMBER_BYTES_MAX));
    }

    private void hold(ClientConnection connection) {
        connection.commandHeld();
        if (connection.room().isWaiting()) {
            connection.room().hold();
        } else {
            boolean endsWithInput =
                    switch (runner.hold()) {
                        case PAUSED -> true;
                        // Otherwise a hung disk would let clients that have given up use all
                        // connections.
                        case THROTTLED -> connection.commandHeldMs() > DisconnectRules.STUCK_MS_MAX;
                        case UNFINISHED -> false;
                    };
            heldClients.hold(connection.client(), endsWithInput);
        }
    }

    private @Nullable Command called(@Nullable Command row) {
        return row == null ? null : row.resolve(args);
    }

    private boolean run(ClientConnection connection, @Nullable Command row) {
        Client client = connection.client();
        boolean done =
                batchDependence.awaitsCommit(client)
                        ? runAwaitingCommit(connection, row)
                        : runner.run(client, row, args, loop.unixMs(), reply);
        if (!done) {
            return false;
        }
        connection.commandRan();
        Command ran = client.lastCommand();
        ranOnKeys |= ran != null && ran.concernsKeys();
        if (client.blocked() == null) {
            client.commandEnded();
        } else {
            connection.beganToWait(
                    barrier.screening(client.awaitsCommit() && ran != null && ran.showsData()));
        }
        return true;
    }

    private boolean runAwaitingCommit(ClientConnection connection, @Nullable Command row) {
        Client client = connection.client();
        Command called = called(row);
        batchDependence.starting(connection, called, args);
        if (!runner.run(client, row, args, loop.unixMs(), reply)) {
            batchDependence.held();
            return false;
        }
        batchDependence.ended(called, args);
        return true;
    }

    /// Other commands may still take back their reply, or be part of a transaction.
    @SuppressWarnings("ReferenceEquality") // The table has one object for each command.
    private long sendLongGet(long header, int headerBytes, long value, int valueBytes) {
        ClientConnection connection = running;
        if (!replying
                || connection == null
                || rows[runningRequest] != get
                || settings.outputBuffer().hardBytes() > 0
                || !longGets.maySend(connection, underLease, batchDependence.value())) {
            return 0;
        }
        long sent = longGets.send(connection, header, headerBytes, value, valueBytes);
        accounting.sent(connection.client(), sent);
        return sent;
    }

    /// Queues a reply that is not part of a batch of this client.
    ///
    /// @param leasedBefore whether it reports something that happened under a lease, which may have
    ///     lapsed since
    /// @param screening that of the wait which this reply ends; see [ReplyBarrier#screening]
    void reply(
            ClientConnection connection,
            Consumer<ReplyWriter> writer,
            boolean leasedBefore,
            long screening) {
        // While another client's batch is running, the writer holds that client's replies.
        outsideBatches(() -> {
            reply.begin(connection.client().resp3());
            long errors = reply.errors();
            try {
                writer.accept(reply);
            } catch (Throwable e) {
                // The next client must not get the part that was written.
                reply.finish(ByteBuf::release);
                connection.failed(e);
                return;
            }
            // An error, such as a redirection, shows no data.
            long dependence =
                    reply.errors() == errors && barrier.mayShowUncommitted(screening)
                            ? barrier.commitDependence()
                            : barrier.laterDependence(
                                    connection.client().awaitsCommit(), leasedBefore);
            boolean handingOver = barrier.isHandingOver();
            boolean commitSuffices =
                    barrier.commitsReplaceLease() && connection.client().awaitsCommit();
            boolean leased = !commitSuffices && (leasedBefore || barrier.holdsLease());
            queue(connection, leased, handingOver, dependence);
        });
    }

    /// Runs `task` when no batch is running: at once, or after the current one.
    void outsideBatches(Runnable task) {
        if (replying) {
            loop.submit(() -> {
                loop.turn();
                outsideBatches(task);
            });
        } else {
            task.run();
        }
    }

    /// {@return whether commands are running that began on a primary with a valid lease}
    boolean runsUnderLease() {
        return replying && underLease;
    }

    /// Queues what the running batch has replied to this connection so far.
    void takeReplies(ClientConnection connection) {
        if (replying && !reply.isEmpty()) {
            connection.queue(reply, false, batchDependence.value());
        }
    }
}
