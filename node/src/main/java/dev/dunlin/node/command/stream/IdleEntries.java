// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.stream;

import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.store.value.stream.IdleOrder;
import dev.dunlin.store.value.stream.StreamCursor;
import dev.dunlin.store.value.stream.StreamGroups;
import dev.dunlin.store.value.stream.StreamId;
import dev.dunlin.store.value.stream.StreamValue;
import java.util.function.Predicate;

/// The pending entries of a group that XREADGROUP CLAIM may take: those that are released, or idle for long enough. Entries that were deleted from
/// the stream are passed over, and stay pending.
///
/// Thread: the node's loop; one object for each stream of a command.
final class IdleEntries {
    /// A client that waits looks again after this time at the latest, because other commands can make an entry idle.
    static final long WAIT_MS_MAX = 1000;

    private final StreamValue stream;
    private final StreamGroups groups;
    private final IdleOrder order;
    private final int group;
    private final long unixMs;
    private final long deliveredUpToMs;
    private final StreamId id = new StreamId();

    /// How many deleted entries [#takeNext] has passed over.
    private long passed;

    IdleEntries(StreamValue stream, int group, long minIdleMs, long unixMs) {
        this.stream = stream;
        this.groups = stream.groups();
        this.order = groups.idleOrder();
        order.require(group);
        this.group = group;
        this.unixMs = unixMs;
        this.deliveredUpToMs = unixMs - minIdleMs;
    }

    private boolean isIdle(long position) {
        return position != StreamGroups.NONE
                && (groups.isReleased(order.delivery(position))
                        || groups.deliveredMs(order.delivery(position)) <= deliveredUpToMs);
    }

    /// {@return how many there are, up to `max`}
    long count(long max) {
        long found = 0;
        for (long at = order.at(group, 0); found < max && isIdle(at); at = order.next(at)) {
            order.id(at, id);
            found += stream.contains(id.ms(), id.seq()) ? 1 : 0;
        }
        return found;
    }

    /// Shows them in the order of [#takeNext], while the visitor returns true.
    void visit(Predicate<StreamCursor> visitor) {
        StreamCursor cursor = stream.cursor();
        for (long at = order.at(group, 0); isIdle(at); at = order.next(at)) {
            order.id(at, id);
            if (stream.find(cursor, id.ms(), id.seq()) && !visitor.test(cursor)) {
                return;
            }
        }
    }

    /// {@return how long it is until another pending entry is idle, from 1 to [#WAIT_MS_MAX]}
    long waitMs() {
        long at = order.at(group, 0);
        while (isIdle(at)) {
            at = order.next(at);
        }
        long waitMs =
                at == StreamGroups.NONE
                        ? WAIT_MS_MAX
                        : groups.deliveredMs(order.delivery(at)) - deliveredUpToMs;
        return waitMs < 1 ? WAIT_MS_MAX : Math.min(waitMs, WAIT_MS_MAX);
    }

    /// Gives the next of the entries that [#count] has found to a consumer. Replies with it, its idle time and its earlier deliveries.
    ///
    /// @return its id
    StreamId takeNext(int consumer, ReplyWriter reply) {
        long at = order.at(group, passed);
        while (!stream.find(stream.cursor(), order.id(at, id).ms(), id.seq())) {
            at = order.next(at);
            passed++;
        }
        int delivery = order.delivery(at);
        reply.array(4);
        Streams.replyIdAndFields(stream, stream.cursor(), reply);
        reply.integer(unixMs - groups.deliveredMs(delivery));
        reply.integer(groups.deliveries(delivery));
        groups.deliverAgain(
                group, delivery, consumer, id, unixMs, groups.oneMoreDelivery(delivery));
        groups.activeMs(consumer, unixMs);
        return id;
    }
}
