// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.type;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.FieldTtlTrailer.FieldTtl;
import dev.dunlin.formats.rdb.RdbType;
import dev.dunlin.formats.rdb.ValueSlice;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.TimedHash;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.LoadedElements;
import dev.dunlin.store.offheap.NativeCopy;
import dev.dunlin.store.value.Values;
import dev.dunlin.store.value.collection.HashValue;
import dev.dunlin.store.value.collection.PackLoader;
import dev.dunlin.store.value.encoding.Pack;
import org.jspecify.annotations.Nullable;

/// Hashes. Their [#partForm] is the earliest field expiry time, or [TimedHash#NEVER] if none is written.
enum HashMethods implements TypeMethods<ValueSlice.OfHash> {
    INSTANCE;

    /// Up to this length, a hash that a file has packed stays so whatever the node's limits are, so it takes no more memory than where it was saved.
    private static final int ALWAYS_PACKED_BYTES_MAX = 256 << 10;

    private static final byte[] FIELD_EXPIRES = "!!hexpire!!".getBytes(US_ASCII);

    @Override
    public void digest(Values values, int ref, long entry, Digest digest) {
        digest.mix(Digest.HASH);
        HashValue hash = values.hashes().open(ref);
        hash.forEach(pair -> {
            Digest part = digest.part().mix(pair.fieldAddress(), pair.fieldBytes());
            part.mix(pair.valueAddress(), pair.valueBytes());
            if (pair.timeMs() != HashValue.NO_TIME) {
                part.xor(FIELD_EXPIRES);
            }
            digest.xor(part);
        });
    }

    @Override
    public RdbType rdbType(Keyspace keyspace, DataFormat format, long entry) {
        if (partForm(format, entry) != TimedHash.NEVER) {
            return format == DataFormat.VALKEY ? RdbType.HASH_TIMED_VALKEY : RdbType.HASH_METADATA;
        }
        return Entry.kind(entry) == ValueKind.HASH_LISTPACK ? RdbType.HASH_LISTPACK : RdbType.HASH;
    }

    @Override
    public long partForm(DataFormat format, long entry) {
        boolean timed = format != DataFormat.COMMON && TimedHash.is(Entry.kind(entry));
        return timed ? TimedHash.dueMs(entry) : TimedHash.NEVER;
    }

    @Override
    public void write(RdbOutput to, long entry) {
        long firstMs = partForm(to.format(), entry);
        if (to.format() != DataFormat.VALKEY && firstMs != TimedHash.NEVER) {
            to.out().writeLongLE(firstMs);
        }
        long value = Entry.value(entry);
        if (Entry.kind(entry) == ValueKind.HASH_LISTPACK) {
            to.encoder()
                    .blob(to.out(), Pack.listpackBytes(value), at -> Pack.toListpack(value, at));
        } else if (Entry.kind(entry) == ValueKind.HASH_LISTPACK_TIMED) {
            timedPairs(to, firstMs, value + TimedHash.SMALL_HEADER_BYTES);
        } else {
            to.length(to.partCount(entry));
        }
    }

    @Override
    public void writePart(RdbOutput to, long form, int part) {
        long element = to.address(part);
        long timeMs = Entry.expires(element) ? Entry.expireAtMs(element) : HashValue.NO_TIME;
        timeBefore(to, form, timeMs);
        to.encoder()
                .strings(
                        to.out(),
                        Entry.key(element),
                        Entry.keyBytes(element),
                        Entry.value(element),
                        Entry.valueBytes(element));
        timeAfter(to, form, timeMs);
    }

    @Override
    public void copyParts(Values values, int ref, int copyRef, long copyEntry) {
        HashValue hash = values.hashes().open(ref);
        int table = hash.copyTable();
        Memory.putInt(Entry.value(copyEntry), table);
        if (TimedHash.is(hash.kind())) {
            TimedHash.heap(copyEntry, hash.newHeap(table));
        }
    }

    private static void timedPairs(RdbOutput to, long firstMs, long pack) {
        to.length(Pack.count(pack) / 3);
        int field = Pack.first(pack);
        while (!Pack.isEnd(pack, field)) {
            int value = Pack.next(pack, field);
            int time = Pack.next(pack, value);
            long timeMs = Pack.integer(pack, time);
            timeBefore(to, firstMs, timeMs);
            to.packed(pack, field);
            to.packed(pack, value);
            timeAfter(to, firstMs, timeMs);
            field = Pack.next(pack, time);
        }
    }

    /// Writes when a field expires, where Redis has it: before the field, relative to the earliest
    /// expiry time of the hash.
    private static void timeBefore(RdbOutput to, long firstMs, long timeMs) {
        if (to.format() != DataFormat.VALKEY && firstMs != TimedHash.NEVER) {
            to.length(timeMs == HashValue.NO_TIME ? 0 : timeMs - firstMs + 1);
        }
    }

    /// Writes when a field expires, where Valkey has it: after the value, with -1 for never.
    private static void timeAfter(RdbOutput to, long firstMs, long timeMs) {
        if (to.format() == DataFormat.VALKEY && firstMs != TimedHash.NEVER) {
            to.out().writeLongLE(timeMs == HashValue.NO_TIME ? -1 : timeMs);
        }
    }

    @Override
    public boolean load(LoadTarget to, ValueSlice.OfHash slice) {
        Blob listpack = slice.listpack();
        if (listpack != null) {
            loadListpack(to, listpack.array());
            if (listpack.bytes() > ALWAYS_PACKED_BYTES_MAX) {
                to.open(to.values.hashes()).applyLimits();
            }
            return true;
        }
        try (var elements = new LoadedElements(to.allocator, slice.elements())) {
            return loadPack(to, slice, elements) || loadPairs(to, slice, elements);
        }
    }

    /// {@return whether the slice is a whole small hash, which was then loaded}
    private static boolean loadPack(
            LoadTarget to, ValueSlice.OfHash slice, LoadedElements elements) {
        PackLoader packs = to.values.packLoader();
        if (slice.elements().count() != slice.count() * (slice.timed() ? 3 : 2)
                || !to.values.hashes().loadsPacked(slice.count(), slice.elements().longest())
                || !packs.load(
                        elements,
                        slice.timed() ? PackLoader.Shape.TIMED_PAIRS : PackLoader.Shape.PAIRS,
                        bytes -> to.block(ValueKind.HASH_LISTPACK, bytes))) {
            return false;
        }
        if (slice.timed()) {
            HashValue hash = to.open(to.values.hashes());
            for (FieldTtl time = packs.expireInOrder(hash, () -> nextTime(elements));
                    time != null;
                    time = nextTime(elements)) {
                hash.expire(time.field(), time.fieldBytes(), time.timeMs());
            }
        }
        return true;
    }

    /// {@return the next field that expires, or null}
    private static @Nullable FieldTtl nextTime(LoadedElements elements) {
        while (elements.hasNext()) {
            long field = elements.next();
            int bytes = elements.bytes();
            elements.next();
            long timeMs = elements.nextNumber();
            if (timeMs != HashValue.NO_TIME) {
                return new FieldTtl(field, bytes, timeMs);
            }
        }
        return null;
    }

    private static boolean loadPairs(
            LoadTarget to, ValueSlice.OfHash slice, LoadedElements elements) {
        HashValue hash = to.open(to.values.hashes());
        hash.expect(slice.count());
        while (elements.hasNext()) {
            long field = elements.next();
            int bytes = elements.bytes();
            if (!hash.put(field, bytes, elements.next(), elements.bytes())) {
                return false;
            }
            // Expired fields are loaded too. A primary deletes them later, and logs that.
            long timeMs = slice.timed() ? elements.nextNumber() : HashValue.NO_TIME;
            if (timeMs != HashValue.NO_TIME) {
                hash.expire(field, bytes, timeMs);
            }
        }
        return true;
    }

    private static void loadListpack(LoadTarget to, byte[] listpack) {
        try (var copy = new NativeCopy(to.allocator, listpack)) {
            long pack = copy.address();
            Pack.fromListpack(pack);
            int bytes = Pack.bytes(pack);
            Memory.copy(pack, to.block(ValueKind.HASH_LISTPACK, bytes), bytes);
        }
    }
}
