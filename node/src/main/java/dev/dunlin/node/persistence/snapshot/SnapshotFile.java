// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.snapshot;

import dev.dunlin.base.build.Build;
import dev.dunlin.base.feed.FeedMarks;
import dev.dunlin.base.feed.FeedState;
import dev.dunlin.base.receipt.Receipt;
import dev.dunlin.formats.rdb.RdbEncoder;
import dev.dunlin.formats.rdb.RdbWriter;
import dev.dunlin.node.config.Version;
import dev.dunlin.node.replication.log.SnapshotCut;
import dev.dunlin.node.replication.log.StoredTime;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.MigratingSlots;
import dev.dunlin.store.keyspace.OpenSlots;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import org.jspecify.annotations.Nullable;

/// The file that a snapshot writes, together with the encoded data that still has to wait.
///
/// The entries of each database follow a record that selects it. Entries that were about to change wait in chunks that contain
/// such records too, so a chunk may be written between any two entries.
///
/// Thread: owned by the node's loop.
final class SnapshotFile implements AutoCloseable {
    static final int SLICE_BYTES = 64 * 1024;

    private final EntryWriter entries;
    private final RdbWriter writer;
    private final RdbEncoder values;
    private final Spill spill;

    /// Entries that were about to change.
    private final DeferredBytes deferred;

    /// The rest of the chunk that is being placed. Nothing else may be written before it.
    private @Nullable ByteBuf placing;

    private int deferredDatabase;
    private int writtenDatabase = -1;

    SnapshotFile(EntryWriter entries, boolean compress, RdbWriter.Trailer trailer, Spill spill) {
        this.entries = entries;
        this.spill = spill;
        this.deferred = new DeferredBytes(spill);
        this.writer = new RdbWriter(PooledByteBufAllocator.DEFAULT, SLICE_BYTES, compress, trailer);
        this.values = writer.values();
    }

    void header(SnapshotForm form, long unixMs, Keyspace keyspace) {
        MigratingSlots moving = keyspace.moving();
        SnapshotCut cut = form.cut();
        if (form.formatFor(keyspace) == DataFormat.REDIS_8_8) {
            writer.headerOfRedis88();
        } else if (form.format() == DataFormat.VALKEY) {
            writer.headerOfValkey();
        } else if (form.format() == DataFormat.REDIS && keyspace.hasFieldTtls()) {
            writer.headerWithFieldTtls();
        } else {
            writer.header();
        }
        writer.aux("redis-ver", Version.REDIS);
        writer.aux("dunlin-ver", Build.VERSION);
        writer.aux("redis-bits", 64);
        writer.aux("ctime", unixMs / 1000);
        writer.aux("used-mem", keyspace.usedBytes());
        if (cut != null) {
            writer.aux("repl-stream-db", cut.streamDb());
            writer.aux("repl-id", cut.id().toString());
            writer.aux("repl-offset", cut.offset());
        }
        writer.aux("aof-base", form.aofBase() ? 1 : 0);
        if (form.dataMs() >= 0) {
            writer.aux(StoredTime.AUX, Long.toString(form.dataMs()));
        }
        if (!moving.slots().isEmpty()) {
            writer.aux(MigratingSlots.NAME, moving.text());
        }
        OpenSlots open = keyspace.openSlots();
        if (!open.marks().isEmpty()) {
            writer.aux(OpenSlots.NAME, open.text(open.marks().keySet()));
        }
        if (!keyspace.feed().state().equals(FeedState.OFF)) {
            writer.aux(FeedMarks.STATE, keyspace.feed().state().encode());
            writer.aux(FeedMarks.POSITION, keyspace.feed().position().encode());
        }
        writer.aux(Receipt.HORIZON_FIELD, keyspace.receipts().horizonMs());
        form.functions().forEach(writer::function);
    }

    /// Says how many keys a database has, before any of its keys.
    void size(int atCut, long keys, long keysWithExpiry) {
        select(atCut);
        writer.resizeDb(keys, keysWithExpiry);
    }

    void end() {
        writer.end();
    }

    /// {@return what was written since the last call, for the caller to release}
    ByteBuf take() {
        return writer.take();
    }

    int bufferedBytes() {
        return writer.bufferedBytes();
    }

    // Data that is written directly

    void entry(int atCut, int ref, long expireAtMs) {
        select(atCut);
        entries.write(values, out(entries.isLongEntry(ref)), ref, expireAtMs);
    }

    /// Prepares for the head of a large value.
    void begin(LargeValue value) {
        select(value.database);
    }

    void piece(LargeBlob value) {
        value.pass(values, writer.out());
    }

    void element(LargeTable value, int element) {
        entries.part(
                values,
                out(entries.isLongElement(element)),
                value.kind,
                value.elementForm,
                element);
        value.written++;
    }

    /// Ends a large table, all elements of which are written.
    void end(LargeTable value) {
        entries.end(values, writer.out(), value.kind);
    }

    void node(LargeValue value, int node) {
        entries.part(values, out(entries.isLongNode(node)), value.kind, value.elementForm, node);
        value.written++;
    }

    /// Writes a step of a stream's tail. {@return the work done, in items}
    int tail(StreamTail tail) {
        int items = tail.step(values, writer.out());
        if (tail.isDone()) {
            tail.afterEntry(values, writer.out());
        }
        return items;
    }

    /// {@return see [EntryWriter#tailItems]}
    long tailItems(long entry) {
        return entries.tailItems(entry);
    }

    private ByteBuf out(boolean isLong) {
        return isLong ? writer.outForLongValue() : writer.out();
    }

    private void select(int atCut) {
        if (writtenDatabase != atCut) {
            writer.selectDb(atCut);
            writtenDatabase = atCut;
        }
    }

    // Data that has to wait

    void holdEntry(int atCut, int ref, long expireAtMs) {
        boolean isLong = entries.isLongEntry(ref);
        ByteBuf out = deferred.out(isLong);
        if (!out.isReadable() || deferredDatabase != atCut) {
            RdbWriter.selectDb(values, out, atCut);
            deferredDatabase = atCut;
        }
        entries.write(values, out, ref, expireAtMs);
        spill.expectValue(isLong ? out.readableBytes() : 0);
        deferred.written();
    }

    /// @param hold whether it has to wait
    void receipt(byte[] encoded, boolean hold) {
        boolean isLong = encoded.length > SLICE_BYTES;
        RdbWriter.aux(values, hold ? deferred.out(isLong) : out(isLong), Receipt.FIELD, encoded);
        if (hold) {
            // It may have begun a chunk, in which no database is selected yet.
            deferredDatabase = -1;
            deferred.written();
        }
    }

    void holdHead(LargeValue value, long entry, long expireAtMs) {
        ByteBuf head = value.head.out(EntryWriter.hasLongHead(entry));
        if (value instanceof LargeBlob blob) {
            entries.key(values, head, entry, expireAtMs);
            value.head.written();
            blob.split(entries, values);
            return;
        }
        value.elementForm = entries.elementForm(entry);
        entries.head(values, head, entry, expireAtMs);
        value.head.written();
        if (value instanceof LargeChain chain && EntryWriter.hasTail(entry)) {
            chain.tail = entries.openTail(entry, entries.typeOf(entry));
        }
    }

    void holdElement(LargeTable value, int element) {
        boolean isLong = entries.isLongElement(element);
        ByteBuf out = value.early.out(isLong);
        entries.part(values, out, value.kind, value.elementForm, element);
        value.written++;
        spill.expectValue(isLong ? out.readableBytes() : 0);
        value.early.written();
    }

    void holdPieces(LargeBlob value, int offset, int bytes) {
        value.hold(values, offset, bytes);
    }

    boolean hasDeferredEntries() {
        return !deferred.isEmpty();
    }

    /// Same as [#place], for the waiting entries.
    boolean placeDeferredEntries() {
        // The chunk may select any database.
        writtenDatabase = -1;
        return place(deferred);
    }

    /// Begins to make a chunk part of the file.
    ///
    /// @return false while the chunk is read from disk
    boolean place(DeferredBytes from) {
        placing = from.take();
        return placing != null;
    }

    /// Writes more of the chunk that is being placed, until the buffer has a slice.
    ///
    /// @return false if there is no such chunk
    boolean placeMore() {
        ByteBuf chunk = placing;
        if (chunk == null) {
            return false;
        }
        writer.out()
                .writeBytes(chunk, Math.min(chunk.readableBytes(), SLICE_BYTES - bufferedBytes()));
        if (!chunk.isReadable()) {
            endPlacing();
        }
        return true;
    }

    private void endPlacing() {
        if (placing != null) {
            placing.release();
            placing = null;
        }
    }

    @Override
    public void close() {
        writer.close();
        deferred.release();
        endPlacing();
    }
}
