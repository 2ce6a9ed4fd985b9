// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.snapshot;

import dev.dunlin.base.Invariant;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.ArrayElements;
import dev.dunlin.formats.rdb.RdbEncoder;
import dev.dunlin.formats.rdb.RdbRecord;
import dev.dunlin.formats.rdb.RdbType;
import dev.dunlin.formats.rdb.RdbWriter;
import dev.dunlin.formats.rdb.SketchRecord;
import dev.dunlin.formats.sketch.SketchType;
import dev.dunlin.node.replication.DataFormat;
import dev.dunlin.store.keyspace.AccessStamp;
import dev.dunlin.store.keyspace.ArrayLayout;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.TimedHash;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.keyspace.VectorLayout;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.NodeChain;
import dev.dunlin.store.value.array.ArrayNode;
import dev.dunlin.store.value.collection.HashValue;
import dev.dunlin.store.value.collection.ListValue;
import dev.dunlin.store.value.encoding.Pack;
import dev.dunlin.store.value.sketch.TDigest;
import io.netty.buffer.ByteBuf;

/// Writes entries of the keyspace as RDB records and DUMP values, directly from native memory.
///
/// A value that is a table or a chain can be written in pieces: [#head], then [#element] or [#node] as often as the head says,
/// then a [StreamTail] if there is one.
///
/// Thread: owned by the node's loop.
public final class EntryWriter {
    /// The kinds of list nodes in the file.
    private static final int CONTAINER_PLAIN = 1;

    private static final int CONTAINER_PACKED = 2;

    /// Longer values do not go into the buffers that clients need too.
    private static final int SHORT_BYTES_MAX = 256 << 10;

    private final Keyspace keyspace;
    private final StreamWriter streams;
    private final DataFormat format;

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

    /// {@return whether there is more to write after the nodes of an entry whose value is a chain}
    static boolean hasTail(long entry) {
        return Entry.kind(entry) == ValueKind.STREAM;
    }

    /// {@return whether an entry that is written in one go is long} Of the chains, only one with a single node can be.
    boolean isLongEntry(int ref) {
        long entry = keyspace.allocator().address(ref);
        int node = isChain(entry) ? NodeChain.first(Entry.value(entry)) : Allocator.NULL;
        return isLongElement(ref) || (node != Allocator.NULL && isLongNode(node));
    }

    boolean isLongElement(int ref) {
        return Entry.bytes(keyspace.allocator().address(ref)) > SHORT_BYTES_MAX;
    }

    static boolean hasLongKey(long entry) {
        return Entry.keyBytes(entry) > SHORT_BYTES_MAX;
    }

    boolean isLongNode(int node) {
        return keyspace.chains().bytes(node) > SHORT_BYTES_MAX;
    }

    /// Writes key, expiry and value of an entry.
    void write(RdbEncoder values, ByteBuf out, int ref) {
        long entry = keyspace.allocator().address(ref);
        key(values, out, entry);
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
            tail(values, out, entry, typeOf(entry));
        }
    }

    /// Writes what comes before the parts of an entry whose value is a table or a chain: key, expiry, and the
    /// current number of parts.
    void head(RdbEncoder values, ByteBuf out, long entry) {
        key(values, out, entry);
        countAndForm(values, out, entry);
    }

    /// Same as [#head], for a DUMP payload.
    void valueHead(RdbEncoder values, ByteBuf out, long entry, RdbType type) {
        out.writeByte(type.code());
        countAndForm(values, out, entry);
    }

    private void countAndForm(RdbEncoder values, ByteBuf out, long entry) {
        if (Entry.kind(entry) == ValueKind.VECTOR_SET) {
            VectorSetRecord.head(values, out, Entry.value(entry), parts(entry));
            return;
        }
        if (Entry.kind(entry) == ValueKind.ARRAY) {
            long array = Entry.value(entry);
            ArrayElements.writeHead(
                    values, out, ArrayLayout.count(array), ArrayLayout.nextInsertion(array));
            return;
        }
        firstTime(out, entry);
        values.length(out, parts(entry));
    }

    /// {@return the context needed to write an entry's elements: the bytes of a vector, or the time
    /// relative to which the expiry times of fields are written, [TimedHash#NEVER] when they are
    /// not}
    long elementForm(long entry) {
        if (Entry.kind(entry) == ValueKind.VECTOR_SET) {
            return VectorLayout.vectorBytes(Entry.value(entry));
        }
        return writesTimes(entry) ? TimedHash.dueMs(entry) : TimedHash.NEVER;
    }

    private boolean writesTimes(long entry) {
        return format != DataFormat.COMMON
                && TimedHash.is(Entry.kind(entry))
                && TimedHash.dueMs(entry) != TimedHash.NEVER;
    }

    private void firstTime(ByteBuf out, long entry) {
        if (format != DataFormat.VALKEY && writesTimes(entry)) {
            out.writeLongLE(TimedHash.dueMs(entry));
        }
    }

    /// {@return how many elements the table has, or nodes the chain}
    private int parts(long entry) {
        return isChain(entry)
                ? NodeChain.nodes(Entry.value(entry))
                : keyspace.index().size(table(entry));
    }

    /// Writes an element of a value that is a table.
    ///
    /// @param kind kind of the entry whose value it is
    /// @param form result of [#elementForm] for the entry
    void element(RdbEncoder values, ByteBuf out, int kind, long form, int ref) {
        long element = keyspace.allocator().address(ref);
        switch (kind) {
            case ValueKind.HASH_TABLE, ValueKind.HASH_TABLE_TIMED -> {
                long timeMs =
                        Entry.expires(element) ? Entry.expireAtMs(element) : HashValue.NO_TIME;
                timeBefore(values, out, form, timeMs);
                values.string(out, Entry.key(element), Entry.keyBytes(element));
                values.string(out, Entry.value(element), Entry.valueBytes(element));
                timeAfter(out, form, timeMs);
            }
            case ValueKind.SET_TABLE ->
                    values.string(out, Entry.key(element), Entry.keyBytes(element));
            case ValueKind.ZSET_TREE -> {
                values.string(out, Entry.key(element), Entry.keyBytes(element));
                out.writeLongLE(Memory.getLong(Entry.value(element)));
            }
            case ValueKind.VECTOR_SET ->
                    VectorSetRecord.element(values, out, keyspace.allocator(), ref, (int) form);
            default -> throw Invariant.broken("kind " + kind);
        }
    }

    /// Writes when a field expires, where Redis has it: before the field, relative to the earliest
    /// expiry time of the hash.
    private void timeBefore(RdbEncoder values, ByteBuf out, long firstMs, long timeMs) {
        if (format != DataFormat.VALKEY && firstMs != TimedHash.NEVER) {
            values.length(out, timeMs == HashValue.NO_TIME ? 0 : timeMs - firstMs + 1);
        }
    }

    /// Writes when a field expires, where Valkey has it: after the value, with -1 for never.
    private void timeAfter(ByteBuf out, long firstMs, long timeMs) {
        if (format == DataFormat.VALKEY && firstMs != TimedHash.NEVER) {
            out.writeLongLE(timeMs == HashValue.NO_TIME ? -1 : timeMs);
        }
    }

    /// Writes what comes after the last element of a value that is a table.
    void end(RdbEncoder values, ByteBuf out, int kind) {
        if (kind == ValueKind.VECTOR_SET) {
            VectorSetRecord.end(values, out);
        }
    }

    /// Writes a node of a value that is a chain.
    ///
    /// @param kind kind of the entry whose value it is
    void node(RdbEncoder values, ByteBuf out, int kind, int node) {
        NodeChain chains = keyspace.chains();
        switch (kind) {
            case ValueKind.LIST_QUICKLIST ->
                    listNode(
                            values,
                            out,
                            ListValue.isPlain(chains, node),
                            chains.content(node),
                            chains.bytes(node));
            case ValueKind.STREAM -> streams.node(values, out, node);
            case ValueKind.ARRAY ->
                    arrayNode(values, out, chains.content(node), chains.bytes(node));
            default -> throw Invariant.broken("kind " + kind);
        }
    }

    /// Writes what comes after the nodes, if there is something ([#hasTail]).
    ///
    /// @param type that was written before the value; idempotent ids may have expired since
    void tail(RdbEncoder values, ByteBuf out, long entry, RdbType type) {
        try (StreamTail tail = openTail(entry, type)) {
            tail.finish(values, out);
        }
    }

    /// {@return a writer of what [#tail] would write now, which the caller must close}
    StreamTail openTail(long entry, RdbType type) {
        return new StreamTail(keyspace, Entry.value(entry), type);
    }

    /// {@return see [StreamWriter#tailItems]; 0 for an entry without a tail}
    long tailItems(long entry) {
        return hasTail(entry) ? streams.tailItems(Entry.value(entry)) : 0;
    }

    /// {@return whether an entry has a tail that should be written in steps}
    static boolean hasLongTail(Keyspace keyspace, long entry) {
        return hasTail(entry)
                && new StreamWriter(keyspace).tailItems(Entry.value(entry))
                        > StreamWriter.SHORT_TAIL_ITEMS_MAX;
    }

    private static void arrayNode(RdbEncoder values, ByteBuf out, long content, int bytes) {
        for (int i = 0; i < ArrayNode.count(content); i++) {
            ArrayElements.write(
                    values,
                    out,
                    ArrayNode.index(content, i),
                    ArrayNode.value(content, i),
                    ArrayNode.valueBytes(content, bytes, i));
        }
    }

    private static void listNode(
            RdbEncoder values, ByteBuf out, boolean plain, long content, int bytes) {
        values.length(out, plain ? CONTAINER_PLAIN : CONTAINER_PACKED);
        values.string(out, content, bytes);
    }

    RdbType typeOf(long entry) {
        return switch (Entry.kind(entry)) {
            case ValueKind.STRING, ValueKind.STRING_RAW -> RdbType.STRING;
            case ValueKind.HASH_LISTPACK -> RdbType.HASH_LISTPACK;
            case ValueKind.HASH_TABLE -> RdbType.HASH;
            case ValueKind.HASH_LISTPACK_TIMED, ValueKind.HASH_TABLE_TIMED ->
                    !writesTimes(entry)
                            ? RdbType.HASH
                            : format != DataFormat.VALKEY
                                    ? RdbType.HASH_METADATA
                                    : RdbType.HASH_TIMED_VALKEY;
            case ValueKind.SET_INTSET -> RdbType.SET_INTSET;
            // Version 11 of the format has a type for listpacks, but Redis
            // 7.0 cannot read that version.
            case ValueKind.SET_LISTPACK, ValueKind.SET_TABLE -> RdbType.SET;
            case ValueKind.STREAM ->
                    format == DataFormat.REDIS_8_8
                            ? RdbType.STREAM_5
                            : streams.oldestType(Entry.value(entry));
            case ValueKind.LIST_LISTPACK, ValueKind.LIST_QUICKLIST -> RdbType.LIST_QUICKLIST_2;
            case ValueKind.ZSET_LISTPACK -> RdbType.SORTED_SET_LISTPACK;
            case ValueKind.ARRAY -> RdbType.ARRAY;
            case ValueKind.ZSET_TREE -> RdbType.SORTED_SET_2;
            case ValueKind.SKETCH, ValueKind.VECTOR_SET -> RdbType.MODULE;
            default -> throw Invariant.broken("kind " + Entry.kind(entry));
        };
    }

    /// Writes what comes before the value of an entry.
    void key(RdbEncoder values, ByteBuf out, long entry) {
        AccessStamp access = keyspace.access();
        switch (access.recorded()) {
            case IDLE_TIME, UNCHANGED_TIME ->
                    RdbWriter.idleSeconds(values, out, access.idleSeconds(Entry.access(entry)));
            case FREQUENCY -> RdbWriter.frequency(out, access.frequency(Entry.access(entry)));
            case NOTHING -> {}
        }
        long expireAtMs = Entry.expires(entry) ? Entry.expireAtMs(entry) : RdbRecord.Entry.NEVER;
        RdbWriter.beginEntry(
                values, out, typeOf(entry), Entry.key(entry), Entry.keyBytes(entry), expireAtMs);
    }

    /// Writes a value without its tail.
    private void value(RdbEncoder values, ByteBuf out, long entry) {
        if (Entry.kind(entry) == ValueKind.SET_LISTPACK) {
            members(values, out, Entry.value(entry));
            return;
        }
        int kind = Entry.kind(entry);
        if (kind == ValueKind.HASH_LISTPACK) {
            long pack = Entry.value(entry);
            values.blob(out, Pack.listpackBytes(pack), target -> Pack.toListpack(pack, target));
            return;
        }
        if (kind == ValueKind.SKETCH) {
            if (ValueKind.sketchType(entry) == SketchType.T_DIGEST) {
                TDigest.mergeToWrite(Entry.value(entry));
            }
            SketchRecord.write(values, out, Entry.value(entry));
            return;
        }
        if (isChain(entry)) {
            countAndForm(values, out, entry);
            for (int node = NodeChain.first(Entry.value(entry));
                    node != Allocator.NULL;
                    node = keyspace.chains().next(node)) {
                node(values, out, kind, node);
            }
            return;
        }
        long form = elementForm(entry);
        if (kind == ValueKind.HASH_LISTPACK_TIMED) {
            firstTime(out, entry);
            timedPairs(values, out, form, Entry.value(entry) + TimedHash.SMALL_HEADER_BYTES);
            return;
        }
        int table = table(entry);
        if (table != Allocator.NULL) {
            countAndForm(values, out, entry);
            keyspace.index().forEach(table, element -> element(values, out, kind, form, element));
            end(values, out, kind);
            return;
        }
        if (kind == ValueKind.LIST_LISTPACK) {
            // A list of one node.
            values.length(out, 1);
            listNode(values, out, false, Entry.value(entry), Entry.valueBytes(entry));
            return;
        }
        values.string(out, Entry.value(entry), Entry.valueBytes(entry));
    }

    private void timedPairs(RdbEncoder values, ByteBuf out, long firstMs, long pack) {
        values.length(out, Pack.count(pack) / 3);
        int field = Pack.first(pack);
        while (!Pack.isEnd(pack, field)) {
            int value = Pack.next(pack, field);
            int time = Pack.next(pack, value);
            long timeMs = Pack.integer(pack, time);
            timeBefore(values, out, firstMs, timeMs);
            text(values, out, pack, field);
            text(values, out, pack, value);
            timeAfter(out, firstMs, timeMs);
            field = Pack.next(pack, time);
        }
    }

    private static void members(RdbEncoder values, ByteBuf out, long pack) {
        values.length(out, Pack.count(pack));
        for (int at = Pack.first(pack); !Pack.isEnd(pack, at); at = Pack.next(pack, at)) {
            text(values, out, pack, at);
        }
    }

    private static void text(RdbEncoder values, ByteBuf out, long pack, int at) {
        if (Pack.isInteger(pack, at)) {
            values.string(out, Pack.integer(pack, at));
        } else {
            values.string(out, Pack.stringAddress(pack, at), Pack.stringBytes(pack, at));
        }
    }
}
