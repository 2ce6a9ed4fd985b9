// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.snapshot;

import dev.dunlin.base.feed.FeedMarks;
import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.rdb.RdbEncoder;
import dev.dunlin.formats.rdb.RdbWriter;
import dev.dunlin.node.config.Version;
import dev.dunlin.node.replication.DataFormat;
import dev.dunlin.node.replication.SnapshotCut;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.MigratingSlots;
import dev.dunlin.store.keyspace.OpenSlots;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;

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
    private final long heldBytesMax;

    /// Entries that were about to change.
    private final HeldBytes held = new HeldBytes();

    private int heldDatabase;
    private long heldBytes;
    private int writtenDatabase = -1;

    /// @param heldBytesMax how many bytes may wait
    SnapshotFile(
            EntryWriter entries, boolean compress, RdbWriter.Trailer trailer, long heldBytesMax) {
        this.entries = entries;
        this.heldBytesMax = heldBytesMax;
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
        writer.aux("redis-bits", 64);
        writer.aux("ctime", unixMs / 1000);
        writer.aux("used-mem", keyspace.usedBytes());
        if (cut != null) {
            writer.aux("repl-stream-db", cut.streamDb());
            writer.aux("repl-id", cut.id().toString());
            writer.aux("repl-offset", cut.offset());
        }
        writer.aux("aof-base", form.aofBase() ? 1 : 0);
        if (!moving.slots().isEmpty()) {
            writer.aux(MigratingSlots.NAME, moving.text());
        }
        OpenSlots open = keyspace.openSlots();
        if (!open.marks().isEmpty()) {
            writer.aux(OpenSlots.NAME, open.text(open.marks().keySet()));
        }
        if (keyspace.feed().isOn()) {
            writer.aux(FeedMarks.STATE, keyspace.feed().state().toString());
            writer.aux(FeedMarks.POSITION, keyspace.feed().position().toString());
        }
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

    void entry(int atCut, int ref) {
        select(atCut);
        entries.write(values, out(entries.isLongEntry(ref)), ref);
    }

    /// Writes the head of a large value.
    void head(LargeValue value) {
        select(value.database);
        ByteBuf chunk = value.head.take();
        heldBytes -= counted(chunk.readableBytes());
        writer.out().writeBytes(chunk);
        chunk.release();
    }

    void element(LargeTable value, int element) {
        entries.element(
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
        entries.node(values, out(entries.isLongNode(node)), value.kind, node);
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

    /// {@return see [EntryWriter#elementForm]}
    long elementForm(long entry) {
        return entries.elementForm(entry);
    }

    // Data that has to wait

    void holdEntry(int atCut, int ref) {
        ByteBuf out = entries.isLongEntry(ref) ? held.outForLongValue() : held.out();
        int before = out.readableBytes();
        if (before == 0 || heldDatabase != atCut) {
            RdbWriter.selectDb(values, out, atCut);
            heldDatabase = atCut;
        }
        entries.write(values, out, ref);
        heldBytes += counted(out.readableBytes()) - counted(before);
    }

    void holdHead(LargeValue value, long entry) {
        ByteBuf head = value.head.out();
        entries.head(values, head, entry);
        heldBytes += counted(head.readableBytes());
        if (value instanceof LargeChain chain && EntryWriter.hasTail(entry)) {
            chain.tail = entries.openTail(entry, entries.typeOf(entry));
        }
    }

    void holdElement(LargeTable value, int element) {
        ByteBuf out =
                entries.isLongElement(element) ? value.early.outForLongValue() : value.early.out();
        int before = out.readableBytes();
        entries.element(values, out, value.kind, value.elementForm, element);
        value.written++;
        heldBytes += counted(out.readableBytes()) - counted(before);
    }

    /// {@return how much of a chunk counts against the limit} A chunk with one very long value does not count. Otherwise no snapshot
    /// could ever finish while clients write to that value.
    private int counted(int chunkBytes) {
        return chunkBytes > Math.max(heldBytesMax / 4, Blob.LONG_BYTES) ? 0 : chunkBytes;
    }

    boolean hasHeldEntries() {
        return !held.isEmpty();
    }

    long heldBytes() {
        return heldBytes;
    }

    /// {@return whether more bytes wait than are allowed}
    boolean holdsTooMuch() {
        return heldBytes > heldBytesMax;
    }

    long heldBytesMax() {
        return heldBytesMax;
    }

    /// Makes a chunk of waiting entries part of the file.
    ///
    /// @return false when the buffer must be taken first
    boolean placeHeldEntries() {
        boolean placed = place(held);
        if (placed) {
            // It may have selected any database.
            writtenDatabase = -1;
        }
        return placed;
    }

    /// Makes a chunk part of the file.
    ///
    /// @return false when the buffer must be taken first
    boolean place(HeldBytes from) {
        if (writer.bufferedBytes() > 0) {
            return false;
        }
        ByteBuf chunk = from.take();
        heldBytes -= counted(chunk.readableBytes());
        writer.adopt(chunk);
        return true;
    }

    @Override
    public void close() {
        writer.close();
        held.release();
        heldBytes = 0;
    }
}
