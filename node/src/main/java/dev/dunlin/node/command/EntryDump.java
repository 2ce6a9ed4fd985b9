// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import dev.dunlin.node.keyspace.TimedHash;
import dev.dunlin.node.offheap.Entry;
import dev.dunlin.node.persistence.rdb.DumpPayload;
import dev.dunlin.node.persistence.rdb.FieldTimesTrailer;
import dev.dunlin.node.persistence.rdb.RdbEncoder;
import dev.dunlin.node.persistence.snapshot.EntryWriter;
import dev.dunlin.node.persistence.snapshot.SlicedDump;
import dev.dunlin.node.replication.DataFormat;
import dev.dunlin.node.value.HashValue;
import io.netty.buffer.ByteBuf;

/// Writes a value in the format that DUMP returns and RESTORE reads.
///
/// Thread: owned by the node's loop.
public final class EntryDump {
    private EntryDump() {}

    /// {@return the DUMP payload of an entry, which the caller must release}
    ///
    /// @param seenAtMs Unix time; fields of a hash that expire before it are left out
    public static ByteBuf of(CommandContext ctx, int ref, long seenAtMs) {
        return of(ctx, ref, seenAtMs, DataFormat.COMMON);
    }

    /// Same, for servers that have a format of their own for hashes whose fields expire.
    public static ByteBuf of(CommandContext ctx, int ref, long seenAtMs, DataFormat format) {
        SlicedDump dump = format == DataFormat.COMMON ? null : inSlices(ctx, ref, format);
        ByteBuf out = dump == null ? SlicedDump.bufferFor(ctx.keyspace(), ref) : dump.payload();
        try {
            if (dump == null) {
                write(ctx, ref, seenAtMs, out);
            }
            while (dump != null && !dump.advance(ref)) {
                // All slices at once.
            }
            return out.retain();
        } finally {
            out.release();
        }
    }

    /// {@return a writer for the payload of a long value}
    public static SlicedDump inSlices(CommandContext ctx, int ref, DataFormat format) {
        return new SlicedDump(ctx.keyspace(), ctx.encoder(), format, ref);
    }

    private static void write(CommandContext ctx, int ref, long seenAtMs, ByteBuf out) {
        if (TimedHash.is(Entry.kind(ctx.entry(ref)))) {
            writeTimed(ctx.values().hashes().open(ref).seenAt(seenAtMs), ctx.encoder(), out);
        } else {
            new EntryWriter(ctx.keyspace()).writeValue(ctx.encoder(), out, ref);
        }
        DumpPayload.seal(out, 0);
    }

    /// Writes a hash that every Redis version can read, and the expiry times of its fields in a trailer that only Dunlin reads.
    private static void writeTimed(HashValue hash, RdbEncoder encoder, ByteBuf out) {
        encoder.hashHeader(out, hash.shownCount());
        hash.forEach(pair -> {
            encoder.string(out, pair.fieldAddress(), pair.fieldBytes());
            encoder.string(out, pair.valueAddress(), pair.valueBytes());
        });
        int start = out.writerIndex();
        hash.forEach(pair -> {
            if (pair.timeMs() != HashValue.NO_TIME) {
                FieldTimesTrailer.add(
                        encoder, out, pair.fieldAddress(), pair.fieldBytes(), pair.timeMs());
            }
        });
        FieldTimesTrailer.end(out, start);
    }
}
