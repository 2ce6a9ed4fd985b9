// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.type;

import dev.dunlin.formats.rdb.RdbType;
import dev.dunlin.formats.rdb.ValueSlice;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.StreamLayout;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.NodeChain;
import dev.dunlin.store.value.Values;
import dev.dunlin.store.value.stream.StreamCursor;
import dev.dunlin.store.value.stream.StreamId;
import dev.dunlin.store.value.stream.StreamListpack;
import dev.dunlin.store.value.stream.StreamNode;
import dev.dunlin.store.value.stream.StreamValue;
import java.util.function.LongConsumer;

/// Streams. The snapshot's `StreamTail` writes the consumer groups, after the nodes.
enum StreamMethods implements TypeMethods<ValueSlice.OfStream> {
    INSTANCE;

    @Override
    public void digest(Values values, int ref, long entry, Digest digest) {
        digest.mix(Digest.STREAM);
        StreamValue stream = values.streams().open(ref);
        StreamCursor entries = stream.cursor();
        entries.forward(stream.address(), new StreamId().setMin(), new StreamId().setMax());
        while (entries.next()) {
            digest.mix(
                    Long.toUnsignedString(entries.ms())
                            + "."
                            + Long.toUnsignedString(entries.seq()));
            for (long i = entries.fieldCount(); i > 0; i--) {
                entries.nextField();
                digest.mix(entries.fieldAddress(), entries.fieldBytes());
                digest.mix(entries.valueAddress(), entries.valueBytes());
            }
        }
    }

    @Override
    public RdbType rdbType(Keyspace keyspace, DataFormat format, long entry) {
        // The oldest type that has all data, apart from active times and counts of idempotent ids.
        int state = StreamLayout.idempotency(Entry.value(entry));
        boolean newer =
                StreamLayout.released(Entry.value(entry)) > 0
                        || (state != Allocator.NULL
                                && keyspace.idempotentIds().redis88Items(state) > 0);
        return newer || format == DataFormat.REDIS_8_8 ? RdbType.STREAM_5 : RdbType.STREAM_2;
    }

    @Override
    public void write(RdbOutput to, long entry) {
        int first = NodeChain.first(Entry.value(entry));
        to.length(to.partCount(entry) - (first != Allocator.NULL && isLeftOut(to, first) ? 1 : 0));
    }

    @Override
    public void writePart(RdbOutput to, long form, int part) {
        if (isLeftOut(to, part)) {
            return;
        }
        long content = to.keyspace().chains().content(part);
        int bytes = to.keyspace().chains().bytes(part);
        to.string(content, StreamNode.ID_BYTES);
        LongConsumer listpack = target -> new StreamListpack().write(content, bytes, target);
        to.encoder().blob(to.out(), StreamListpack.bytes(content), listpack);
    }

    /// Redis 8.8 and later refuse a file with a node whose entries are all deleted. Only a stream's first node can be such a node.
    private static boolean isLeftOut(RdbOutput to, int node) {
        return StreamNode.live(to.keyspace().chains().content(node)) == 0;
    }

    @Override
    public void copyParts(Values values, int ref, int copyRef, long copyEntry) {
        values.streams().open(ref).copyTo(copyRef);
    }

    @Override
    public long partBytes(Keyspace keyspace, Values values, int ref, long samples) {
        return values.streams().open(ref).memoryBytes(samples);
    }

    @Override
    public boolean load(LoadTarget to, ValueSlice.OfStream slice) {
        return to.values.streamBuilder().add(to.open(to.values.streams()), slice.part());
    }
}
