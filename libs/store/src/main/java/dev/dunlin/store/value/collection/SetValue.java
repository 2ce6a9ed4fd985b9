// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.collection;

import dev.dunlin.formats.codec.IntegerText;
import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.HashIndex;
import dev.dunlin.store.offheap.LoadedElements;
import dev.dunlin.store.value.encoding.Intset;
import dev.dunlin.store.value.encoding.Listpack;
import dev.dunlin.store.value.encoding.ListpackElement;
import dev.dunlin.store.value.encoding.Pack;
import dev.dunlin.store.value.encoding.PackIndex;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// A set in the keyspace, in any of its layouts.
///
/// ```
/// integers   entry | ... | key | intset                                            ascending
/// small      entry | ... | key | pack: member, member ...                          in the order of insertion
/// large      entry | ... | key | u32 root -> table of entries: member -> nothing   in no order
/// ```
///
/// A flyweight: `open` one set, use it, open the next; no Java objects are allocated. A set of integers becomes small when a
/// member is added that is not an integer. Any set becomes large when it exceeds the limits of its layout. It never goes back.
/// Every change goes through the [Database], so that a running snapshot sees the old state first.
///
/// A set can also be a draft, the unfinished result of a command: it works like any other set but has no key, and nothing else
/// can see it.
///
/// Thread: owned by the node's loop.
public final class SetValue extends OpenValue<SetValue> {
    /// Receives the members of a set one after the other.
    @FunctionalInterface
    public interface MemberVisitor {
        /// @param member valid during the call
        void visit(SetMember member);
    }

    /// A draft grows in steps of this size. The key gets only what is used.
    private static final int DRAFT_SPARE_BYTES = 512;

    private final Keyspace keyspace;
    private final HashIndex index;
    private final ElementTables tables;
    private final ListpackElement element = new ListpackElement();

    private final PackIndex packIndex = new PackIndex();

    private final SetMember shown;
    private final SetMember given;
    private final IntConsumer entryVisitor = this::visitEntry;

    private SetLimits limits = SetLimits.DEFAULT;

    /// Whether the set has no key, and therefore no database that must be told of changes.
    private boolean draft;

    private MemberVisitor visitor = member -> {};

    public SetValue(Keyspace keyspace) {
        super(keyspace);
        this.keyspace = keyspace;
        this.index = keyspace.index();
        this.tables = new ElementTables(keyspace);
        this.shown = newMember(keyspace);
        this.given = newMember(keyspace);
    }

    public static SetMember newMember(Keyspace keyspace) {
        return new SetMember(keyspace.index(), keyspace.allocateScratch(SetMember.DIGITS_BYTES));
    }

    public void limits(SetLimits newLimits) {
        limits = newLimits;
    }

    // Which set

    @Override
    protected SetValue self() {
        return this;
    }

    /// The layout for a set whose members are not known yet.
    @Override
    protected int emptyKind() {
        return ValueKind.SET_INTSET;
    }

    @Override
    protected void opened() {
        draft = false;

        packIndex.reset();
    }

    @Override
    protected void trim(boolean presizedTable) {
        switch (kind()) {
            case ValueKind.SET_INTSET -> trimPacked(Intset.bytes(value()));
            case ValueKind.SET_LISTPACK -> trimPacked(Pack.bytes(value()));
            default -> {
                if (presizedTable) {
                    index.trim(root());
                }
            }
        }
    }

    /// Adds an empty set. The key must not be there yet, and the caller must then add a member.
    ///
    /// @param first the first member that will be added. Together with `members` it decides in which layout the set begins
    /// @param members how many members will be added at most
    public SetValue create(
            Database inDatabase,
            int inSlot,
            long key,
            int keyBytes,
            long hashOfKey,
            long expireAtMs,
            SetMember first,
            int members) {
        return create(
                inDatabase, inSlot, key, keyBytes, hashOfKey, expireAtMs, kindFor(first, members));
    }

    private int kindFor(SetMember first, int members) {
        if (members <= limits.intsetEntries() && first.isInteger()) {
            return ValueKind.SET_INTSET;
        }
        return members <= limits.packedEntries() ? ValueKind.SET_LISTPACK : ValueKind.SET_TABLE;
    }

    @Override
    protected int emptyBytes(int kind) {
        return switch (kind) {
            case ValueKind.SET_INTSET -> Intset.EMPTY_BYTES;
            case ValueKind.SET_LISTPACK -> Pack.EMPTY_BYTES;
            default -> ElementTables.ROOT_BYTES;
        };
    }

    @Override
    protected void writeEmpty(int kind) {
        long value = value();
        switch (kind) {
            case ValueKind.SET_INTSET -> Intset.writeEmpty(value);
            case ValueKind.SET_LISTPACK -> Pack.writeEmpty(value);
            default -> Memory.putInt(value, index.create());
        }
    }

    /// Begins an empty draft, which must be ended with [#attach] or [#discard].
    ///
    /// @param kind the [ValueKind] in which it begins
    public SetValue draft(int kind) {
        draft(kind, emptyBytes(kind));
        writeEmpty(kind);
        return this;
    }

    /// Begins a draft with all members of an intset, which the caller has checked.
    public SetValue draftOfIntset(Blob intset) {
        draft(ValueKind.SET_INTSET, intset.bytes());
        intset.copyTo(value());
        if (count() > limits.intsetEntries()) {
            convertToTable();
        }
        return this;
    }

    /// Begins a draft with all members of a listpack, which the caller has checked.
    public SetValue draftOfListpack(Blob listpack) {
        draft(ValueKind.SET_LISTPACK, listpack.bytes());
        listpack.copyTo(value());
        Pack.fromListpack(value());
        resize(Pack.bytes(value()));
        if (count() > limits.packedEntries() || Pack.longestText(value()) > limits.packedBytes()) {
            convertToTable();
        }
        return this;
    }

    /// Begins an empty draft for a set that is being loaded. One that will be large is large from the start.
    ///
    /// @param first the member that will be added first
    public SetValue draftFor(long members, SetMember first) {
        boolean large =
                members > limits.packedEntries()
                        && (members > limits.intsetEntries() || !first.isInteger());
        return large ? draftTable(members) : draft(ValueKind.SET_INTSET);
    }

    /// {@return whether this many members, of which the longest has `longest` bytes, fit into a pack}
    public boolean loadsPacked(long members, int longest) {
        return members <= limits.packedEntries() && longest <= limits.packedBytes();
    }

    private void draft(int kind, int bytes) {
        beginAdding(0);
        packIndex.reset();
        draft(kind, bytes, 0);
    }

    private void draft(int kind, int bytes, int spareBytes) {
        draft = true;
        ref = allocator.allocate(Entry.bytes(0, bytes, false) + spareBytes);
        Entry.initialize(allocator.address(ref), kind, 0, bytes, false, 0);
    }

    /// Begins an empty draft that is a table, and will have at least so many members.
    public SetValue draftTable(long members) {
        draft(ValueKind.SET_TABLE, ElementTables.ROOT_BYTES);
        Memory.putInt(value(), tables.create(members));
        return this;
    }

    /// Begins a draft with those integers of the first intset that are in all others, or in none of them. It is an intset whatever its size.
    ///
    /// @param intsets entries of sets; [Allocator#NULL] is skipped
    /// @param countMax how many members are needed at most
    public SetValue draftOfIntsets(int[] intsets, boolean common, long countMax) {
        long first = Entry.value(allocator.address(intsets[0]));
        draft(ValueKind.SET_INTSET, Intset.bytes(first));
        long result = value();
        Memory.copy(first, result, Intset.bytes(first));
        for (int i = 1; i < intsets.length; i++) {
            if (intsets[i] != Allocator.NULL) {
                long other = Entry.value(allocator.address(intsets[i]));
                Intset.retain(
                        result, other, common, i == intsets.length - 1 ? countMax : Long.MAX_VALUE);
            }
        }
        Intset.narrow(result);
        resize(Intset.bytes(result));
        return this;
    }

    /// Makes the draft the value of a key. The draft must have members, and the key must not be there yet.
    public void attach(
            Database inDatabase,
            int inSlot,
            long key,
            int keyBytes,
            long hashOfKey,
            long expireAtMs) {
        long made = allocator.address(ref);
        int bytes = Entry.valueBytes(made);
        int entryRef =
                inDatabase.insert(
                        inSlot, key, keyBytes, hashOfKey, Entry.kind(made), bytes, expireAtMs);
        Memory.copy(value(), Entry.value(allocator.address(entryRef)), bytes);
        allocator.free(ref);
        open(inDatabase, inSlot, entryRef, hashOfKey);
    }

    /// Discards the draft; a large one is freed later, in slices.
    public void discard() {
        if (kind() == ValueKind.SET_TABLE) {
            keyspace.dispose(root(), allocator::free);
        }
        allocator.free(ref);
        ref = Allocator.NULL;
    }

    /// {@return the root of a copy of the open set's table, members included; only for a large one}
    public int copyTable() {
        return tables.copy(root());
    }

    /// {@return how many members there are}
    public int count() {
        return switch (kind()) {
            case ValueKind.SET_INTSET -> Intset.count(value());
            case ValueKind.SET_LISTPACK -> Pack.count(value());
            default -> index.size(root());
        };
    }

    // Reading

    public boolean contains(SetMember member) {
        return switch (kind()) {
            case ValueKind.SET_INTSET ->
                    member.isInteger() && Intset.find(value(), member.integer()) >= 0;
            case ValueKind.SET_LISTPACK ->
                    packIndex.findInPack(value(), member.to(element), 1) != Pack.NOT_FOUND;
            default -> find(root(), member) != Allocator.NULL;
        };
    }

    /// Same as [#contains(SetMember)], for many members between which other sets are opened.
    ///
    /// @param kept is only used for this set, which does not change meanwhile
    public boolean contains(SetMember member, PackIndex kept) {
        return kind() == ValueKind.SET_LISTPACK
                ? kept.findInPack(value(), member.to(element), 1) != Pack.NOT_FOUND
                : contains(member);
    }

    /// Shows all members, one after the other; the visitor must not change the set.
    public void forEach(MemberVisitor to) {
        long value = value();
        switch (kind()) {
            case ValueKind.SET_INTSET -> {
                for (int i = 0; i < Intset.count(value); i++) {
                    to.visit(showInteger(value, i));
                }
            }
            case ValueKind.SET_LISTPACK -> {
                for (int at = Pack.first(value);
                        !Pack.isEnd(value, at);
                        at = Pack.next(value, at)) {
                    to.visit(showPacked(value, at));
                }
            }
            default -> {
                visitor = to;
                index.forEach(root(), entryVisitor);
            }
        }
    }

    /// Counts the members that pass a test, and stops at `limit`. The test must not change the set.
    public long count(long limit, Predicate<SetMember> test) {
        long[] count = {0};
        long value = value();
        MemberVisitor counter = member -> count[0] += count[0] < limit && test.test(member) ? 1 : 0;
        if (limit >= count()) {
            forEach(counter);
        } else if (kind() == ValueKind.SET_INTSET) {
            for (int i = 0; i < Intset.count(value) && count[0] < limit; i++) {
                counter.visit(showInteger(value, i));
            }
        } else if (kind() == ValueKind.SET_LISTPACK) {
            for (int at = Pack.first(value);
                    !Pack.isEnd(value, at) && count[0] < limit;
                    at = Pack.next(value, at)) {
                counter.visit(showPacked(value, at));
            }
        } else {
            long cursor = 0;
            do {
                cursor = scan(cursor, counter);
            } while (cursor != 0 && count[0] < limit);
        }
        return count[0];
    }

    /// Shows a part of the members, as [HashIndex#scan] does; a set that is not large is shown as a whole.
    ///
    /// @param cursor 0 to begin
    /// @return the cursor for the next call, 0 at the end
    public long scan(long cursor, MemberVisitor to) {
        if (kind() != ValueKind.SET_TABLE) {
            forEach(to);
            return 0;
        }
        visitor = to;
        return index.scan(root(), cursor, entryVisitor);
    }

    /// {@return the member that was shown with this [SetMember#place]; the set must not have changed since then}
    public SetMember show(int place) {
        return switch (kind()) {
            case ValueKind.SET_INTSET -> showInteger(value(), place);
            case ValueKind.SET_LISTPACK -> showPacked(value(), place);
            default -> showEntry(place);
        };
    }

    /// {@return a random member}
    public SetMember random(RandomGenerator random) {
        long value = value();
        return switch (kind()) {
            case ValueKind.SET_INTSET -> showInteger(value, random.nextInt(Intset.count(value)));
            case ValueKind.SET_LISTPACK ->
                    showPacked(
                            value, packIndex.placeInPack(value, random.nextInt(Pack.count(value))));
            default -> showEntry(index.random(root(), random));
        };
    }

    /// Shows `wanted` different random members; those of a set that is not large come in their order.
    ///
    /// @param wanted at most [#count]
    public void forEachRandom(int wanted, RandomGenerator random, MemberVisitor to) {
        if (kind() == ValueKind.SET_TABLE) {
            visitor = to;
            tables.forEachRandom(root(), wanted, random, entryVisitor);
            return;
        }
        var sample = new RandomSample(count(), wanted, random);
        long value = value();
        boolean integers = kind() == ValueKind.SET_INTSET;
        for (int i = 0; i < wanted; i++) {
            int taken = sample.nextTaken();
            to.visit(
                    integers
                            ? showInteger(value, taken)
                            : showPacked(value, packIndex.placeInPack(value, taken)));
        }
    }

    // Changing; the set must have been opened for it, or be a draft

    /// Same as [#beginAdding], but also makes the set large at once if `more` new members could exceed the limits of its layout.
    public void expect(int more) {
        beginAdding(more);
        int kind = kind();
        if (kind == ValueKind.SET_TABLE && count() == 0) {
            tables.expect(root(), presize(0));
        }
        if ((kind == ValueKind.SET_INTSET && more > limits.intsetEntries())
                || (kind == ValueKind.SET_LISTPACK && more > limits.packedEntries())) {
            convertToTable();
        }
    }

    /// Adds a member.
    ///
    /// @param member must not be one that this set shows
    /// @return whether it is new
    public boolean add(SetMember member) {
        return switch (kind()) {
            case ValueKind.SET_INTSET -> addToIntset(member);
            case ValueKind.SET_LISTPACK -> addToPack(member);
            default -> addToTable(member);
        };
    }

    /// Adds members that come from a file or another node.
    ///
    /// @return whether all of them are new
    public boolean addAll(LoadedElements members) {
        boolean unique = true;
        while (members.hasNext()) {
            unique &= add(given.ofText(members.next(), members.bytes()));
        }
        return unique;
    }

    /// Adds all members of another set to this draft.
    public void addAll(SetValue other) {
        if (kind() == ValueKind.SET_INTSET
                && other.kind() == ValueKind.SET_INTSET
                && Intset.unionBytesMax(value(), other.value()) <= Listpack.BYTES_MAX) {
            mergeIntset(other.value());
            return;
        }
        if (kind() != ValueKind.SET_TABLE
                && other.count() > Math.max(limits.intsetEntries(), limits.packedEntries())) {
            convertToTable(presize(other.count()));
        }
        other.forEach(this::add);
    }

    private void mergeIntset(long other) {
        int old = ref;
        long intset = value();
        draft(ValueKind.SET_INTSET, (int) Intset.unionBytesMax(intset, other), 0);
        Intset.writeUnion(intset, other, value());
        allocator.free(old);
        resize(Intset.bytes(value()));
        if (count() > limits.intsetEntries()) {
            convertToTable();
        }
    }

    private boolean addToIntset(SetMember member) {
        if (!member.isInteger()) {
            if (mayBecomePacked(member)) {
                convertToPack();
            } else {
                convertToTable();
            }
            return add(member);
        }
        int at = Intset.find(value(), member.integer());
        if (at >= 0) {
            return false;
        }
        long bytes = Intset.bytesAfterAdd(value(), member.integer());
        if (Intset.count(value()) >= limits.intsetEntries() || bytes > Listpack.BYTES_MAX) {
            convertToTable();
            return addToTable(member);
        }
        resize((int) bytes);
        Intset.add(value(), ~at, member.integer());
        return true;
    }

    private boolean mayBecomePacked(SetMember newcomer) {
        int count = Intset.count(value());
        return count < limits.packedEntries()
                && newcomer.bytes() <= limits.packedBytes()
                && longestInteger() <= limits.packedBytes()
                && count * (longestInteger() + 2L) + newcomer.bytes() + Pack.EMPTY_BYTES
                        <= Pack.BYTES_MAX;
    }

    /// {@return length of the longest text of an intset's integers, which is that of the first or the last one}
    private int longestInteger() {
        long intset = value();
        int count = Intset.count(intset);
        return count == 0
                ? 0
                : Math.max(
                        IntegerText.textBytes(Intset.at(intset, 0)),
                        IntegerText.textBytes(Intset.at(intset, count - 1)));
    }

    private boolean addToPack(SetMember member) {
        member.to(element);
        int at = packIndex.findInPack(value(), element, 1);
        if (at != Pack.NOT_FOUND) {
            return false;
        }
        long bytes = Pack.bytesAfterAppend(value(), element);
        if (Pack.count(value()) >= limits.packedEntries()
                || member.bytes() > limits.packedBytes()
                || bytes > Pack.BYTES_MAX) {
            convertToTable();
            return addToTable(member);
        }
        resize((int) bytes);
        Pack.append(value(), element);
        return true;
    }

    private boolean addToTable(SetMember member) {
        int root = root();
        if (find(root, member) != Allocator.NULL) {
            return false;
        }
        beforeChange();
        if (!draft) {
            observer().elementChanged(member.address(), member.bytes(), 0);
        }
        tables.add(root, member);
        return true;
    }

    /// Removes a member. The caller must delete the set when it has no members left.
    ///
    /// @return whether it was there
    public boolean remove(SetMember member) {
        switch (kind()) {
            case ValueKind.SET_INTSET -> {
                int at = member.isInteger() ? Intset.find(value(), member.integer()) : -1;
                if (at < 0) {
                    return false;
                }
                beforeChange();
                Intset.remove(value(), at);
                resize(Intset.bytes(value()));
            }
            case ValueKind.SET_LISTPACK -> {
                int at = packIndex.findInPack(value(), member.to(element), 1);
                if (at == Pack.NOT_FOUND) {
                    return false;
                }
                beforeChange();
                Pack.delete(value(), at, 1);
                packIndex.changedAt(at);
                resize(Pack.bytes(value()));
            }
            default -> {
                int there = find(root(), member);
                if (there == Allocator.NULL) {
                    return false;
                }
                beforeChange();
                removeElement(there, member.hash());
            }
        }
        return true;
    }

    /// The members that [#pop] is about to remove.
    ///
    /// @param longestBytes the length of the longest one; 0 in a small set
    /// @param bytes the length of all; an estimate in a small set
    public record Popped(int longestBytes, long bytes) {}

    /// Removes `wanted` random members, and shows each of them first.
    ///
    /// @param wanted less than [#count]
    /// @param check is called before the set changes, and may throw
    public void pop(int wanted, RandomGenerator random, Consumer<Popped> check, MemberVisitor to) {
        if (kind() == ValueKind.SET_TABLE) {
            popElements(wanted, random, check, to);
            return;
        }
        boolean integers = kind() == ValueKind.SET_INTSET;
        long allBytes = integers ? Intset.bytes(value()) : Pack.bytes(value());
        check.accept(new Popped(0, allBytes * wanted / count()));
        beforeChange();
        var sample = new RandomSample(count(), wanted, random);
        long value = value();
        if (integers) {
            Intset.retain(value, at -> !sample.takesNext() || showTo(to, showInteger(value, at)));
            resize(Intset.bytes(value));
        } else {
            Pack.retain(value, at -> !sample.takesNext() || showTo(to, showPacked(value, at)));
            packIndex.reset();
            resize(Pack.bytes(value));
        }
    }

    /// {@return false, because the member is to be removed}
    private static boolean showTo(MemberVisitor to, SetMember member) {
        to.visit(member);
        return false;
    }

    private void popElements(
            int wanted, RandomGenerator random, Consumer<Popped> check, MemberVisitor to) {
        int[] chosen = new int[wanted];
        int[] count = {0};
        tables.forEachRandom(root(), wanted, random, there -> chosen[count[0]++] = there);
        var lengths =
                Arrays.stream(chosen).map(there -> showEntry(there).bytes()).summaryStatistics();
        check.accept(new Popped(Math.max(0, lengths.getMax()), lengths.getSum()));
        beforeChange();
        for (int there : chosen) {
            to.visit(showEntry(there));
            removeElement(there, shown.hash());
        }
    }

    private void removeElement(int there, long hash) {
        if (!draft) {
            database.beforeElementChange(root(), there);
            elementChanged(there);
        }
        index.remove(root(), there, hash);
        allocator.free(there);
    }

    /// Makes a draft an intset if, and only if, all members are integers and there are not too many.
    public void compactIntegers() {
        if (kind() == ValueKind.SET_INTSET && count() > limits.intsetEntries()) {
            convertToTable();
        }
        if (kind() == ValueKind.SET_INTSET || count() > limits.intsetEntries()) {
            return;
        }
        long[] integers = new long[count()];
        int[] found = {0};
        forEach(member -> {
            if (member.isInteger()) {
                integers[found[0]++] = member.integer();
            }
        });
        if (found[0] < integers.length) {
            return;
        }
        discard();
        draft(ValueKind.SET_INTSET);
        Arrays.sort(integers);
        for (long integer : integers) {
            add(shown.ofInteger(integer));
        }
    }

    // Layouts

    private void convertToPack() {
        long intset = value();
        int count = Intset.count(intset);
        int bytes = Pack.EMPTY_BYTES;
        for (int i = 0; i < count; i++) {
            bytes += element.ofInteger(Intset.at(intset, i)).encodedBytes();
        }
        // The pack will overwrite the integers, so they are copied first.
        int copy = allocator.allocate(Intset.bytes(intset));
        long integers = allocator.address(copy);
        Memory.copy(intset, integers, Intset.bytes(intset));
        resize(bytes);
        Entry.kind(allocator.address(ref), ValueKind.SET_LISTPACK);
        Pack.writeEmpty(value());
        for (int i = 0; i < count; i++) {
            Pack.append(value(), element.ofInteger(Intset.at(integers, i)));
        }
        allocator.free(copy);
    }

    private void convertToTable() {

        convertToTable(presize(count()));
    }

    private void convertToTable(long expectedMembers) {
        beforeChange();
        int root = tables.create(expectedMembers);
        forEach(member -> tables.add(root, member));
        if (draft) {
            resize(ElementTables.ROOT_BYTES);
            tables.set(ref, ValueKind.SET_TABLE, root);
        } else {
            ref = tables.become(database, slot, ref, keyHash, ValueKind.SET_TABLE, root);
        }
    }

    private void beforeChange() {
        if (!draft) {
            database.beforeChange(ref);
        }
    }

    /// Changes the length of the value. The bytes that both lengths have in common are kept.
    private void resize(int bytes) {
        if (!draft) {
            resizePacked(bytes);
            return;
        }
        int old = ref;
        long entry = allocator.address(old);
        if (Entry.sameForm(entry, bytes)
                && allocator.capacity(old) >= Entry.bytes(0, bytes, false)) {
            Entry.valueBytes(entry, bytes);
            return;
        }
        long from = value();
        int kept = Math.min(bytes, Entry.valueBytes(entry));
        draft(kind(), bytes, DRAFT_SPARE_BYTES);
        Memory.copy(from, value(), kept);
        allocator.free(old);
    }

    private int root() {
        return tables.root(ref);
    }

    private int find(int root, SetMember member) {
        return index.find(root, member.address(), member.bytes(), member.hash());
    }

    private void visitEntry(int there) {
        visitor.visit(showEntry(there));
    }

    private SetMember showEntry(int there) {
        long entry = allocator.address(there);
        return shown.ofText(Entry.key(entry), Entry.keyBytes(entry)).at(there);
    }

    private SetMember showInteger(long intset, int position) {
        return shown.ofInteger(Intset.at(intset, position)).at(position);
    }

    private SetMember showPacked(long pack, int at) {
        return (Pack.isInteger(pack, at)
                        ? shown.ofInteger(Pack.integer(pack, at))
                        : shown.ofText(Pack.stringAddress(pack, at), Pack.stringBytes(pack, at)))
                .at(at);
    }
}
