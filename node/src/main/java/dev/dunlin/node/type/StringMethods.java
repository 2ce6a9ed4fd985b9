// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.type;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.RdbType;
import dev.dunlin.formats.rdb.ValueSlice;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.Values;

/// Strings, which include bitmaps and HyperLogLogs.
enum StringMethods implements TypeMethods.Inline<ValueSlice.OfString> {
    INSTANCE;

    @Override
    public void digest(Values values, int ref, long entry, Digest digest) {
        digest.mix(Digest.STRING).mix(Entry.value(entry), Entry.valueBytes(entry));
    }

    @Override
    public RdbType rdbType(Keyspace keyspace, DataFormat format, long entry) {
        return RdbType.STRING;
    }

    @Override
    public void write(RdbOutput to, long entry) {
        to.string(Entry.value(entry), Entry.valueBytes(entry));
    }

    @Override
    public boolean writesInPieces(long entry) {
        return true;
    }

    @Override
    public boolean load(LoadTarget to, ValueSlice.OfString slice) {
        long value = to.block(ValueKind.STRING, slice.bytes());
        Memory.copyIn(slice.piece(), 0, value + slice.position(), slice.piece().length);
        return true;
    }
}
