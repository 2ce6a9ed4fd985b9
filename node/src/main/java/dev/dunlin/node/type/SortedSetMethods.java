// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.type;

import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.RdbType;
import dev.dunlin.formats.rdb.ValueSlice;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.node.resp.DoubleText;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.LoadedElements;
import dev.dunlin.store.value.Values;
import dev.dunlin.store.value.collection.SortedSetValue;

/// Sorted sets, which include geospatial indexes.
enum SortedSetMethods implements TypeMethods<ValueSlice.OfSortedSet> {
    INSTANCE;

    @Override
    public void digest(Values values, int ref, long entry, Digest digest) {
        digest.mix(Digest.SORTED_SET);
        SortedSetValue set = values.sortedSets().open(ref);
        set.forEach(element -> {
            Digest part = digest.part().mix(element.memberAddress(), element.memberBytes());
            digest.xor(part.mix(DoubleText.of(element.score())));
        });
    }

    @Override
    public RdbType rdbType(Keyspace keyspace, DataFormat format, long entry) {
        boolean packed = Entry.kind(entry) == ValueKind.ZSET_LISTPACK;
        return packed ? RdbType.SORTED_SET_LISTPACK : RdbType.SORTED_SET_2;
    }

    @Override
    public void write(RdbOutput to, long entry) {
        if (Entry.kind(entry) == ValueKind.ZSET_LISTPACK) {
            to.string(Entry.value(entry), Entry.valueBytes(entry));
        } else {
            to.length(to.partCount(entry));
        }
    }

    @Override
    public void writePart(RdbOutput to, long form, int part) {
        long element = to.address(part);
        long score = Memory.getLong(Entry.value(element));
        to.encoder().stringAndLong(to.out(), Entry.key(element), Entry.keyBytes(element), score);
    }

    @Override
    public void copyParts(Values values, int ref, int copyRef, long copyEntry) {
        values.sortedSets().open(ref).copyTo(Entry.value(copyEntry));
    }

    @Override
    public boolean load(LoadTarget to, ValueSlice.OfSortedSet slice) {
        Blob listpack = slice.listpack();
        if (listpack == null) {
            try (var elements = new LoadedElements(to.allocator, slice.elements())) {
                return to.open(to.values.sortedSets()).addAll(elements, slice.count());
            }
        }
        listpack.copyTo(to.block(ValueKind.ZSET_LISTPACK, listpack.bytes()));
        to.open(to.values.sortedSets()).applyLimits();
        return true;
    }
}
