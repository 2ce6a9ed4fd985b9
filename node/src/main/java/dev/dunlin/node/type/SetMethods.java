// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.type;

import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.RdbType;
import dev.dunlin.formats.rdb.ValueSlice;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.LoadedElements;
import dev.dunlin.store.value.Values;
import dev.dunlin.store.value.collection.PackLoader;
import dev.dunlin.store.value.collection.SetValue;
import dev.dunlin.store.value.encoding.Pack;

/// Sets.
enum SetMethods implements TypeMethods<ValueSlice.OfSet> {
    INSTANCE;

    @Override
    public void digest(Values values, int ref, long entry, Digest digest) {
        digest.mix(Digest.SET);
        values.sets().open(ref).forEach(member -> digest.xor(member.address(), member.bytes()));
    }

    @Override
    public RdbType rdbType(Keyspace keyspace, DataFormat format, long entry) {
        // Version 11 of the format has a type for listpacks, but Redis 7.0 cannot read it.
        return Entry.kind(entry) == ValueKind.SET_INTSET ? RdbType.SET_INTSET : RdbType.SET;
    }

    @Override
    public void write(RdbOutput to, long entry) {
        long value = Entry.value(entry);
        if (Entry.kind(entry) == ValueKind.SET_INTSET) {
            to.string(value, Entry.valueBytes(entry));
        } else if (Entry.kind(entry) == ValueKind.SET_LISTPACK) {
            to.length(Pack.count(value));
            for (int at = Pack.first(value); !Pack.isEnd(value, at); at = Pack.next(value, at)) {
                to.packed(value, at);
            }
        } else {
            to.length(to.partCount(entry));
        }
    }

    @Override
    public void writePart(RdbOutput to, long form, int part) {
        long element = to.address(part);
        to.string(Entry.key(element), Entry.keyBytes(element));
    }

    @Override
    public void copyParts(Values values, int ref, int copyRef, long copyEntry) {
        Memory.putInt(Entry.value(copyEntry), values.sets().open(ref).copyTable());
    }

    @Override
    public boolean load(LoadTarget to, ValueSlice.OfSet slice) {
        SetValue draft = to.values.setDrafts();
        Blob blob = slice.blob();
        if (blob != null) {
            to.attach(slice.intset() ? draft.draftOfIntset(blob) : draft.draftOfListpack(blob));
            return true;
        }
        try (var members = new LoadedElements(to.allocator, slice.elements())) {
            if (to.isNew()) {
                if (loadPack(to, slice, members)) {
                    return true;
                }
                draft.draftFor(
                        slice.count(), to.values.member().ofText(members.next(), members.bytes()));
                boolean unique = draft.addAll(members.rewind());
                to.attach(draft);
                return unique;
            }
            return to.open(to.values.sets()).addAll(members);
        }
    }

    /// {@return whether the slice is a whole small set, which was then loaded}
    private static boolean loadPack(LoadTarget to, ValueSlice.OfSet slice, LoadedElements members) {
        return slice.elements().count() == slice.count()
                && to.values.sets().loadsPacked(slice.count(), slice.elements().longest())
                && to.values
                        .packLoader()
                        .load(
                                members,
                                PackLoader.Shape.MEMBERS,
                                bytes -> to.block(ValueKind.SET_LISTPACK, bytes));
    }
}
