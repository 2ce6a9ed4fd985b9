// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.collection;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.number.Decimal;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.TimedHash;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.HashIndex;
import dev.dunlin.store.value.encoding.ListpackElement;
import dev.dunlin.store.value.encoding.Pack;
import dev.dunlin.store.value.encoding.PackIndex;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.random.RandomGenerator;

/// A hash in the keyspace, in any of its layouts.
///
/// ```
/// small   entry | ... | key | pack: field, value, field, value ...               in the order of insertion
/// large   entry | ... | key | u32 root -> table of entries: field -> value       in no order
/// ```
///
/// A flyweight: `open` one hash, use it, open the next; no Java objects are allocated. A hash that
/// outgrows the limits of the small layout becomes large, and stays large. Once any of its fields
/// has been given a TTL, it has the layout that [TimedHash] describes; the code for that is in
/// [FieldTtls]. Every change goes through the [Database], so that a running snapshot sees the old
/// state first.
///
/// After [#find] and [#random], and inside a visitor, the hash shows one pair: its field and value
/// as ranges of native memory, which are valid until something is changed or another pair is shown.
/// Expired fields are hidden if the caller has passed in the current time ([#seenAt]).
///
/// Thread: owned by the node's loop.
public final class HashValue extends OpenValue<HashValue> {

    /// The expiry time of a field that does not expire.
    public static final long NO_TIME = 0;

    private static final int DIGITS_BYTES = 24;
    private static final long SEES_ALL = Long.MIN_VALUE;

    /// How often [#random] draws again at least when it hits a hidden field, before it counts the visible ones and chooses among them.
    private static final int RANDOM_TRIES = 100;

    /// Receives the pairs of a hash one after the other.
    @FunctionalInterface
    public interface PairVisitor {
        /// @param pair the hash, which shows the pair
        void visit(HashValue pair);
    }

    private final HashIndex index;
    private final ElementTables tables;
    private final FieldTtls times;
    private final PackIndex packIndex = new PackIndex();
    private final ListpackElement fieldElement = new ListpackElement();
    private final ListpackElement valueElement = new ListpackElement();

    /// Where integers of a pack are written out as text.
    private final long fieldDigits;

    private final long valueDigits;
    private final IntConsumer entryVisitor = this::visitEntry;

    private long packedPairsMax = 128;
    private long packedBytesMax = 64;

    private long fieldAddress;
    private int fieldBytes;
    private long valueAddress;
    private int valueBytes;
    private long timeMs;

    /// Identifies the pair that is shown: the offset of its field in the pack, or the element in the table.
    private int place;

    /// Fields that expire before this are hidden.
    private long seenAtMs = SEES_ALL;

    private PairVisitor visitor = pair -> {};

    public HashValue(Keyspace keyspace) {
        super(keyspace);
        this.index = keyspace.index();
        this.tables = new ElementTables(keyspace);
        this.times = new FieldTtls(keyspace, tables);
        this.fieldDigits = keyspace.allocateScratch(2 * DIGITS_BYTES);
        this.valueDigits = fieldDigits + DIGITS_BYTES;
    }

    /// Sets the limits of the small layout.
    ///
    /// @param pairs how many fields a small hash has at most (`hash-max-listpack-entries`)
    /// @param bytes length of its longest field or value (`hash-max-listpack-value`)
    public void limits(long pairs, long bytes) {
        packedPairsMax = pairs;
        packedBytesMax = bytes;
    }

    @Override
    protected HashValue self() {
        return this;
    }

    @Override
    protected int emptyKind() {
        return ValueKind.HASH_LISTPACK;
    }

    @Override
    protected void opened() {
        packIndex.reset();

        seenAtMs = SEES_ALL;
    }

    @Override
    protected void trim(boolean presizedTable) {
        if (isPacked()) {
            trimPacked(headerBytes() + Pack.bytes(pack()));
        } else if (presizedTable) {
            index.trim(root());
        }
    }

    /// Hides the fields that have expired, until the next hash is opened.
    ///
    /// @param unixMs Unix time
    public HashValue seenAt(long unixMs) {
        seenAtMs = unixMs;
        return this;
    }

    /// {@return the root of a copy of the open hash's table, fields and values included; only for a large one}
    public int copyTable() {
        return tables.copy(root());
    }

    /// {@return a heap of those elements of the table `root` that expire}
    public int newHeap(int root) {
        return times.heapOf(root);
    }

    /// {@return whether it is one pack}
    public boolean isPacked() {
        int kind = kind();
        return kind == ValueKind.HASH_LISTPACK || kind == ValueKind.HASH_LISTPACK_TIMED;
    }

    /// {@return whether any of its fields has ever been given a TTL}
    public boolean isTimed() {
        return TimedHash.is(kind());
    }

    /// {@return the address of the pack; only for a small one}
    private long pack() {
        return value() + headerBytes();
    }

    /// {@return how many fields there are, hidden ones included}
    public int count() {
        return isPacked() ? Pack.count(pack()) / group() : index.size(root());
    }

    /// {@return how many fields are visible; walks through all of them when some are hidden}
    public int shownCount() {
        return shownCount(Long.MAX_VALUE);
    }

    /// {@return the same as [#shownCount()] if that is less than `enough`; otherwise at least `enough`}
    public int shownCount(long enough) {
        if (!hidesSome()) {
            return count();
        }
        var shown = new int[1];
        PairVisitor counter = _ -> shown[0]++;
        if (enough >= count()) {
            forEach(counter);
        } else {
            long cursor = 0;
            do {
                cursor = scan(cursor, counter);
            } while (cursor != 0 && shown[0] < enough);
        }
        return shown[0];
    }

    private boolean hidesSome() {
        return isTimed() && TimedHash.dueMs(allocator.address(ref)) < seenAtMs;
    }

    private boolean isHidden(long time) {
        return time != NO_TIME && time < seenAtMs;
    }

    /// {@return how many elements of the pack belong to each field, including the field itself}
    private int group() {
        return isTimed() ? FieldTtls.GROUP : 2;
    }

    private int headerBytes() {
        return isTimed() ? TimedHash.SMALL_HEADER_BYTES : 0;
    }

    // The pair that is shown

    public long fieldAddress() {
        return fieldAddress;
    }

    public int fieldBytes() {
        return fieldBytes;
    }

    public long valueAddress() {
        return valueAddress;
    }

    public int valueBytes() {
        return valueBytes;
    }

    /// {@return when the field expires, Unix time in milliseconds, or [#NO_TIME]}
    public long timeMs() {
        return timeMs;
    }

    /// {@return where the pair is that a visitor gets}
    public int place() {
        return place;
    }

    // Reading

    /// Looks for a field and shows it.
    ///
    /// @return whether it is there
    public boolean find(long field, int bytes) {
        if (isPacked()) {
            long pack = pack();
            int at = findPacked(field, bytes);
            if (at == Pack.NOT_FOUND) {
                return false;
            }
            fieldAddress = field;
            fieldBytes = bytes;
            int value = Pack.next(pack, at);
            showValue(pack, value);
            timeMs = isTimed() ? Pack.integer(pack, Pack.next(pack, value)) : NO_TIME;
            return !isHidden(timeMs);
        }
        int pair = index.find(root(), field, bytes, index.hash(field, bytes));
        if (pair == Allocator.NULL) {
            return false;
        }
        showEntry(pair);
        return !isHidden(timeMs);
    }

    private int findPacked(long field, int bytes) {
        return packIndex.findInPack(pack(), fieldElement.ofMemory(field, bytes), group());
    }

    /// Shows all pairs, one after the other; the visitor must not change the hash.
    public void forEach(PairVisitor to) {
        if (isPacked()) {
            long pack = pack();
            boolean timed = isTimed();
            int at = Pack.first(pack);
            while (!Pack.isEnd(pack, at)) {
                at = showPair(pack, at, timed);
                if (!isHidden(timeMs)) {
                    to.visit(this);
                }
            }
            return;
        }
        visitor = to;
        index.forEach(root(), entryVisitor);
    }

    /// Shows a part of the pairs, as [HashIndex#scan] does; a small hash is shown as a whole.
    ///
    /// @param cursor 0 to begin
    /// @return the cursor for the next call, 0 at the end
    public long scan(long cursor, PairVisitor to) {
        if (isPacked()) {
            forEach(to);
            return 0;
        }
        visitor = to;
        return index.scan(root(), cursor, entryVisitor);
    }

    /// Shows a random pair.
    ///
    /// @return false when all fields have expired
    public boolean random(RandomGenerator random) {
        int tries =
                isPacked()
                        ? RANDOM_TRIES
                        : Math.max(RANDOM_TRIES, count() / ElementTables.DRAW_COST);
        for (int i = 0; i < tries; i++) {
            if (isPacked()) {
                long pack = pack();
                int at = packIndex.placeInPack(pack, group() * random.nextInt(count()));
                showPair(pack, at, isTimed());
            } else {
                showEntry(index.random(root(), random));
            }
            if (!isHidden(timeMs)) {
                return true;
            }
        }
        int shown = shownCount();
        if (shown == 0) {
            return false;
        }
        var sample = new RandomSample(shown, 1, random);
        var drawn = new int[1];
        forEach(pair -> {
            if (sample.takesNext()) {
                drawn[0] = place;
            }
        });
        show(drawn[0]);
        return true;
    }

    /// Shows the pair that had this [#place]; the hash must not have changed since then.
    public HashValue show(int pairPlace) {
        if (isPacked()) {
            showPair(pack(), pairPlace, isTimed());
        } else {
            showEntry(pairPlace);
        }
        return this;
    }

    /// Shows `wanted` different random pairs; those of a small hash come in their order.
    ///
    /// @param wanted less than [#shownCount()]
    public void forEachRandom(int wanted, RandomGenerator random, PairVisitor to) {
        visitor = to;
        if (!isPacked()
                && tables.draw(
                        root(), wanted, random, pair -> !isHidden(timeOf(pair)), entryVisitor)) {
            return;
        }
        var sample = new RandomSample(shownCount(), wanted, random);
        if (isPacked() && !hidesSome()) {
            long pack = pack();
            int at = Pack.first(pack);
            for (int i = 0, passed = 0; i < wanted; i++) {
                int pair = sample.nextTaken();
                at = showPair(pack, Pack.skip(pack, at, group() * (pair - passed)), isTimed());
                passed = pair + 1;
                to.visit(this);
            }
            return;
        }
        forEach(pair -> {
            if (sample.takesNext()) {
                to.visit(pair);
            }
        });
    }

    // Changes; the hash must have been opened for writing

    /// Prepares a hash that is being loaded for its size. One that will not be small becomes large at once.
    public void expect(long pairs) {
        if (isPacked() && pairs > packedPairsMax) {
            convertToTable(pairs);
        }
    }

    /// {@return whether this many pairs, whose longest field or value has `longest` bytes, fit into a small hash}
    public boolean loadsPacked(long pairs, int longest) {
        return pairs <= packedPairsMax && longest <= packedBytesMax;
    }

    /// Makes a hash that was loaded as one pack large if it exceeds the limits.
    public void applyLimits() {
        if (count() > packedPairsMax || Pack.longestText(pack()) > packedBytesMax) {
            convertToTable();
        }
    }

    /// Sets a field and removes its expiry.
    ///
    /// @return whether it is new
    public boolean put(long field, int bytes, long value, int ofBytes) {
        fieldElement.ofMemory(field, bytes);
        valueElement.ofMemory(value, ofBytes);
        return put(false);
    }

    /// Sets a field and keeps its expiry.
    ///
    /// @return whether it is new
    public boolean putKeepingTime(long field, int bytes, long value, int ofBytes) {
        fieldElement.ofMemory(field, bytes);
        valueElement.ofMemory(value, ofBytes);
        return put(true);
    }

    /// Sets a field to the text of an integer and keeps its TTL.
    ///
    /// @return whether it is new
    public boolean putInteger(long field, int bytes, long value) {
        fieldElement.ofMemory(field, bytes);
        valueElement.ofInteger(value);
        return put(true);
    }

    /// Sets a field and keeps its expiry.
    ///
    /// @return whether it is new
    public boolean putKeepingTime(long field, int bytes, byte[] value) {
        fieldElement.ofMemory(field, bytes);
        valueElement.ofBytes(value);
        return put(true);
    }

    /// Sets when a field expires. The field must be there.
    ///
    /// @param atMs Unix time, or [#NO_TIME]
    public void expire(long field, int bytes, long atMs) {
        if (!isTimed()) {
            if (atMs == NO_TIME) {
                return;
            }
            beginTimes();
        }
        if (isPacked()) {
            long pack = pack();
            int at = findPacked(field, bytes);
            int time = Pack.next(pack, Pack.next(pack, at));
            long grown = Pack.bytesAfterReplace(pack, time, valueElement.ofInteger(atMs));
            if (grown <= Pack.BYTES_MAX) {
                long oldMs = Pack.integer(pack, time);
                replacePacked(time, valueElement);
                packedTimeChanged(oldMs, atMs);
                return;
            }
            convertToTable();
        }
        database.beforeChange(ref);
        expireInTable(field, bytes, atMs);
        fileDue();
    }

    /// Same as [#expire(long, int, long)], but the field need not be there.
    ///
    /// @return whether it is there
    public boolean expireIfPresent(long field, int bytes, long atMs) {
        boolean present = find(field, bytes);
        if (present) {
            expire(field, bytes, atMs);
        }
        return present;
    }

    /// Removes a field. The caller must delete the hash when it has no fields left.
    ///
    /// @return whether it was there
    public boolean remove(long field, int bytes) {
        if (isPacked()) {

            int at = findPacked(field, bytes);
            if (at == Pack.NOT_FOUND || isHidden(timeAt(at))) {
                return false;
            }
            database.beforeChange(ref);
            long oldMs = timeAt(at);
            Pack.delete(pack(), at, group());
            packIndex.changedAt(at);
            resizePack(Pack.bytes(pack()));
            packedTimeChanged(oldMs, NO_TIME);
            return true;
        }
        int root = root();
        long hash = index.hash(field, bytes);
        int pair = index.find(root, field, bytes, hash);
        if (pair == Allocator.NULL || isHidden(timeOf(pair))) {
            return false;
        }
        database.beforeChange(ref);
        removeFromTable(root, pair, hash);
        fileDue();
        return true;
    }

    /// Removes expired fields: all of them from a small hash, up to `fieldsMax` from a large one. The caller must delete the hash
    /// when it has no fields left.
    ///
    /// @param gone receives the name of each removed field
    /// @return how many were removed
    public int removeExpired(long unixMs, int fieldsMax, Consumer<byte[]> gone) {
        if (!isTimed() || TimedHash.dueMs(allocator.address(ref)) >= unixMs) {
            return 0;
        }
        database.beforeChange(ref);
        int before = count();
        if (isPacked()) {
            removePackedExpired(unixMs, gone);
        } else {
            int root = root();
            int heap = heap();
            long copiedBytes = 0;
            for (int i = 0; i < fieldsMax && copiedBytes < HeapBudget.UNCHECKED_BYTES; i++) {
                int pair = times.first(heap);
                if (pair == Allocator.NULL || timeOf(pair) >= unixMs) {
                    break;
                }
                showEntry(pair);
                gone.accept(shownField());
                copiedBytes += fieldBytes;
                removeFromTable(root, pair, index.hash(fieldAddress, fieldBytes));
            }
        }
        fileDue();
        return before - count();
    }

    private void removePackedExpired(long unixMs, Consumer<byte[]> gone) {
        long pack = pack();
        var step = new int[1];
        var kept = new boolean[1];
        Pack.retain(
                pack,
                at -> {
                    if (step[0]++ % FieldTtls.GROUP == 0) {
                        showPair(pack, at, true);
                        kept[0] = timeMs == NO_TIME || timeMs >= unixMs;
                        if (!kept[0]) {
                            gone.accept(shownField());
                        }
                    }
                    return kept[0];
                });
        packIndex.reset();
        resizePack(Pack.bytes(pack()));
    }

    private byte[] shownField() {
        byte[] field = new byte[fieldBytes];
        Memory.copyOut(fieldAddress, field, 0, fieldBytes);
        return field;
    }

    private boolean put(boolean keepTime) {
        if (!isPacked()) {
            database.beforeChange(ref);
            return putInTable(keepTime);
        }
        if (fieldElement.textBytes() > packedBytesMax
                || valueElement.textBytes() > packedBytesMax) {
            convertToTable();
            return putInTable(keepTime);
        }
        boolean timed = isTimed();
        long pack = pack();
        int at = packIndex.findInPack(pack, fieldElement, group());
        boolean created = at == Pack.NOT_FOUND;
        long bytes =
                created
                        ? Pack.bytesAfterAppend(pack, fieldElement)
                                + valueElement.encodedBytes()
                                + (timed ? times.none().encodedBytes() : 0)
                        : Pack.bytesAfterReplace(pack, Pack.next(pack, at), valueElement);
        if (count() + (created ? 1 : 0) > packedPairsMax || bytes > Pack.BYTES_MAX) {
            convertToTable();
            return putInTable(keepTime);
        }
        if (created) {
            resizePack((int) bytes);
            pack = pack();
            Pack.append(pack, fieldElement);
            Pack.append(pack, valueElement);
            if (timed) {
                Pack.append(pack, times.none());
            }
            return true;
        }
        replacePacked(Pack.next(pack, at), valueElement);
        return timed && endPackedTime(at, keepTime);
    }

    /// Removes the TTL of a field that was set, if it had one and should not keep it.
    ///
    /// @return whether the field had already expired, so that it counts as new
    private boolean endPackedTime(int field, boolean keepTime) {
        long old = timeAt(field);
        boolean hidden = isHidden(old);
        if (old != NO_TIME && (hidden || !keepTime)) {
            long pack = pack();
            int time = Pack.next(pack, Pack.next(pack, field));
            replacePacked(time, times.none());
            packedTimeChanged(old, NO_TIME);
        }
        return hidden;
    }

    private void replacePacked(int at, ListpackElement element) {
        long pack = pack();
        int oldBytes = Pack.bytes(pack);
        int bytes = (int) Pack.bytesAfterReplace(pack, at, element);
        if (bytes > oldBytes) {
            resizePack(bytes);
        } else {
            database.beforeChange(ref);
        }
        Pack.replace(pack(), at, element);
        if (bytes < oldBytes) {
            resizePack(bytes);
        }
        if (bytes != oldBytes) {
            packIndex.changedAt(at);
        }
    }

    private void resizePack(int bytes) {
        resizePacked(headerBytes() + bytes);
    }

    private boolean putInTable(boolean keepTime) {
        int root = root();
        long field = fieldElement.address();
        if (field != 0) {
            long hash = index.hash(field, fieldElement.textBytes());
            int old = index.find(root, field, fieldElement.textBytes(), hash);
            long time = keptTime(old, keepTime);
            if (old != Allocator.NULL && timeOf(old) == time && fits(old)) {
                database.beforeElementChange(root, old);
                elementChanged(old);
                long entry = allocator.address(old);
                Entry.valueBytes(entry, valueElement.textBytes());
                valueElement.copyText(Entry.value(entry));
                return false;
            }
            return place(root, old, newPair(time), hash);
        }
        // Only native memory can be looked up, so the pair is created first.
        int made = newPair(NO_TIME);
        long entry = allocator.address(made);
        long hash = index.hash(Entry.key(entry), Entry.keyBytes(entry));
        int old = index.find(root, Entry.key(entry), Entry.keyBytes(entry), hash);
        return place(root, old, made, hash);
    }

    private long keptTime(int old, boolean keepTime) {
        if (!keepTime || old == Allocator.NULL) {
            return NO_TIME;
        }
        long time = timeOf(old);
        return isHidden(time) ? NO_TIME : time;
    }

    private boolean fits(int pair) {
        long entry = allocator.address(pair);
        int bytes = valueElement.textBytes();
        return Entry.sameForm(entry, bytes)
                && allocator.capacity(pair)
                        == allocator.capacityFor(
                                Entry.bytes(Entry.keyBytes(entry), bytes, Entry.expires(entry)));
    }

    private boolean place(int root, int old, int pair, long hash) {
        if (old == Allocator.NULL) {
            index.insert(root, pair, hash);
            elementChanged(pair);
            return true;
        }
        boolean hidden = isHidden(timeOf(old));
        replaceInTable(root, old, pair, hash);
        return hidden;
    }

    private void replaceInTable(int root, int old, int pair, long hash) {
        database.beforeElementChange(root, old);
        elementChanged(pair);
        index.replace(root, old, hash, pair);
        if (isTimed()) {
            times.replace(heap(), old, pair);
            fileDue();
        }
        allocator.free(old);
    }

    private void removeFromTable(int root, int pair, long hash) {
        database.beforeElementChange(root, pair);
        elementChanged(pair);
        index.remove(root, pair, hash);
        if (isTimed()) {
            times.remove(heap(), pair);
        }
        allocator.free(pair);
    }

    private void expireInTable(long field, int bytes, long atMs) {
        int root = root();
        long hash = index.hash(field, bytes);
        int pair = index.find(root, field, bytes, hash);
        long old = timeOf(pair);
        if (old == atMs) {
            return;
        }
        if (old != NO_TIME && atMs != NO_TIME) {
            database.beforeElementChange(root, pair);
            elementChanged(pair);
            times.change(heap(), pair, atMs);
        } else {
            replaceInTable(root, pair, times.copy(pair, atMs), hash);
        }
    }

    private int newPair(long time) {
        int pair =
                tables.allocate(
                        fieldElement.textBytes(), valueElement.textBytes(), time != NO_TIME);
        long entry = allocator.address(pair);
        fieldElement.copyText(Entry.key(entry));
        valueElement.copyText(Entry.value(entry));
        if (time != NO_TIME) {
            Entry.expireAtMs(entry, time);
        }
        return pair;
    }

    private void convertToTable() {

        convertToTable(presize(count()));
    }

    private void convertToTable(long expectedPairs) {
        database.beforeChange(ref);
        int root = tables.create(expectedPairs);
        long seen = seenAtMs;
        // Include expired fields: only code that also logs the removal may remove them.
        seenAtMs = SEES_ALL;
        forEach(pair ->
                tables.add(root, fieldAddress, fieldBytes, valueAddress, valueBytes, timeMs));
        seenAtMs = seen;
        ref =
                isTimed()
                        ? times.becomeLarge(database, slot, ref, keyHash, root)
                        : tables.become(database, slot, ref, keyHash, ValueKind.HASH_TABLE, root);
    }

    private void beginTimes() {
        database.beforeChange(ref);
        packIndex.reset();
        if (isPacked() && times.smallBytes(pack()) > Pack.BYTES_MAX) {
            convertToTable();
        }
        ref =
                isPacked()
                        ? times.beginSmall(database, slot, ref, keyHash)
                        : times.beginLarge(database, slot, ref, keyHash);
    }

    private void fileDue() {
        if (isTimed()) {
            database.fieldsDue(ref, times.dueMs(allocator.address(ref), Long.MIN_VALUE));
        }
    }

    /// Same as [#fileDue], after the time of one field in a small hash has changed.
    private void packedTimeChanged(long oldMs, long newMs) {
        if (oldMs == newMs) {
            return;
        }
        long entry = allocator.address(ref);
        long dueMs = TimedHash.dueMs(entry);
        if (newMs != NO_TIME && newMs <= dueMs) {
            database.fieldsDue(ref, newMs);
        } else if (oldMs == dueMs) {
            database.fieldsDue(ref, times.dueMs(entry, dueMs));
        }
    }

    private int heap() {
        return TimedHash.heap(allocator.address(ref));
    }

    private long timeAt(int field) {
        if (!isTimed()) {
            return NO_TIME;
        }
        long pack = pack();
        return Pack.integer(pack, Pack.next(pack, Pack.next(pack, field)));
    }

    private long timeOf(int pair) {
        long entry = allocator.address(pair);
        return Entry.expires(entry) ? Entry.expireAtMs(entry) : NO_TIME;
    }

    private int root() {
        return tables.root(ref);
    }

    private void visitEntry(int pair) {
        showEntry(pair);
        if (!isHidden(timeMs)) {
            visitor.visit(this);
        }
    }

    private void showEntry(int pair) {
        long entry = allocator.address(pair);
        fieldAddress = Entry.key(entry);
        fieldBytes = Entry.keyBytes(entry);
        valueAddress = fieldAddress + fieldBytes;
        valueBytes = Entry.valueBytes(entry);
        timeMs = Entry.expires(entry) ? Entry.expireAtMs(entry) : NO_TIME;
        place = pair;
    }

    /// {@return the field after the pair that is now shown}
    private int showPair(long pack, int field, boolean timed) {
        place = field;
        if (Pack.isInteger(pack, field)) {
            fieldAddress = fieldDigits;
            fieldBytes = writeDigits(fieldDigits, Pack.integer(pack, field));
        } else {
            fieldAddress = Pack.stringAddress(pack, field);
            fieldBytes = Pack.stringBytes(pack, field);
        }
        int value = Pack.next(pack, field);
        showValue(pack, value);
        int next = Pack.next(pack, value);
        if (!timed) {
            timeMs = NO_TIME;
            return next;
        }
        timeMs = Pack.integer(pack, next);
        return Pack.next(pack, next);
    }

    private void showValue(long pack, int value) {
        if (Pack.isInteger(pack, value)) {
            valueAddress = valueDigits;
            valueBytes = writeDigits(valueDigits, Pack.integer(pack, value));
        } else {
            valueAddress = Pack.stringAddress(pack, value);
            valueBytes = Pack.stringBytes(pack, value);
        }
    }

    private static int writeDigits(long target, long number) {
        return (int) (Decimal.write(target, number) - target);
    }
}
