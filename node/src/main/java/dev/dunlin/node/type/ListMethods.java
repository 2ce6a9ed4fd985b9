// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.type;

import dev.dunlin.formats.rdb.RdbType;
import dev.dunlin.formats.rdb.ValueSlice;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.NodeChain;
import dev.dunlin.store.value.Values;
import dev.dunlin.store.value.collection.ListValue;

/// Lists. A small one is saved as a chain of one node.
enum ListMethods implements TypeMethods<ValueSlice.OfList> {
    INSTANCE;

    // The kinds of nodes in a file.
    private static final int CONTAINER_PLAIN = 1;
    private static final int CONTAINER_PACKED = 2;

    @Override
    public void digest(Values values, int ref, long entry, Digest digest) {
        digest.mix(Digest.LIST);
        ListValue list = values.lists().open(ref);
        for (boolean there = list.seek(0); there; there = list.next()) {
            list.show();
            digest.mix(list.elementAddress(), list.elementBytes());
        }
    }

    @Override
    public RdbType rdbType(Keyspace keyspace, DataFormat format, long entry) {
        return RdbType.LIST_QUICKLIST_2;
    }

    @Override
    public void write(RdbOutput to, long entry) {
        if (Entry.kind(entry) == ValueKind.LIST_LISTPACK) {
            to.length(1);
            to.length(CONTAINER_PACKED);
            to.string(Entry.value(entry), Entry.valueBytes(entry));
        } else {
            to.length(to.partCount(entry));
        }
    }

    @Override
    public void writePart(RdbOutput to, long form, int part) {
        NodeChain chains = to.keyspace().chains();
        to.length(ListValue.isPlain(chains, part) ? CONTAINER_PLAIN : CONTAINER_PACKED);
        to.string(chains.content(part), chains.bytes(part));
    }

    @Override
    public void copyParts(Values values, int ref, int copyRef, long copyEntry) {
        values.lists().open(ref).copyTo(copyRef);
    }

    @Override
    public boolean load(LoadTarget to, ValueSlice.OfList slice) {
        ListValue list = to.open(to.values.lists());
        if (slice.packed()) {
            list.pushListpack(slice.elements().getFirst().array());
        } else {
            list.pushAll(slice.elements());
        }
        return true;
    }
}
