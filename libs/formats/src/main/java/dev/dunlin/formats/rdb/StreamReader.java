// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.rdb.StreamPart.IdempotencyLimits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Reads a stream part by part, with the same checks as Redis's own loader. Each entry of a node is checked as well.
///
/// Thread: one reader.
final class StreamReader {
    static final String OVERFLOW = "a stream with a counter that has overflowed";

    private static final int ID_BYTES = 16;

    /// Value of a counter that is not known.
    private static final long UNKNOWN = -1;

    private enum Phase {
        BEGIN,
        NODES,
        FACTS,
        GROUPS,
        PENDING,
        CONSUMERS,
        OWNED,
        RELEASED,
        PRODUCERS,
        IDEMPOTENT_IDS,
        END
    }

    private final RdbDecoder decoder;
    private final RdbType type;
    private Phase phase = Phase.BEGIN;
    private long nodesLeft;
    private long groupsLeft;
    private long pendingLeft;
    private long consumersLeft;
    private long ownedLeft;
    private long releasedLeft;
    private long producersLeft;
    private long idempotentIdsLeft;

    private boolean hasNode;

    private long entries;
    private long entriesAdded;
    private boolean refusedByRedis;

    private byte[] group = {};
    private byte[] consumer = {};
    private byte[] producer = {};
    private boolean hasGroup;
    private boolean hasConsumer;
    private final PendingIds pendingIds;
    private final StreamOrderCheck order;

    StreamReader(RdbDecoder decoder, RdbType type) {
        this.decoder = decoder;
        this.type = type;
        this.pendingIds = new PendingIds(decoder);
        this.order = new StreamOrderCheck(decoder);
    }

    RdbType type() {
        return type;
    }

    boolean isRefusedByRedis() {
        return refusedByRedis;
    }

    /// {@return the next part, or null after the last}
    @Nullable StreamPart next() throws IOException {
        StreamPart part = null;
        while (part == null && phase != Phase.END) {
            part = step();
        }
        return part;
    }

    /// {@return a part, or null when this step only led to another phase}
    private @Nullable StreamPart step() throws IOException {
        switch (phase) {
            case BEGIN -> {
                nodesLeft = decoder.readCount("stream nodes", 2);
                phase = Phase.NODES;
            }
            case NODES -> {
                if (nodesLeft > 0) {
                    nodesLeft--;
                    return node();
                }
                phase = Phase.FACTS;
            }
            case FACTS -> {
                StreamPart.Facts facts = order.checked(facts());
                entriesAdded = facts.entriesAdded();
                groupsLeft = decoder.readCount("consumer groups", 1);
                phase = Phase.GROUPS;
                return facts;
            }
            case GROUPS -> {
                if (groupsLeft > 0) {
                    groupsLeft--;
                    phase = Phase.PENDING;
                    return group();
                }
                if (type.code() >= RdbType.STREAM_4.code()) {
                    phase = Phase.PRODUCERS;
                    return idempotencyLimits();
                }
                phase = Phase.END;
            }
            case PENDING -> {
                if (pendingLeft > 0) {
                    return pending();
                }
                consumersLeft = decoder.readCount("consumers", 1);
                hasConsumer = false;
                phase = Phase.CONSUMERS;
            }
            case CONSUMERS -> {
                if (consumersLeft > 0) {
                    consumersLeft--;
                    phase = Phase.OWNED;
                    return consumer();
                }
                releasedLeft =
                        type == RdbType.STREAM_5
                                ? decoder.readCount("released entries", ID_BYTES)
                                : 0;
                phase = Phase.RELEASED;
            }
            case RELEASED -> {
                if (releasedLeft > 0) {
                    long[] ids = takePending(releasedLeft);
                    releasedLeft -= ids.length / 2;
                    return new StreamPart.Released(group, ids);
                }
                if (!pendingIds.allHaveOwners()) {
                    throw decoder.corrupt("stream: a pending entry without a consumer");
                }
                phase = Phase.GROUPS;
            }
            case OWNED -> {
                if (ownedLeft > 0) {
                    long[] ids = takePending(ownedLeft);
                    ownedLeft -= ids.length / 2;
                    return new StreamPart.Owned(group, consumer, ids);
                }
                phase = Phase.CONSUMERS;
            }
            case PRODUCERS -> {
                if (producersLeft == 0) {
                    phase = Phase.END;
                    return new StreamPart.IdempotencyCounts(counter(0), counter(0));
                }
                producersLeft--;
                producer = decoder.readString();
                idempotentIdsLeft = decoder.readCount("idempotent ids", 3);
                phase = Phase.IDEMPOTENT_IDS;
            }
            case IDEMPOTENT_IDS -> {
                if (idempotentIdsLeft > 0) {
                    idempotentIdsLeft--;
                    return idempotentId();
                }
                phase = Phase.PRODUCERS;
            }
            case END -> {}
        }
        return null;
    }

    private StreamPart node() throws IOException {
        byte[] id = decoder.readString();
        if (id.length != ID_BYTES) {
            throw decoder.corrupt("stream: a node id of " + id.length + " bytes");
        }
        long ms = ms(id);
        long seq = seq(id);
        hasNode = true;
        order.node(ms, seq);
        Blob listpack = decoder.readBlob();
        long live = new StreamNodeCheck(decoder).liveEntries(listpack, order);
        entries += live;
        refusedByRedis |= live == 0;
        return new StreamPart.Node(ms, seq, listpack);
    }

    /// {@return the next number, or the highest long if it is below `min` because it has overflowed}
    private long counter(long min) throws IOException {
        long number = decoder.readNumber();
        if (number >= min) {
            return number;
        }
        decoder.repaired(OVERFLOW);
        return Long.MAX_VALUE;
    }

    private @Nullable StreamPart idempotentId() throws IOException {
        var part =
                new StreamPart.IdempotentId(
                        producer, decoder.readString(), decoder.readNumber(), decoder.readNumber());
        if (producer.length > 0 && part.id().length > 0) {
            return part;
        }
        decoder.inconsistent("an empty producer or idempotent id, which is left out");
        return null;
    }

    private StreamPart.Facts facts() throws IOException {
        long length = decoder.readNumber();
        if (length != 0 && !hasNode) {
            throw decoder.corrupt("stream: entries without nodes");
        }
        if (length != entries) {
            throw decoder.corrupt(
                    "stream: " + length + " entries stated, " + entries + " in its nodes");
        }
        long lastMs = decoder.readNumber();
        long lastSeq = decoder.readNumber();
        if (type == RdbType.STREAM) {
            return new StreamPart.Facts(length, lastMs, lastSeq, false, 0, 0, 0, 0, length);
        }
        return new StreamPart.Facts(
                length,
                lastMs,
                lastSeq,
                true,
                decoder.readNumber(),
                decoder.readNumber(),
                decoder.readNumber(),
                decoder.readNumber(),
                decoder.readNumber());
    }

    private StreamPart group() throws IOException {
        group = nameAfter(hasGroup ? group : null, "stream: a consumer group twice");
        hasGroup = true;
        long lastMs = decoder.readNumber();
        long lastSeq = decoder.readNumber();
        boolean complete = type != RdbType.STREAM;
        // Redis 8.8 and releases up to 1.3.0 can store a higher count, which is a negative lag.
        long stated = complete ? counter(UNKNOWN) : UNKNOWN;
        long entriesRead = Math.min(stated, entriesAdded);
        refusedByRedis |= stated > entriesAdded;
        pendingLeft = decoder.readCount("pending entries", ID_BYTES);
        pendingIds.clear();
        return new StreamPart.Group(group, lastMs, lastSeq, complete, entriesRead);
    }

    private StreamPart pending() throws IOException {
        int count = (int) Math.min(StreamPart.IDS_MAX, pendingLeft);
        pendingLeft -= count;
        long[] ids = new long[2 * count];
        long[] deliveredMs = new long[count];
        long[] deliveries = new long[count];
        for (int i = 0; i < count; i++) {
            byte[] id = decoder.input().readBytes(ID_BYTES);
            pendingIds.add(ms(id), seq(id));
            ids[2 * i] = ms(id);
            ids[2 * i + 1] = seq(id);
            deliveredMs[i] = decoder.input().readLong();
            deliveries[i] = counter(0);
        }
        return new StreamPart.Pending(group, ids, deliveredMs, deliveries);
    }

    private StreamPart consumer() throws IOException {
        consumer = nameAfter(hasConsumer ? consumer : null, "stream: a consumer twice");
        hasConsumer = true;
        long seenMs = decoder.input().readLong();
        long activeMs =
                type.code() >= RdbType.STREAM_3.code() ? decoder.input().readLong() : seenMs;
        ownedLeft = decoder.readCount("pending entries", ID_BYTES);
        return new StreamPart.Consumer(group, consumer, seenMs, activeMs);
    }

    /// Reads the ids of pending entries that belong to one consumer, or to none.
    private long[] takePending(long left) throws IOException {
        int count = (int) Math.min(StreamPart.IDS_MAX, left);
        long[] ids = new long[2 * count];
        for (int i = 0; i < count; i++) {
            byte[] id = decoder.input().readBytes(ID_BYTES);
            // Each entry belongs to one consumer. This finds both an entry that is
            // claimed twice and one that the group does not have.
            if (!pendingIds.own(ms(id), seq(id))) {
                throw decoder.corrupt(
                        "stream: a consumer's pending entry that its group does not have");
            }
            ids[2 * i] = ms(id);
            ids[2 * i + 1] = seq(id);
        }
        return ids;
    }

    private static long ms(byte[] id) {
        return ByteBuffer.wrap(id).getLong();
    }

    private static long seq(byte[] id) {
        return ByteBuffer.wrap(id).getLong(Long.BYTES);
    }

    /// Servers write names in order, so a duplicate follows its twin. Others are found when they are stored.
    private byte[] nameAfter(byte @Nullable [] previous, String ifEqual) throws IOException {
        byte[] name = decoder.readString();
        if (Arrays.equals(name, previous)) {
            throw decoder.corrupt(ifEqual);
        }
        return name;
    }

    /// Begins the section of XADD IDMP.
    ///
    /// ```
    /// duration | ids kept at most | producers | for each: name, ids, for each: id, ms, seq | ids ever added | duplicates ever seen
    /// ```
    private StreamPart idempotencyLimits() throws IOException {
        long seconds = decoder.readNumber();
        long ids = decoder.readNumber();
        if (seconds < 1
                || seconds > IdempotencyLimits.DURATION_SECONDS_MAX
                || ids < 1
                || ids > IdempotencyLimits.IDS_PER_PRODUCER_MAX) {
            throw decoder.corrupt(
                    "stream: an IDMP duration of " + seconds + " with a size of " + ids);
        }
        producersLeft = decoder.readCount("producers", 2);
        return new IdempotencyLimits((int) seconds, (int) ids);
    }
}
