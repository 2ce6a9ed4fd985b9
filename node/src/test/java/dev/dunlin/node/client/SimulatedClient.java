// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.fail;

import dev.dunlin.node.command.link.CloseReason;
import dev.dunlin.node.command.link.Delay;
import dev.dunlin.node.command.link.PortKind;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The client's side of a connection. It sends rounds of commands at its own pace, and checks all that the node writes to its socket.
final class SimulatedClient {
    enum Habit {
        /// Sends the next round when it has the replies of the last.
        READS_WHILE_SENDING,
        /// Reads only when it has sent a whole round.
        SENDS_ALL_FIRST,
        /// Asks for its next job, and finishes the current one before it reads.
        READS_LATE,
        /// Stays for messages, and reads them as they come.
        LISTENS,
        STOPS_READING,
        STOPS_SENDING,
        /// Gets messages faster than it reads them.
        FALLS_BEHIND,
        /// Disconnects in the middle of its work.
        LEAVES
    }

    /// @param round the commands that it sends at once
    /// @param rounds how often; [Workloads#ENDLESS] for as long as others work
    record Plan(
            String name,
            Habit habit,
            List<Step> round,
            int rounds,
            long startMs,
            long bytesPerStep) {
        boolean isHealthy() {
            return habit.compareTo(Habit.LISTENS) <= 0;
        }
    }

    /// A part of a round: text, and then bytes whose content does not matter.
    private record Piece(byte[] text, long fillerBytes) {}

    private static final long LATE_MS = 15_000;
    private static final long LEAVES_MS = 500;

    /// Longer than a client may starve, and a limit for the CPU time of a seed.
    private static final long ENDLESS_MS = 250_000;

    final Plan plan;
    final ClientConnection connection;
    private final SimulatedNode node;
    private final SimulatedSocket socket;

    private int roundsDone;
    private long roundStartMs;
    long longestRoundMs;
    long repliedAtMs;
    private boolean isGone;

    /// Whether it closes its sending side after the first round.
    boolean endsInput;

    /// The stamps of its commands that have run, until they reach the socket; see [SimulatedNode#watched].
    final Set<Stamp> unanswered = new LinkedHashSet<>();

    private final ArrayDeque<Piece> pieces = new ArrayDeque<>();
    private long pieceOffset;
    private long roundBytes;
    private long sentBytes;
    private long receivedBytes;

    private int replies;
    private boolean wasRefused;

    /// What is missing of the reply that is being written.
    private long missingElements;

    SimulatedClient(SimulatedNode node, Plan plan) {
        this.node = node;
        this.plan = plan;
        this.socket = new SimulatedSocket(this, node);
        var origin = new ClientOrigin(PortKind.ORDINARY, false, null, null, () -> null, -1);
        this.connection = node.parts.connect(socket, origin);
        node.clients.add(this);
    }

    boolean isDone() {
        return isGone
                || roundsDone == plan.rounds
                || (plan.rounds == Workloads.ENDLESS
                        && roundBytes == 0
                        && node.nowMs() > ENDLESS_MS);
    }

    boolean isGone() {
        return isGone;
    }

    void step() {
        long nowMs = node.nowMs();
        if (isDone() || nowMs < plan.startMs) {
            return;
        }
        if (plan.habit == Habit.LEAVES && nowMs > plan.startMs + LEAVES_MS) {
            disconnect();
            return;
        }
        boolean reads =
                plan.habit != Habit.STOPS_READING
                        && (plan.habit != Habit.READS_LATE || nowMs - repliedAtMs > LATE_MS)
                        && (plan.habit != Habit.SENDS_ALL_FIRST || sentBytes == roundBytes);
        socket.drain(reads ? plan.bytesPerStep : 0);
        if (replies == plan.round.size() && !socket.hasUnreadBytes() && !isSubscriber()) {
            longestRoundMs = Math.max(longestRoundMs, nowMs - roundStartMs);
            roundsDone++;
            roundBytes = 0;
        }
        if (isDone()) {
            return;
        }
        if (roundBytes == 0) {
            beginRound();
        }
        if (availableBytes() < SimulatedSocket.KERNEL_BYTES) {
            long endBytes = plan.habit == Habit.STOPS_SENDING ? roundBytes / 2 : roundBytes;
            sentBytes = Math.min(endBytes, sentBytes + plan.bytesPerStep);
        }
    }

    private boolean isSubscriber() {
        return plan.habit == Habit.LISTENS || plan.habit == Habit.FALLS_BEHIND;
    }

    private void beginRound() {
        roundStartMs = node.nowMs();
        replies = 0;
        sentBytes = 0;
        receivedBytes = 0;
        wasRefused = false;
        // The replies of queued commands come with that of EXEC.
        boolean isTransaction = plan.round.getFirst().kind() == Step.Kind.MULTI;
        int number = 0;
        for (Step step : plan.round) {
            List<String> words = step.words(isTransaction ? 0 : ++number, node.log.offset());
            var text = new StringBuilder("*" + (words.size() + step.arguments()) + "\r\n");
            words.forEach(word -> text.append("$" + word.length() + "\r\n" + word + "\r\n"));
            addPiece(text.toString(), 0);
            for (int i = 0; i < step.arguments(); i++) {
                addPiece("$" + step.argumentBytes() + "\r\n", step.argumentBytes());
                addPiece("\r\n", 0);
            }
        }
    }

    private void addPiece(String text, long fillerBytes) {
        pieces.add(new Piece(text.getBytes(ISO_8859_1), fillerBytes));
        roundBytes += text.length() + fillerBytes;
    }

    /// {@return what it has sent and the node has not read}
    long availableBytes() {
        return sentBytes - receivedBytes;
    }

    /// Gives the node the next bytes. {@return how many}
    int receive(ByteBuf buffer, int bytesMax) {
        int bytes = (int) Math.min(availableBytes(), Math.min(bytesMax, buffer.capacity()));
        for (int at = 0; at < bytes; ) {
            Piece piece = pieces.element();
            long pieceBytes = piece.text.length + piece.fillerBytes;
            int part = (int) Math.min(bytes - at, pieceBytes - pieceOffset);
            if (pieceOffset < piece.text.length) {
                int from = (int) pieceOffset;
                buffer.setBytes(at, piece.text, from, Math.min(part, piece.text.length - from));
            }
            at += part;
            pieceOffset += part;
            if (pieceOffset == pieceBytes) {
                pieces.remove();
                pieceOffset = 0;
            }
        }
        receivedBytes += bytes;
        return bytes;
    }

    void poll() {
        socket.poll(connection);
        if (endsInput && roundBytes > 0 && receivedBytes == roundBytes) {
            endsInput = false;
            connection.onInputEnded();
        }
    }

    /// Checks replies at the moment when the node lets them go. No line or value is split between two buffers.
    void onWritten(ByteBuf bytes) {
        for (int at = bytes.readerIndex(); at < bytes.writerIndex(); ) {
            byte type = bytes.getByte(at++);
            int start = at;
            long number = 0;
            for (; bytes.getByte(at) != '\r'; at++) {
                number = 10 * number + bytes.getByte(at) - '0';
            }
            number = bytes.getByte(start) == '-' ? -1 : number;
            if (type == '-') {
                check(bytes.toString(start, at - start, ISO_8859_1));
            }
            at += 2;
            if (type == '$' && number >= 0) {
                check(Stamp.read(bytes, at));
                at += (int) number + 2;
            }
            missingElements =
                    Math.max(0, missingElements - 1) + (type == '*' ? Math.max(0, number) : 0);
            if (missingElements == 0) {
                replies++;
                repliedAtMs = node.nowMs();
            }
        }
    }

    private void check(@Nullable Stamp stamp) {
        if (stamp == null) {
            return;
        }
        if (!node.log.isSafe(stamp.offset())) {
            fail("a reply leaves before its commit: " + this);
        }
        unanswered.remove(stamp);
        // In lossless mode, the commit is proof enough.
        if (stamp.needsLease() && !node.log.hasLease && !node.log.isLossless()) {
            fail("a reply leaves without the lease: " + this);
        }
        if (stamp.number() != 0 && stamp.number() != replies + 1) {
            fail("replies are out of order: " + this);
        }
    }

    private void check(String error) {
        // As in Redis, a slow script makes other commands fail, and with them their transaction.
        boolean isBusy = error.contains("BUSY ");
        wasRefused |= isBusy;
        Step step = plan.round.get(Math.min(replies, plan.round.size() - 1));
        boolean isExcused =
                isBusy
                        || (wasRefused && error.startsWith("EXECABORT"))
                        // The node has judged that already.
                        || (step.kind() == Step.Kind.SCRIPT
                                && error.endsWith("no memory for its reply"))
                        || step.replyBytes() > node.replyBytesMax();
        if (!isExcused && plan.isHealthy()) {
            fail("a command within the limits is refused (" + error + "): " + this);
        }
    }

    void disconnect() {
        isGone = true;
        connection.onClosed();
    }

    void onClosed() {
        // The loop reports the cause of an internal error.
        boolean isAnswered = plan.rounds == 1 && replies == plan.round.size();
        boolean isAborted =
                node.log.isReplaced && connection.closeReason() == CloseReason.UNCONFIRMED_WRITES;
        if (isAborted && socket.hasDroppedBytes) {
            fail("replies that were let go are dropped: " + this);
        }
        if (!isGone
                && !isAnswered
                && !isAborted
                && plan.isHealthy()
                && connection.closeReason() != CloseReason.INTERNAL_ERROR) {
            fail(
                    "a client that makes progress is disconnected (%s): %s"
                            .formatted(connection.closeReason(), this));
        }
        isGone = true;
    }

    String state() {
        Delay delay = connection.delay();
        return plan.name + (delay == null ? "" : " waiting for " + delay.cause());
    }

    @Override
    public String toString() {
        return "one of %s with %d replies, %d of %d bytes read by the node, reading=%s, %s"
                .formatted(state(), replies, receivedBytes, roundBytes, socket.isReading(), node);
    }
}
