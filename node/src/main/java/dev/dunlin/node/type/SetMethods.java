// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.type;

import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.RdbType;
import dev.dunlin.formats.rdb.ValueSlice;
import dev.dunlin.node.replication.DataFormat;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.Values;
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
        if (!to.isNew()) {
            return to.open(to.values.sets()).addAll(slice.elements());
        }
        SetValue draft = to.values.setDrafts();
        Blob first = slice.elements().getFirst();
        boolean unique = true;
        switch (slice.form()) {
            case INTSET -> draft.draftOfIntset(first);
            case LISTPACK -> draft.draftOfListpack(first);
            case MEMBERS -> unique = draft.draftFor(slice.count(), first).addAll(slice.elements());
        }
        to.attach(draft);
        return unique;
    }
}
