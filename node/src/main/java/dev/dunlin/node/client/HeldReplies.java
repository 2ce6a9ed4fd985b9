// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import static java.util.Objects.requireNonNull;

import dev.dunlin.base.Invariant;
import dev.dunlin.node.durability.ReplyBarrier;
import dev.dunlin.node.durability.ReplyBarrier.Decision;
import dev.dunlin.node.durability.ReplyBarrier.Obstacle;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The connections whose next reply the [ReplyBarrier] holds back.
///
/// Connections that wait for the same thing form a line, in the order of the log. If the first of a line must go on waiting, so must
/// the others. So a turn asks the barrier once for each line and for each connection that it releases, however many wait.
///
/// This class only chooses who asks the barrier again. No reply leaves because of it.
///
/// Thread: owned by the node's loop.
final class HeldReplies<T> {
    /// One connection's place. It is used again for each wait.
    static final class Entry<T> {
        private final T connection;
        private @Nullable Line<T> line;
        private long dependence;
        private long offset;
        private long messageBytes;

        Entry(T connection) {
            this.connection = connection;
        }

        /// {@return what it waits for; null if it is not held}
        @Nullable Obstacle obstacle() {
            return line == null ? null : line.obstacle;
        }

        /// {@return how many of its held bytes are messages}
        long messageBytes() {
            return messageBytes;
        }
    }

    private record Line<T>(
            Obstacle obstacle, boolean needsLease, PriorityQueue<Entry<T>> entries) {}

    private final ReplyBarrier barrier;

    // For each obstacle, the line without a need for the lease and the one with it; and all of
    // them.
    private final EnumMap<Obstacle, Line<T>> plainLines = new EnumMap<>(Obstacle.class);
    private final EnumMap<Obstacle, Line<T>> leasedLines = new EnumMap<>(Obstacle.class);
    private final ArrayList<Line<T>> lines = new ArrayList<>();

    private long revision;
    private int count;
    private long messageBytes;

    HeldReplies(ReplyBarrier barrier) {
        this.barrier = barrier;
        Comparator<Entry<T>> byOffset = (one, other) -> Long.compare(one.offset, other.offset);
        for (Obstacle obstacle : Obstacle.values()) {
            plainLines.put(obstacle, new Line<>(obstacle, false, new PriorityQueue<>(byOffset)));
            leasedLines.put(obstacle, new Line<>(obstacle, true, new PriorityQueue<>(byOffset)));
        }
        lines.addAll(plainLines.values());
        lines.addAll(leasedLines.values());
    }

    /// @param dependence that of the connection's first queued reply
    /// @param needsLease whether any of its queued replies needs the lease
    void hold(Entry<T> entry, Obstacle obstacle, long dependence, boolean needsLease) {
        Invariant.check(entry.line == null, "a connection is held once");
        Line<T> line = requireNonNull((needsLease ? leasedLines : plainLines).get(obstacle));
        entry.line = line;
        entry.dependence = dependence;
        entry.offset = ReplyBarrier.offset(dependence);
        line.entries.add(entry);
        count++;
    }

    /// Notes how many of a held connection's queued bytes are messages.
    void countMessages(Entry<T> entry, long bytes) {
        messageBytes += bytes - entry.messageBytes;
        entry.messageBytes = bytes;
    }

    /// Does nothing if the connection is not held.
    void remove(Entry<T> entry) {
        Line<T> line = entry.line;
        if (line != null) {
            line.entries.remove(entry);
            entry.line = null;
            countMessages(entry, 0);
            count--;
        }
    }

    /// Removes the connections for which the barrier's answer has changed, and passes them to `released`.
    void release(Consumer<T> released) {
        // The offsets of different periods say nothing about each other.
        boolean all = revision != barrier.revision();
        revision = barrier.revision();
        for (int i = 0; count > 0 && i < lines.size(); i++) {
            Line<T> line = lines.get(i);
            if (!line.entries.isEmpty()) {
                release(line, all, released);
            }
        }
    }

    private void release(Line<T> line, boolean all, Consumer<T> released) {
        Decision lease = barrier.checkLease(line.needsLease);
        for (Entry<T> first = line.entries.peek();
                first != null && (all || !goesOnWaiting(line.obstacle, lease, first.dependence));
                first = line.entries.peek()) {
            remove(first);
            released.accept(first.connection);
        }
    }

    private boolean goesOnWaiting(Obstacle obstacle, Decision lease, long dependence) {
        if (obstacle == Obstacle.LEASE) {
            return lease == Decision.WAIT;
        }
        return lease == Decision.SEND
                && barrier.checkWrites(dependence) == Decision.WAIT
                && barrier.obstacle(dependence) == obstacle;
    }

    int count() {
        return count;
    }

    /// {@return the bytes of all held messages} A message that subscribers share counts for each of them.
    long messageBytes() {
        return messageBytes;
    }

    /// {@return whether any held reply needs the lease}
    boolean needLease() {
        return lines.stream().anyMatch(line -> line.needsLease && !line.entries.isEmpty());
    }
}
