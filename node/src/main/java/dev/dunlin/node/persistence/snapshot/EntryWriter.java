// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.snapshot;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.RdbEncoder;
import dev.dunlin.formats.rdb.RdbRecord;
import dev.dunlin.formats.rdb.RdbType;
import dev.dunlin.formats.rdb.RdbWriter;
import dev.dunlin.formats.rdb.SketchRecord;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.node.type.RdbOutput;
import dev.dunlin.node.type.TypeMethods;
import dev.dunlin.store.keyspace.AccessStamp;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.keyspace.VectorLayout;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.NodeChain;
import dev.dunlin.store.offheap.ScoreTree;
import io.netty.buffer.ByteBuf;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// Writes entries of the keyspace as RDB records and DUMP values, directly from native memory.
///
/// A value that is a table or a chain can be written in pieces: [#head], then [#part] as often as the head says,
/// then a [StreamTail] if there is one.
///
/// Thread: owned by the node's loop.
public final class EntryWriter {

    /// Longer values do not go into the buffers that clients need too.
    private static final int SHORT_BYTES_MAX = 256 << 10;

    private static final int SCORED_ELEMENTS_PER_SCAN = 32;

    private final Keyspace keyspace;
    private final StreamWriter streams;
    private final DataFormat format;

    /// Kept so that a save does not allocate for each key.
    private @Nullable RdbOutput output;

    /// Creates a writer for values that every Redis since 7.0 can read.
    public EntryWriter(Keyspace keyspace) {
        this(keyspace, DataFormat.COMMON);
    }

    /// @param format for which servers it writes
    EntryWriter(Keyspace keyspace, DataFormat format) {
        this.keyspace = keyspace;
        this.format = format;
        this.streams = new StreamWriter(keyspace);
    }

    /// {@return the table that is the entry's value, or [Allocator#NULL] when its value is something else}
    static int table(long entry) {
        return ValueKind.hasTable(Entry.kind(entry))
                ? Memory.getInt(Entry.value(entry))
                : Allocator.NULL;
    }

    /// {@return whether the entry's value is a chain; the value is then the chain's header}
    static boolean isChain(long entry) {
        return ValueKind.hasChain(Entry.kind(entry));
    }

    /// {@return the entry's expiry time as a file has it}
    static long expireAtMs(long entry) {
        // A key that is kept although it has expired can have the time 0, which would mean no TTL.
        return Entry.expires(entry) ? Math.max(1, Entry.expireAtMs(entry)) : RdbRecord.Entry.NEVER;
    }

    /// {@return whether there is more to write after the nodes of an entry whose value is a chain}
    static boolean hasTail(long entry) {
        return Entry.kind(entry) == ValueKind.STREAM;
    }

    /// {@return whether an entry that is written in one go is long} Of the chains, only one with a single node can be.
    boolean isLongEntry(int ref) {
        long entry = keyspace.allocator().address(ref);
        int node = isChain(entry) ? NodeChain.first(Entry.value(entry)) : Allocator.NULL;
        return isLongElement(ref)
                || hasLongHead(entry)
                || (node != Allocator.NULL && isLongNode(node));
    }

    boolean isLongElement(int ref) {
        return Entry.bytes(keyspace.allocator().address(ref)) > SHORT_BYTES_MAX;
    }

    static boolean hasLongHead(long entry) {
        return Entry.keyBytes(entry) + computedBytes(entry) > SHORT_BYTES_MAX;
    }

    /// {@return how many bytes are written that are not in memory} A small vector set can have a matrix of 512 MiB.
    static long computedBytes(long entry) {
        return Entry.kind(entry) == ValueKind.VECTOR_SET
                ? VectorLayout.matrixBytes(Entry.value(entry))
                : 0;
    }

    boolean isLongNode(int node) {
        return keyspace.chains().bytes(node) > SHORT_BYTES_MAX;
    }

    /// Writes key, expiry and value of an entry.
    void write(RdbEncoder values, ByteBuf out, int ref, long expireAtMs) {
        long entry = keyspace.allocator().address(ref);
        key(values, out, entry, expireAtMs);
        value(values, out, entry);
        if (hasTail(entry)) {
            try (StreamTail tail = openTail(entry, typeOf(entry))) {
                tail.finish(values, out);
                tail.afterEntry(values, out);
            }
        }
    }

    /// Writes type and value of an entry, with which a DUMP payload begins.
    public void writeValue(RdbEncoder values, ByteBuf out, int ref) {
        long entry = keyspace.allocator().address(ref);
        out.writeByte(typeOf(entry).code());
        value(values, out, entry);
        if (hasTail(entry)) {
            try (StreamTail tail = openTail(entry, typeOf(entry))) {
                tail.finish(values, out);
            }
        }
    }

    /// Writes what comes before the parts of an entry whose value is a table or a chain: key, expiry, and the
    /// current number of parts.
    void head(RdbEncoder values, ByteBuf out, long entry, long expireAtMs) {
        key(values, out, entry, expireAtMs);
        TypeMethods.of(Entry.kind(entry)).write(output(values, out), entry);
    }

    /// Same as [#head], for a DUMP payload.
    void valueHead(RdbEncoder values, ByteBuf out, long entry, RdbType type) {
        out.writeByte(type.code());
        TypeMethods.of(Entry.kind(entry)).write(output(values, out), entry);
    }

    /// {@return see [TypeMethods#partForm]}
    long elementForm(long entry) {
        return TypeMethods.of(Entry.kind(entry)).partForm(format, entry);
    }

    /// Writes an element of a table, or a node of a chain.
    ///
    /// @param kind kind of the entry whose value it is
    /// @param form result of [#elementForm] for the entry
    void part(RdbEncoder values, ByteBuf out, int kind, long form, int ref) {
        TypeMethods.of(kind).writePart(output(values, out), form, ref);
    }

    /// Writes what comes after the last element of a value that is a table.
    void end(RdbEncoder values, ByteBuf out, int kind) {
        TypeMethods.of(kind).writeEnd(output(values, out));
    }

    /// {@return a writer of what follows the nodes now ([#hasTail]), which the caller must close}
    ///
    /// @param type that was written before the value; idempotent ids may have expired since
    StreamTail openTail(long entry, RdbType type) {
        return new StreamTail(keyspace, Entry.value(entry), type);
    }

    /// {@return see [StreamWriter#tailItems]; 0 for an entry without a tail}
    long tailItems(long entry) {
        return hasTail(entry) ? streams.tailItems(Entry.value(entry)) : 0;
    }

    RdbType typeOf(long entry) {
        return TypeMethods.of(Entry.kind(entry)).rdbType(keyspace, format, entry);
    }

    /// Writes what comes before the value of an entry.
    void key(RdbEncoder values, ByteBuf out, long entry, long expireAtMs) {
        AccessStamp access = keyspace.access();
        switch (access.recorded()) {
            case IDLE_TIME, UNCHANGED_TIME ->
                    RdbWriter.idleSeconds(values, out, access.idleSeconds(Entry.access(entry)));
            case FREQUENCY -> RdbWriter.frequency(out, access.frequency(Entry.access(entry)));
            case NOTHING -> {}
        }
        RdbWriter.beginEntry(
                values, out, typeOf(entry), Entry.key(entry), Entry.keyBytes(entry), expireAtMs);
    }

    /// Writes a value without its tail.
    private void value(RdbEncoder values, ByteBuf out, long entry) {
        TypeMethods<?> type = TypeMethods.of(Entry.kind(entry));
        RdbOutput to = output(values, out);
        long form = type.partForm(format, entry);
        type.write(to, entry);
        if (isChain(entry)) {
            for (int node = NodeChain.first(Entry.value(entry));
                    node != Allocator.NULL;
                    node = keyspace.chains().next(node)) {
                type.writePart(to, form, node);
            }
        } else if (Entry.kind(entry) == ValueKind.ZSET_TREE) {
            IntConsumer write = element -> type.writePart(to, form, element);
            long cursor = 0;
            do {
                cursor = scan(entry, cursor, write);
            } while (cursor != 0);
        } else if (table(entry) != Allocator.NULL) {
            keyspace.index().forEach(table(entry), element -> type.writePart(to, form, element));
            type.writeEnd(to);
        }
    }

    /// Visits some elements of a value that is a table. Those of a sorted set come in their order, in which they load much faster.
    ///
    /// @param cursor 0 to begin; the value must not change until the end
    /// @return the cursor for the next call, 0 at the end
    long scan(long entry, long cursor, IntConsumer visitor) {
        if (Entry.kind(entry) != ValueKind.ZSET_TREE) {
            return keyspace.index().scan(table(entry), cursor, visitor);
        }
        ScoreTree trees = keyspace.scores();
        int tree = Memory.getInt(Entry.value(entry) + Integer.BYTES);
        int[] elements =
                new int[(int) Math.min(SCORED_ELEMENTS_PER_SCAN, trees.size(tree) - cursor)];
        long at = trees.payloads(trees.at(tree, cursor), false, elements, elements.length);
        for (int element : elements) {
            visitor.accept(element);
        }
        return at == ScoreTree.NONE ? 0 : cursor + elements.length;
    }

    /// Writes a value without parts, and leaves its strings to `pieces`.
    void inPieces(RdbEncoder values, ByteBuf out, long entry, SketchRecord.Strings pieces) {
        var to = new RdbOutput(keyspace, format, values, out, pieces);
        TypeMethods.of(Entry.kind(entry)).write(to, entry);
    }

    @SuppressWarnings("ReferenceEquality") // ByteBuf.equals compares the content.
    private RdbOutput output(RdbEncoder values, ByteBuf out) {
        if (output == null || output.out() != out || output.encoder() != values) {
            output = new RdbOutput(keyspace, format, values, out, null);
        }
        return output;
    }
}
