// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.formats.codec.Crc64;
import dev.dunlin.formats.rdb.DumpPayload;
import dev.dunlin.formats.rdb.RdbType;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.KeyName;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/// The RESTORE of a long string in an atomic migration. Each piece goes from the keyspace into its batch, so the target receives while this
/// node reads.
///
/// The command must be completed even if the key changes or is deleted meanwhile. The target then stores a wrong value. It never serves that
/// value, because [SlotCopy] sends a changed key again before the handover.
///
/// Thread: owned by the node's loop.
final class StreamedString {
    private final CommandContext context;
    private final KeyName name;
    private final int bytes;
    private int position;
    private long crc;

    /// Adds the beginning of the command to `batch`.
    StreamedString(CommandContext context, KeyName name, KeyBatch batch, int ref) {
        this.context = context;
        this.name = name;
        this.bytes = Entry.valueBytes(context.entry(ref));
        ByteBuf head = Unpooled.buffer().writeByte(RdbType.STRING.code());
        context.encoder().length(head, bytes);
        batch.beginRestore(
                ref, KeyBatch.Mode.COPY, head.readableBytes() + bytes + DumpPayload.FOOTER_BYTES);
        crc = Crc64.update(Crc64.START, head, 0, head.readableBytes());
        batch.payload().writeBytes(head);
        head.release();
    }

    /// Adds the next piece.
    ///
    /// @return whether the command is complete
    boolean advance(KeyBatch batch) {
        ByteBuf out = batch.payload();
        int start = out.writerIndex();
        int piece = Math.min(KeyBatch.BYTES, bytes - position);
        // A key that has expired keeps its value until it is deleted, which is a change.
        int ref = batch.findStored(name);
        if (ref != CommandContext.MISSING && fits(context.entry(ref))) {
            context.encoder().raw(out, Entry.value(context.entry(ref)) + position, piece);
        } else {
            out.writeZero(piece);
        }
        crc = Crc64.update(crc, out, start, piece);
        position += piece;
        if (position < bytes) {
            return false;
        }
        DumpPayload.sealSummed(out, RdbType.STRING.code(), crc);
        batch.endRestore(KeyBatch.Mode.COPY);
        return true;
    }

    private boolean fits(long entry) {
        return ValueKind.isString(Entry.kind(entry)) && Entry.valueBytes(entry) == bytes;
    }
}
