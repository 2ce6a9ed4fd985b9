// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.type;

import dev.dunlin.formats.rdb.ArrayElements;
import dev.dunlin.formats.rdb.RdbType;
import dev.dunlin.formats.rdb.ValueSlice;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.store.keyspace.ArrayLayout;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.LoadedElements;
import dev.dunlin.store.value.Values;
import dev.dunlin.store.value.array.ArrayCursor;
import dev.dunlin.store.value.array.ArrayNode;
import dev.dunlin.store.value.array.ArrayValue;

/// Arrays.
enum ArrayMethods implements TypeMethods<ValueSlice.OfArray> {
    INSTANCE;

    /// For its digest, Redis mixes in a word for each empty index. That could take years, so an
    /// array with more of them mixes in its indexes.
    private static final long EMPTY_INDEXES_MAX = 100_000;

    @Override
    public void digest(Values values, int ref, long entry, Digest digest) {
        digest.mix(Digest.ARRAY);
        ArrayValue array = values.arrays().open(ref);
        boolean sparse =
                Long.compareUnsigned(array.length() - array.count(), EMPTY_INDEXES_MAX) > 0;
        long expected = 0;
        for (ArrayCursor cursor = array.range(0, ArrayValue.INDEX_MAX); cursor.next(); expected++) {
            if (sparse) {
                digest.mix(Long.toUnsignedString(cursor.index()));
            }
            for (; !sparse && expected < cursor.index(); expected++) {
                digest.mix("(null)");
            }
            digest.mix(cursor.address(), cursor.bytes());
        }
    }

    @Override
    public RdbType rdbType(Keyspace keyspace, DataFormat format, long entry) {
        return RdbType.ARRAY;
    }

    @Override
    public void write(RdbOutput to, long entry) {
        long array = Entry.value(entry);
        ArrayElements.writeHead(
                to.encoder(), to.out(), ArrayLayout.count(array), ArrayLayout.nextInsertion(array));
    }

    @Override
    public void writePart(RdbOutput to, long form, int part) {
        long content = to.keyspace().chains().content(part);
        int bytes = to.keyspace().chains().bytes(part);
        for (int i = 0; i < ArrayNode.count(content); i++) {
            ArrayElements.write(
                    to.encoder(),
                    to.out(),
                    ArrayNode.index(content, i),
                    ArrayNode.value(content, i),
                    ArrayNode.valueBytes(content, bytes, i));
        }
    }

    @Override
    public void copyParts(Values values, int ref, int copyRef, long copyEntry) {
        values.arrays().open(ref).copyTo(Entry.value(copyEntry));
    }

    @Override
    public boolean load(LoadTarget to, ValueSlice.OfArray slice) {
        ArrayValue array = to.open(to.values.arrays());
        array.nextInsertion(slice.nextInsertion());
        try (var elements = new LoadedElements(to.allocator, slice.elements())) {
            return to.values.arrayLoader().addAll(array, elements);
        }
    }
}
