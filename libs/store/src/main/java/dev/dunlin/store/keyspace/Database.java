// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.HashIndex;
import dev.dunlin.store.offheap.RefList;
import java.util.Arrays;
import java.util.function.IntConsumer;
import java.util.function.IntUnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// One numbered database: its entries by slot, and the list of those that expire.
///
/// In cluster mode every slot has its own table, so that a slot can be counted, scanned, moved and dropped without touching
/// others; otherwise there is one table (slot 0). This class only stores data: it knows nothing of clients, logs or the time of
/// day.
///
/// An entry is identified by its reference. An entry may move when the length of its value changes, or when it gets or loses an
/// expiry: the methods that do this return the reference that is valid afterwards.
///
/// Every change to an entry's value goes through [#resizeValue] or [#beforeChange]. If the value is a table, every change to one
/// of its elements goes through [#beforeElementChange] as well. This way a running snapshot sees the old state first, and
/// [Keyspace#changes] rises.
///
/// Thread: owned by the node's loop.
public final class Database {
    /// Means that an entry does not expire.
    public static final long NO_EXPIRY = -1;

    /// How many slots [#sample] looks into at most.
    private static final int SAMPLED_SLOTS_MAX = 16;

    private final int number;
    private final Keyspace keyspace;
    private final HashIndex index;
    private final Allocator allocator;
    private final EntryBlocks blocks;

    /// Root of each slot's table, or [Allocator#NULL] while the slot has never had a key.
    private int[] roots;

    private RefList expiring;
    private TimedHashes timed;
    private int size;

    /// Created when the first slot is drawn.
    private @Nullable SlotPicker slotPicker;

    /// Null while no value is observed.
    private @Nullable ValueObservers observers;

    Database(int number, Keyspace keyspace, int slots) {
        this.number = number;
        this.keyspace = keyspace;
        this.index = keyspace.index();
        this.allocator = index.allocator();
        this.blocks = new EntryBlocks(allocator);
        this.roots = new int[slots];
        this.expiring = new RefList(allocator);
        this.timed = new TimedHashes(allocator);
    }

    public int number() {
        return number;
    }

    /// {@return how many keys there are, including expired ones that have not been deleted yet}
    public int size() {
        return size;
    }

    /// {@return how many keys have an expiry}
    public int expiringCount() {
        return expiring.size();
    }

    /// {@return how many hashes have field TTLs, or have had some}
    public int timedCount() {
        return timed.size();
    }

    /// {@return how many keys the slot has}
    public int slotSize(int slot) {
        return roots[slot] == Allocator.NULL ? 0 : index.size(roots[slot]);
    }

    public int slots() {
        return roots.length;
    }

    /// {@return the slot's table, or [Allocator#NULL]}
    int root(int slot) {
        return roots[slot];
    }

    /// {@return the entry with this key, or [Allocator#NULL]; expired or not}
    public int find(int slot, long key, int keyBytes, long hash) {
        int root = roots[slot];
        return root == Allocator.NULL ? Allocator.NULL : index.find(root, key, keyBytes, hash);
    }

    /// Applies access statistics that came with a key from a file or another node; see [AccessStamp#restored].
    public void restoredAccess(
            int slot, long key, int keyBytes, long hash, long idleSeconds, int counter) {
        int ref = idleSeconds < 0 && counter < 0 ? Allocator.NULL : find(slot, key, keyBytes, hash);
        if (ref != Allocator.NULL) {
            Entry.access(allocator.address(ref), keyspace.access().restored(idleSeconds, counter));
        }
    }

    /// Adds an entry, whose key must not be there yet. The caller fills in the value of `valueBytes` bytes.
    ///
    /// @param expireAtMs Unix time, or [#NO_EXPIRY]
    public int insert(
            int slot,
            long key,
            int keyBytes,
            long hash,
            int kind,
            int valueBytes,
            long expireAtMs) {
        boolean expires = expireAtMs != NO_EXPIRY;
        int ref = blocks.allocate(kind, keyBytes, valueBytes, expires, keyspace.access().fresh());
        keyspace.countChange(this);
        long entry = allocator.address(ref);
        if (keyspace.currentMark()) {
            Entry.mark(entry, true);
        }
        Memory.copy(key, Entry.key(entry), keyBytes);
        if (expires) {
            Entry.expireAtMs(entry, expireAtMs);
            Entry.expiryPosition(entry, expiring.add(ref));
        }
        link(slot, ref, hash);
        return ref;
    }

    private void link(int slot, int ref, long hash) {
        int root = roots[slot];
        if (root == Allocator.NULL) {
            root = index.create();
            roots[slot] = root;
        }
        index.insert(root, ref, hash);
        size++;
    }

    /// Takes over an entry of [Keyspace#drafts] without copying it. Its key must not be there yet.
    public void adopt(int slot, int ref, long hash) {
        keyspace.drafts().unlink(0, ref, hash);
        relink(slot, ref, hash);
    }

    /// Adds an entry that has been through [#unlink].
    private void relink(int slot, int ref, long hash) {
        long entry = allocator.address(ref);
        keyspace.countChange(this);
        link(slot, ref, hash);
        if (Entry.expires(entry)) {
            Entry.expiryPosition(entry, expiring.add(ref));
        }
        if (TimedHash.is(Entry.kind(entry))) {
            timed.add(ref, TimedHash.dueMs(entry));
        }
    }

    /// Prepares for this many keys, if one table has all of them.
    public void expect(long keys) {
        if (roots.length == 1) {
            if (roots[0] == Allocator.NULL) {
                roots[0] = index.create();
            }
            index.expect(roots[0], keys);
        }
    }

    /// Changes the length of a value to `valueBytes`. The bytes that both lengths have in common are kept.
    ///
    /// @return the entry's reference, which may have changed
    public int resizeValue(int slot, int ref, long hash, int valueBytes) {
        if (observers != null && ValueKind.isString(Entry.kind(allocator.address(ref)))) {
            observer(ref).replaced();
        }
        keyspace.beforeChange(number, ref, 0, 0);
        long entry = allocator.address(ref);
        if (blocks.fitExactly(ref, valueBytes)) {
            beforeChange(ref);
            Entry.valueBytes(entry, valueBytes);
            return ref;
        }
        // A block may be refused as too long, and then nothing has changed.
        int moved = blocks.allocateLike(entry, valueBytes, Entry.expires(entry));
        transfer(slot, ref, hash, moved);
        keyspace.dropEntry(ref);
        return moved;
    }

    /// Same as [#resizeValue], for a caller that reports with [#beforeChange(int, int, int)] which of the kept bytes it overwrites, and
    /// those of a string with [ValueObserver#bytesChanged] too. Growing a value this way takes amortized constant time for each byte.
    public int resizeForPatch(int slot, int ref, long hash, int valueBytes) {
        long entry = allocator.address(ref);
        int oldBytes = Entry.valueBytes(entry);
        keyspace.beforeChange(number, ref, valueBytes, Math.max(0, oldBytes - valueBytes));
        if (oldBytes == valueBytes) {
            return ref;
        }
        if (blocks.fitPatch(ref, valueBytes)) {
            keyspace.countChange(this);
            Entry.valueBytes(entry, valueBytes);
            return ref;
        }
        int moved = blocks.allocateForPatch(entry, valueBytes);
        transfer(slot, ref, hash, moved);
        keyspace.moved(ref, moved);
        return moved;
    }

    /// Puts a new entry, which has only its header, in the place of another. It gets what both have room for. The caller frees the old one.
    private void transfer(int slot, int ref, long hash, int moved) {
        keyspace.countChange(this);
        long entry = allocator.address(ref);
        long target = allocator.address(moved);
        Entry.mark(target, Entry.mark(entry));
        Memory.copy(Entry.key(entry), Entry.key(target), Entry.keyBytes(entry));
        Memory.copy(
                Entry.value(entry),
                Entry.value(target),
                Math.min(Entry.valueBytes(entry), Entry.valueBytes(target)));
        if (Entry.expires(entry) && Entry.expires(target)) {
            copyExpiry(entry, target, moved);
        }
        index.replace(roots[slot], ref, hash, moved);
        if (TimedHash.is(Entry.kind(target))) {
            timed.moved(moved);
        }
    }

    /// Sets or, with [#NO_EXPIRY], removes the entry's expiry.
    ///
    /// @return the entry's reference, which may have changed
    public int setExpiry(int slot, int ref, long hash, long expireAtMs) {
        long entry = allocator.address(ref);
        boolean expires = expireAtMs != NO_EXPIRY;
        if (expires == Entry.expires(entry)) {
            if (expires) {
                beforeExpiryChange(ref);
                Entry.expireAtMs(entry, expireAtMs);
            }
            return ref;
        }
        beforeExpiryChange(ref);
        int keyBytes = Entry.keyBytes(entry);
        int moved =
                blocks.fitsHead(entry, keyBytes, expires)
                        ? ref
                        : blocks.allocateLike(entry, Entry.valueBytes(entry), expires);
        if (!expires) {
            removeFromExpiring(entry);
        }
        if (moved == ref) {
            Entry.replaceHead(entry, Entry.key(entry), keyBytes, expires);
        } else {
            transfer(slot, ref, hash, moved);
            keyspace.moved(ref, moved);
        }
        if (expires) {
            long target = allocator.address(moved);
            Entry.expireAtMs(target, expireAtMs);
            Entry.expiryPosition(target, expiring.add(moved));
        }
        return moved;
    }

    /// Renames an entry, within this database or into another one of the keyspace. The new key must not be there yet. Value,
    /// expiry and access statistics are kept; what the value refers to is not copied.
    ///
    /// @return the entry's reference, which may have changed
    public int move(
            int slot,
            int ref,
            long hash,
            Database target,
            int targetSlot,
            long key,
            int keyBytes,
            long targetHash) {
        observer(ref).replaced();
        beforeEntryChange(ref);
        long entry = allocator.address(ref);
        if (blocks.fitsHead(entry, keyBytes, Entry.expires(entry))) {
            unlink(slot, ref, hash);
            Entry.replaceHead(entry, key, keyBytes, Entry.expires(entry));
            target.relink(targetSlot, ref, targetHash);
            return ref;
        }
        int moved =
                target.insert(
                        targetSlot,
                        key,
                        keyBytes,
                        targetHash,
                        Entry.kind(entry),
                        Entry.valueBytes(entry),
                        Entry.expires(entry) ? Entry.expireAtMs(entry) : NO_EXPIRY);
        long movedEntry = allocator.address(moved);
        Entry.access(movedEntry, Entry.access(entry));
        Memory.copy(Entry.value(entry), Entry.value(movedEntry), Entry.valueBytes(entry));
        unlink(slot, ref, hash);
        if (TimedHash.is(Entry.kind(entry))) {
            target.timed.add(moved, TimedHash.dueMs(entry));
        }
        keyspace.moved(ref, moved);
        return moved;
    }

    /// Removes an entry and frees it. The table of a large collection is freed later, in slices.
    public void delete(int slot, int ref, long hash) {
        observer(ref).replaced();
        beforeEntryChange(ref);
        unlink(slot, ref, hash);
        freeEntry(ref);
    }

    private void unlink(int slot, int ref, long hash) {
        index.remove(roots[slot], ref, hash);
        size--;
        if (Entry.expires(allocator.address(ref))) {
            removeFromExpiring(allocator.address(ref));
        }
        if (TimedHash.is(Entry.kind(allocator.address(ref)))) {
            timed.remove(ref);
        }
    }

    // Hashes whose fields may expire

    /// Adds a hash whose fields have just been allowed to expire, or a copy of such a hash.
    ///
    /// @param dueMs when its first field expires, or [TimedHash#NEVER]
    public void addTimed(int ref, long dueMs) {
        timed.add(ref, dueMs);
    }

    /// Updates when the first field of a hash expires, or [TimedHash#NEVER].
    public void fieldsDue(int ref, long dueMs) {
        timed.due(ref, dueMs);
    }

    /// {@return the hash whose first field expires before those of all others, or [Allocator#NULL]; its slot may have been
    /// dropped}
    public int firstTimed() {
        return timed.first();
    }

    /// Stops looking for expired fields in a hash, because it is waiting to be freed.
    public void forgetTimed(int ref) {
        timed.remove(ref);
    }

    /// Counts a change, and notifies a running snapshot that the entry is about to be changed or removed.
    public void beforeChange(int ref) {
        beforeChange(ref, 0, Integer.MAX_VALUE);
    }

    /// Same as [#beforeChange(int)] if only these bytes of a string or sketch change, so that a snapshot need not copy all of a long one.
    public void beforeChange(int ref, int offset, int bytes) {
        keyspace.countChange(this);
        keyspace.beforeChange(number, ref, offset, bytes);
    }

    /// Same as [#beforeChange(int)] if no byte of the value is overwritten.
    private void beforeEntryChange(int ref) {
        beforeChange(ref, 0, 0);
    }

    private void beforeExpiryChange(int ref) {
        keyspace.countChange(this);
        keyspace.beforeExpiryChange(number, ref);
    }

    /// Notifies a running snapshot that an element of a value that is a table is about to be
    /// changed or removed. Call [#beforeChange] first.
    public void beforeElementChange(int root, int element) {
        keyspace.beforeElementChange(root, element);
    }

    /// Reports the changes of an entry's value until [#stopObserving]. An earlier observer hears that the value was replaced.
    public void observe(int ref, ValueObserver observer) {
        if (observers == null) {
            observers = new ValueObservers(keyspace);
        }
        observers.put(allocator.address(ref), observer).replaced();
    }

    public void stopObserving(byte[] key, ValueObserver observer) {
        if (observers != null) {
            observers.remove(key, observer);
            observers = observers.isEmpty() ? null : observers;
        }
    }

    /// {@return the observer of an entry's value, or [ValueObserver#NONE]}
    public ValueObserver observer(int ref) {
        return observers == null ? ValueObserver.NONE : observers.of(allocator.address(ref));
    }

    private void allReplaced() {
        if (observers != null) {
            observers.replaced(_ -> true);
        }
    }

    /// Removes all keys of a slot at once; their memory is freed later, in slices.
    public void dropSlot(int slot) {
        int root = roots[slot];
        if (root == Allocator.NULL) {
            return;
        }
        if (observers != null) {
            observers.replaced(key -> roots.length == 1 || Slot.ofKey(key) == slot);
        }
        keyspace.countChange(this);
        roots[slot] = Allocator.NULL;
        size -= index.size(root);
        RefList list = expiring;
        TimedHashes hashes = timed;
        keyspace.dropSlot(
                number,
                slot,
                root,
                ref -> {
                    if (Entry.expires(allocator.address(ref)) && list == expiring) {
                        removeFromExpiring(allocator.address(ref));
                    }
                    if (TimedHash.is(Entry.kind(allocator.address(ref))) && hashes == timed) {
                        hashes.remove(ref);
                    }
                    freeEntry(ref);
                });
    }

    /// Removes all keys at once; their memory is freed later, in slices.
    public void clear() {
        keyspace.countChange(this);
        allReplaced();
        for (int slot = 0; slot < roots.length; slot++) {
            if (roots[slot] != Allocator.NULL) {
                keyspace.dropSlot(number, slot, roots[slot], this::freeEntry);
            }
        }
        keyspace.reclaimer().add(expiring);
        Arrays.fill(roots, Allocator.NULL);
        expiring = new RefList(allocator);
        keyspace.dispose(timed);
        timed = new TimedHashes(allocator);
        size = 0;
    }

    /// Exchanges all content with another database of the same keyspace.
    void swapWith(Database other) {
        keyspace.countChange(this);
        allReplaced();
        other.allReplaced();
        int[] otherRoots = other.roots;
        RefList otherExpiring = other.expiring;
        int otherSize = other.size;
        other.roots = roots;
        other.expiring = expiring;
        other.size = size;
        roots = otherRoots;
        expiring = otherExpiring;
        size = otherSize;
        TimedHashes otherTimed = other.timed;
        other.timed = timed;
        timed = otherTimed;
    }

    /// Visits a part of a slot; see [HashIndex#scan].
    public long scan(int slot, long cursor, IntConsumer visitor) {
        return roots[slot] == Allocator.NULL ? 0 : index.scan(roots[slot], cursor, visitor);
    }

    /// Visits all entries; the visitor must not change the database.
    public void forEach(IntConsumer visitor) {
        for (int root : roots) {
            if (root != Allocator.NULL) {
                index.forEach(root, visitor);
            }
        }
    }

    /// Visits all entries of a slot; the visitor must not change the database.
    public void forEach(int slot, IntConsumer visitor) {
        if (roots[slot] != Allocator.NULL) {
            index.forEach(roots[slot], visitor);
        }
    }

    /// {@return a random entry, or [Allocator#NULL] when there is none}
    public int random(RandomGenerator random) {
        if (size == 0) {
            return Allocator.NULL;
        }
        int slot = roots.length == 1 ? 0 : pickSlot(random);
        while (slotSize(slot) == 0) {
            slot = slot + 1 == roots.length ? 0 : slot + 1;
        }
        return index.random(roots[slot], random);
    }

    /// Copies up to `wanted` references into `into`. The entries are almost as good as random ones; see [HashIndex#sample].
    ///
    /// @return how many were found; 0 does not mean that the database is empty
    public int sample(RandomGenerator random, int[] into, int wanted) {
        if (size == 0) {
            return 0;
        }
        if (roots.length == 1) {
            return index.sample(roots[0], random, into, 0, wanted);
        }
        int filled = 0;
        for (int tries = 0; tries < SAMPLED_SLOTS_MAX && filled < wanted; tries++) {
            int slot = pickSlot(random);
            if (slotSize(slot) > 0) {
                filled = index.sample(roots[slot], random, into, filled, wanted);
            }
        }
        return filled;
    }

    private int pickSlot(RandomGenerator random) {
        if (slotPicker == null) {
            slotPicker = new SlotPicker();
        }
        return slotPicker.pick(this, random);
    }

    /// {@return whether the slot contains exactly this entry, and not just one with the same key}
    public boolean holds(int slot, int ref, long hash) {
        return roots[slot] != Allocator.NULL && index.contains(roots[slot], ref, hash);
    }

    /// {@return one of the entries that expire}
    ///
    /// @param position below [#expiringCount]
    public int expiringAt(int position) {
        return expiring.get(position);
    }

    // Defragmenting

    /// Moves an entry, unchanged, to another place in memory. The caller updates the table.
    ///
    /// @return the entry's reference, which may have changed
    int moveEntry(int ref) {
        int moved = allocator.move(ref);
        keyspace.reportMove(ref, moved);
        long entry = allocator.address(moved);
        if (Entry.expires(entry)) {
            expiring.set(Entry.expiryPosition(entry), moved);
        }
        if (TimedHash.is(Entry.kind(entry))) {
            timed.moved(moved);
        }
        return moved;
    }

    /// Moves a part of a slot's table and its entries out of slabs that are being emptied; see [HashIndex#relocate].
    long relocate(int slot, long cursor, IntUnaryOperator mover) {
        if (cursor == 0 && allocator.isLeaving(roots[slot])) {
            roots[slot] = allocator.move(roots[slot]);
        }
        return index.relocate(roots[slot], cursor, mover);
    }

    /// Moves a part of the list of expiring entries out of slabs that are being emptied; see [RefList#relocate].
    int relocateExpiring(int from, int count) {
        return expiring.relocate(from, count);
    }

    /// Moves a part of the heap of hashes whose fields expire out of slabs that are being emptied.
    int relocateTimed(int from, int count) {
        return timed.relocate(from, count);
    }

    private void copyExpiry(long from, long to, int toRef) {
        int position = Entry.expiryPosition(from);
        Entry.expireAtMs(to, Entry.expireAtMs(from));
        Entry.expiryPosition(to, position);
        expiring.set(position, toRef);
    }

    private void removeFromExpiring(long entry) {
        int position = Entry.expiryPosition(entry);
        int moved = expiring.remove(position);
        if (moved != Allocator.NULL) {
            Entry.expiryPosition(allocator.address(moved), position);
        }
    }

    private void freeEntry(int ref) {
        long entry = allocator.address(ref);
        ValueType.parts(Entry.kind(entry)).free.accept(keyspace, Entry.value(entry));
        keyspace.dropEntry(ref);
    }
}
