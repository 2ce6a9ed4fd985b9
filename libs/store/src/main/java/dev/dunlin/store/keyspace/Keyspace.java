// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.base.Invariant;
import dev.dunlin.base.feed.FeedState;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.DebugAllocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.ExpiryHeap;
import dev.dunlin.store.offheap.HashIndex;
import dev.dunlin.store.offheap.NodeChain;
import dev.dunlin.store.offheap.OrderedTree;
import dev.dunlin.store.offheap.ScoreTree;
import dev.dunlin.store.offheap.ScratchRegion;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// All databases of a node, and what they share: memory, the hash function of the tables, the access statistics and the snapshot
/// mark.
///
/// Thread: owned by the node's loop.
public final class Keyspace implements AutoCloseable {
    /// Chains of up to this many nodes are freed at once, longer ones in slices.
    private static final int NODES_AT_ONCE_MAX = 16;

    private final Allocator allocator;
    private final HashIndex index;
    private final NodeChain chains;
    private final ScoreTree scores;
    private final IdTree idTrees;
    private final Reclaimer reclaimer;
    private final IdempotentIds idempotentIds;
    private final ExpiryHeap fieldHeaps;
    private final Database[] databases;
    private final Database drafts;
    private final Database receiptEntries;
    private final Receipts receipts;
    private final List<Integer> scratch = new ArrayList<>();
    private final List<Runnable> closers = new ArrayList<>();
    private final ScratchRegion outputScratch = new ScratchRegion(1L << 31);
    private final AccessStamp access = new AccessStamp();
    private final KeptTables kept;
    private final FunctionLibraries libraries = new FunctionLibraries();
    private final MigratingSlots moving = new MigratingSlots();
    private final Redis88Data redis88Data = new Redis88Data();
    private final OpenSlots openSlots = new OpenSlots();
    private final FeedData feed;
    private final StreamCuts streamCuts = new StreamCuts(this);
    private final GroupIndexes groupIndexes = new GroupIndexes(this);

    private @Nullable SnapshotHook snapshot;
    private boolean currentMark;
    private long keptEntryBytes;
    private long changes;

    /// How the heap of a large hash sees the fields in it: as elements that have the form of an [Entry].
    private record ElementTimes(Allocator allocator) implements ExpiryHeap.Items {
        @Override
        public long timeMs(int ref) {
            return Entry.expireAtMs(allocator.address(ref));
        }

        @Override
        public void position(int ref, int position) {
            Entry.expiryPosition(allocator.address(ref), position);
        }
    }

    /// @param allocator closed with this keyspace
    /// @param slots tables per database: 16,384 in cluster mode, else 1
    /// @param hashSeed random in production
    public Keyspace(Allocator allocator, int databases, int slots, long hashSeed) {
        this.allocator = allocator;
        this.index = new HashIndex(allocator, hashSeed);
        this.chains = new NodeChain(allocator);
        this.scores = new ScoreTree(allocator);
        this.idTrees = new IdTree(allocator);
        this.reclaimer = new Reclaimer(index);
        this.idempotentIds = new IdempotentIds(index, idTrees, streamCuts, redis88Data);
        this.kept = new KeptTables(index);
        this.fieldHeaps = new ExpiryHeap(allocator, new ElementTimes(allocator));
        this.feed = new FeedData(slots > 1);
        this.drafts = new Database(0, this, 1);
        this.receiptEntries = new Database(databases, this, slots + 1);
        this.receipts = new Receipts(this, receiptEntries);
        this.databases = new Database[databases];
        for (int i = 0; i < databases; i++) {
            this.databases[i] = new Database(i, this, slots);
        }
    }

    public Allocator allocator() {
        return allocator;
    }

    /// {@return the operations on tables, including those inside values}
    public HashIndex index() {
        return index;
    }

    /// {@return the operations on values that are chains of blocks}
    public NodeChain chains() {
        return chains;
    }

    /// {@return the operations on the trees that keep sorted sets in order}
    public ScoreTree scores() {
        return scores;
    }

    /// {@return the operations on trees of ids}
    public IdTree idTrees() {
        return idTrees;
    }

    /// {@return the readers that see streams as they were earlier}
    public StreamCuts streamCuts() {
        return streamCuts;
    }

    public GroupIndexes groupIndexes() {
        return groupIndexes;
    }

    /// {@return the operations on heaps of fields that expire}
    public ExpiryHeap fieldHeaps() {
        return fieldHeaps;
    }

    /// {@return function libraries that belong to the data set}
    public FunctionLibraries libraries() {
        return libraries;
    }

    /// {@return the slots of which another node has the keys as well}
    public MigratingSlots moving() {
        return moving;
    }

    public FeedData feed() {
        return feed;
    }

    /// {@return whether the keys of a slot must stay as they are, also when they expire} They are the copies of a migration, and a
    /// follower has the same ones.
    public boolean keepsExpired(int slot) {
        return feed.isOn() && moving.slots().contains(slot) && !feed.state().owned().contains(slot);
    }

    public IdempotentIds idempotentIds() {
        return idempotentIds;
    }

    public Redis88Data redis88Data() {
        return redis88Data;
    }

    public OpenSlots openSlots() {
        return openSlots;
    }

    public int databases() {
        return databases.length;
    }

    public Database database(int number) {
        return databases[number];
    }

    /// {@return the database of this number, or for [#databases] the one with the entries of the [#receipts]}
    public Database databaseOrReceipts(int number) {
        return number == databases.length ? receiptEntries : databases[number];
    }

    public Receipts receipts() {
        return receipts;
    }

    /// {@return where values are built before they are added to a database} It has one slot, and no
    /// client, snapshot or upkeep looks at it.
    public Database drafts() {
        return drafts;
    }

    /// {@return the hash of a key}
    public long hash(long address, int bytes) {
        return index.hash(address, bytes);
    }

    /// {@return the address of a block for the caller's intermediate results, which lives as long as the keyspace}
    public long allocateScratch(int bytes) {
        int ref = allocator.allocate(bytes);
        scratch.add(ref);
        return allocator.address(ref);
    }

    /// {@return 2 GiB for the form that a value has in files} A snapshot may overwrite it at any change to a key.
    public ScratchRegion outputScratch() {
        return outputScratch;
    }

    /// Runs `closer` when the keyspace is closed. It is for memory that does not come from the allocator.
    public void onClose(Runnable closer) {
        closers.add(closer);
    }

    /// {@return bytes of native memory that data takes}
    public long usedBytes() {
        return allocator.usedBytes();
    }

    /// Frees the spare room of values that have grown, until a check of [#usedBytes] passes. Whatever refuses a write or evicts a key
    /// must ask this way.
    ///
    /// @return whether the check passes
    public boolean releaseSpareUntil(BooleanSupplier fits) {
        while (!fits.getAsBoolean()) {
            if (allocator.spareBytes() == 0) {
                return false;
            }
            allocator.releaseOldestSpare();
        }
        return true;
    }

    /// {@return how many bytes all data can take at most}
    public long regionBytes() {
        return allocator.regionBytes();
    }

    /// {@return about how many of the used bytes belong to data that was removed, and that only a running snapshot still needs}
    public long keptBytes() {
        return kept.bytes() + chains.leftBytes() + keptEntryBytes + streamCuts.keptBytes();
    }

    /// {@return a number that rises when a change to a key or a function library begins} Drafts, receipts, access statistics and moves
    /// within memory do not count. A change may leave the value as it was.
    public long changes() {
        return changes + libraries.changes();
    }

    void countChange(Database database) {
        if (database != drafts && database != receiptEntries) {
            changes++;
        }
    }

    /// {@return how entries record accesses}
    public AccessStamp access() {
        return access;
    }

    /// Exchanges two databases.
    public void swap(int left, int right) {
        databases[left].swapWith(databases[right]);
        SnapshotHook hook = snapshot;
        if (hook != null) {
            hook.swapped(left, right);
        }
    }

    /// Makes a running snapshot fail, because all keys are about to be removed. Does nothing when there are no keys.
    public void abandonSnapshot() {
        SnapshotHook hook = snapshot;
        if (hook != null && !isEmpty()) {
            hook.beforeDataSetGoes();
        }
    }

    /// Removes all keys of all databases. If there were any, a running snapshot fails.
    public void clear() {
        abandonSnapshot();
        for (Database database : databases) {
            database.clear();
        }
        receipts.clear();
        moving.clear();
        openSlots.clear();
        feed.state(FeedState.OFF);
    }

    /// {@return how many keys a slot has in all databases}
    public int slotSize(int slot) {
        int keys = 0;
        for (Database database : databases) {
            keys += database.slotSize(slot);
        }
        return keys;
    }

    /// Removes all keys of a slot from all databases; see [Database#dropSlot].
    public void dropSlot(int slot) {
        for (Database database : databases) {
            database.dropSlot(slot);
        }
    }

    /// {@return the number of keys in all databases}
    public long size() {
        long keys = 0;
        for (int number = 0; number < databases(); number++) {
            keys += database(number).size();
        }
        return keys;
    }

    /// {@return whether there is no key in any database}
    public boolean isEmpty() {
        for (Database database : databases) {
            if (database.size() > 0) {
                return false;
            }
        }
        return true;
    }

    /// {@return whether dropped data is waiting for [#reclaim]}
    public boolean hasGarbage() {
        return !reclaimer.isEmpty();
    }

    /// {@return how many entries have been dropped, but not freed yet}
    public long garbageEntries() {
        return reclaimer.pendingEntries();
    }

    /// {@return how many dropped values and tables have been freed so far}
    public long freedEntries() {
        return reclaimer.freed();
    }

    /// Sets [#freedEntries] to zero, for CONFIG RESETSTAT.
    public void resetFreedEntries() {
        reclaimer.resetFreed();
    }

    /// Frees a slice of what was dropped.
    ///
    /// @return whether everything is freed
    public boolean reclaim(int entriesMax) {
        return reclaimer.reclaim(entriesMax);
    }

    /// Frees the oldest dropped data if a long command has dropped too much for the Java heap. What
    /// was dropped last stays readable.
    public void limitGarbage() {
        reclaimer.limit();
    }

    /// Frees dropped data as fast as commands allocate memory. Called before each command, because nothing dropped stays readable.
    public void keepUpWithGarbage() {
        reclaimer.keepUp(allocator);
    }

    /// Takes over a table that nothing else refers to. Its entries are freed later, in slices.
    ///
    /// @param freeEntry frees one entry with everything that belongs to it
    public void dispose(int root, IntConsumer freeEntry) {
        kept.remove(root);
        reclaimer.add(root, freeEntry);
    }

    /// Takes over any other structure that nothing else refers to, to be freed later, in slices.
    public void dispose(Garbage garbage) {
        reclaimer.add(garbage);
    }

    /// Registers the hook that sees entries before they change. Only one snapshot can run at a time.
    ///
    /// All existing entries become unmarked, including those in values' own tables. Entries that are created later are marked,
    /// and the snapshot marks what it has written.
    public void beginSnapshot(SnapshotHook hook) {
        if (snapshot != null) {
            throw Invariant.broken("a snapshot is running");
        }
        snapshot = hook;
        currentMark = !currentMark;
    }

    /// Ends the snapshot, which has marked every entry that existed when it began.
    public void endSnapshot() {
        snapshot = null;
    }

    /// {@return the mark of entries that a running snapshot does not have to write, or has already written}
    public boolean currentMark() {
        return currentMark;
    }

    boolean isSnapshotRunning() {
        return snapshot != null;
    }

    Reclaimer reclaimer() {
        return reclaimer;
    }

    void beforeChange(int database, int ref, int offset, int bytes) {
        SnapshotHook hook = snapshot;
        if (hook != null) {
            hook.beforeChange(database, ref, offset, bytes);
        }
    }

    void beforeExpiryChange(int database, int ref) {
        SnapshotHook hook = snapshot;
        if (hook != null) {
            hook.beforeExpiryChange(database, ref);
        }
    }

    void beforeElementChange(int root, int element) {
        SnapshotHook hook = snapshot;
        if (hook != null) {
            hook.beforeElementChange(root, element);
        }
    }

    /// Frees the block that an entry has moved out of.
    void moved(int ref, int newRef) {
        reportMove(ref, newRef);
        allocator.free(ref);
    }

    /// Notifies a running snapshot, which reads a long value from its entry.
    void reportMove(int ref, int newRef) {
        SnapshotHook hook = snapshot;
        if (hook != null) {
            hook.moved(ref, newRef);
        }
    }

    /// Frees the block of an entry, or leaves it to a running snapshot that still needs it.
    void dropEntry(int ref) {
        SnapshotHook hook = snapshot;
        if (hook == null || !hook.keepsEntry(ref)) {
            allocator.free(ref);
        } else {
            allocator.releaseSpare(ref);
            keptEntryBytes += allocator.capacity(ref);
        }
    }

    /// Frees a block that a snapshot has kept ([SnapshotHook#keepsEntry]).
    public void freeKeptEntry(int ref) {
        keptEntryBytes -= allocator.capacity(ref);
        allocator.free(ref);
    }

    /// Frees a value's own table, or leaves it to a running snapshot that still needs it.
    void dropTable(long value) {
        int root = Memory.getInt(value);
        SnapshotHook hook = snapshot;
        if (hook == null || !hook.keepsTable(root)) {
            reclaimer.add(root, allocator::free);
        } else {
            kept.add(root);
        }
    }

    /// Takes over a chain, or a part of one, that nothing else refers to. A short one is freed at once, a longer one later, in
    /// slices.
    ///
    /// @param first its first node, or [Allocator#NULL]
    public void dropChain(int first, int nodes) {
        if (nodes > NODES_AT_ONCE_MAX) {
            reclaimer.add(new ChainGarbage(chains, first));
            return;
        }
        int node = first;
        while (node != Allocator.NULL) {
            int next = chains.next(node);
            chains.free(node);
            node = next;
        }
    }

    /// Frees a sorted set's tree, which nothing else refers to. The elements belong to the set's table and are not touched.
    public void dropScores(int root) {
        dropTree(scores, root);
    }

    private void dropTree(OrderedTree trees, int root) {
        reclaimer.add(entriesMax -> {
            if (!trees.drain(root, entriesMax, _ -> {})) {
                return false;
            }
            trees.destroy(root);
            return true;
        });
    }

    /// Makes the [ArrayLayout#BYTES] bytes at `array` an array without elements.
    public void createArray(long array) {
        Memory.fill(array, ArrayLayout.BYTES, (byte) 0);
        NodeChain.writeEmpty(array);
        Memory.putInt(array + ArrayLayout.INDEX, idTrees.create());
        redis88Data.add(1);
    }

    /// Frees what an array refers to. Nodes that a running snapshot still needs are freed when it unpins them.
    public void dropArray(long array) {
        dropNodes(array);
        dropTree(idTrees, ArrayLayout.index(array));
        redis88Data.add(-1);
    }

    /// Frees a stream. Nodes that a running snapshot still needs are freed when it unpins them.
    ///
    /// @param stream the address of the value
    void dropStream(long stream) {
        dropNodes(stream);
        groupIndexes.forget(StreamLayout.groups(stream));
        streamCuts.disposeGroups(
                StreamLayout.groups(stream),
                StreamGarbage.ofStream(
                        index, idTrees, StreamLayout.index(stream), StreamLayout.groups(stream)));
        redis88Data.add(-StreamLayout.released(stream));
        if (StreamLayout.idempotency(stream) != Allocator.NULL) {
            idempotentIds.drop(StreamLayout.idempotency(stream));
        }
    }

    void dropTimedTable(long value) {
        dropTable(value);
        int heap = Memory.getInt(value + Integer.BYTES);
        reclaimer.add(chunks -> fieldHeaps.free(heap, chunks));
    }

    void dropScoredTable(long value) {
        dropTable(value);
        dropScores(Memory.getInt(value + Integer.BYTES));
    }

    void dropNodes(long header) {
        dropChain(NodeChain.first(header), NodeChain.nodes(header));
    }

    void dropSlot(int database, int slot, int root, IntConsumer freeEntry) {
        SnapshotHook hook = snapshot;
        if (hook == null || !hook.keepsSlot(database, slot, root, freeEntry)) {
            reclaimer.add(root, freeEntry);
        } else {
            kept.add(root);
        }
    }

    @Override
    public void close() {
        if (snapshot != null) {
            snapshot.keyspaceCloses();
        }
        streamCuts.closeAll();
        drafts.clear();
        clear();
        while (!reclaim(Integer.MAX_VALUE)) {
            // Nested tables are queued while their owners are freed.
        }
        scratch.forEach(allocator::free);
        scratch.clear();
        closers.forEach(Runnable::run);
        outputScratch.close();
        if (allocator instanceof DebugAllocator debug) {
            debug.checkNoLeaks();
        }
        allocator.close();
    }

    /// {@return whether a field of any hash has a TTL}
    public boolean hasFieldTtls() {
        for (int number = 0; number < databases(); number++) {
            int first = database(number).firstTimed();
            if (first != Allocator.NULL
                    && TimedHash.dueMs(allocator().address(first)) != TimedHash.NEVER) {
                return true;
            }
        }
        return false;
    }
}
