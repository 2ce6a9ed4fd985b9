// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.value.stream.IdleOrder;
import dev.dunlin.store.value.stream.StreamGroups;
import dev.dunlin.store.value.stream.StreamId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;

/// One consumer group of a [StreamCopy].
///
/// Thread: owned by the node's loop.
final class GroupCopy {
    private static final int IDS_AT_ONCE = 32;

    private final StreamGroups groups;
    private final int group;
    private final byte[] name;

    /// The next pending entry, during a slice.
    private long position = StreamGroups.NONE;

    /// Pending entries that differ only in their ids, and so need one command, and the delivery of one of them.
    private final List<byte[]> run = new ArrayList<>();

    private int runDelivery;
    private final StreamId lastIdAtTarget = new StreamId();
    private long entriesReadAtTarget = StreamGroups.UNKNOWN;
    private final TableScan consumers;

    /// How many of the first released entries the target has in their order.
    private int ordered;

    private boolean allOrdered;

    GroupCopy(StreamGroups groups, int group, byte[] name, TableScan consumers) {
        this.consumers = consumers;
        this.groups = groups;
        this.group = group;
        this.name = name;
    }

    byte[] name() {
        return name;
    }

    /// Goes to the first pending entry from this id on. {@return whether there is one}
    boolean seek(StreamId from) {
        position = groups.seekGroup(group, from.ms(), from.seq());
        return position != StreamGroups.NONE;
    }

    long ms() {
        return groups.ms(position);
    }

    long seq() {
        return groups.seq(position);
    }

    /// Sends the current pending entry, at the latest in [#endRun]. {@return whether another one follows}
    boolean sendPending(Slice slice, byte[] id) {
        int delivery = groups.delivery(position);
        if (!run.isEmpty() && (run.size() == IDS_AT_ONCE || !isLikeRun(delivery))) {
            endRun(slice);
        }
        runDelivery = delivery;
        run.add(id);
        position = groups.next(position);
        return position != StreamGroups.NONE;
    }

    private boolean isLikeRun(int delivery) {
        return groups.consumer(delivery) == groups.consumer(runDelivery)
                && groups.deliveredMs(delivery) == groups.deliveredMs(runDelivery)
                && groups.deliveries(delivery) == groups.deliveries(runDelivery);
    }

    void endRun(Slice slice) {
        if (!run.isEmpty()) {
            describe(runDelivery, run, slice::add);
            run.clear();
        }
    }

    /// Passes on the command that gives entries the state of a delivery.
    void describe(int delivery, List<byte[]> ids, BiConsumer<SliceOperation, Object[]> to) {
        boolean released = groups.isReleased(delivery);
        List<Object> words = new ArrayList<>();
        if (released) {
            Collections.addAll(words, name, "FAIL", "IDS", ids.size());
            words.addAll(ids);
        } else {
            Collections.addAll(words, name, nameOf(groups, groups.consumer(delivery)), 0);
            words.addAll(ids);
            Collections.addAll(words, "TIME", groups.deliveredMs(delivery), "JUSTID");
        }
        Collections.addAll(words, "RETRYCOUNT", groups.deliveries(delivery), "FORCE");
        to.accept(released ? SliceOperation.XNACK : SliceOperation.XCLAIM, words.toArray());
    }

    /// {@return the name of a group or consumer}
    static byte[] nameOf(StreamGroups groups, int ref) {
        byte[] text = new byte[groups.nameBytes(ref)];
        Memory.copyOut(groups.nameAddress(ref), text, 0, text.length);
        return text;
    }

    /// A pending entry has changed, and may have left its place among the released ones.
    ///
    /// @param releasedAhead whether it was released before the target has it
    void pendingChanged(boolean releasedAhead) {
        ordered = Math.max(0, ordered - 1);
        allOrdered &= !releasedAhead;
    }

    /// Sends the rest, once the target has all entries. {@return whether the group is complete}
    boolean finish(Slice slice) {
        StreamId lastId = groups.lastId(group, new StreamId());
        if (lastId.comparedTo(lastIdAtTarget) != 0
                || groups.entriesRead(group) != entriesReadAtTarget) {
            lastIdAtTarget.set(lastId);
            entriesReadAtTarget = groups.entriesRead(group);
            slice.add(
                    SliceOperation.XGROUP,
                    "SETID",
                    name,
                    lastId,
                    "ENTRIESREAD",
                    entriesReadAtTarget);
        }
        boolean consumersSent =
                consumers.fill(
                        slice,
                        (cursor, visitor) -> groups.scanConsumers(group, cursor, visitor),
                        consumer -> {
                            byte[] its = nameOf(groups, consumer);
                            slice.add(SliceOperation.XGROUP, "CREATECONSUMER", name, its);
                            slice.add(
                                    SliceOperation.CONSUMER_TIMES,
                                    name,
                                    its,
                                    groups.seenMs(consumer),
                                    groups.activeMs(consumer));
                        });

        allOrdered = allOrdered || orderReleased(slice);
        return consumersSent && allOrdered;
    }

    /// Released entries were sent by id. Releasing them again restores the order in which they will be claimed.
    private boolean orderReleased(Slice slice) {
        IdleOrder order = groups.idleOrder();
        int released = order.released(group);
        var id = new StreamId();
        for (; ordered < released && !slice.isFull(); ordered++) {
            long at = order.at(group, ordered);
            order.id(at, id);
            describe(order.delivery(at), List.of(StreamId.text(id.ms(), id.seq())), slice::add);
        }
        return ordered >= released;
    }
}
