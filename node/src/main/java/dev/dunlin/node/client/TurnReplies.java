// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.node.command.stats.KeyspaceStats;
import dev.dunlin.node.durability.ReplyBarrier;
import dev.dunlin.node.loop.TurnLoop;
import dev.dunlin.node.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Sends the replies of one turn of the loop together, after all readable sockets have been served.
///
/// ```
/// turn:  read a, run, queue | read b, run, queue | read c, run, queue | log to its readers | send a, send b, send c
/// ```
///
/// Replies are not sent one by one: a reply wakes up its client, which costs the kernel more than
/// sending the reply. When replies are sent together, most of them find their clients awake.
/// Besides, the node can check here that replies may be sent at all: if it was frozen in the middle
/// of a turn, and replaced meanwhile, it must not confirm what it did before. Replies that may not leave yet wait in [HeldReplies].
///
/// Thread: owned by the node's loop.
public final class TurnReplies {
    /// So many bytes of long replies are sent without waiting for the end of the turn, while they are still in the CPU cache.
    private static final long EARLY_BYTES = 256 << 10;

    private static final long LONG_REPLIES_BYTES = 8 << 10;

    private final TurnLoop loop;
    private final ReplyBarrier barrier;
    private final ReadyClients ready;
    private final ClientMemory memory;
    private final HeldClients heldClients;
    private final KeyspaceStats stats;
    private final Runnable beforeSending;
    private List<ClientConnection> waiting = new ArrayList<>();
    private List<ClientConnection> sending = new ArrayList<>();
    private final HeldReplies<ClientConnection> held;
    private final Consumer<ClientConnection> onReleased = this::released;
    private long sendAttempts;
    private final Runnable endTurn;
    private boolean scheduled;
    private boolean isSending;

    /// The connections that have queued long replies since replies were last sent, and the bytes of those.
    private final List<ClientConnection> withLongReplies = new ArrayList<>();

    private long longBytes;

    /// @param beforeSending hands the log to its readers
    TurnReplies(ClientParts parts, Runnable beforeSending) {
        this.loop = parts.loop;
        this.barrier = parts.barrier;
        this.ready = parts.ready;
        this.memory = parts.memory;
        this.heldClients = parts.heldClients;
        this.stats = parts.stats;
        this.beforeSending = beforeSending;
        this.held = new HeldReplies<>(barrier);
        this.endTurn = loop.reusable(this::endTurn);
    }

    HeldReplies<ClientConnection> held() {
        return held;
    }

    /// {@return whether so many messages wait for the barrier that commands which can cause more must wait}
    public boolean holdsPublishers() {
        return held.messageBytes() > 0 && held.messageBytes() > memory.heldMessageBytesMax();
    }

    /// A reply has to wait until the node is sure that it still is the primary.
    void waitsForLease() {
        stats.leaseWaits.begin(loop.steadyMs());
    }

    /// {@return how often connections were asked to send}
    public long sendAttempts() {
        return sendAttempts;
    }

    /// Called when commands have run, whether or not they have replied.
    void commandsRan() {
        if (!scheduled) {
            scheduled = true;
            loop.submit(endTurn);
        }
    }

    /// Adds a connection that has replies to send, or is to be closed. It must not be added again before it was asked to send.
    void add(ClientConnection connection) {
        waiting.add(connection);
        commandsRan();
    }

    /// {@return whether so many clients have queued replies that the free space in their buffers matters}
    boolean hasManyClients() {
        return waiting.size() + held.count() >= ReplyWriter.REUSED_BUFFERS_MAX - 1;
    }

    /// Notes that a connection has queued so many more bytes.
    void queued(ClientConnection connection, long bytes) {
        if (bytes >= LONG_REPLIES_BYTES) {
            withLongReplies.add(connection);
            longBytes += bytes;
        }
    }

    /// {@return whether [#sendIfMuch] would send}
    boolean hasMuch() {
        return longBytes >= EARLY_BYTES && !isSending;
    }

    /// Sends the long replies if they have piled up. No batch may be running.
    void sendIfMuch() {
        if (hasMuch()) {
            isSending = true;
            try {
                prepare();
                for (int i = 0; i < withLongReplies.size(); i++) {
                    withLongReplies.get(i).sendEarly();
                }
            } finally {
                forgetLongReplies();
                isSending = false;
            }
        }
    }

    private void forgetLongReplies() {
        withLongReplies.clear();
        longBytes = 0;
    }

    private void endTurn() {
        // What follows the end of a wait is sent together with its reply.
        ready.run();
        scheduled = false;
        prepare();
        send();
        memory.enforce();
    }

    private void prepare() {
        beforeSending.run();
        if (barrier.usesLease()) {
            // The loop may have been frozen since the commands ran; this call notices it.
            loop.turn();
        }
    }

    /// {@return whether a queued reply would be lost if the node became a replica now}
    public boolean needLease() {
        return held.needLease() || waiting.stream().anyMatch(due -> due.output().needsLease());
    }

    /// Tries again to send replies that could not be sent before.
    public void retry() {
        if (held.count() > 0 && !scheduled && !isSending) {
            send();
        }
    }

    /// Sends the queued replies in the middle of a long turn.
    void sendNow() {
        if (!isSending) {
            beforeSending.run();
            send();
        }
    }

    private void released(ClientConnection connection) {
        connection.output().released();
        waiting.add(connection);
    }

    private void send() {
        forgetLongReplies();
        isSending = true;
        boolean heldPublishers = holdsPublishers();
        held.release(onReleased);
        sendAttempts += waiting.size();
        List<ClientConnection> all = waiting;
        waiting = sending;
        sending = all;
        for (int i = 0; i < all.size(); i++) {
            all.get(i).sendQueued();
        }
        all.clear();
        isSending = false;
        if (heldPublishers && !holdsPublishers()) {
            var _ = heldClients.release();
        }
    }
}
