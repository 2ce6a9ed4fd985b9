// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.stream;

import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.rdb.StreamPart;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.NativeCopy;

/// Puts streams together from their parts, which the caller has checked.
///
/// Thread: owned by the node's loop.
public final class StreamBuilder {
    private final Allocator allocator;
    private final StreamId id = new StreamId();

    public StreamBuilder(Keyspace keyspace) {
        this.allocator = keyspace.allocator();
    }

    /// Adds the next part to a stream that is open for changes.
    ///
    /// @return false when it is a group or consumer that the stream already has; nothing was added then
    public boolean add(StreamValue stream, StreamPart part) {
        boolean fresh = !isDuplicate(stream.groups(), part);
        if (fresh) {
            addNew(stream, part);
        }
        return fresh;
    }

    /// {@return the consumer that a part names, or [StreamGroups#MISSING]}
    public int consumer(StreamGroups groups, StreamPart.Consumer consumer) {
        int group = find(groups, consumer.group());
        return withName(
                consumer.name(), (address, bytes) -> groups.findConsumer(group, address, bytes));
    }

    private boolean isDuplicate(StreamGroups groups, StreamPart part) {
        if (part instanceof StreamPart.Consumer consumer) {
            return consumer(groups, consumer) != StreamGroups.MISSING;
        }
        return part instanceof StreamPart.Group group
                && find(groups, group.name()) != StreamGroups.MISSING;
    }

    private void addNew(StreamValue stream, StreamPart part) {
        StreamGroups groups = stream.groups();
        switch (part) {
            case StreamPart.Node(long ms, long seq, Blob listpack) ->
                    stream.appendNode(ms, seq, listpack);
            case StreamPart.Facts facts -> setFacts(stream, facts);
            case StreamPart.Group(
                            byte[] name,
                            long lastMs,
                            long lastSeq,
                            boolean complete,
                            long entriesRead) ->
                    withName(
                            name,
                            (address, bytes) ->
                                    groups.create(
                                            address,
                                            bytes,
                                            id.set(lastMs, lastSeq),
                                            complete
                                                    ? entriesRead
                                                    : stream.entriesUpTo(lastMs, lastSeq)));
            case StreamPart.Pending pending -> {
                int group = find(groups, pending.group());
                for (int i = 0; i < pending.deliveredMs().length; i++) {
                    groups.deliver(
                            group,
                            StreamGroups.MISSING,
                            pending.ids()[2 * i],
                            pending.ids()[2 * i + 1],
                            pending.deliveredMs()[i],
                            pending.deliveries()[i]);
                }
            }
            case StreamPart.Consumer(byte[] ofGroup, byte[] name, long seenMs, long activeMs) -> {
                int group = find(groups, ofGroup);
                withName(
                        name,
                        (address, bytes) ->
                                groups.createConsumer(group, address, bytes, seenMs, activeMs));
            }
            case StreamPart.Owned(byte[] ofGroup, byte[] name, long[] ids) -> {
                int group = find(groups, ofGroup);
                int consumer =
                        withName(
                                name,
                                (address, bytes) -> groups.findConsumer(group, address, bytes));
                for (int i = 0; i < ids.length; i += 2) {
                    int delivery = groups.findDelivery(group, ids[i], ids[i + 1]);
                    groups.assign(delivery, ids[i], ids[i + 1], consumer);
                }
            }
            case StreamPart.Released(byte[] ofGroup, long[] ids) -> {
                int group = find(groups, ofGroup);
                for (int i = 0; i < ids.length; i += 2) {
                    int delivery = groups.findDelivery(group, ids[i], ids[i + 1]);
                    groups.release(
                            group,
                            delivery,
                            id.set(ids[i], ids[i + 1]),
                            groups.deliveries(delivery));
                }
            }
            // Every stream of Redis 8.8 has limits and counts. Those that say nothing need no
            // state.
            case StreamPart.IdempotencyLimits limits -> {
                if (!limits.equals(stream.idempotency().limits())) {
                    stream.idempotency().limits(limits);
                }
            }
            case StreamPart.IdempotencyCounts counts -> {
                if (!counts.equals(stream.idempotency().counts())) {
                    stream.idempotency().counts(counts);
                }
            }
            case StreamPart.IdempotentId(byte[] producer, byte[] used, long ms, long seq) -> {
                try (var name = new NativeCopy(allocator, producer);
                        var copy = new NativeCopy(allocator, used)) {
                    stream.idempotency()
                            .add(
                                    name.address(),
                                    producer.length,
                                    copy.address(),
                                    used.length,
                                    id.set(ms, seq));
                }
            }
        }
    }

    private void setFacts(StreamValue stream, StreamPart.Facts facts) {

        stream.setLastId(id.set(facts.lastMs(), facts.lastSeq()));
        if (facts.complete()) {
            stream.setFirstId(id.set(facts.firstMs(), facts.firstSeq()));
            stream.setMaxDeletedId(id.set(facts.maxDeletedMs(), facts.maxDeletedSeq()));
            stream.entriesAdded(facts.entriesAdded());
        } else {
            stream.findFirstId();
            stream.entriesAdded(facts.length());
        }
    }

    private int find(StreamGroups groups, byte[] group) {
        return withName(group, groups::find);
    }

    private interface NameUse {
        int use(long address, int bytes);
    }

    private int withName(byte[] name, NameUse use) {
        try (var copy = new NativeCopy(allocator, name)) {
            return use.use(copy.address(), name.length);
        }
    }
}
