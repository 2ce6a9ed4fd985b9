// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.KeyName;
import dev.dunlin.node.command.support.EntryDump;
import dev.dunlin.node.persistence.snapshot.SlicedDump;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/// The one RESTORE of a long value that cannot go as a [SlicedKey]. First its payload is written, a slice for each batch; then it is sent, a piece in
/// each batch. Nothing else may be added to these batches. In an atomic migration, a string needs no payload of its own; see [StreamedString].
///
/// Thread: owned by the node's loop.
final class LongKey {

    enum Progress {
        MORE,
        SENT,
        /// The key does not exist any more, and nothing was sent.
        GONE,
        /// Its payload exceeds a buffer or the limit of the target, and nothing was sent.
        TOO_LONG
    }

    private final CommandContext context;
    private final KeyName name;
    private final KeyBatch.Mode mode;
    private final DataFormat format;
    private final TargetLimit limit;
    private @Nullable SlicedDump dump;
    private @Nullable ByteBuf complete;
    private @Nullable StreamedString streamed;
    private boolean changed;

    LongKey(
            CommandContext context,
            KeyName name,
            KeyBatch.Mode mode,
            DataFormat format,
            TargetLimit limit) {
        this.limit = limit;
        this.context = context;
        this.name = name;
        this.mode = mode;
        this.format = format;
    }

    KeyName name() {
        return name;
    }

    DataFormat format() {
        return format;
    }

    /// {@return whether nothing has been sent yet}
    boolean isBeingRead() {
        return complete == null && streamed == null;
    }

    /// The value has changed while it was being read. It is read again in one turn, or it might never be complete.
    void changed() {
        changed = true;
    }

    /// Does the next slice of the work. After any other result than [Progress#MORE], only [#close] may follow.
    Progress advance(KeyBatch batch) {
        if (streamed != null) {
            return streamed.advance(batch) ? Progress.SENT : Progress.MORE;
        }
        if (complete != null) {
            batch.piece(complete);
            if (complete.isReadable()) {
                return Progress.MORE;
            }
            batch.endRestore(mode);
            return Progress.SENT;
        }
        int ref = batch.find(name);
        if (ref == CommandContext.MISSING) {
            return Progress.GONE;
        }
        if (mode == KeyBatch.Mode.COPY && ValueKind.isString(Entry.kind(context.entry(ref)))) {
            streamed = new StreamedString(context, name, batch, ref);
            return Progress.MORE;
        }
        try {
            complete = read(batch, ref);
        } catch (IndexOutOfBoundsException full) {
            return Progress.TOO_LONG;
        }
        ByteBuf written = complete == null && dump != null ? dump.payload() : complete;
        if (written != null && !limit.allows(name, written.readableBytes())) {
            return Progress.TOO_LONG;
        }
        if (complete != null) {
            batch.beginRestore(ref, mode, complete.readableBytes());
        }
        return Progress.MORE;
    }

    /// {@return the payload, once it is complete}
    private @Nullable ByteBuf read(KeyBatch batch, int ref) {
        if (dump == null && SlicedDump.isLong(context.keyspace(), ref)) {
            dump = EntryDump.inSlices(context, ref, format);
        }
        if (dump == null || changed || !dump.fits(ref)) {
            return batch.dump(ref, format);
        }
        return dump.advance(ref) ? dump.payload().retain() : null;
    }

    void close() {
        if (dump != null) {
            dump.close();
        }
        if (complete != null) {
            complete.release();
        }
    }
}
