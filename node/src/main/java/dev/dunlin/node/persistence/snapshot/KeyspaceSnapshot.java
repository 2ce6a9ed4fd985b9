// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.snapshot;

import dev.dunlin.base.Invariant;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.receipt.Receipt;
import dev.dunlin.formats.replication.SnapshotSink;
import dev.dunlin.node.replication.sync.SnapshotSource;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.KeySlot;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.SnapshotHook;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.HashIndex;
import dev.dunlin.store.offheap.NodeChain;
import io.netty.buffer.ByteBuf;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// All data of a node at one instant, as an RDB file. The node's loop creates it in slices, while writes continue.
///
/// ```
/// begin     every entry that exists is unmarked (the keyspace swaps the meaning of the mark bit, which costs nothing)
/// next()    walks the tables; writes what is unmarked, and marks it
/// a write   finds its entry unmarked: its old value is encoded first, and it is marked; new entries are created marked
///
/// the file  ... entry entry | head pair pair pair pair ... early pairs | entry entry entry ...
///                             a large hash, over many slices             deferred meanwhile, because they were about to change
/// ```
///
/// So every entry that existed at the cut is written exactly once, in the state that it had then. The only extra memory is for
/// the old values that are deferred. A [Spill] moves them to disk, so a slow receiver never makes writes wait.
///
/// A large table or chain is never written in one go: it becomes a [LargeValue], when the walk finds it or when the first write
/// does. Elements of a table have mark bits of their own, so a write to an element that was not written yet sets only that
/// element aside. Nodes of a chain are pinned ([NodeChain]), so a write to a node that was not written yet changes a copy. When
/// the key is deleted, the snapshot keeps the table, or the nodes, until they are written. The same goes for a slot that is
/// dropped, and for a database that is emptied. Only when all databases are emptied does the snapshot fail, as Redis stops its
/// saving child process then.
///
/// A long string or sketch is a [LargeBlob], and the groups of a stream are a [StreamTail]. A change of a TTL keeps only the old time ([OldExpiries]).
///
/// There is only one at a time. An abandoned snapshot continues its walk without writing, until all entries are marked again.
///
/// Thread: owned by the node's loop.
public final class KeyspaceSnapshot implements SnapshotSource, SnapshotHook {
    private static final Logger LOG = LoggerFactory.getLogger(KeyspaceSnapshot.class);

    /// How many entries and elements one slice visits, give or take one hash chain or small value. Tables and chains
    /// count too, even empty ones.
    static final int VISITS_PER_SLICE = 2048;

    /// A table with more elements, or with more bytes, is not written in one go.
    static final int SMALL_ELEMENTS_MAX = 512;

    private static final int SMALL_BYTES_MAX = 64 * 1024;

    /// A chain with more nodes is not written in one go.
    private static final int SMALL_NODES_MAX = 16;

    /// Writing this many bytes of a node counts as one visit. A node counts as [#SMALL_ELEMENTS_MAX] visits at most.
    private static final int BYTES_PER_VISIT = 64;

    /// The limit for the old values of a snapshot that has no disk.
    private static final long DEFERRED_BYTES_MAX = 256L << 20;

    private final Keyspace keyspace;
    private final Allocator allocator;
    private final HashIndex index;
    private final NodeChain chains;
    private final SnapshotFile file;
    private final Spill spill;
    private final Runnable released;
    private final SnapshotWalk walk;
    private final @Nullable SlotSet slots;
    private final IntConsumer visitElement = this::visitElement;
    private final IntConsumer markElement = this::markElement;
    private final IntConsumer measureElement = this::measureElement;

    /// Large values that wait, and the one that is being written: nothing else may be written until it is complete.
    private final ArrayDeque<LargeValue> waiting = new ArrayDeque<>();

    private @Nullable LargeValue current;

    /// All large tables that are not completely written yet, by their root.
    private final IntObjectMap<LargeTable> byTable = new IntObjectHashMap<>();

    /// All long strings and sketches that are not completely written yet, by their entry.
    private final IntObjectMap<LargeBlob> byEntry = new IntObjectHashMap<>();

    private final OldExpiries oldExpiries = new OldExpiries();

    /// The next bytes of the file, which [#writeAhead] has made before the receiver asked for them.
    private final DeferredBytes ahead;

    private Runnable onMore = () -> {};
    private Runnable afterOldValue = () -> {};
    private long keysTotal;
    private long keysProcessed;
    private long visits;
    private long sliceEnd;
    private long measuredBytes;
    private boolean finished;
    private boolean ended;
    private boolean writing = true;
    private boolean abandoned;
    private @Nullable String failure;
    private boolean lackedMemory;
    private boolean keptTooMuch;

    private KeyspaceSnapshot(Keyspace keyspace, SnapshotForm form, Runnable released, Spill spill) {
        this.keyspace = keyspace;
        this.allocator = keyspace.allocator();
        this.index = keyspace.index();
        this.chains = keyspace.chains();
        this.file =
                new SnapshotFile(
                        new EntryWriter(keyspace, form.formatFor(keyspace)),
                        form.compress(),
                        form.trailer(),
                        spill);
        this.spill = spill;
        this.ahead = new DeferredBytes(spill);
        this.released = released;
        this.slots = form.slots();
        this.walk = new SnapshotWalk(keyspace, this::visitEntry);
    }

    /// Starts a snapshot of the data as it is at this moment. A lack of memory shows in [#failure], here as at any later time.
    ///
    /// @param released called when another snapshot may start
    public static KeyspaceSnapshot begin(
            Keyspace keyspace, SnapshotForm form, long unixMs, Runnable released) {
        return begin(
                keyspace, form, unixMs, released, new Spill(DEFERRED_BYTES_MAX, null, () -> {}));
    }

    /// Same as [#begin(Keyspace, SnapshotForm, long, Runnable)], but old values wait in `spill`, which the snapshot closes.
    public static KeyspaceSnapshot begin(
            Keyspace keyspace, SnapshotForm form, long unixMs, Runnable released, Spill spill) {
        var snapshot = new KeyspaceSnapshot(keyspace, form, released, spill);
        spill.onTransfer(snapshot::transferred);
        try {
            snapshot.file.header(form, unixMs, keyspace);
            snapshot.sizes();
        } catch (OutOfMemoryError e) {
            snapshot.failForMemory(e);
        }
        keyspace.beginSnapshot(snapshot);
        return snapshot;
    }

    private void sizes() {
        for (int i = 0; i < keyspace.databases(); i++) {
            Database database = keyspace.database(i);
            if (slots != null) {
                slots.forEach(slot -> keysTotal += database.slotSize(slot));
            } else if (database.size() > 0) {
                keysTotal += database.size();
                file.size(i, database.size(), database.expiringCount());
            }
        }
    }

    @Override
    public long totalBytes() {
        return SnapshotSink.UNKNOWN_BYTES;
    }

    @Override
    public @Nullable ByteBuf next(int maxBytes) {
        if (ended || !writing) {
            return null;
        }
        try {
            ByteBuf slice = ahead.isEmpty() ? writeSlice(maxBytes) : ahead.take();
            if (slice == null) {
                checkDeferred();
            }
            return slice;
        } catch (OutOfMemoryError e) {
            failForMemory(e);
            return null;
        }
    }

    private @Nullable ByteBuf writeSlice(int maxBytes) {
        boolean waitsForDisk = !advance(Math.min(maxBytes, SnapshotFile.SLICE_BYTES), this::step);
        if (!writing || (waitsForDisk && file.bufferedBytes() == 0)) {
            return null;
        }
        if (finished) {
            file.end();
        }
        ByteBuf slice = file.take();
        ended = finished;
        return slice;
    }

    /// Writes a slice of the large values and dropped slots without waiting for the receiver, to free the memory that is kept for them.
    ///
    /// @return whether there may be another slice right now
    public boolean writeAhead() {
        if (!writing || finished || !spill.hasRoom()) {
            return false;
        }
        try {
            boolean more = advance(SnapshotFile.SLICE_BYTES, this::stepOfKept);
            if (writing) {
                holdSlice();
            }
            return more;
        } catch (OutOfMemoryError e) {
            failForMemory(e);
            return false;
        }
    }

    private void holdSlice() {
        ByteBuf slice = file.take();
        try {
            ahead.append(slice);
        } finally {
            slice.release();
        }
    }

    private void transferred() {
        checkDeferred();
        onMore.run();
    }

    @Override
    public boolean ended() {
        return ended;
    }

    @Override
    public @Nullable String failure() {
        return failure;
    }

    /// {@return whether it failed because the node's buffers took all memory}
    public boolean lackedMemory() {
        return lackedMemory;
    }

    /// {@return whether it failed by [#failForKept]}
    public boolean keptTooMuch() {
        return keptTooMuch;
    }

    /// Fails the snapshot, because it keeps too much in memory.
    ///
    /// @param reason the limit, and how to raise it
    public void failForKept(String reason) {
        if (writing) {
            keptTooMuch = true;
            // A disk helps only with the old values that wait for it.
            boolean waitsForDisk = deferredBytes() > keyspace.keptBytes();
            warnAndFail(
                    reason
                            + (waitsForDisk
                                    ? ", or give dir a faster disk with more free space"
                                    : ", or delete and replace less data during a snapshot"));
        }
    }

    /// Sets what is called when an old value may have been set aside. It may call [#failForKept].
    public void afterOldValue(Runnable check) {
        afterOldValue = check;
    }

    @Override
    public void onMore(Runnable callback) {
        onMore = callback;
    }

    @Override
    public void close() {
        abandoned = true;
        stopWriting();
    }

    /// {@return whether it was abandoned and still has entries to mark; call [#sweep] then}
    public boolean needsSweep() {
        return abandoned && !finished;
    }

    /// Marks some more entries of an abandoned snapshot.
    public void sweep() {
        advance(SnapshotFile.SLICE_BYTES, this::step);
    }

    /// {@return entries, elements, tables and chains visited so far, as a measure of the work done}
    long visits() {
        return visits;
    }

    /// {@return keys that existed at the cut}
    public long keysTotal() {
        return keysTotal;
    }

    /// {@return keys of the cut that were written so far, or set aside to be written}
    public long keysProcessed() {
        return keysProcessed;
    }

    /// {@return bytes of old values that wait in memory}
    long deferredBytes() {
        return spill.memoryBytes();
    }

    // The walk through the data

    /// Writes until about `maxBytes` are buffered, or a slice's work is done.
    ///
    /// @return false if a step could do nothing
    private boolean advance(int maxBytes, BooleanSupplier step) {
        sliceEnd = visits + VISITS_PER_SLICE;
        while (!finished && visits < sliceEnd && (!writing || file.bufferedBytes() < maxBytes)) {
            if (!file.placeMore() && !step.getAsBoolean()) {
                return false;
            }
        }
        return true;
    }

    /// {@return false while the next bytes are read from disk}
    private boolean step() {
        if (current == null && file.hasDeferredEntries()) {
            return file.placeDeferredEntries();
        }
        if (hasLargeValue() || !walk.isDone()) {
            return stepOfData();
        }
        finished = true;
        keyspace.endSnapshot();
        released.run();
        return true;
    }

    private boolean stepOfKept() {
        return (hasLargeValue() || walk.hasDropped()) && stepOfData();
    }

    private boolean hasLargeValue() {
        return current != null || !waiting.isEmpty();
    }

    private boolean stepOfData() {
        if (hasLargeValue()) {
            current = current != null ? current : waiting.remove();
            return advance(current);
        }
        visits++;
        walk.step();
        return true;
    }

    /// Does one step of a large value.
    ///
    /// @return false while the next bytes are read from disk
    private boolean advance(LargeValue value) {
        if (!value.head.isEmpty()) {
            file.begin(value);
            return file.place(value.head);
        }
        return switch (value) {
            case LargeTable table -> advance(table);
            case LargeChain chain -> advance(chain);
            case LargeBlob blob -> advance(blob);
        };
    }

    private boolean advance(LargeBlob blob) {
        visits++;
        if (!blob.hasPieces()) {
            byEntry.remove(blob.ref());
            complete(blob);
            return true;
        }
        DeferredBytes deferred = blob.deferred();
        if (deferred != null) {
            return file.place(deferred);
        }
        file.piece(blob);
        return true;
    }

    private boolean advance(LargeTable table) {
        if (!table.scanned && table.root() != Allocator.NULL) {
            visits++;
            table.cursor = index.scan(table.root(), table.cursor, visitElement);
            table.scanned = table.cursor == 0;
        } else if (!table.early.isEmpty()) {
            return file.place(table.early);
        } else {
            complete(table);
            if (writes(table)) {
                file.end(table);
            }
            if (table.root() != Allocator.NULL) {
                byTable.remove(table.root());
            }
            if (table.owned()) {
                keyspace.dispose(table.root(), allocator::free);
            }
        }
        return true;
    }

    private boolean advance(LargeChain chain) {
        int node = chain.node();
        if (node == Allocator.NULL) {
            if (chain.tail != null && !chain.tail.isDone()) {
                visits += file.tail(chain.tail);
            } else {
                complete(chain);
            }
            return true;
        }
        if (writing) {
            countNode(node);
            file.node(chain, node);
        } else {
            visits++;
        }
        chain.pass();
        return true;
    }

    private void countNode(int node) {
        visits += 1 + Math.min(SMALL_ELEMENTS_MAX - 1, chains.bytes(node) / BYTES_PER_VISIT);
    }

    private void complete(LargeValue value) {
        current = null;
        value.release();
        if (writes(value) && value.written != value.count) {
            // This is a bug, and it makes the file unreadable, so the snapshot must fail.
            LOG.error("snapshot failed parts={} written={}", value.count, value.written);
            fail("a large value was not written as a whole");
        }
    }

    private boolean writes(LargeValue value) {
        return writing && !(value instanceof LargeTable table && table.skipped);
    }

    private boolean isSkipped(long entry) {
        return slots != null
                && !slots.contains(KeySlot.of(Entry.key(entry), Entry.keyBytes(entry)));
    }

    private void visitEntry(int atCut, int ref) {
        visit(atCut, ref, false);
    }

    /// @param early whether the entry is about to change, so that its old value must be deferred until it can be written
    private void visit(int atCut, int ref, boolean early) {
        visits++;
        long entry = allocator.address(ref);
        if (isMarked(entry)) {
            return;
        }
        Entry.mark(entry, keyspace.currentMark());
        if (atCut == keyspace.databases()) {
            visitReceipt(ref, early);
            return;
        }
        boolean skipped = isSkipped(entry);
        keysProcessed += skipped ? 0 : 1;
        long expireAtMs = oldExpiries.take(ref, entry);
        // Once a slice has done its share, any table or chain that it still
        // finds waits for a later slice.
        boolean mayWait = !early && visits >= sliceEnd;
        int table = EntryWriter.table(entry);
        if (table != Allocator.NULL) {
            if (mayWait || isLarge(table)) {
                var value =
                        new LargeTable(spill, atCut, Entry.kind(entry), table, index.size(table));

                value.skipped = skipped;
                byTable.put(table, value);
                enqueue(value, entry, expireAtMs);
                return;
            }
            index.forEach(table, markElement);
        } else if (!skipped && EntryWriter.isChain(entry)) {
            long header = Entry.value(entry);
            long tailItems = writing ? file.tailItems(entry) : 0;
            if (writing
                    && (mayWait
                            || tailItems > StreamWriter.SHORT_TAIL_ITEMS_MAX
                            || isLargeChain(header))) {
                visits += NodeChain.nodes(header);
                enqueue(
                        new LargeChain(spill, atCut, Entry.kind(entry), chains, header),
                        entry,
                        expireAtMs);
                return;
            }
            visits += tailItems;
            for (int node = NodeChain.first(header);
                    writing && node != Allocator.NULL;
                    node = chains.next(node)) {
                countNode(node);
            }
        }
        if (!writing || skipped) {
            return;
        }
        if (LargeBlob.suits(entry)) {
            var value = new LargeBlob(spill, atCut, Entry.kind(entry), keyspace, ref);
            byEntry.put(ref, value);
            enqueue(value, entry, expireAtMs);
        } else if (early) {
            file.holdEntry(atCut, ref, expireAtMs);
        } else {
            file.entry(atCut, ref, expireAtMs);
        }
    }

    /// A snapshot of some slots has all sessions, because each also stands for its earlier requests.
    private void visitReceipt(int ref, boolean early) {
        if (!writing) {
            return;
        }
        Receipt receipt = keyspace.receipts().read(ref);
        if (slots == null
                || slots.contains(receipt.slot())
                || receipt.kind() == Receipt.Kind.SESSION) {
            file.receipt(receipt.encode(), early);
        }
    }

    private void enqueue(LargeValue value, long entry, long expireAtMs) {
        waiting.add(value);
        if (writes(value)) {
            file.holdHead(value, entry, expireAtMs);
        }
    }

    /// {@return whether a chain has too many nodes, or too many bytes, to be written in one go}
    private boolean isLargeChain(long header) {
        int nodes = NodeChain.nodes(header);
        if (nodes == 1) {
            // That is no more work than a string of this size.
            return false;
        }
        long bytes = 0;
        for (int node = NodeChain.first(header);
                nodes <= SMALL_NODES_MAX && node != Allocator.NULL;
                node = chains.next(node)) {
            visits++;
            bytes += chains.bytes(node);
        }
        return nodes > SMALL_NODES_MAX || bytes > SMALL_BYTES_MAX;
    }

    /// {@return whether a table has too many elements, or too many bytes, to be written in one go}
    private boolean isLarge(int table) {
        if (index.size(table) > SMALL_ELEMENTS_MAX) {
            return true;
        }
        measuredBytes = 0;
        long cursor = 0;
        do {
            cursor = index.scan(table, cursor, measureElement);
        } while (cursor != 0 && measuredBytes <= SMALL_BYTES_MAX);
        return measuredBytes > SMALL_BYTES_MAX;
    }

    private void measureElement(int element) {
        visits++;
        measuredBytes += Entry.bytes(allocator.address(element));
    }

    private void markElement(int element) {
        visits++;
        Entry.mark(allocator.address(element), keyspace.currentMark());
    }

    private void visitElement(int element) {
        visits++;
        long address = allocator.address(element);
        if (current instanceof LargeTable value && !isMarked(address)) {
            Entry.mark(address, keyspace.currentMark());
            if (writes(value)) {
                file.element(value, element);
            }
        }
    }

    private boolean isMarked(long entry) {
        return Entry.mark(entry) == keyspace.currentMark();
    }

    /// Fails the snapshot, and lets the write continue: only the snapshot needed the old value.
    private void failForMemory(OutOfMemoryError e) {
        LOG.warn("snapshot failed held_bytes={} reason=\"{}\"", deferredBytes(), e.getMessage());
        lackedMemory = true;
        fail("no memory for data that waits to be sent");
    }

    private void checkDeferred() {
        String reason = writing ? spill.failure() : null;
        if (reason != null) {
            warnAndFail(reason);
        }
    }

    private void warnAndFail(String reason) {
        LOG.warn(
                "snapshot failed held_bytes={} deleted_bytes={} reason=\"{}\"",
                deferredBytes(),
                keyspace.keptBytes(),
                reason);
        fail(reason);
    }

    // Calls from the keyspace

    @Override
    public void beforeChange(int database, int ref, int offset, int bytes) {
        try {
            visit(walk.numberAtCut(database), ref, true);
            LargeBlob blob = bytes == 0 ? null : blob(ref);
            if (blob != null) {
                file.holdPieces(blob, offset, bytes);
            }
        } catch (OutOfMemoryError e) {
            failForMemory(e);
        }
        checkDeferred();
        afterOldValue.run();
    }

    @Override
    public void beforeExpiryChange(int database, int ref) {
        long entry = allocator.address(ref);
        if (writing && !isMarked(entry) && !oldExpiries.keep(ref, entry)) {
            beforeChange(database, ref, 0, 0);
        }
    }

    @Override
    public void beforeElementChange(int root, int element) {
        visits++;
        long address = allocator.address(element);
        if (isMarked(address)) {
            return;
        }
        Entry.mark(address, keyspace.currentMark());
        if (!writing) {
            return;
        }
        LargeTable value = byTable.get(root);
        if (value == null) {
            throw Invariant.broken("an element is unwritten, its value is not");
        }
        if (value.skipped) {
            return;
        }
        try {
            file.holdElement(value, element);
        } catch (OutOfMemoryError e) {
            failForMemory(e);
        }
        checkDeferred();
        afterOldValue.run();
    }

    private @Nullable LargeBlob blob(int ref) {
        return byEntry.isEmpty() ? null : byEntry.get(ref);
    }

    @Override
    public void moved(int ref, int newRef) {
        oldExpiries.moved(ref, newRef);
        LargeBlob blob = blob(ref);
        if (blob != null) {
            byEntry.remove(ref);
            byEntry.put(newRef, blob);
            blob.moved(newRef);
        }
    }

    @Override
    public boolean keepsEntry(int ref) {
        LargeBlob blob = blob(ref);
        if (blob != null) {
            blob.own();
        }
        return blob != null;
    }

    @Override
    public boolean keepsTable(int root) {
        LargeTable value = byTable.get(root);
        if (value == null) {
            return false;
        }
        if (writes(value)) {
            value.own();
            return true;
        }
        byTable.remove(root);
        value.forget();
        return false;
    }

    @Override
    public boolean keepsSlot(int database, int slot, int root, IntConsumer freeEntry) {
        int atCut = walk.numberAtCut(database);
        if (!writing || walk.hasPassed(atCut, slot)) {
            return false;
        }
        walk.addDropped(atCut, root, freeEntry);
        return true;
    }

    @Override
    public void beforeDataSetGoes() {
        // Finishing would mean keeping the whole dropped data set in memory for a file that is not
        // needed.
        fail("the data set was emptied");
    }

    @Override
    public void swapped(int left, int right) {
        walk.swapped(left, right);
    }

    @Override
    public void keyspaceCloses() {
        // The loop takes no more tasks.
        onMore = () -> {};
        fail("the keyspace was closed");
        // There will be no more slices in which the nodes could be unpinned.
        waiting.forEach(KeyspaceSnapshot::letGo);
        if (current != null) {
            letGo(current);
        }
    }

    private static void letGo(LargeValue value) {
        if (value instanceof LargeChain chain) {
            chain.passAll();
        }
    }

    private void fail(String reason) {
        if (writing) {
            failure = reason;
            stopWriting();
            onMore.run();
        }
    }

    /// Releases all buffers, and everything that only this snapshot still needed. Marking and unpinning continue.
    private void stopWriting() {
        if (!writing) {
            return;
        }
        writing = false;
        file.close();
        ahead.release();
        spill.close();
        byEntry.clear();
        oldExpiries.clear();
        walk.disposeOfDropped();
        waiting.forEach(this::giveBack);
        if (current != null) {
            giveBack(current);
        }
    }

    private void giveBack(LargeValue value) {
        value.release();
        if (value instanceof LargeTable table && table.owned()) {
            byTable.remove(table.root());
            keyspace.dispose(table.root(), allocator::free);
            table.forget();
        }
    }
}
