// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pressure;

import static dev.dunlin.node.pressure.PressureRules.SHORT_BYTES_MAX;
import static org.assertj.core.api.Assertions.fail;

import dev.dunlin.node.pressure.QueuePlace.Answer;
import dev.dunlin.node.pressure.SimulatedNode.Bug;
import java.util.List;

/// A client and its connection. It asks its [QueuePlace] where `ClientConnection` and `CommandProcessor` do, but only counts bytes.
final class SimulatedClient implements Holder {
    enum Habit {
        /// Sends the next round when it has the replies of the last.
        READS_WHILE_SENDING,
        /// Reads only when it has sent a whole round.
        SENDS_ALL_FIRST,
        /// Asks for its next job, and finishes the current one before it reads.
        READS_LATE,
        STOPS_READING,
        STOPS_SENDING,
        /// Gets messages faster than it reads them.
        FALLS_BEHIND
    }

    /// @param round the commands that it sends at once
    /// @param rounds how often; [Integer#MAX_VALUE] for as long as others work
    record Plan(
            String name,
            Habit habit,
            List<Step> round,
            int rounds,
            long startMs,
            long bytesPerStep) {
        boolean isHealthy() {
            return habit == Habit.READS_WHILE_SENDING
                    || habit == Habit.READS_LATE
                    || habit == Habit.SENDS_ALL_FIRST;
        }
    }

    private static final long LATE_MS = 15_000;

    final Plan plan;
    final QueuePlace place;
    private final SimulatedNode node;
    private final long roundBytes;
    private int roundsDone;
    private long roundStartMs;
    long longestRoundMs;
    long ranAtMs;

    /// The first command of the round that has not run.
    private int next;

    private long sentBytes;
    private long keptBytes;
    private long capacityBytes;
    private long queuedBytes;
    private long unreadBytes;
    private long countedBytes;
    private long tookAtMs;
    private long sentAtMs;
    private boolean isHeld;
    private boolean isRefused;
    private boolean isReading = true;
    boolean isGone;

    SimulatedClient(SimulatedNode node, Plan plan) {
        this.node = node;
        this.plan = plan;
        this.place = node.queue.join(this);
        this.roundBytes = plan.round.stream().mapToLong(Step::requestBytes).sum();
        this.roundStartMs = plan.startMs;
        this.sentAtMs = plan.startMs;
        node.clients.add(this);
    }

    boolean isDone() {
        return isGone || roundsDone == plan.rounds;
    }

    void step() {
        if (isDone() || node.nowMs() < plan.startMs) {
            return;
        }
        if (plan.habit == Habit.FALLS_BEHIND) {
            unreadBytes += 2 * plan.bytesPerStep;
        }
        read();
        send();
        if (next == plan.round.size() && unreadBytes == 0 && plan.habit != Habit.FALLS_BEHIND) {
            longestRoundMs = Math.max(longestRoundMs, node.nowMs() - roundStartMs);
            roundStartMs = node.nowMs();
            roundsDone++;
            next = 0;
            sentBytes = 0;
        }
    }

    private void read() {
        boolean reads =
                plan.habit != Habit.STOPS_READING
                        && (plan.habit != Habit.READS_LATE || node.nowMs() - ranAtMs > LATE_MS)
                        && (plan.habit != Habit.SENDS_ALL_FIRST || sentBytes == roundBytes);
        if (reads && unreadBytes > 0) {
            unreadBytes -= Math.min(unreadBytes, plan.bytesPerStep);
            tookAtMs = node.nowMs();
            count();
            node.queue.mayHaveRoom();
        }
    }

    private void send() {
        long endBytes = plan.habit == Habit.STOPS_SENDING ? roundBytes / 2 : roundBytes;
        long stepEndBytes = Math.min(endBytes, sentBytes + plan.bytesPerStep);
        while (isReading && !isGone && sentBytes < stepEndBytes) {
            long bytes = Math.min(stepEndBytes - sentBytes, readBytesMax());
            sentBytes += bytes;
            keptBytes += bytes;
            sentAtMs = node.nowMs();
            if (keptBytes > capacityBytes) {
                capacityBytes = capacityBytes == 0 ? keptBytes : RequestRoom.forReceived(keptBytes);
            }
            run();
            limitReading();
        }
    }

    private long readBytesMax() {
        long missingBytes = Math.min(capacityBytes, neededBytes()) - keptBytes;
        return node.queue.isEmpty() || node.bug == Bug.UPLOADS_ASK_LATE
                ? Math.max(SHORT_BYTES_MAX, missingBytes)
                : keptBytes <= node.unaskedBytes()
                        ? Math.max(
                                RequestRoom.INCOMPLETE_BYTES_MIN, node.unaskedBytes() - keptBytes)
                        : Math.max(node.unaskedBytes(), missingBytes);
    }

    /// {@return where the argument that is arriving ends}
    private long neededBytes() {
        if (next == plan.round.size() || isHeld) {
            return 0;
        }
        Step step = plan.round.get(next);
        return Math.min(
                step.requestBytes(), (keptBytes / step.argumentBytes() + 1) * step.argumentBytes());
    }

    void limitReading() {
        count();
        place.keepsInput(capacityBytes + queuedBytes);
        boolean isLittle =
                keptBytes
                        <= (node.bug == Bug.UPLOADS_ASK_LATE
                                ? SHORT_BYTES_MAX
                                : node.unaskedBytes());
        boolean wasReading = isReading;
        if (isLittle || (isHeld && !place.readsAhead(node.nowMs() - tookAtMs))) {
            if (!isHeld || place.hasBacklog()) {
                place.needsNoInput();
            }
            isReading = isLittle;
        } else {
            long bytes =
                    RequestRoom.bytes(
                            (int) capacityBytes,
                            (int) keptBytes,
                            neededBytes(),
                            node.roomBytes / 3);
            Answer answer =
                    place.mayKeepInput(
                            bytes + queuedBytes, RequestRoom.growthBytes(capacityBytes, bytes));
            isReading = answer == Answer.GO;
            capacityBytes = isReading ? bytes : capacityBytes;
            count();
            if (answer == Answer.REFUSE) {
                disconnected("its request does not fit");
            }
        }
        sentAtMs = isReading == wasReading ? sentAtMs : node.nowMs();
    }

    private void run() {
        long batchBytes = 0;
        int first = next;
        while (!isHeld
                && next < plan.round.size()
                && keptBytes >= plan.round.get(next).requestBytes()) {
            Step step = plan.round.get(next);
            if (next == first) {
                place.needsNoInput();
            }
            isHeld = !mayRun(step, batchBytes);
            if (!isHeld) {
                batchBytes += isRefused ? 0 : step.replyBytes();
                isRefused = false;
                keptBytes -= step.requestBytes();
                next++;
                ranAtMs = node.nowMs();
                place.ran(queuedBytes > 0);
                place.keepsInput(capacityBytes + queuedBytes);
            }
        }
        tookAtMs = unreadBytes == 0 ? node.nowMs() : tookAtMs;
        unreadBytes += batchBytes;
        boolean yields = keptBytes <= SHORT_BYTES_MAX && !node.queue.isEmpty();
        if (next > first && (yields || keptBytes < capacityBytes / 4)) {
            capacityBytes = keptBytes;
        }
        count();
    }

    private boolean mayRun(Step step, long batchBytes) {
        boolean writes = step.kind() == Step.Kind.POP || step.kind() == Step.Kind.SET;
        if (!place.mayRun(batchBytes, writes)) {
            return false;
        }
        return switch (step.kind()) {
            case SET -> true;
            case GET, POP -> mayReply(batchBytes, 0, step.replyBytes());
            case SCAN -> mayReplyInParts(batchBytes, step.replyBytes());
            case QUEUED -> mayQueue(step.requestBytes());
            case SCRIPT, EXEC -> mayRunUnknown(step, batchBytes);
        };
    }

    private boolean mayReply(long batchBytes, long writtenBytes, long moreBytes) {
        long ownBytes = writtenBytes + moreBytes;
        PressureRules rules = node.rules(0, 0);
        if (node.bug == Bug.MEDIUM_REPLIES_ALWAYS_OVERTAKE
                && rules.isMedium(ownBytes)
                && rules.admitsMedium(batchBytes + ownBytes)) {
            return true;
        }
        return goes(
                place.mayReply(batchBytes + writtenBytes, moreBytes, ownBytes, false), ownBytes);
    }

    private boolean mayReplyInParts(long batchBytes, long bytes) {
        for (long written = 0; written < bytes && !isRefused; ) {
            long part = Math.min(bytes - written, Math.max(16 << 10, written / 16));
            if (!mayReply(batchBytes, written, part)) {
                return false;
            }
            written += part;
        }
        return true;
    }

    private boolean mayQueue(long bytes) {
        if (node.bug != Bug.TRANSACTIONS_DO_NOT_ASK
                && !goes(place.mayKeepInput(capacityBytes + queuedBytes + bytes, bytes), bytes)) {
            return false;
        }
        queuedBytes += bytes;
        count();
        return true;
    }

    private boolean mayRunUnknown(Step step, long batchBytes) {
        if (node.bug != Bug.SCRIPTS_DO_NOT_ASK && !place.mayRunUnknown(batchBytes, step.shape())) {
            return false;
        }
        if (2 * queuedBytes > SHORT_BYTES_MAX
                && !goes(place.mayCopy(batchBytes, 2 * queuedBytes), 2 * queuedBytes)) {
            return false;
        }
        if (step.replyBytes() > SHORT_BYTES_MAX) {
            if (!place.keepsReply(batchBytes, step.replyBytes(), step.replyBytes())) {
                fail("the reply of a write is lost: " + this);
            }
            place.repliedLong(step.shape(), step.replyBytes());
        }
        queuedBytes = 0;
        return true;
    }

    /// The limit of a reply is lower while the log has borrowed memory.
    private boolean goes(Answer answer, long bytes) {
        long bytesMax = Workloads.replyBytesMax(node.roomBytes) - node.borrowedBytes;
        if (answer == Answer.REFUSE && plan.isHealthy() && bytes <= bytesMax) {
            fail("a command within the limits is refused: " + this);
        }
        isRefused = answer == Answer.REFUSE;
        return answer != Answer.WAIT;
    }

    private void count() {
        node.takenBytes += bufferBytes() - countedBytes;
        countedBytes = bufferBytes();
    }

    void disconnected(String reason) {
        if (plan.isHealthy()) {
            fail("a client that makes progress is disconnected (" + reason + "): " + this);
        }
        isGone = true;
        count();
        place.leave();
        node.clients.remove(this);
    }

    void resume() {
        isHeld = false;
        sentAtMs = node.nowMs();
        run();
        limitReading();
    }

    @Override
    public long bufferBytes() {
        return isGone ? 0 : capacityBytes + queuedBytes + unreadBytes;
    }

    @Override
    public long unreadBytes() {
        return unreadBytes;
    }

    @Override
    public long messageBytes() {
        return plan.habit == Habit.FALLS_BEHIND ? unreadBytes : 0;
    }

    @Override
    public long stuckMs() {
        return unreadBytes > 0 || (isReading && !isHeld)
                ? node.nowMs() - Math.max(sentAtMs, tookAtMs)
                : 0;
    }

    @Override
    public boolean hasUnreadWriteReply() {
        return unreadBytes > 0
                && plan.round.stream()
                        .anyMatch(step ->
                                step.kind() != Step.Kind.GET && step.kind() != Step.Kind.SCAN);
    }

    String state() {
        Demand demand = place.demand();
        return plan.name
                + (place.hasBacklog() ? " with backlog" : "")
                + (demand == null ? "" : " waiting for " + demand.kind());
    }

    @Override
    public String toString() {
        return "one of %s in step %d, with input %d+%d, unread %d and %s, %s"
                .formatted(
                        plan.name,
                        next,
                        capacityBytes,
                        queuedBytes,
                        unreadBytes,
                        place.demand(),
                        node);
    }
}
