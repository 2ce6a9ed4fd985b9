// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.type;

import dev.dunlin.formats.rdb.RdbType;
import dev.dunlin.formats.rdb.SketchRecord;
import dev.dunlin.formats.rdb.ValueSlice;
import dev.dunlin.formats.sketch.SketchType;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.Values;
import dev.dunlin.store.value.sketch.TDigest;
import java.nio.ByteBuffer;

/// Filters and sketches, saved as RedisBloom saves them.
enum SketchMethods implements TypeMethods.Inline<ValueSlice.OfSketch> {
    INSTANCE;

    @Override
    public void digest(Values values, int ref, long entry, Digest digest) {
        digest.mix(Digest.MODULE);
        if (ValueKind.sketchType(entry) != SketchType.T_DIGEST) {
            digest.mix(Entry.value(entry), Entry.valueBytes(entry));
            return;
        }
        // A t-digest counts as queries and files see it, with its new nodes merged.
        HeapRoom.require(3L * Entry.valueBytes(entry));
        TDigest.Nodes nodes = TDigest.merged(Entry.value(entry));
        var numbers = ByteBuffer.allocate(Double.BYTES * (3 + 2 * nodes.means().length));
        // The length stands for the compression.
        numbers.asDoubleBuffer()
                .put(Entry.valueBytes(entry))
                .put(nodes.min())
                .put(nodes.max())
                .put(nodes.means())
                .put(nodes.weights());
        digest.mix(numbers.array());
    }

    @Override
    public RdbType rdbType(Keyspace keyspace, DataFormat format, long entry) {
        return RdbType.MODULE;
    }

    @Override
    public void write(RdbOutput to, long entry) {
        if (ValueKind.sketchType(entry) == SketchType.T_DIGEST) {
            TDigest.mergeToWrite(Entry.value(entry));
        }
        SketchRecord.write(to.encoder(), to.out(), Entry.value(entry), to::string);
    }

    @Override
    public boolean writesInPieces(long entry) {
        // A t-digest has only short fields.
        return ValueKind.sketchType(entry) != SketchType.T_DIGEST;
    }

    @Override
    public boolean load(LoadTarget to, ValueSlice.OfSketch slice) {
        slice.bytes().copyTo(to.block(ValueKind.SKETCH, slice.bytes().bytes()));
        return true;
    }
}
