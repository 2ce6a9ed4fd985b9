// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import static dev.dunlin.node.pressure.RequestRoom.INCOMPLETE_BYTES_MIN;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.command.Client;
import dev.dunlin.node.command.link.ClientLink;
import dev.dunlin.node.command.link.ClientWait;
import dev.dunlin.node.command.link.Delay;
import dev.dunlin.node.command.link.PortKind;
import dev.dunlin.node.durability.ReplyBarrier;
import dev.dunlin.node.durability.ReplyBarrier.Decision;
import dev.dunlin.node.loop.BufferMemory;
import dev.dunlin.node.loop.DirectReceive;
import dev.dunlin.node.pressure.DisconnectRules;
import dev.dunlin.node.pressure.RequestRoom;
import dev.dunlin.node.replication.PrimaryFeed;
import dev.dunlin.node.replication.ReplicaSession;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RequestParser;
import dev.dunlin.node.resp.RespError;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One client's connection: it reads requests, passes them in batches to the [CommandProcessor],
/// and sends the replies.
///
/// The connection only borrows the receive buffer. A long read is parsed in place, and a short one is copied to [TurnReads]. What cannot
/// run yet is copied into `rest`, and completed there by later reads. The replies to all requests of one read are sent in one write.
///
/// Thread: owned by the node's loop.
final class ClientConnection extends ChannelInboundHandlerAdapter
        implements ClientLink, DirectReceive.Receiver {
    /// The wait of a client whose blocked command has ended, but whose reply is not queued yet.
    private static final ClientWait ANSWERED = ClientWait.of(ClientWait.Kind.ANSWERED, () -> {});

    private static final long NOT_HELD = Long.MIN_VALUE;

    private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);

    /// `rest` is replaced when it is so many times larger than what remains in it.
    private static final int OVERSIZE = 4;

    /// Clients of a Sentinel port without a password never log in, and some subscribe to all their events at once.
    private static final int SENTINEL_ARGUMENTS_MAX = 128;

    private final ClientRegistry registry;
    private final CommandProcessor processor;
    private final ClientSocket socket;
    private final Channel channel;
    private final UnauthenticatedBuffers unauthenticated;
    private final Client client;
    private final ConnectionRoom room;
    private final RequestParser parser = new RequestParser();

    /// The addresses of the bytes received in this turn, which [TurnReads] holds and will run together with those of other clients.
    private long arrivedFrom;

    private long arrivedTo;
    private boolean hasArrived;

    /// Whether the connection is among those that [TurnReads] will run.
    private boolean gathered;

    /// Whether its commands wait until [TurnReads] runs them.
    private boolean deferred;

    private boolean inputEnded;

    /// Unprocessed input: the beginning of an incomplete request, or requests that may not run yet.
    private @Nullable ByteBuf rest;

    private @Nullable ReplicaSession replicaSession;

    private final OutgoingReplies replies;

    private final HeldReplies.Entry<ClientConnection> held = new HeldReplies.Entry<>(this);

    /// False while no output is pending. INFO and each tick ask all clients for theirs, and the channel's buffer is several cache misses away.
    private boolean mayHaveOutput;

    /// Whether [TurnReplies] will ask the connection to send: at the end of the turn, or when its held replies are released.
    private boolean awaitsSending;

    /// Whether a primary with a valid lease has made a queued reply. Then the replies may be sent
    /// only while the lease is valid.
    private boolean needsLease;

    /// Whether the next command must wait until queued replies have been sent, because the node
    /// must first confirm its lease, or because too many replies wait for the disk.
    private boolean withheld;

    /// How the command that has waited last was screened; see [ReplyBarrier#screening].
    private long waitScreening = ReplyBarrier.NOTHING_TO_SCREEN;

    /// What [UnauthenticatedBuffers] has counted for this client.
    private long unauthenticatedBytes;

    /// When the client last sent something, or was sent a reply.
    private long activeAtMs;

    /// When the client had last sent another [ReplyWriter#SHORT_BYTES_MAX], or the node went on reading.
    private long sentMuchAtMs;

    private long appendedBytes;

    private long receivedBytes;

    /// What was sent besides `replies`.
    private long sentAtOnceBytes;

    /// When the next command was held for the first time.
    private long commandHeldAtMs = NOT_HELD;

    /// When the first queued reply began to wait, and how much had been sent by then.
    private long replyHeldAtMs;

    private long writtenBytesAtHold = -1;

    private boolean processing;
    private boolean closed;

    ClientConnection(
            ClientRegistry registry,
            CommandProcessor processor,
            ClientSocket socket,
            UnauthenticatedBuffers unauthenticated,
            long steadyMs) {
        this.registry = registry;
        this.processor = processor;
        this.socket = socket;
        this.channel = socket.channel();
        this.unauthenticated = unauthenticated;
        this.activeAtMs = steadyMs;
        this.room = new ConnectionRoom(this, processor.pressure(), processor.memory());
        this.replies =
                new OutgoingReplies(
                        socket,
                        processor.memory().slices(),
                        processor.pressure().queue()::mayHaveRoom);
        this.client =
                new Client(
                        registry.nextId(),
                        this,
                        steadyMs,
                        socket.port() != PortKind.SENTINEL && !processor.requiresAuthentication(),
                        registry.openAccount());
        client.port(socket.port());
        if (socket.port() == PortKind.SENTINEL) {
            parser.unauthenticatedArgumentsMax(SENTINEL_ARGUMENTS_MAX);
        }
    }

    Client client() {
        return client;
    }

    @Override
    public ConnectionRoom room() {
        return room;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf received = (ByteBuf) message;
        if (borrowsBytes()) {
            try {
                onReceived(received);
            } finally {
                received.release();
            }
        } else {
            receivedBytes += received.readableBytes();
            processor.countReceived(received.readableBytes());
            processor.busy().receive(this, received);
        }
    }

    @Override
    public boolean borrowsBytes() {
        return !processor.busy().isActive();
    }

    @Override
    public void onReceived(ByteBuf received) {
        int bytes = received.readableBytes();
        receivedBytes += bytes;
        processor.countReceived(bytes);
        receive(received.memoryAddress() + received.readerIndex(), bytes);
        processor.sendIfMuch();
        if (rest != null) {
            processor.limitKeptInput();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        onReadComplete();
    }

    @Override
    public void onReadComplete() {
        activeAtMs = processor.steadyMs();
        countUnauthenticated(isUnauthenticated() && !closed ? client.memoryBytes() : 0);
    }

    /// {@return whether the client still has to authenticate}
    boolean isUnauthenticated() {
        return socket.isInHandshake() || processor.isAnonymous(client);
    }

    private void countUnauthenticated(long bytes) {
        if (bytes != unauthenticatedBytes) {
            unauthenticatedBytes = bytes;
            unauthenticated.hold(this, bytes);
        }
    }

    /// {@return for how long the client has neither sent nor read anything; 0 while its replies
    /// or requests wait for the node}
    long idleMs() {
        if (awaitsSending || !isReading()) {
            return 0;
        }
        return Math.min(
                processor.steadyMs() - activeAtMs,
                outputBufferBytes() > 0 ? takesNothingMs() : Long.MAX_VALUE);
    }

    /// See [Holder#stuckMs]. A client that reads nothing makes progress only while it sends much, as at the start of a pipeline.
    long stuckMs() {
        if (outputBufferBytes() > 0) {
            return Math.min(processor.steadyMs() - sentMuchAtMs, takesNothingMs());
        }
        return takesCommands() && isReading() ? processor.steadyMs() - activeAtMs : 0;
    }

    /// Takes back what [BusyClients] has kept, and releases the buffer.
    void read(ByteBuf received) {
        reading(true);
        try {
            receive(received.memoryAddress() + received.readerIndex(), received.readableBytes());
        } finally {
            received.release();
        }
    }

    /// Runs the requests in received bytes as soon as possible. The memory is needed only during the call.
    private void receive(long address, int bytes) {
        heardOfReplica();
        if (rest == null && !hasArrived && takesCommands() && gather(address, bytes)) {
            return;
        }
        runEarlier();
        ByteBuf waiting = rest;
        if (waiting == null) {
            runOrKeep(address, address + bytes);
            return;
        }
        append(waiting, address, bytes);
        processRest();
        limitReading();
    }

    /// Runs what all clients have sent earlier in this turn, unless a script is serving the sockets.
    private void runEarlier() {
        if (!processor.busy().isActive()) {
            processor.reads().runEarlier();
            processArrived();
        }
    }

    /// {@return whether [TurnReads] has taken the bytes}
    private boolean gather(long address, int bytes) {
        long copy = processor.reads().copy(address, bytes);
        if (copy == TurnReads.NO_ROOM) {
            return false;
        }
        arrivedFrom = copy;
        arrivedTo = copy + bytes;
        hasArrived = true;
        joinTurn();
        return true;
    }

    private void joinTurn() {
        if (!gathered) {
            gathered = true;
            processor.reads().add(this);
        }
    }

    /// Keeps the client's commands from running until [TurnReads] calls [#runDeferred], in their order.
    void defer() {
        deferred = true;
        joinTurn();
    }

    /// {@return whether the next command may run, and would overtake no script}
    private boolean runsNow() {
        if (takesCommands() && processor.reads().isDeferring()) {
            defer();
        }
        return takesCommands();
    }

    void runDeferred() {
        gathered = false;
        deferred = false;
        resume();
    }

    private void runOrKeep(long from, long to) {
        long at = from < to && runsNow() ? process(from, to) : from;
        if (at < to) {
            keep(at, (int) (to - at));
        }
    }

    @Override
    public boolean closeIfIdle() {
        if (rest != null
                || hasArrived
                || deferred
                || awaitsSending
                || client.blocked() != null
                || outputBufferBytes() > 0) {
            return false;
        }
        close();
        return true;
    }

    /// Called when the client has closed its sending side.
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event == ChannelInputShutdownEvent.INSTANCE) {
            runEarlier();
            inputEnded = true;
            closeIfInputEnded();
        }
    }

    /// Requests that only wait for their turn still run, and replies that are due are still sent. A blocked or held command is
    /// abandoned, because its client has probably given up, and so is a replica's stream.
    private void closeIfInputEnded() {
        if (!inputEnded || closed || deferred || client.waitsFor(ClientWait.Kind.ANSWERED)) {
            return;
        }
        if (client.replica() || client.blocked() != null || outputBufferBytes() == 0) {
            close();
        } else if (!awaitsSending) {
            closeWhenSent();
        } else if (!withheld) {
            client.closeAfterReplies();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        processArrived();
        closed = true;
        countUnauthenticated(0);
        dropReplies();
        dropRest();
        room.place().leave();
        registry.remove(client);
    }

    private void dropReplies() {
        stopHolding();
        replies.drop();
    }

    private void stopHolding() {
        if (held.obstacle() != null) {
            processor.heldReplies().remove(held);
            awaitsSending = false;
        }
    }

    /// Releases the unprocessed input, unless requests in it are running; then [#processRest] does
    /// it.
    private void dropRest() {
        ByteBuf waiting = rest;
        if (waiting != null && !processing) {
            rest = null;
            waiting.release();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof java.io.IOException) {
            // The connection broke, for example because the
            // client was killed. That needs no log line.
            context.close();
            return;
        }
        processor.fault(client, cause);
        context.close();
    }

    /// Everything that a replica sends shows that it is alive, even the empty lines that it sends while it is loading.
    private void heardOfReplica() {
        ReplicaSession session = replicaSession;
        PrimaryFeed feed = session == null ? null : session.feed();
        if (feed != null) {
            feed.progress().onHeard(processor.steadyMs());
        }
    }

    /// Runs the complete requests between two addresses, and returns the address after them.
    private long process(long from, long to) {
        processing = true;
        try {
            return processor.process(this, parser, from, to);
        } finally {
            processing = false;
        }
    }

    /// Runs the bytes received in this turn at once, without waiting for other clients.
    private void processArrived() {
        if (hasArrived && !processing && !processor.busy().isActive()) {
            processRemaining();
        }
    }

    // The steps of a batch of several clients, in this order

    /// {@return whether there are received bytes whose commands may run} If they may not run yet, they are kept for later.
    boolean takesArrived() {
        gathered = false;
        if (!takesCommands()) {
            processRemaining();
        }
        return hasArrived;
    }

    /// Parses the received bytes into the batch. The connection is busy until [#processRemaining].
    ///
    /// @return the address after the last complete request
    long parseArrived(CommandProcessor batch) {
        processing = true;
        return batch.parse(client, parser, arrivedFrom, arrivedTo);
    }

    /// {@return whether the batch still has the received bytes} [BusyClients] may have taken them.
    boolean isInBatch() {
        return hasArrived;
    }

    /// {@return the address of the first received byte that no command has consumed yet}
    long arrivedFrom() {
        return arrivedFrom;
    }

    /// Called when the commands up to `address` have run.
    void consumedArrived(long address) {
        arrivedFrom = address;
    }

    /// Runs, or keeps for later, the received bytes that the batch has not consumed.
    void processRemaining() {
        processing = false;
        if (hasArrived) {
            hasArrived = false;
            runOrKeep(arrivedFrom, arrivedTo);
        }
    }

    private void processRest() {
        ByteBuf waiting = rest;
        if (waiting == null
                || processing
                || hasArrived
                || waiting.readableBytes() < parser.bytesNeeded()
                || !runsNow()) {
            return;
        }
        long base = waiting.memoryAddress();
        long at = process(base + waiting.readerIndex(), base + waiting.writerIndex());
        waiting.readerIndex((int) (at - base));
        int bytes = waiting.readableBytes();
        // While others wait for memory, the next request must ask for its buffer behind them.
        boolean yields =
                bytes <= ReplyWriter.SHORT_BYTES_MAX && !processor.pressure().queue().isEmpty();
        long neededBytes =
                Math.max(INCOMPLETE_BYTES_MIN, Math.max(bytes, yields ? 0 : parser.bytesNeeded()));
        if (closed || bytes == 0) {
            waiting.release();
            rest = null;
        } else if (waiting.readerIndex() > 0
                && neededBytes < waiting.capacity() / (yields ? 1 : OVERSIZE)) {
            rest = copy(at, bytes, (int) neededBytes);
            waiting.release();
        } else if (waiting.readerIndex() > waiting.capacity() / 2) {
            waiting.discardReadBytes();
        }
    }

    private static ByteBuf copy(long address, int bytes, int capacityMin) {
        return write(BufferMemory.required(Math.max(bytes, capacityMin)), address, bytes);
    }

    private static ByteBuf write(ByteBuf target, long address, int bytes) {
        int at = target.writerIndex();
        target.writerIndex(at + bytes);
        Memory.copy(address, target.memoryAddress() + at, bytes);
        return target;
    }

    private void keep(long address, int bytes) {
        if (closed || client.closeAfterReply()) {
            return;
        }
        ByteBuf waiting = copy(address, bytes, mustPause() ? 0 : INCOMPLETE_BYTES_MIN);
        rest = waiting;
        processor.countWaiting(waiting.capacity());
        limitRest(waiting);
        limitReading();
    }

    private void append(ByteBuf waiting, long address, int bytes) {
        if (closed || client.closeAfterReply()) {
            return;
        }
        if (waiting.readerIndex() > 0 && waiting.writableBytes() < bytes) {
            waiting.discardReadBytes();
        }
        ByteBuf enough = waiting;
        if (waiting.writableBytes() < bytes) {
            enough =
                    processor
                            .memory()
                            .grow(
                                    waiting,
                                    RequestRoom.forReceived(
                                            (long) waiting.readableBytes() + bytes));
            rest = enough;
            processor.countWaiting(bytes);
        }
        appendedBytes += bytes;
        if (appendedBytes >= ReplyWriter.SHORT_BYTES_MAX) {
            appendedBytes = 0;
            sentMuchAtMs = processor.steadyMs();
        }
        limitRest(write(enough, address, bytes));
    }

    private void limitRest(ByteBuf waiting) {
        long bytesMax = processor.queryBufferBytesMax(mustPause());
        if (waiting.readableBytes() > bytesMax) {
            overrun(bytesMax);
        }
    }

    private void overrun(long bytesMax) {
        processor.queryBufferOverrun(client, bytesMax);
        close();
    }

    /// Stops reading if more input would have no room, or could not run. Otherwise goes on. A little input is always read, which also
    /// shows when the client has disconnected.
    void limitReading() {
        if (processing || closed || client.unfinished() != null || processor.busy().isActive()) {
            return;
        }
        room.keepsInput();
        ByteBuf waiting = rest;
        boolean isLittle =
                waiting == null || waiting.readableBytes() <= processor.memory().unaskedBytes();
        if (waiting == null || isLittle || (mustPause() && !room.readsAhead())) {
            room.needsNoRequests();
            reading(isLittle);
        } else {
            reading(makesRoomToRead(waiting));
        }
    }

    private boolean makesRoomToRead(ByteBuf waiting) {
        long bytesMax = processor.queryBufferBytesMax(mustPause());
        long bytesNeeded = mustPause() ? 0 : parser.bytesNeeded();
        if (bytesNeeded > bytesMax) {
            overrun(bytesMax);
            return false;
        }
        int bytes =
                RequestRoom.bytes(
                        waiting.capacity(), waiting.readableBytes(), bytesNeeded, bytesMax);
        if (!room.mayKeepRequests(bytes)) {
            return false;
        }
        if (bytes > waiting.capacity()) {
            rest = processor.memory().grow(waiting, bytes);
        }
        return true;
    }

    @Override
    public int readBytesMax() {
        int bytesMax = processor.pressure().readBytesMax();
        if (bytesMax == Integer.MAX_VALUE || !ClientMemory.counts(client)) {
            return Integer.MAX_VALUE;
        }
        ByteBuf waiting = rest;
        if (waiting == null) {
            return bytesMax;
        }
        int bytes = waiting.readableBytes();
        return bytes <= bytesMax
                ? Math.max(INCOMPLETE_BYTES_MIN, bytesMax - bytes)
                : (int)
                        Math.max(
                                bytesMax,
                                Math.min(waiting.capacity(), parser.bytesNeeded()) - bytes);
    }

    /// {@return the memory of the requests that have not run yet}
    long keptBytes() {
        ByteBuf waiting = rest;
        return waiting == null ? 0 : waiting.capacity();
    }

    void reading(boolean on) {
        if (on != isReading() && !closed) {
            activeAtMs = processor.steadyMs();
            sentMuchAtMs = activeAtMs;
            channel.config().setAutoRead(on);
        }
    }

    boolean isReading() {
        return channel.config().isAutoRead();
    }

    /// {@return whether no command of this client may run now}
    private boolean mustPause() {
        return withheld || deferred || client.blocked() != null;
    }

    /// Takes the replies that `reply` holds; they are sent at the end of the turn.
    ///
    /// @param underLease whether they may be sent only while the primary's lease is valid
    /// @param dependence what the replies depend on; see [ReplyBarrier#dependence]
    void queue(ReplyWriter reply, boolean underLease, long dependence, TurnReplies turn) {
        if (!reply.isEmpty()) {
            long bytes = reply.writtenBytes();
            processor.countSent(bytes);
            turn.queued(this, bytes);
            room.queued(bytes);
            mayHaveOutput = true;
            replies.add(reply, dependence, turn.hasManyClients());
            if (held.obstacle() != null) {
                addedToHeld(underLease && !needsLease, turn);
            }
            needsLease |= underLease;
        } else if (!client.closeAfterReply()) {
            return;
        }
        if (!awaitsSending) {
            awaitsSending = true;
            turn.add(this);
        }
    }

    private void addedToHeld(boolean changesLine, TurnReplies turn) {
        if (changesLine) {
            processor.heldReplies().remove(held);
            turn.add(this);
        } else {
            countHeld();
        }
    }

    private void hold(ReplyBarrier.Obstacle obstacle) {
        if (writtenBytesAtHold != replies.writtenBytes()) {
            writtenBytesAtHold = replies.writtenBytes();
            replyHeldAtMs = processor.steadyMs();
        }
        processor.heldReplies().hold(held, obstacle, replies.firstDependence(), needsLease);
        countHeld();
    }

    private void countHeld() {
        processor.heldReplies().countMessages(held, replies.held());
        withheld |= replies.isFull();
    }

    /// {@return how many bytes of messages wait for the barrier}
    long heldMessageBytes() {
        return held.messageBytes();
    }

    /// {@return whether a queued reply would be lost if the node became a replica now}
    boolean needsLease() {
        return needsLease && !closed;
    }

    /// Sends the queued replies that may leave now. The others wait in [HeldReplies].
    void sendQueued() {
        ReplyBarrier barrier = processor.barrier();
        Decision lease = barrier.checkLease(needsLease());
        if (lease == Decision.WAIT) {
            processor.waitsForLease();
            withheld = true;
            hold(ReplyBarrier.Obstacle.LEASE);
            return;
        }
        if (lease == Decision.ABORT) {
            close();
        }
        Decision writes = closed ? Decision.SEND : replies.transmit(barrier);
        if (writes == Decision.ABORT) {
            close();
        }
        if (writes == Decision.WAIT && !closed) {
            hold(barrier.obstacle(replies.firstDependence()));
            limitOutput();
            return;
        }
        limitOutput();
        awaitsSending = false;
        activeAtMs = processor.steadyMs();
        needsLease = false;
        if (closed) {
            replies.drop();
            return;
        }
        if (client.closeAfterReply()) {
            closeWhenSent();
        }
        if (withheld) {
            withheld = false;
            resume();
        }
    }

    /// Sends the replies that need not wait. All else is left to [#sendQueued], which follows at the end of the turn.
    void sendEarly() {
        ReplyBarrier barrier = processor.barrier();
        if (!closed
                && held.obstacle() == null
                && barrier.checkLease(needsLease) == Decision.SEND
                && replies.transmit(barrier) == Decision.ABORT) {
            close();
        }
    }

    void protocolError(String text, ReplyWriter reply) {
        reply.error(RespError.of("ERR " + text));
        client.closeAfterReplies();
    }

    /// Closes the connection if too many bytes are waiting to be sent, `moreBytes` included.
    ///
    /// @return whether the connection is closed
    boolean limitOutput(long moreBytes) {
        if (closed || client.replica()) {
            return closed;
        }
        long pending = outputBufferBytes() + moreBytes;
        if (replies.exceeds(processor.outputLimit(client), pending, processor.steadyMs())) {
            processor.outputBufferOverrun(client, pending);
            close();
        }
        return closed;
    }

    @Override
    public void limitOutput() {
        limitOutput(0);
    }

    OutgoingReplies replies() {
        return replies;
    }

    RequestParser parser() {
        return parser;
    }

    /// {@return whether nothing of this client is waiting: no command and no reply}
    boolean isIdle() {
        return !processing && !hasArrived && rest == null && !awaitsSending && takesCommands();
    }

    /// Hands over the received bytes whose commands have not begun; see [BusyClients].
    ///
    /// @return null when there are none, or when a command of this client is running
    @Nullable ByteBuf handOver() {
        if (processor.isRunning(this)) {
            return null;
        }
        ByteBuf bytes = hasArrived ? copy(arrivedFrom, (int) (arrivedTo - arrivedFrom), 1) : rest;
        hasArrived = false;
        rest = null;
        processing = false;
        deferred = false;
        parser.forget();
        return bytes;
    }

    /// Sends replies in the middle of a turn; see [BusyClients].
    void sendAtOnce(ReplyWriter reply) {
        if (!reply.isEmpty()) {
            sentAtOnceBytes += reply.writtenBytes();
            processor.countSent(reply.writtenBytes());
            mayHaveOutput = true;
            reply.finish(channel::write);
            channel.flush();
        }
        if (client.closeAfterReply() && !closed) {
            closeWhenSent();
        }
    }

    /// {@return whether the next command of this client may run}
    boolean takesCommands() {
        return !mustPause() && !client.closeAfterReply() && !closed;
    }

    private void closeWhenSent() {
        closed = true;
        var sent = channel.writeAndFlush(io.netty.buffer.Unpooled.EMPTY_BUFFER);
        sent.addListener(ChannelFutureListener.CLOSE);
        if (!sent.isDone()) {
            closeIfStuck(replies.takenBytes());
        }
    }

    /// The client may read its last replies as slowly as it likes, but not stop.
    private void closeIfStuck(long takenBytes) {
        Runnable check =
                () -> {
                    if (!channel.isOpen()) {
                        return;
                    }
                    if (replies.takenBytes() > takenBytes) {
                        closeIfStuck(replies.takenBytes());
                    } else {
                        LOG.info(
                                "connection closed before its last replies were read, because the client reads nothing id={} address={}",
                                client.id(),
                                channel.remoteAddress());
                        channel.close();
                    }
                };
        channel.eventLoop().schedule(check, DisconnectRules.STUCK_MS_MAX, TimeUnit.MILLISECONDS);
    }

    @Override
    public void send(Consumer<ReplyWriter> writer) {
        processor.reply(
                this,
                reply -> {
                    writer.accept(reply);
                    room.pushed(reply.writtenBytes());
                    replies.pushed(reply.writtenBytes());
                },
                false,
                ReplyBarrier.NOTHING_TO_SCREEN);
    }

    void commandHeld() {
        commandHeldAtMs = commandHeldAtMs == NOT_HELD ? processor.steadyMs() : commandHeldAtMs;
    }

    void commandRan() {
        commandHeldAtMs = NOT_HELD;
        room.ran();
    }

    @Override
    public @Nullable Delay delay() {
        ReplyBarrier.Obstacle obstacle = held.obstacle();
        if (obstacle != null) {
            Delay.Cause cause =
                    switch (obstacle) {
                        case LEASE -> Delay.Cause.LEASE;
                        case COMMIT -> Delay.Cause.COMMIT;
                        case DISK, DISK_UNLESS_FAILING -> Delay.Cause.DISK;
                    };
            return new Delay(cause, replyHeldAtMs);
        }
        ClientWait wait = client.blocked();
        if (wait == null) {
            return room.isWaiting()
                    ? new Delay(Delay.Cause.MEMORY, room.place().waitsSinceMs())
                    : null;
        }
        return switch (wait.kind()) {
            case COMMAND, ANSWERED -> new Delay(Delay.Cause.COMMAND, client.lastCommandAtMs());
            case HELD -> new Delay(Delay.Cause.HELD, commandHeldAtMs);
            case MEMORY -> new Delay(Delay.Cause.MEMORY, commandHeldAtMs);
        };
    }

    @Override
    public long receivedBytes() {
        return receivedBytes;
    }

    @Override
    public long sentBytes() {
        return replies.writtenBytes() + sentAtOnceBytes;
    }

    void beganToWait(long screening) {
        waitScreening = screening;
    }

    @Override
    public void endWait(Consumer<ReplyWriter> writer) {
        // No later command of this client may run before the reply is queued.
        client.block(ANSWERED);
        room.ran();
        boolean underLease = processor.runsUnderLease();
        processor.outsideBatches(() -> {
            client.unblock(ClientWait.Kind.ANSWERED);
            room.answered(0);
            if (!client.wantsNoReply()) {
                processor.reply(this, writer, underLease, waitScreening);
            }
            client.countCommand();
            client.commandEnded();
            resume();
        });
    }

    @Override
    public void flushReplies() {
        processor.takeReplies(this);
        if (replies.transmit(processor.barrier()) != Decision.SEND) {
            // The caller's data must come after replies that may not be sent yet. Clients have no
            // reason to send PSYNC right after writes, so the simplest answer is to close the
            // connection.
            close();
        }
    }

    @Override
    public void stream(ByteBuf bytes, Runnable onSent) {
        processor.countSent(bytes.readableBytes());
        mayHaveOutput = true;
        channel.writeAndFlush(bytes)
                .addListener(ChannelFutureListener.CLOSE_ON_FAILURE)
                .addListener(written -> {
                    if (written.isSuccess()) {
                        onSent.run();
                    }
                });
    }

    @Override
    public void resume() {
        if (closed || mustPause()) {
            closeIfInputEnded();
            return;
        }
        // What a client sends after a command that takes many turns would pile up behind it.
        boolean unfinished = client.unfinished() != null;
        reading(!unfinished);
        try {
            processRest();
            if (unfinished && client.unfinished() == null) {
                reading(true);
            }
            limitReading();
            closeIfInputEnded();
        } catch (RuntimeException | Error e) {
            failed(e);
        }
    }

    /// Closes the connection after an unexpected exception, which must not affect other clients.
    void failed(Throwable cause) {
        processor.fault(client, cause);
        close();
    }

    @Override
    public void close() {
        closed = true;
        channel.close();
        stopHolding();
        dropRest();
        processor.busy().forget(this);
        room.place().leave();
        // Remove the client now, so that nothing finds it while the socket is being closed.
        registry.remove(client);
    }

    @Override
    public ReplicaSession replicaSession() {
        ReplicaSession session = replicaSession;
        if (session == null) {
            mayHaveOutput = true;
            session = new ReplicaSession(channel);
            replicaSession = session;
        }
        return session;
    }

    @Override
    public String peerAddress() {
        return socket.peerAddress();
    }

    @Override
    public String localAddress() {
        return socket.localAddress();
    }

    @Override
    public boolean usesTls() {
        return socket.tls() != null;
    }

    @Override
    public boolean usesUnixSocket() {
        return socket.unixSocket() != null;
    }

    @Override
    public int descriptor() {
        return channel instanceof io.netty.channel.unix.UnixChannel unix
                ? unix.fd().intValue()
                : -1;
    }

    @Override
    public long queryBufferBytes() {
        ByteBuf waiting = rest;
        return waiting == null ? processor.busy().bytes(this) : waiting.readableBytes();
    }

    @Override
    public long queryBufferFreeBytes() {
        ByteBuf waiting = rest;
        return socket.encryptedBytes()
                + (waiting == null ? 0 : waiting.capacity() - waiting.readableBytes());
    }

    @Override
    public long outputBufferBytes() {
        if (!mayHaveOutput) {
            return 0;
        }
        long bytes = replies.bytes();
        // A replica's feed writes to the channel itself.
        mayHaveOutput = bytes > 0 || replicaSession != null;
        return bytes;
    }

    @Override
    public long outputMemoryBytes() {
        return (mayHaveOutput ? replies.memoryBytes() : 0) + room.answerBytes();
    }

    @Override
    public long takesNothingMs() {
        return replies.takesNothingMs(processor.steadyMs());
    }
}
