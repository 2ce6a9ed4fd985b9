// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pressure;

import static dev.dunlin.node.pressure.PressureRules.SHORT_BYTES_MAX;

import dev.dunlin.base.Invariant;
import dev.dunlin.node.pressure.Demand.Kind;
import dev.dunlin.node.pressure.MemoryQueue.Obstacle;
import org.jspecify.annotations.Nullable;

/// One client's standing in the [MemoryQueue], and the questions that it asks before it takes memory. After an answer that makes it
/// wait, it is in the queue, until a [Round] says that it should ask again.
///
/// Thread: owned by the node's loop.
public final class QueuePlace {
    /// The kernel takes replies in bursts, so a client that reads can seem not to for a moment.
    static final long NOT_READING_MS_MIN = 500;

    public enum Answer {
        GO,
        WAIT,
        /// Waiting would not help.
        REFUSE
    }

    /// Why the queue has resumed a client.
    enum Turn {
        /// There seems to be room, or it was not resumed at all.
        USUAL,
        /// Nobody is freeing memory, so it may go beyond its mark.
        BEYOND_MARK,
        /// The same, and it is refused if that is not enough.
        LAST
    }

    private final long id;
    private final Holder holder;
    private final MemoryQueue queue;
    private final Meter meter;

    /// Its rank in the queue, or 0. It keeps that until its command or transaction has run.
    private long ticket;

    /// What it waits for; null if it waits for nothing, or only until it has read its own replies.
    private @Nullable Demand demand;

    /// What its next command needs, if that waits until it has read its own replies; else 0.
    private long backlogBytes;

    /// What its input may take, or 0; see [UnfinishedInput].
    private long inputBytes;

    private long waitsSinceMs;
    private Turn turn = Turn.USUAL;

    /// What the last try of its command has lacked room for.
    private long failedBytes;

    QueuePlace(long id, Holder holder, MemoryQueue queue, Meter meter) {
        this.id = id;
        this.holder = holder;
        this.queue = queue;
        this.meter = meter;
    }

    Holder holder() {
        return holder;
    }

    public boolean isWaiting() {
        return demand != null || backlogBytes > 0;
    }

    /// {@return when it last entered the queue}
    public long waitsSinceMs() {
        return waitsSinceMs;
    }

    /// {@return whether its next command waits until it has read its own replies}
    public boolean hasBacklog() {
        return backlogBytes > 0;
    }

    /// {@return whether a command that uses data may begin}
    ///
    /// @param batchBytes the replies to its earlier commands that are not queued yet
    /// @param writes whether it may change data, after which it cannot wait
    public boolean mayRun(long batchBytes, boolean writes) {
        PressureRules rules = meter.rules(batchBytes, 0);
        return !mustReadFirst(holder.unreadBytes() + batchBytes, batchBytes, rules)
                && (!writes || ask(Demand.of(Kind.SHORT, batchBytes), rules) == Answer.GO);
    }

    private boolean mustReadFirst(long unreadBytes, long bytes, PressureRules rules) {
        if (unreadBytes <= meter.unaskedBytes() || queue.admitsBacklog(bytes, rules)) {
            return false;
        }
        backlogBytes = Math.max(SHORT_BYTES_MAX, 2 * bytes);
        waitFor(null);
        return true;
    }

    /// {@return whether a script or transaction may begin} Asked after [#mayRun].
    ///
    /// @param shape see [ReplySizes#note]
    public boolean mayRunUnknown(long batchBytes, long shape) {
        PressureRules rules = meter.rules(batchBytes, 0);
        // Waiting for more than there can be would last as long as others overtake.
        long bytesMax = PressureRules.replyBytesMax(rules.roomBytesMax()) - rules.negligibleBytes();
        long expectedBytes = Math.min(queue.sizes().expectedBytes(shape), bytesMax);
        // The size is a guess, so the command is never refused for it.
        return ask(Demand.of(Kind.RESERVE, batchBytes), rules) == Answer.GO
                && (expectedBytes == 0
                        || ask(Demand.of(Kind.REPLY, batchBytes + expectedBytes), rules)
                                != Answer.WAIT);
    }

    /// Notes that a script or transaction has had a reply above [PressureRules#SHORT_BYTES_MAX].
    public void repliedLong(long shape, long bytes) {
        queue.repliedLong(this, shape, bytes);
    }

    /// Asks before the reply of a command grows that can still wait.
    ///
    /// @param takenBytes what the replies that are not queued yet take so far
    /// @param ownBytes the part of both that belongs to the running command
    /// @param isBlockedPop other clients wait behind such a one for their key, so it must not wait for its own unread replies
    public Answer mayReply(long takenBytes, long moreBytes, long ownBytes, boolean isBlockedPop) {
        long bytes = takenBytes + moreBytes;
        PressureRules rules = meter.rules(takenBytes, moreBytes);
        if (ownBytes <= SHORT_BYTES_MAX) {
            return ask(Demand.of(Kind.SHORT, bytes), rules);
        }
        if (ownBytes > PressureRules.replyBytesMax(rules.roomBytesMax())) {
            return Answer.REFUSE;
        }
        if (!isBlockedPop && mustReadFirst(holder.unreadBytes() + bytes - ownBytes, bytes, rules)) {
            return Answer.WAIT;
        }
        Answer answer = ask(Demand.of(Kind.REPLY, bytes), rules);
        if (answer == Answer.WAIT) {
            failedBytes = Math.max(ownBytes, afterFailedTry(rules));
            // A reply of unknown length gets twice the room at each try, so the failed tries
            // together cost no more than the last.
            long expectedBytes =
                    ownBytes - moreBytes <= SHORT_BYTES_MAX ? failedBytes : 2 * failedBytes;
            demand = new Demand(Kind.REPLY, failedBytes, expectedBytes, 0);
        }
        return answer;
    }

    /// Asks before a transaction runs whose commands are copied.
    public Answer mayCopy(long takenBytes, long copyBytes) {
        return ask(
                Demand.of(Kind.COPIES, takenBytes + copyBytes), meter.rules(takenBytes, copyBytes));
    }

    /// {@return what to wait for at least} Buffers are rounded up, so a reply can lack room although its length would fit. Each try
    /// must therefore get more room than the one before, up to all that there is.
    private long afterFailedTry(PressureRules rules) {
        long bytesMax = PressureRules.replyBytesMax(rules.roomBytesMax());
        long slackBytes = rules.negligibleBytes() / 4;
        if (rules.takenBytes() - holder.bufferBytes() <= slackBytes && queue.isFirst(this)) {
            return bytesMax + 1;
        }
        return Math.min(
                failedBytes + failedBytes / 8, Math.max(failedBytes, bytesMax - slackBytes));
    }

    /// {@return whether a reply that cannot wait any more may grow} If not, it is dropped. For the arguments, see [#mayReply].
    public boolean keepsReply(long takenBytes, long moreBytes, long ownBytes) {
        PressureRules rules = meter.rules(takenBytes, moreBytes);
        return ownBytes <= rules.roomBytesMax() / 8 || rules.fitsWithSlack(takenBytes + moreBytes);
    }

    /// {@return whether more requests should be read while its next command waits}
    ///
    /// Many clients send a whole pipeline before they read. If the node waited for them to read, both would wait for ever. Others are
    /// slowed down by TCP instead, which costs no memory here.
    ///
    /// @param notReadingMs for how long it has taken none of its replies
    public boolean readsAhead(long notReadingMs) {
        return backlogBytes > 0 && notReadingMs >= NOT_READING_MS_MIN;
    }

    /// Asks before its requests and queued commands grow.
    ///
    /// @param bytes what they will take in all
    /// @param moreBytes what is allocated for that
    public Answer mayKeepInput(long bytes, long moreBytes) {
        if (bytes <= Math.max(inputBytes, meter.unaskedBytes())) {
            return Answer.GO;
        }
        return ask(new Demand(Kind.INPUT, moreBytes, moreBytes, bytes), meter.rules(0, moreBytes));
    }

    /// Notes what its requests and queued commands take, after some of them have run.
    public void keepsInput(long bytes) {
        if (bytes < inputBytes) {
            inputShrank(bytes <= meter.unaskedBytes() ? 0 : bytes);
        }
    }

    /// Ends its wait for more input, because it no longer needs that.
    public void needsNoInput() {
        Demand waiting = demand;
        if (waiting != null && waiting.kind() == Kind.INPUT) {
            demand = null;
            if (backlogBytes == 0) {
                stopWaiting();
            }
        }
    }

    /// {@return whether [#ran] has anything to do}
    public boolean hasTicket() {
        return ticket != 0;
    }

    /// Notes that a command has run or was queued, or that it no longer waits.
    ///
    /// @param keepsRank whether the transaction to which it belongs goes on
    public void ran(boolean keepsRank) {
        stopWaiting();
        failedBytes = 0;
        turn = Turn.USUAL;
        ticket = keepsRank ? ticket : 0;
    }

    /// Called when the client has disconnected.
    public void leave() {
        ran(false);
        queue.left(this);
        inputShrank(0);
    }

    private Answer ask(Demand wanted, PressureRules rules) {
        Obstacle obstacle = queue.obstacle(this, wanted, rules);
        if (obstacle == null || (turn != Turn.USUAL && queue.fitsBeyondMark(this, wanted, rules))) {
            boolean inOrder = obstacle != null || queue.isInOrder(this, wanted, rules);
            if (wanted.kind() == Kind.INPUT) {
                takeTicket();
                countInput(wanted.inputBytes());
                needsNoInput();
            }
            queue.admitted(this, wanted, inOrder);
            return Answer.GO;
        }
        if (turn == Turn.LAST) {
            return Answer.REFUSE;
        }
        if (wanted.kind() != Kind.INPUT) {
            backlogBytes = 0;
        }
        waitFor(wanted);
        queue.meet(this, obstacle);
        return Answer.WAIT;
    }

    private void takeTicket() {
        ticket = ticket == 0 ? queue.nextTicket() : ticket;
    }

    private void waitFor(@Nullable Demand wanted) {
        takeTicket();
        demand = wanted;
        Invariant.check(isWaiting(), "a client in the queue waits for something");
        if (queue.enter(this)) {
            waitsSinceMs = meter.nowMs();
        }
    }

    private void stopWaiting() {
        demand = null;
        backlogBytes = 0;
        queue.remove(this);
    }

    private void countInput(long bytes) {
        queue.inputs().remove(this);
        inputBytes = bytes;
        queue.inputs().add(this);
    }

    private void inputShrank(long bytes) {
        countInput(bytes);
        queue.mayHaveRoom();
    }

    // For the rest of this package

    /// Leaves the queue to ask again, with the rights of `granted` until [#turnEnded].
    void turnBegan(Turn granted) {
        stopWaiting();
        turn = granted;
    }

    void turnEnded() {
        turn = Turn.USUAL;
    }

    long id() {
        return id;
    }

    long ticket() {
        return ticket;
    }

    @Nullable Demand demand() {
        return demand;
    }

    long backlogBytes() {
        return backlogBytes;
    }

    long inputBytes() {
        return inputBytes;
    }
}
