// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.snapshot;

import dev.dunlin.formats.codec.Crc64;
import dev.dunlin.formats.memory.MappedBuffer;
import dev.dunlin.formats.rdb.DumpPayload;
import dev.dunlin.formats.rdb.FieldTtlTrailer;
import dev.dunlin.formats.rdb.RdbEncoder;
import dev.dunlin.formats.rdb.RdbType;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.StreamLayout;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.keyspace.ValueParts;
import dev.dunlin.store.keyspace.ValueType;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.NodeChain;
import dev.dunlin.store.value.stream.StreamGroups;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Writes the DUMP payload of a value a slice at a time, so that a long one does not hold up the loop.
///
/// The value may move in memory between two slices, so each of them is given its entry again. It
/// must not change; [#fits] notices fields that have expired.
///
/// Thread: owned by the node's loop.
public final class SlicedDump {
    /// The work of one slice, counted in bytes.
    private static final int SLICE_BYTES = 128 << 10;

    /// A value that is more work than this is long.
    private static final int SHORT_BYTES_MAX = 512 << 10;

    private static final int VERY_LONG_BYTES = 4 << 20;

    /// Finding an element is as much work as writing so many bytes.
    private static final int ELEMENT_BYTES = 64;

    private enum Phase {
        HEAD,
        STRING,
        ELEMENTS,
        TIMES,
        NODES,
        TAIL,
        CHECKSUM,
        DONE
    }

    private final Keyspace keyspace;
    private final RdbEncoder encoder;
    private final EntryWriter writer;
    private final ByteBuf out;
    private final int kind;
    private final RdbType type;
    private final int size;
    private final long form;
    private final boolean hasTrailer;
    private Phase phase = Phase.HEAD;

    /// The progress of the phase: bytes, nodes, or the cursor of a scan.
    private long position;

    private long work;
    private int trailerStart;
    private @Nullable StreamTail tail;
    private int summed;
    private long crc = Crc64.START;

    public SlicedDump(Keyspace keyspace, RdbEncoder encoder, DataFormat format, int ref) {
        long entry = keyspace.allocator().address(ref);
        this.keyspace = keyspace;
        this.encoder = encoder;
        this.writer = new EntryWriter(keyspace, format);
        this.kind = Entry.kind(entry);
        this.type = writer.typeOf(entry);
        this.size = size(entry);
        this.form = writer.elementForm(entry);
        this.hasTrailer = format == DataFormat.COMMON && kind == ValueKind.HASH_TABLE_TIMED;
        this.out = bufferFor(keyspace, ref);
    }

    /// {@return an empty buffer in which the payload of an entry can grow without much copying}
    public static ByteBuf bufferFor(Keyspace keyspace, int ref) {
        return isLong(keyspace, ref)
                ? MappedBuffer.longest()
                : PooledByteBufAllocator.DEFAULT.directBuffer(
                        Entry.valueBytes(keyspace.allocator().address(ref)) + 64);
    }

    /// {@return whether the value of an entry should be written in slices}
    public static boolean isLong(Keyspace keyspace, int ref) {
        return exceeds(keyspace, ref, SHORT_BYTES_MAX);
    }

    /// {@return whether the value of an entry should not even be one command}
    public static boolean isVeryLong(Keyspace keyspace, int ref) {
        return exceeds(keyspace, ref, VERY_LONG_BYTES);
    }

    /// {@return whether the value of an entry takes more than about so many bytes}
    public static boolean exceeds(Keyspace keyspace, int ref, long bytesMax) {
        long entry = keyspace.allocator().address(ref);
        int table = EntryWriter.table(entry);
        if (table != Allocator.NULL) {
            return isLongTable(keyspace, table, bytesMax - EntryWriter.computedBytes(entry));
        }
        long bytes =
                Entry.kind(entry) == ValueKind.HASH_LISTPACK_TIMED ? 0 : Entry.valueBytes(entry);
        int node =
                EntryWriter.isChain(entry) ? NodeChain.first(Entry.value(entry)) : Allocator.NULL;
        for (; node != Allocator.NULL && bytes <= bytesMax; node = keyspace.chains().next(node)) {
            bytes += keyspace.chains().bytes(node);
        }
        return bytes > bytesMax
                || (EntryWriter.hasTail(entry)
                        && hasMoreItems(
                                keyspace, Entry.value(entry), (bytesMax - bytes) / ELEMENT_BYTES));
    }

    /// {@return whether a stream has more groups, consumers, pending entries and idempotent ids than this}
    private static boolean hasMoreItems(Keyspace keyspace, long stream, long itemsMax) {
        StreamGroups groups = new StreamGroups(keyspace).of(stream);
        int state = StreamLayout.idempotency(stream);
        long[] items = {
            groups.count() + (state == Allocator.NULL ? 0 : keyspace.idempotentIds().ids(state))
        };
        if (groups.count() > 0 && items[0] <= itemsMax) {
            keyspace.index()
                    .forEach(
                            StreamLayout.groups(stream),
                            group ->
                                    items[0] +=
                                            (long) groups.consumerCount(group)
                                                    + groups.groupPending(group));
        }
        return items[0] > itemsMax;
    }

    private static boolean isLongTable(Keyspace keyspace, int table, long bytesMax) {
        long[] bytes = {(long) keyspace.index().size(table) * ELEMENT_BYTES};
        if (bytes[0] <= bytesMax) {
            keyspace.index()
                    .forEach(
                            table,
                            ref -> bytes[0] += Entry.bytes(keyspace.allocator().address(ref)));
        }
        return bytes[0] > bytesMax;
    }

    private int size(long entry) {
        ValueParts parts = ValueType.parts(Entry.kind(entry));
        return parts == ValueParts.NONE ? Entry.valueBytes(entry) : parts.count(keyspace, entry);
    }

    /// {@return whether the value still has the kind and size that it had at first}
    public boolean fits(int ref) {
        long entry = keyspace.allocator().address(ref);
        return Entry.kind(entry) == kind && size(entry) == size;
    }

    /// {@return the payload, as far as it is written; it is valid until [#close]}
    public ByteBuf payload() {
        return out;
    }

    /// Writes the next slice.
    ///
    /// @return whether the payload is complete
    /// @throws IndexOutOfBoundsException when it is longer than a buffer can be
    public boolean advance(int ref) {
        long entry = keyspace.allocator().address(ref);
        work = 0;
        while (work < SLICE_BYTES && phase != Phase.DONE) {
            phase =
                    switch (phase) {
                        case HEAD -> head(ref, entry);
                        case STRING -> string(entry);
                        case ELEMENTS -> elements(entry);
                        case TIMES -> times(entry);
                        case NODES -> nodes(entry);
                        case TAIL -> tail(Objects.requireNonNull(tail));
                        case CHECKSUM, DONE -> checksum();
                    };
        }
        return phase == Phase.DONE;
    }

    private Phase head(int ref, long entry) {
        if (ValueKind.isString(kind)) {
            out.writeByte(RdbType.STRING.code());
            encoder.length(out, size);
            return Phase.STRING;
        }
        if (EntryWriter.table(entry) == Allocator.NULL && !EntryWriter.isChain(entry)) {
            writer.writeValue(encoder, out, ref);
            return Phase.CHECKSUM;
        }
        writer.valueHead(encoder, out, entry, type);
        return EntryWriter.isChain(entry) ? Phase.NODES : Phase.ELEMENTS;
    }

    private Phase string(long entry) {
        int bytes = (int) Math.min(SLICE_BYTES, size - position);
        encoder.raw(out, Entry.value(entry) + position, bytes);
        position += bytes;
        work += bytes;
        return position < size ? Phase.STRING : Phase.CHECKSUM;
    }

    private Phase elements(long entry) {
        position = writer.scan(entry, position, this::element);
        if (position != 0) {
            return Phase.ELEMENTS;
        }
        writer.end(encoder, out, kind);
        trailerStart = out.writerIndex();
        return hasTrailer ? Phase.TIMES : Phase.CHECKSUM;
    }

    private void element(int ref) {
        writer.part(encoder, out, kind, form, ref);
        work += ELEMENT_BYTES + Entry.bytes(keyspace.allocator().address(ref));
    }

    private Phase times(long entry) {
        position = keyspace.index().scan(EntryWriter.table(entry), position, this::time);
        if (position != 0) {
            return Phase.TIMES;
        }
        FieldTtlTrailer.end(out, trailerStart);
        return Phase.CHECKSUM;
    }

    private void time(int ref) {
        long field = keyspace.allocator().address(ref);
        if (Entry.expires(field)) {
            FieldTtlTrailer.add(
                    out, Entry.key(field), Entry.keyBytes(field), Entry.expireAtMs(field));
        }
        work += ELEMENT_BYTES;
    }

    private Phase nodes(long entry) {
        NodeChain chains = keyspace.chains();
        int node = NodeChain.first(Entry.value(entry));
        for (long passed = 0; passed < position; passed++) {
            node = chains.next(node);
        }
        // Nodes may move, so the position is searched for again. Slices grow with the length of
        // that search.
        long workMax = SLICE_BYTES + position * ELEMENT_BYTES;
        for (; node != Allocator.NULL && work < workMax; node = chains.next(node)) {
            writer.part(encoder, out, kind, form, node);
            work += chains.bytes(node);
            position++;
        }
        if (node != Allocator.NULL) {
            return Phase.NODES;
        }
        if (EntryWriter.hasTail(entry)) {
            tail = writer.openTail(entry, type);
            return Phase.TAIL;
        }
        return Phase.CHECKSUM;
    }

    private Phase tail(StreamTail open) {
        if (open.isDone()) {
            open.close();
            return Phase.CHECKSUM;
        }
        int start = out.writerIndex();
        long items = open.step(encoder, out);
        work += (1 + items) * ELEMENT_BYTES + out.writerIndex() - start;
        return Phase.TAIL;
    }

    private Phase checksum() {
        int bytes = Math.min(SLICE_BYTES, out.writerIndex() - summed);
        crc = Crc64.update(crc, out, summed, bytes);
        summed += bytes;
        work += bytes;
        if (summed < out.writerIndex()) {
            return Phase.CHECKSUM;
        }
        DumpPayload.sealSummed(out, out.getByte(0), crc);
        return Phase.DONE;
    }

    /// Releases the payload. The owner must call this in any case.
    public void close() {
        if (tail != null) {
            tail.close();
        }
        out.release();
    }
}
