// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.support;

import dev.dunlin.formats.rdb.DumpPayload;
import dev.dunlin.formats.rdb.FieldTtlTrailer;
import dev.dunlin.formats.rdb.RdbEncoder;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.persistence.snapshot.EntryWriter;
import dev.dunlin.node.persistence.snapshot.SlicedDump;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.TimedHash;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.collection.HashValue;
import io.netty.buffer.ByteBuf;

/// Writes a value in the format that DUMP returns and RESTORE reads.
///
/// Thread: owned by the node's loop.
public final class EntryDump {
    private EntryDump() {}

    /// {@return `rdb-format`}
    public static DataFormat configuredFormat(CommandContext ctx) {
        return DataFormat.of(ctx.services().settings().get(Directives.RDB_FORMAT));
    }

    /// {@return the format in which to write an entry: `wanted` where that makes a difference, or else [DataFormat#COMMON]}
    ///
    /// A value for which only Redis 8.8 has a type gets that type in any format.
    public static DataFormat formatFor(CommandContext ctx, int ref, DataFormat wanted) {
        long entry = ctx.entry(ref);
        if (ValueKind.isStream(Entry.kind(entry))) {
            return wanted == DataFormat.REDIS_8_8 ? wanted : DataFormat.COMMON;
        }
        return TimedHash.is(Entry.kind(entry)) && TimedHash.dueMs(entry) != TimedHash.NEVER
                ? wanted
                : DataFormat.COMMON;
    }

    /// {@return the DUMP payload of an entry as `rdb-format` says, which the caller must release}
    public static ByteBuf of(CommandContext ctx, int ref, long seenAtMs) {
        return of(ctx, ref, seenAtMs, formatFor(ctx, ref, configuredFormat(ctx)));
    }

    /// Same, in a given format.
    ///
    /// @param seenAtMs Unix time; [DataFormat#COMMON] leaves out fields that expire before it, and the others write their TTLs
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
            if (dump == null) {
                out.release();
            } else {
                dump.close();
            }
        }
    }

    /// Same as [#of(CommandContext, int, long)], for a reply. The payload and the reply exist together, so both need room.
    public static ByteBuf forReply(CommandContext ctx, int ref, ReplyWriter reply) {
        long bytesMax = reply.workBytesMax() / 2;
        // A value of up to an eighth of that is written in one step. A longer one is written in
        // slices, so that it is refused before its payload outgrows the room.
        if (reply.workBytesMax() == Long.MAX_VALUE
                || !SlicedDump.exceeds(ctx.keyspace(), ref, bytesMax / 8)) {
            return of(ctx, ref, ctx.unixMs());
        }
        SlicedDump dump = inSlices(ctx, ref, formatFor(ctx, ref, configuredFormat(ctx)));
        try {
            while (!dump.advance(ref)) {
                long bytes = dump.payload().readableBytes();
                if (bytes > bytesMax) {
                    throw new CommandException(RespError.replyTooLong(bytesMax));
                }
                if (ctx.mayBlock()) {
                    reply.requireWorkRoom(2 * bytes);
                }
            }
            if (!hasExpiredFields(ctx.entry(ref), ctx.unixMs())) {
                return dump.payload().retain();
            }
        } finally {
            dump.close();
        }
        // Slices cannot leave out the expired fields that a replica still has. They have only shown
        // that the payload fits.
        return of(ctx, ref, ctx.unixMs());
    }

    private static boolean hasExpiredFields(long entry, long unixMs) {
        return TimedHash.is(Entry.kind(entry)) && TimedHash.dueMs(entry) <= unixMs;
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
        hash.forEach(pair ->
                encoder.strings(
                        out,
                        pair.fieldAddress(),
                        pair.fieldBytes(),
                        pair.valueAddress(),
                        pair.valueBytes()));
        int start = out.writerIndex();
        hash.forEach(pair -> {
            if (pair.timeMs() != HashValue.NO_TIME) {
                FieldTtlTrailer.add(out, pair.fieldAddress(), pair.fieldBytes(), pair.timeMs());
            }
        });
        FieldTtlTrailer.end(out, start);
    }
}
