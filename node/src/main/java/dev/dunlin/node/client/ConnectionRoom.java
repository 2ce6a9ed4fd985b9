// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import static dev.dunlin.node.resp.ReplyWriter.SHORT_BYTES_MAX;

import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.link.ClientRoom;
import dev.dunlin.node.command.link.ClientWait;
import dev.dunlin.node.command.link.CloseReason;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.pressure.Holder;
import dev.dunlin.node.pressure.PressureRules;
import dev.dunlin.node.pressure.QueuePlace;
import dev.dunlin.node.pressure.QueuePlace.Answer;
import dev.dunlin.node.pressure.RequestRoom;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import org.jspecify.annotations.Nullable;

/// Connects one connection with its [QueuePlace] in the queue for memory: it asks for the connection, holds it, and resumes it.
///
/// Replicas never wait.
///
/// Thread: owned by the node's loop.
final class ConnectionRoom implements ClientRoom, Holder {
    private final ClientConnection connection;
    private final BackPressure pressure;
    private final ClientMemory memory;
    private final QueuePlace place;

    /// What the running script or transaction has wanted for its reply, if that is long; else 0.
    private long longReplyBytes;

    /// Tries the client's blocked command again; null unless that waits for memory.
    private @Nullable Runnable retry;

    /// The same, from its turn for memory until the connection runs.
    private @Nullable Runnable dueRetry;

    /// The reply to a blocked command that is not queued yet.
    private long answerBytes;

    /// Messages since the client last had no unread output.
    private long pushedBytes;

    /// The output that has followed the last reply of a write.
    private long bytesAfterWrite = Long.MAX_VALUE / 2;

    /// Whether the next output is the reply to a blocked write.
    private boolean answersWrite;

    ConnectionRoom(ClientConnection connection, BackPressure pressure, ClientMemory memory) {
        this.connection = connection;
        this.pressure = pressure;
        this.memory = memory;
        this.place = pressure.join(this);
    }

    static ConnectionRoom of(Holder holder) {
        return (ConnectionRoom) holder;
    }

    QueuePlace place() {
        return place;
    }

    Client client() {
        return connection.client();
    }

    void limitReading() {
        connection.reads().update();
    }

    // Commands

    /// See [QueuePlace#mayRun].
    boolean mayRun(long batchBytes, boolean writes) {
        return !ClientMemory.counts(client()) || place.mayRun(batchBytes, writes);
    }

    /// See [QueuePlace#mayRunUnknown].
    boolean mayRunUnknown(long batchBytes, long shape, boolean isPlenty) {
        longReplyBytes = 0;
        return (isPlenty && !pressure.queue().expectsLongReplies())
                || !ClientMemory.counts(client())
                || place.mayRunUnknown(batchBytes, shape);
    }

    void ranUnknown(long shape) {
        if (longReplyBytes > 0) {
            place.repliedLong(shape, longReplyBytes);
        }
    }

    /// Called after each command, and when a blocked one has ended.
    void ran() {
        if (place.hasTicket()) {
            retry = null;
            place.ran(client().transaction().isOpen());
            keepsInput();
        }
    }

    /// Holds the client's next command, which has to wait for memory.
    void hold() {
        client().block(ClientWait.of(ClientWait.Kind.MEMORY, () -> place.ran(false)));
    }

    private boolean isHeld() {
        return client().waitsFor(ClientWait.Kind.MEMORY);
    }

    @Override
    public boolean isWaiting() {
        return place.isWaiting();
    }

    @Override
    public void whenFree(Runnable task) {
        retry = task;
    }

    @Override
    public void stopWaiting() {
        ran();
    }

    /// Makes the client ready to try again what it has waited for.
    void resume() {
        dueRetry = retry;
        retry = null;
        client().unblock(ClientWait.Kind.MEMORY);
        connection.resume();
    }

    /// Tries the client's blocked command again, if its turn for memory has come.
    void retryIfDue() {
        Runnable task = dueRetry;
        if (task != null) {
            dueRetry = null;
            task.run();
        }
    }

    // Replies

    @Override
    public void require(long takenBytes, long moreBytes, long ownBytes) {
        if ((ownBytes <= SHORT_BYTES_MAX && takenBytes + moreBytes <= pressure.unaskedReplyBytes())
                || !ClientMemory.counts(client())) {
            return;
        }
        switch (place.mayReply(takenBytes, moreBytes, ownBytes, client().blocked() != null)) {
            case GO -> {}
            case WAIT -> throw new ReplyWriter.NoRoom();
            case REFUSE -> throw new CommandException(refusal(takenBytes, moreBytes, ownBytes));
        }
    }

    private RespError refusal(long takenBytes, long moreBytes, long ownBytes) {
        PressureRules rules = memory.rules(takenBytes, moreBytes);
        long bytesMax = PressureRules.replyBytesMax(rules.roomBytesMax());
        if (ownBytes > bytesMax) {
            return RespError.replyTooLong(bytesMax);
        }
        long fittingBytes = PressureRules.replyBytesMax(rules.roomBytes()) - rules.takenBytes();
        return rules.takenBytes() < ownBytes / 4
                ? RespError.replyTooLong(Math.max(ownBytes - moreBytes, fittingBytes))
                : RespError.NO_ROOM_FOR_REPLY;
    }

    @Override
    public boolean keeps(long takenBytes, long moreBytes, long ownBytes) {
        boolean keeps = place.keepsReply(takenBytes, moreBytes, ownBytes);
        // The next call should wait for more room than this one had.
        longReplyBytes = keeps ? ownBytes : 2 * ownBytes;
        return keeps;
    }

    @Override
    public long workBytesMax() {
        return memory.workBytesMax();
    }

    @Override
    public boolean isShort() {
        return pressure.unaskedReplyBytes() < 0;
    }

    @Override
    public void answered(long bytes) {
        answerBytes = bytes;
        memory.grew(bytes);
        Command command = client().lastCommand();
        answersWrite |= bytes > 0 && command != null && command.has(Flag.WRITE);
    }

    /// Notes output that waits to be sent.
    void queued(long bytes) {
        boolean ofWrite = client().takeHasWritten() || answersWrite;
        bytesAfterWrite = ofWrite ? 0 : bytesAfterWrite + bytes;
        answersWrite &= answerBytes > 0;
    }

    long answerBytes() {
        return answerBytes;
    }

    /// Notes output that the client has not asked for.
    void pushed(long bytes) {
        pushedBytes += bytes;
    }

    // Input

    @Override
    public boolean mayQueue(long moreBytes) {
        Answer answer = askForInput(inputBytes() + moreBytes, moreBytes);
        memory.grew(answer == Answer.GO ? moreBytes : 0);
        CommandException.check(answer != Answer.REFUSE, RespError.NO_ROOM_FOR_TRANSACTION);
        return answer == Answer.GO;
    }

    @Override
    public void requireForCopies(long takenBytes, long copyBytes) {
        // Without borrowing, data and the log take nothing from the clients' room.
        if (copyBytes <= SHORT_BYTES_MAX
                || workBytesMax() == Long.MAX_VALUE
                || !ClientMemory.counts(client())) {
            return;
        }
        switch (place.mayCopy(takenBytes, copyBytes)) {
            case GO -> {}
            case WAIT -> throw new ReplyWriter.NoRoom();
            case REFUSE -> throw new CommandException(RespError.NO_ROOM_FOR_TRANSACTION);
        }
    }

    /// {@return whether the buffer of the client's requests may have this size} A client whose request can never fit is disconnected.
    boolean mayKeepRequests(long bytes) {
        long moreBytes = RequestRoom.growthBytes(connection.input().capacity(), bytes);
        Answer answer = askForInput(bytes + client().transaction().memoryBytes(), moreBytes);
        if (answer == Answer.REFUSE) {
            memory.noteEvicted(client(), "its request does not fit");
            connection.endInput(CloseReason.EVICTED);
        }
        return answer == Answer.GO;
    }

    private Answer askForInput(long bytes, long moreBytes) {
        return ClientMemory.counts(client()) ? place.mayKeepInput(bytes, moreBytes) : Answer.GO;
    }

    /// See [QueuePlace#readsAhead].
    boolean readsAhead() {
        return place.hasBacklog() && place.readsAhead(connection.takesNothingMs());
    }

    /// Called when no more requests have to be read for now. A held transaction goes on waiting.
    void needsNoRequests() {
        if (!isHeld() || place.hasBacklog()) {
            place.needsNoInput();
        }
    }

    /// Called when none of the client's commands will run any more.
    void inputEnded() {
        retry = null;
        dueRetry = null;
        place.leave();
    }

    void keepsInput() {
        place.keepsInput(inputBytes());
    }

    private long inputBytes() {
        return connection.input().capacity() + client().transaction().memoryBytes();
    }

    // What the queue sees

    @Override
    public long bufferBytes() {
        return client().memoryBytes() - client().heap().bytes();
    }

    @Override
    public long unreadBytes() {
        return connection.outputMemoryBytes();
    }

    @Override
    public long messageBytes() {
        pushedBytes = pushedBytes == 0 ? 0 : Math.min(pushedBytes, connection.outputBufferBytes());
        // The client is not behind on messages that the node holds back.
        long offeredBytes = pushedBytes - connection.output().heldMessageBytes();
        return offeredBytes <= 0 ? 0 : Math.min(offeredBytes, unreadBytes());
    }

    @Override
    public long stuckMs() {
        return connection.stuckMs();
    }

    @Override
    public boolean hasUnreadWriteReply() {
        return connection.outputBufferBytes() > bytesAfterWrite;
    }
}
