// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.base.Invariant;
import dev.dunlin.node.command.link.ClientLink;
import dev.dunlin.node.command.link.ClientWait;
import dev.dunlin.node.command.link.CloseReason;
import dev.dunlin.node.command.link.Delay;
import dev.dunlin.node.command.link.PortKind;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.durability.ReplyBarrier;
import dev.dunlin.node.durability.ReplyBarrier.Decision;
import dev.dunlin.node.pressure.DisconnectRules;
import dev.dunlin.node.pressure.RequestRoom;
import dev.dunlin.node.replication.primary.PrimaryFeed;
import dev.dunlin.node.replication.primary.ReplicaSession;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One client's connection. It joins its [ClientInput], its [ClientOutput] and its [ClientSocket], and decides when it ends.
///
/// ```
/// socket -> ClientInput -> ReadyClients -> CommandProcessor -> ClientOutput -> TurnReplies -> socket
/// ```
///
/// Its commands run only in [#run] and in a batch of several clients, and [ReadyClients] starts both. The end of a wait only makes the
/// connection ready ([#resume]).
///
/// Thread: owned by the node's loop.
final class ClientConnection implements ClientLink {
    private enum State {
        OPEN,
        /// The client has closed its sending side. What it has sent before is still answered.
        HALF_CLOSED,
        /// No command runs any more, and the socket closes when it has taken the last reply.
        DRAINING,
        CLOSED
    }

    /// The wait of a client whose blocked command has ended, but whose reply is not queued yet.
    private static final ClientWait ANSWERED = ClientWait.of(ClientWait.Kind.ANSWERED, () -> {});

    /// For how long an aborted connection discards the requests that it had not read.
    private static final long DISCARD_MS = 500;

    private static final long NOT_HELD = Long.MIN_VALUE;

    /// Clients of a Sentinel port without a password never log in, and some subscribe to all their events at once.
    private static final int SENTINEL_ARGUMENTS_MAX = 128;

    private final ClientParts parts;
    private final ClientSocket socket;
    private final ClientOrigin origin;
    private final ClientInput input;
    private final ClientOutput output;
    private final ReadControl reads;
    private final ConnectionRoom room;
    private final Client client;
    private State state = State.OPEN;
    private @Nullable CloseReason closeReason;

    /// Why it closes after its last reply.
    private CloseReason lastReason = CloseReason.FINISHED;

    /// Whether it is among the [ReadyClients].
    private boolean isReady;

    private @Nullable ReplicaSession replicaSession;

    /// How the command that has waited last was screened; see [ReplyBarrier#screening].
    private long waitScreening = ReplyBarrier.NOTHING_TO_SCREEN;

    /// When the next command was held for the first time.
    private long commandHeldAtMs = NOT_HELD;

    /// What [UnauthenticatedBuffers] has counted for this client.
    private long unauthenticatedBytes;

    private long receivedBytes;

    ClientConnection(ClientParts parts, ClientSocket socket, ClientOrigin origin) {
        this.parts = parts;
        this.socket = socket;
        this.origin = origin;
        this.input = new ClientInput(parts.memory, parts.pressure);
        this.output = new ClientOutput(this, socket, parts);
        this.reads = new ReadControl(this, input, socket, parts);
        this.room = new ConnectionRoom(this, parts.pressure, parts.memory);
        boolean ofSentinel = origin.port() == PortKind.SENTINEL;
        boolean mustLogIn = parts.runner.context().access().users().requiresAuthentication();
        this.client =
                new Client(
                        parts.registry.nextId(),
                        this,
                        parts.loop.steadyMs(),
                        !ofSentinel && !mustLogIn,
                        parts.registry.openAccount());
        client.port(origin.port());
        if (ofSentinel) {
            input.parser().unauthenticatedArgumentsMax(SENTINEL_ARGUMENTS_MAX);
        }
    }

    private void become(State next) {
        Invariant.check(next.compareTo(state) > 0, "a connection never opens again");
        state = next;
    }

    Client client() {
        return client;
    }

    ClientInput input() {
        return input;
    }

    ClientOutput output() {
        return output;
    }

    ReadControl reads() {
        return reads;
    }

    @Override
    public ConnectionRoom room() {
        return room;
    }

    /// {@return whether its commands can still run}
    boolean isOpen() {
        return state == State.OPEN || state == State.HALF_CLOSED;
    }

    /// {@return whether its next command may run}
    boolean takesCommands() {
        return isOpen()
                && !output.stopsCommands()
                && client.blocked() == null
                && !client.closeAfterReply();
    }

    /// {@return whether its input waits for the node, and not for more bytes}
    boolean isPaused() {
        return isReady || output.stopsCommands() || client.blocked() != null;
    }

    /// {@return whether a slow script is running; see [BusyClients]}
    boolean isBesideScript() {
        return parts.busy.isServing();
    }

    // Events of the socket

    /// Runs the requests in received bytes as soon as possible. The memory is needed only during the call.
    void onReceived(long address, int bytes) {
        receivedBytes += bytes;
        parts.accounting.received(client, bytes);
        heardOfReplica();
        long copy =
                input.isEmpty() && takesCommands()
                        ? parts.ready.copy(address, bytes)
                        : ReadyClients.NO_ROOM;
        if (copy == ReadyClients.NO_ROOM) {
            runInPlace(address, bytes);
        } else {
            input.borrow(copy, bytes);
            makeReady();
        }
    }

    private void runInPlace(long address, int bytes) {
        // What clients have sent earlier in this turn comes first.
        parts.ready.run();
        keepBorrowed();
        if (!isOpen() || client.closeAfterReply()) {
            return;
        }
        if (input.isEmpty()) {
            input.borrow(address, bytes);
        } else {
            input.append(address, bytes);
            reads.appended(bytes);
            // The end of the turn checks the clients' memory.
            parts.replies.commandsRan();
            if (reads.closesAbove(input.bytes())) {
                return;
            }
        }
        if (!parts.ready.runAlone(this)) {
            runLater();
            keepBorrowed();
            reads.update();
        }
        parts.processor.afterRead(input.isKept());
    }

    private void runLater() {
        if (isBesideScript()) {
            parts.busy.add(this);
        } else {
            makeReady();
        }
    }

    /// Everything that a replica sends shows that it is alive, even the empty lines that it sends while it is loading.
    private void heardOfReplica() {
        ReplicaSession session = replicaSession;
        PrimaryFeed feed = session == null ? null : session.feed();
        if (feed != null) {
            feed.progress().onHeard(parts.loop.steadyMs());
        }
    }

    /// Follows the last read of a turn.
    void onReadComplete() {
        reads.active();
        countUnauthenticated(isUnauthenticated() && isOpen() ? client.memoryBytes() : 0);
    }

    /// Called when the client has closed its sending side.
    void onInputEnded() {
        parts.ready.run();
        if (state != State.OPEN) {
            return;
        }
        become(State.HALF_CLOSED);
        if (isBesideScript()) {
            parts.busy.add(this);
        } else {
            closeIfInputEnded();
        }
    }

    /// A shorter way for [#onInputEnded]. {@return whether the connection had nothing to finish, and is closed}
    boolean closeIfIdle() {
        boolean isIdle =
                input.isEmpty()
                        && output.isIdle()
                        && client.blocked() == null
                        && output.bytes() == 0;
        if (isIdle) {
            close(CloseReason.DISCONNECTED);
        }
        return isIdle;
    }

    /// Called when the socket has been closed, by either side.
    void onClosed() {
        if (input.isBorrowed()) {
            parts.ready.run();
        }
        close(state == State.DRAINING ? lastReason : CloseReason.DISCONNECTED);
        countUnauthenticated(0);
    }

    // Running commands

    @Override
    public void resume() {
        if (isOpen()) {
            reads.waitEnded();
            makeReady();
        }
    }

    void makeReady() {
        if (!isReady) {
            isReady = true;
            parts.ready.add(this);
        }
    }

    /// Called when its turn among the [ReadyClients] has come.
    void taken() {
        Invariant.check(isReady, "a connection is taken once");
        isReady = false;
    }

    /// Runs the requests that may run now, and keeps the others.
    void run() {
        try {
            room.retryIfDue();
            if (input.mayHaveRequest() && takesCommands()) {
                if (parts.ready.isDeferring()) {
                    makeReady();
                } else {
                    parts.processor.process(this);
                }
            }
            keepBorrowed();
            settle();
        } catch (RuntimeException | Error e) {
            failed(e);
        }
    }

    /// Same as [#run], after a batch of several clients, which usually leaves nothing to do.
    void runRest() {
        if (!input.isEmpty() || state != State.OPEN || !socket.isReading()) {
            run();
        }
    }

    /// Copies the input if it is borrowed, because it cannot run now.
    void keepBorrowed() {
        if (input.isBorrowed()) {
            if (isBesideScript()) {
                // It may have been parsed for the script's batch.
                input.parser().forget();
            }
            input.keep(isPaused() ? 0 : RequestRoom.INCOMPLETE_BYTES_MIN);
            parts.replies.commandsRan();
            var _ = reads.closesAbove(input.bytes());
        }
    }

    /// Draws the consequences of what has run: whether to read on, and whether to close.
    void settle() {
        reads.update();
        closeIfInputEnded();
    }

    /// Replies with the parser's error, if it has one, and then ends the connection.
    void answerProtocolError(ReplyWriter reply) {
        String error = input.parser().error();
        if (error != null) {
            reply.error(RespError.of("ERR " + error));
            client.closeAfterReplies();
        }
    }

    void commandHeld() {
        commandHeldAtMs = commandHeldAtMs == NOT_HELD ? parts.loop.steadyMs() : commandHeldAtMs;
    }

    /// {@return for how long the command that is held has been waiting}
    long commandHeldMs() {
        return parts.loop.steadyMs() - commandHeldAtMs;
    }

    @Override
    public boolean retriesHeldCommand() {
        return isReady && commandHeldAtMs != NOT_HELD;
    }

    void commandRan() {
        commandHeldAtMs = NOT_HELD;
        room.ran();
    }

    void beganToWait(long screening) {
        waitScreening = screening;
    }

    @Override
    public void endWait(Consumer<ReplyWriter> writer) {
        // No later command of this client may run before the reply is queued.
        client.block(ANSWERED);
        room.ran();
        boolean underLease = parts.processor.runsUnderLease();
        parts.processor.outsideBatches(() -> {
            client.unblock(ClientWait.Kind.ANSWERED);
            room.answered(0);
            if (!client.wantsNoReply()) {
                parts.processor.reply(this, writer, underLease, waitScreening);
            }
            client.countCommand();
            client.commandEnded();
            resume();
        });
    }

    // Replies

    /// Takes the replies that `reply` holds; see [ClientOutput#add].
    void queue(ReplyWriter reply, boolean underLease, long dependence) {
        if (!reply.isEmpty()) {
            long bytes = reply.writtenBytes();
            parts.accounting.sent(client, bytes);
            room.queued(bytes);
            output.add(reply, bytes, underLease, dependence);
        } else if (client.closeAfterReply()) {
            output.sendSoon();
        }
    }

    /// Sends the queued replies that may leave now. Called by [TurnReplies].
    void sendQueued() {
        if (!isOpen()) {
            return;
        }
        boolean wasStopped = output.stopsCommands();
        Decision decision = output.send();
        if (decision == Decision.ABORT) {
            abort();
        }
        if (limitOutput(0) || decision == Decision.WAIT) {
            return;
        }
        reads.active();
        if (client.closeAfterReply()) {
            closeWhenSent();
        } else if (wasStopped) {
            resume();
        }
    }

    /// See [ClientOutput#sendEarly].
    void sendEarly() {
        if (output.sendEarly() == Decision.ABORT) {
            abort();
        }
    }

    /// Drops the queued replies, and closes when the client has the earlier ones.
    private void abort() {
        if (!isOpen() || client.replica() || !parts.barrier.commitsReplaceLease()) {
            close(CloseReason.UNCONFIRMED_WRITES);
            return;
        }
        dropCommands(CloseReason.UNCONFIRMED_WRITES);
        stopServing();
        if (socket.isReading()) {
            closeSocketWhenSent();
        } else {
            // Closing a socket with unread bytes discards what the kernel has not sent yet.
            socket.reading(true);
            var _ = parts.loop.timer(DISCARD_MS, TimeUnit.MILLISECONDS, this::closeSocketWhenSent);
        }
    }

    /// Sends replies in the middle of a turn; see [BusyClients].
    void sendAtOnce(ReplyWriter reply) {
        if (!reply.isEmpty()) {
            parts.accounting.sent(client, reply.writtenBytes());
            output.sendAtOnce(reply);
        }
        if (client.closeAfterReply() && isOpen()) {
            closeWhenSent();
        }
    }

    @Override
    public void send(Consumer<ReplyWriter> writer) {
        parts.processor.reply(
                this,
                reply -> {
                    writer.accept(reply);
                    long bytes = reply.writtenBytes();
                    room.pushed(bytes);
                    output.pushed(bytes);
                },
                false,
                ReplyBarrier.NOTHING_TO_SCREEN);
    }

    @Override
    public void flushReplies() {
        parts.processor.takeReplies(this);
        if (output.sendEarly() != Decision.SEND) {
            // Clients have no reason to send PSYNC right after writes, so the stream does not wait.
            close(CloseReason.STREAM_BEHIND_REPLIES);
        }
    }

    @Override
    public void stream(ByteBuf bytes, Runnable onSent) {
        parts.accounting.streamed(bytes.readableBytes());
        output.shareSocket();
        socket.stream(bytes, onSent);
    }

    @Override
    public ReplicaSession replicaSession() {
        ReplicaSession session = replicaSession;
        if (session == null) {
            output.shareSocket();
            session = socket.newReplicaSession();
            replicaSession = session;
        }
        return session;
    }

    /// Closes the connection if too many bytes are waiting to be sent, `moreBytes` included.
    ///
    /// @return whether the connection is closed
    boolean limitOutput(long moreBytes) {
        if (isOpen() && !client.replica()) {
            long pending = output.bytes() + moreBytes;
            HotSettings settings = parts.settings;
            if (output.exceeds(
                    client.isSubscribed() ? settings.messageBuffer() : settings.outputBuffer(),
                    pending)) {
                parts.accounting.outputOverrun(client, pending);
                close(CloseReason.OUTPUT_BUFFER_LIMIT);
            }
        }
        return !isOpen();
    }

    @Override
    public void limitOutput() {
        limitOutput(0);
    }

    // Closing

    /// All requests still run and are answered, up to the first whose wait [ends with the input][ClientWait#endsWithInput]. A replica's
    /// stream is abandoned.
    private void closeIfInputEnded() {
        if (state != State.HALF_CLOSED || isReady || input.isRunning()) {
            return;
        }
        ClientWait wait = client.blocked();
        if (wait != null && !wait.endsWithInput()) {
            return;
        }
        if (output.bytes() == 0) {
            close(CloseReason.DISCONNECTED);
        } else if (wait != null || !output.stopsCommands()) {
            endInput(CloseReason.DISCONNECTED);
        }
    }

    /// Drops the commands that have not run or that wait, and closes after the replies of the others. One of those may be the only
    /// copy of a job.
    void endInput(CloseReason reason) {
        if (!isOpen() || client.replica()) {
            close(reason);
            return;
        }
        dropCommands(reason);
        output.sendSoon();
    }

    private void dropCommands(CloseReason reason) {
        lastReason = reason;
        ClientWait wait = client.blocked();
        if (wait != null && wait.kind() != ClientWait.Kind.ANSWERED) {
            wait.cancel();
            client.unblock(wait.kind());
        }
        input.close();
        room.inputEnded();
        client.closeAfterReplies();
    }

    private void closeWhenSent() {
        stopServing();
        closeSocketWhenSent();
    }

    private void stopServing() {
        become(State.DRAINING);
        input.close();
        output.close();
        room.place().leave();
    }

    private void closeSocketWhenSent() {
        if (state != State.CLOSED && !socket.closeWhenSent()) {
            closeIfStuck(output.takenBytes());
        }
    }

    /// The client may read its last replies as slowly as it likes, but not stop.
    private void closeIfStuck(long takenBytes) {
        Runnable check =
                () -> {
                    if (state == State.CLOSED) {
                        return;
                    }
                    if (output.takenBytes() > takenBytes) {
                        closeIfStuck(output.takenBytes());
                    } else {
                        parts.accounting.lastRepliesUnread(client);
                        close(CloseReason.LAST_REPLIES_UNREAD);
                    }
                };
        var _ = parts.loop.timer(DisconnectRules.STUCK_MS_MAX, TimeUnit.MILLISECONDS, check);
    }

    /// Closes the connection after an unexpected exception, which must not affect other clients.
    void failed(Throwable cause) {
        parts.accounting.fault(client, cause);
        close(CloseReason.INTERNAL_ERROR);
    }

    @Override
    public void close(CloseReason reason) {
        if (state != State.CLOSED) {
            become(State.CLOSED);
            closeReason = reason;
            parts.accounting.closed(client, reason);
            input.close();
            output.close();
            socket.close();
        }
        // A command that was running at the first call may have taken a place again.
        room.place().leave();
        // Remove the client now, so that nothing finds it while the socket is being closed.
        parts.registry.remove(client);
    }

    @Override
    public void closeForMemory() {
        close(CloseReason.OUT_OF_MEMORY);
    }

    /// {@return null until it is closed}
    @Nullable CloseReason closeReason() {
        return closeReason;
    }

    // What others see of it

    /// {@return whether the client still has to authenticate}
    boolean isUnauthenticated() {
        return socket.isInHandshake() || parts.runner.context().access().isAnonymous(client);
    }

    private void countUnauthenticated(long bytes) {
        if (bytes != unauthenticatedBytes) {
            unauthenticatedBytes = bytes;
            parts.unauthenticated.hold(this, bytes);
        }
    }

    /// {@return for how long the client has neither sent nor read anything; 0 while its replies
    /// or requests wait for the node}
    long idleMs() {
        if (isOpen() && !output.isIdle()) {
            return 0;
        }
        return Math.min(reads.silentMs(), output.bytes() > 0 ? takesNothingMs() : Long.MAX_VALUE);
    }

    /// See [Holder#stuckMs]. A client that reads nothing makes progress only while it sends much, as at the start of a pipeline.
    long stuckMs() {
        if (output.bytes() > 0) {
            return Math.min(reads.sentLittleMs(), takesNothingMs());
        }
        return takesCommands() ? reads.silentMs() : 0;
    }

    @Override
    public @Nullable Delay delay() {
        Delay ofReply = output.delay();
        if (ofReply != null) {
            return ofReply;
        }
        ClientWait wait = client.blocked();
        if (wait == null && room.isWaiting()) {
            return new Delay(Delay.Cause.MEMORY, room.place().waitsSinceMs());
        }
        if (wait == null) {
            return retriesHeldCommand() ? new Delay(Delay.Cause.HELD, commandHeldAtMs) : null;
        }
        return switch (wait.kind()) {
            case COMMAND, ANSWERED -> new Delay(Delay.Cause.COMMAND, client.lastCommandAtMs());
            case HELD -> new Delay(Delay.Cause.HELD, commandHeldAtMs);
            case MEMORY -> new Delay(Delay.Cause.MEMORY, commandHeldAtMs);
        };
    }

    @Override
    public String peerAddress() {
        return origin.peerAddress();
    }

    @Override
    public String localAddress() {
        return origin.localAddress();
    }

    @Override
    public boolean usesTls() {
        return origin.usesTls();
    }

    @Override
    public boolean usesUnixSocket() {
        return origin.unixSocket() != null;
    }

    @Override
    public int descriptor() {
        return origin.descriptor();
    }

    @Override
    public long receivedBytes() {
        return receivedBytes;
    }

    @Override
    public long sentBytes() {
        return output.writtenBytes();
    }

    @Override
    public long queryBufferBytes() {
        return input.bytes();
    }

    @Override
    public long queryBufferFreeBytes() {
        return socket.encryptedBytes() + input.capacity() - input.bytes();
    }

    @Override
    public long outputBufferBytes() {
        return output.bytes();
    }

    @Override
    public long outputMemoryBytes() {
        return output.memoryBytes() + room.answerBytes();
    }

    @Override
    public long takesNothingMs() {
        return output.takesNothingMs();
    }
}
