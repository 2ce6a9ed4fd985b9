// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.type;

import dev.dunlin.formats.rdb.RdbEncoder;
import dev.dunlin.formats.rdb.SketchRecord;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueType;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.encoding.Pack;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/// Where a value is written, and for which servers.
///
/// @param pieces takes the strings of a value that is written in pieces, or else is null
public record RdbOutput(
        Keyspace keyspace,
        DataFormat format,
        RdbEncoder encoder,
        ByteBuf out,
        SketchRecord.@Nullable Strings pieces) {
    /// Writes bytes of the entry or of a part as an RDB string.
    void string(long address, int bytes) {
        if (pieces == null) {
            encoder.string(out, address, bytes);
        } else {
            pieces.write(address, bytes);
        }
    }

    void length(long length) {
        encoder.length(out, length);
    }

    int partCount(long entry) {
        return ValueType.parts(Entry.kind(entry)).count(keyspace, entry);
    }

    long address(int ref) {
        return keyspace.allocator().address(ref);
    }

    /// Writes an element of a [Pack] as an RDB string.
    void packed(long pack, int at) {
        if (Pack.isInteger(pack, at)) {
            encoder.string(out, Pack.integer(pack, at));
        } else {
            string(Pack.stringAddress(pack, at), Pack.stringBytes(pack, at));
        }
    }
}
