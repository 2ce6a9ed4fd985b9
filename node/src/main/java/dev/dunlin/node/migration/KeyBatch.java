// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.formats.replication.RequestLimit;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.KeyName;
import dev.dunlin.node.command.services.KeyPayload;
import dev.dunlin.node.command.services.SliceStep;
import dev.dunlin.node.command.support.EntryDump;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.store.keyspace.TimedHash;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// What one turn of the loop sends to another node: commands that give keys there the values that they have here.
///
/// A batch is full when it has [#BYTES] or has taken [#BUDGET_NS] of the loop, so that others do not have to wait. A [LongKey] takes
/// many batches.
///
/// Thread: owned by the node's loop.
final class KeyBatch {
    static final int BYTES = 128 << 10;
    private static final int FIRST_BYTES = 4096;
    private static final long BUDGET_NS = 1_000_000;

    /// So many steps are taken in any case: on a slow or busy machine, tiny batches would only add round trips.
    private static final int STEPS_PER_LOOK = 32;

    private static final int STRINGS_MAX = 128;
    private static final byte[] MSET = KeyPayload.word("MSET");
    private static final byte[] SET = KeyPayload.word("SET");
    private static final byte[] PXAT = KeyPayload.word("PXAT");
    private static final byte[] RESTORE = KeyPayload.word("RESTORE");
    private static final byte[] RESTORE_ASKING = KeyPayload.word("RESTORE-ASKING");
    private static final byte[] SLICE = KeyPayload.word("SLICE");
    private static final List<byte[]> OPTIONS =
            List.of(KeyPayload.word("REPLACE"), KeyPayload.word("ABSTTL"));

    /// What RESTORE is told to do.
    enum Mode {
        /// Create the key, with its remaining TTL.
        CREATE(0),
        /// Same, but a key of that name may be there.
        REPLACE(1),
        /// Replace it, and let it expire at the same instant as here, as on a replica.
        COPY(2);

        private final int options;

        Mode(int options) {
            this.options = options;
        }
    }

    private final CommandContext context;
    private final long unixMs;
    private final long startNs = System.nanoTime();
    private final ByteBuf payload = PooledByteBufAllocator.DEFAULT.directBuffer(FIRST_BYTES);

    /// What has expired before this time is left out.
    private long seenAtMs;

    private int replies;
    private int steps;

    /// Entries of one slot that wait for their MSET.
    private final int[] strings = new int[STRINGS_MAX];

    private int stringCount;
    private int stringSlot;
    private long stringBytes;

    /// Makes this batch copy keys and fields that have expired too.
    void includeExpired() {
        seenAtMs = Long.MIN_VALUE;
    }

    private KeyBatch(CommandContext context, NodeLoop loop) {
        this.context = context;
        this.unixMs = loop.unixMs();
        this.seenAtMs = unixMs;
    }

    /// {@return a batch with what `filler` adds, which must not change the data set}
    static KeyBatch of(CommandContext context, NodeLoop loop, Consumer<KeyBatch> filler) {
        var batch = new KeyBatch(context, loop);
        try {
            filler.accept(batch);
            batch.endStrings();
            batch.payload.retain();
            return batch;
        } finally {
            batch.payload.release();
        }
    }

    /// {@return one command, which the caller must release}
    static ByteBuf request(List<String> words) {
        ByteBuf request = PooledByteBufAllocator.DEFAULT.directBuffer();
        KeyPayload.command(request, words.stream().map(KeyPayload::word).toList());
        return request;
    }

    /// {@return the first and the last slot of each range}
    static List<String> words(List<SlotRange> ranges) {
        return ranges.stream()
                .flatMap(range -> Stream.of(range.first(), range.last()))
                .map(String::valueOf)
                .toList();
    }

    /// {@return the commands, which the caller must release}
    ByteBuf payload() {
        return payload;
    }

    /// {@return how many answers will come}
    int replies() {
        return replies;
    }

    boolean isFull() {
        return payload.writerIndex() + stringBytes >= BYTES
                || (++steps % STEPS_PER_LOOK == 0 && System.nanoTime() - startNs >= BUDGET_NS);
    }

    /// {@return the entry of a key, or [CommandContext#MISSING] if there is none or it has expired}
    int find(KeyName key) {
        int ref = findStored(key);
        return ref == CommandContext.MISSING || hasExpired(ref) ? CommandContext.MISSING : ref;
    }

    /// Same, but also finds a key that has expired.
    int findStored(KeyName key) {
        return context.finder().findByName(context.keyspace().database(key.database()), key.name());
    }

    /// {@return whether the key has expired, or all fields of its hash have}
    boolean hasExpired(int ref) {
        long entry = context.entry(ref);
        return (Entry.expires(entry) && seenAtMs > Entry.expireAtMs(entry))
                || (TimedHash.is(Entry.kind(entry))
                        && !context.values()
                                .hashes()
                                .open(ref)
                                .seenAt(seenAtMs)
                                .random(context.random()));
    }

    void command(List<byte[]> words) {
        endStrings();
        KeyPayload.command(payload, words);
        replies++;
    }

    void select(long database) {
        command(List.of(KeyPayload.word("SELECT"), number(database)));
    }

    private static byte[] number(long value) {
        return KeyPayload.word(Long.toString(value));
    }

    /// Adds a short value as [Mode#COPY] says. Strings go with the commands that cost both nodes least.
    void copy(int slot, int ref, DataFormat format) {
        long entry = context.entry(ref);
        if (!ValueKind.isString(Entry.kind(entry))) {
            restore(ref, Mode.COPY, format);
        } else if (Entry.expires(entry)) {
            KeyPayload.header(payload, '*', 5);
            KeyPayload.bulk(payload, SET);
            pair(entry);
            KeyPayload.bulk(payload, PXAT);
            KeyPayload.bulk(payload, number(Entry.expireAtMs(entry)));
            replies++;
        } else {
            if (slot != stringSlot || stringCount == STRINGS_MAX) {
                endStrings();
            }
            stringSlot = slot;
            strings[stringCount++] = ref;
            stringBytes += Entry.bytes(entry);
        }
    }

    private void endStrings() {
        if (stringCount == 0) {
            return;
        }
        KeyPayload.header(payload, '*', 1 + 2 * stringCount);
        KeyPayload.bulk(payload, MSET);
        for (int i = 0; i < stringCount; i++) {
            pair(context.entry(strings[i]));
        }
        stringCount = 0;
        stringBytes = 0;
        replies++;
    }

    private void pair(long entry) {
        KeyPayload.bulk(payload, Entry.key(entry), Entry.keyBytes(entry));
        KeyPayload.bulk(payload, Entry.value(entry), Entry.valueBytes(entry));
    }

    /// Adds the RESTORE of a short value.
    void restore(int ref, Mode mode, DataFormat format) {
        ByteBuf dump = dump(ref, format);
        try {
            beginRestore(ref, mode, dump.readableBytes());
            payload.writeBytes(dump);
            endRestore(mode);
        } finally {
            dump.release();
        }
    }

    /// {@return the whole DUMP payload of an entry, which the caller must release}
    ByteBuf dump(int ref, DataFormat format) {
        return EntryDump.of(context, ref, seenAtMs, format);
    }

    /// Adds what comes before the payload in a RESTORE.
    void beginRestore(int ref, Mode mode, int dumpBytes) {
        long entry = context.entry(ref);

        endStrings();
        KeyPayload.header(payload, '*', 4 + mode.options);
        KeyPayload.bulk(payload, restoreWord());
        KeyPayload.bulk(payload, Entry.key(entry), Entry.keyBytes(entry));
        KeyPayload.bulk(payload, number(expiry(ref, mode)));
        KeyPayload.header(payload, '$', dumpBytes);
    }

    /// Adds the next piece of a long payload.
    void piece(ByteBuf dump) {
        payload.writeBytes(dump, Math.min(BYTES, dump.readableBytes()));
    }

    void endRestore(Mode mode) {
        KeyPayload.endLine(payload);
        for (int i = 0; i < mode.options; i++) {
            KeyPayload.bulk(payload, OPTIONS.get(i));
        }
        replies++;
    }

    private byte[] restoreWord() {
        return context.services().clusterEnabled() ? RESTORE_ASKING : RESTORE;
    }

    /// {@return the argument of RESTORE that says when an entry expires}
    long expiry(int ref, Mode mode) {
        long entry = context.entry(ref);
        return Entry.expires(entry)
                ? Math.max(1, Entry.expireAtMs(entry) - (mode == Mode.COPY ? 0 : unixMs))
                : 0;
    }

    /// Adds a step that has no payload.
    void sliceStep(SliceStep step, KeyName key, long expiry, Mode mode) {
        List<byte[]> words =
                new ArrayList<>(List.of(restoreWord(), key.name(), number(expiry), new byte[0]));
        words.addAll(OPTIONS.subList(0, mode.options));
        words.addAll(List.of(SLICE, KeyPayload.word(step.name())));
        command(words);
    }

    /// Asks for the target's limit of a request.
    void probe(KeyName key) {
        command(RequestLimit.probe(restoreWord(), key.name()));
    }

    /// Adds what comes before the payload of a [Slice].
    void beginSlice(KeyName key, int bytes) {
        endStrings();
        KeyPayload.header(payload, '*', 6);
        KeyPayload.bulk(payload, restoreWord());
        KeyPayload.bulk(payload, key.name());
        KeyPayload.bulk(payload, number(0));
        KeyPayload.header(payload, '$', bytes);
    }

    void endSlice(SliceStep step) {
        KeyPayload.endLine(payload);
        KeyPayload.bulk(payload, SLICE);
        KeyPayload.bulk(payload, KeyPayload.word(step.name()));
        replies++;
    }
}
