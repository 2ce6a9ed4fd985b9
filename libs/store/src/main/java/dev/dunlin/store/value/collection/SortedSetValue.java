// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.collection;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.HashIndex;
import dev.dunlin.store.offheap.LoadedElements;
import dev.dunlin.store.offheap.OrderedTree;
import dev.dunlin.store.offheap.OrderedTree.Tie;
import dev.dunlin.store.offheap.ScoreTree;
import dev.dunlin.store.value.encoding.Listpack;
import dev.dunlin.store.value.encoding.ListpackElement;
import dev.dunlin.store.value.encoding.PackIndex;
import java.util.HashSet;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// A sorted set in the keyspace, in any of its layouts.
///
/// ```
/// small   entry | ... | key | listpack: member, score, member, score ...                         in order
/// large   entry | ... | key | u32 table root | u32 tree root
///                               |                |
///                               |                tree of (score, reference of element)           in order
///                               table of elements: member -> score, 8 bytes                      in no order
/// ```
///
/// A flyweight like [HashValue]: `open` one set, use it, open the next. An element of a large set is one block, to which both the
/// table and the tree refer; a new score is written in place. A set that outgrows the limits of the small layout becomes large,
/// and stays large.
///
/// After [#find], [#showAt] and [#random], and inside a visitor, the set shows one element, which is valid until something is
/// changed or another element is shown.
///
/// Thread: owned by the node's loop.
public final class SortedSetValue extends OpenValue<SortedSetValue> {
    /// What [#rank] returns when there is no such member.
    public static final int NOT_FOUND = -1;

    private static final int ROOTS_BYTES = 2 * Integer.BYTES;
    private static final int TREE_OFFSET = Integer.BYTES;
    private static final int DIGITS_BYTES = 24;

    /// How many elements of a large set are read at a time.
    private static final int GROUP_ELEMENTS = 32;

    /// Receives the elements of a set one after the other.
    @FunctionalInterface
    public interface ElementVisitor {
        /// @param element the set, which shows the element
        void visit(SortedSetValue element);
    }

    private final HashIndex index;
    private final ScoreTree trees;
    private final ElementTables tables;
    private final PackIndex packIndex = new PackIndex();
    private final PackedScores packed;
    private final ListpackElement memberElement = new ListpackElement();
    private final ListpackElement scoreElement = new ListpackElement();
    private final IntConsumer elementVisitor = this::visitElement;

    private long packedElementsMax = 128;
    private long packedBytesMax = 64;

    private long memberAddress;
    private int memberBytes;
    private double score;

    /// Where the score of the shown element is, which is parsed only if it is needed. In a large set the listpack is 0.
    private long shownListpack;

    private int shownScore;

    /// What [#find] has found: an offset in the listpack, or an element of the table.
    private int found;

    /// Same, for the element that [#scan] shows.
    private int scanned;

    private ElementVisitor visitor = element -> {};

    private final int[] groupRefs = new int[GROUP_ELEMENTS];
    private final int[] groupMemberBytes = new int[GROUP_ELEMENTS];
    private final long[] groupHashes = new long[GROUP_ELEMENTS];

    public SortedSetValue(Keyspace keyspace) {
        super(keyspace);

        this.index = keyspace.index();
        this.trees = keyspace.scores();
        this.tables = new ElementTables(keyspace);
        this.packed = new PackedScores(keyspace.allocateScratch(DIGITS_BYTES), packIndex);
    }

    /// Sets the limits of the small layout.
    ///
    /// @param elements how many elements a small set has at most (`zset-max-listpack-entries`)
    /// @param bytes length of its longest member (`zset-max-listpack-value`)
    public void limits(long elements, long bytes) {
        packedElementsMax = elements;
        packedBytesMax = bytes;
    }

    @Override
    protected SortedSetValue self() {
        return this;
    }

    @Override
    protected int emptyKind() {
        return ValueKind.ZSET_LISTPACK;
    }

    @Override
    protected void opened() {
        packIndex.reset();
    }

    @Override
    protected void trim(boolean presizedTable) {
        if (isPacked()) {
            trimPacked(Listpack.bytes(listpack()));
        } else if (presizedTable) {
            index.trim(table());
        }
    }

    /// Prepares a set that is being loaded for its size. One that will not be small becomes large at once, because a listpack
    /// would turn -0 into 0.
    ///
    /// @param longest length of the longest member that is known so far, in bytes
    private void expect(long elements, long longest) {
        if (isPacked() && (elements > packedElementsMax || longest > packedBytesMax)) {
            convertToTree(elements);
        }
    }

    /// Makes a set that was loaded as one listpack large if it exceeds the limits.
    public void applyLimits() {
        expect(count(), Listpack.longestField(listpack()));
    }

    /// Copies the table and the tree of the open set; only for a large one.
    ///
    /// @param target address at which the roots of the copies are written
    public void copyTo(long target) {
        int table = tables.create(count());
        int tree = trees.create();
        addAllTo(table, tree);
        Memory.putInt(target, table);
        Memory.putInt(target + TREE_OFFSET, tree);
    }

    private void addAllTo(int table, int tree) {
        forEach(_ -> {
            double shown = score();
            trees.append(
                    tree,
                    ScoreTree.key(shown),
                    0,
                    addToTable(table, memberAddress, memberBytes, shown));
        });
    }

    /// {@return whether it is one listpack}
    public boolean isPacked() {
        return kind() == ValueKind.ZSET_LISTPACK;
    }

    /// {@return how many elements there are}
    public int count() {
        return isPacked() ? Listpack.count(listpack()) / 2 : index.size(table());
    }

    // The element that is shown

    public long memberAddress() {
        return memberAddress;
    }

    public int memberBytes() {
        return memberBytes;
    }

    public double score() {
        return shownListpack == 0 ? score : PackedScores.score(shownListpack, shownScore);
    }

    /// {@return whether the set has the score as the text that [dev.dunlin.formats.number.ScoreText] writes}
    public boolean hasScoreText() {
        return shownListpack != 0 && !Listpack.isInteger(shownListpack, shownScore);
    }

    public long scoreTextAddress() {
        return Listpack.stringAddress(shownListpack, shownScore);
    }

    public int scoreTextBytes() {
        return Listpack.stringBytes(shownListpack, shownScore);
    }

    // Reading

    /// Looks for a member and shows it.
    ///
    /// @return whether it is there
    public boolean find(long member, int bytes) {
        if (isPacked()) {
            return find(member, bytes, packIndex);
        }
        found = index.find(table(), member, bytes, index.hash(member, bytes));
        if (found == Allocator.NULL) {
            return false;
        }
        showElement(found);
        return true;
    }

    /// Same as [#find(long, int)], for many members between which other sets are opened.
    ///
    /// @param kept is only used for this set, which does not change meanwhile
    public boolean find(long member, int bytes, PackIndex kept) {
        return isPacked()
                ? showFound(
                        kept.findInListpack(listpack(), memberElement.ofMemory(member, bytes)),
                        member,
                        bytes)
                : find(member, bytes);
    }

    private boolean showFound(int at, long member, int bytes) {
        if (at == Listpack.NOT_FOUND) {
            return false;
        }
        found = at;
        memberAddress = member;
        memberBytes = bytes;
        shownListpack = listpack();
        shownScore = Listpack.next(shownListpack, at);
        return true;
    }

    /// Looks for a member and shows it.
    ///
    /// @return how many elements come before it, or [#NOT_FOUND]
    public int rank(long member, int bytes) {
        if (!find(member, bytes)) {
            return NOT_FOUND;
        }
        return isPacked()
                ? packIndex.found() / 2
                : trees.seeking(member, bytes).rank(tree(), ScoreTree.key(score), 0, Tie.COMPARE);
    }

    /// {@return how many elements come before a score; those with the same score count only if `behindEqual`}
    public int rankOfScore(double bound, boolean behindEqual) {
        if (bound == (behindEqual ? Double.POSITIVE_INFINITY : Double.NEGATIVE_INFINITY)) {
            return behindEqual ? count() : 0;
        }
        return isPacked()
                ? packed.rank(listpack(), bound, behindEqual)
                : trees.rank(
                        tree(), ScoreTree.key(bound), 0, behindEqual ? Tie.BEHIND : Tie.BEFORE);
    }

    /// {@return how many elements come before a member, in a set whose scores are all the same; the member itself counts only if
    /// `behindEqual`}
    public int rankOfMember(long member, int bytes, boolean behindEqual) {
        if (isPacked()) {
            return packed.rank(listpack(), member, bytes, behindEqual);
        }
        long at = trees.seeking(member, bytes).seek(tree(), 0, 0, Tie.COMPARE_ONLY);
        int rank = trees.rank();
        if (at == OrderedTree.NONE || !behindEqual) {
            return rank;
        }
        return Entry.keyEquals(allocator.address(trees.payload(at)), member, bytes)
                ? rank + 1
                : rank;
    }

    /// Shows the element that has `rank` elements before it. There must be one.
    public void showAt(int rank) {
        if (isPacked()) {
            long listpack = listpack();
            showPacked(listpack, packIndex.existing(listpack, 2 * rank));
        } else {
            showElement(trees.payload(trees.at(tree(), rank)));
        }
    }

    /// Shows `elements` elements one after the other, forwards or backwards, beginning with the one that has `rank` elements
    /// before it. The visitor must not change the set, nor go through another one with this object.
    public void forEach(int rank, int elements, boolean backwards, ElementVisitor to) {
        if (elements <= 0) {
            return;
        }
        if (!isPacked()) {
            walkTree(rank, elements, backwards, to);
            return;
        }
        long listpack = listpack();
        int at = packIndex.existing(listpack, 2 * rank);
        for (int left = elements; left > 0; left--) {
            showPacked(listpack, at);
            int scoreAt = shownScore;
            to.visit(this);
            if (left > 1) {
                at =
                        backwards
                                ? Listpack.previous(listpack, Listpack.previous(listpack, at))
                                : Listpack.next(listpack, scoreAt);
            }
        }
    }

    /// Elements are scattered in memory, so the headers of a whole group are read first. These
    /// loads do not depend on each other, so the CPU waits for memory once per group and not once
    /// per element.
    private void walkTree(int rank, int elements, boolean backwards, ElementVisitor to) {
        long at = trees.at(tree(), rank);
        int group;
        for (int left = elements; left > 0; left -= group) {
            group = Math.min(left, GROUP_ELEMENTS);
            at = trees.payloads(at, backwards, groupRefs, group);
            for (int i = 0; i < group; i++) {
                groupMemberBytes[i] = Entry.keyBytes(allocator.address(groupRefs[i]));
            }
            for (int i = 0; i < group; i++) {
                showEntry(allocator.address(groupRefs[i]), groupMemberBytes[i]);
                to.visit(this);
            }
        }
    }

    /// Shows all elements in order; the visitor must not change the set.
    public void forEach(ElementVisitor to) {
        forEach(0, count(), false, to);
    }

    /// Counts the elements that pass a test, and stops soon after `limit`. The test has the duties of a visitor.
    public long count(long limit, Predicate<SortedSetValue> test) {
        long[] passed = {0};
        ElementVisitor counter =
                element -> passed[0] += passed[0] < limit && test.test(element) ? 1 : 0;
        int count = count();
        int rank = 0;
        while (rank < count && passed[0] < limit) {
            // The steps double, so that finding their starts costs little.
            int step = (int) Math.min(count - rank, Math.max(rank, limit - passed[0]));
            forEach(rank, step, false, counter);
            rank += step;
        }
        return passed[0];
    }

    /// Shows a part of the elements, as [HashIndex#scan] does; a small set is shown as a whole.
    ///
    /// @param cursor 0 to begin
    /// @return the cursor for the next call, 0 at the end
    public long scan(long cursor, ElementVisitor to) {
        if (isPacked()) {
            forEach(to);
            return 0;
        }
        visitor = to;
        return index.scan(table(), cursor, elementVisitor);
    }

    /// {@return where the element is that [#scan] shows}
    public int place() {
        return scanned;
    }

    /// Shows the element that had this [#place]; the set must not have changed since then.
    public SortedSetValue show(int place) {
        if (isPacked()) {
            showPacked(listpack(), place);
        } else {
            showElement(place);
        }
        return this;
    }

    /// Shows a random element.
    public void random(RandomGenerator random) {
        showAt(random.nextInt(count()));
    }

    /// Shows `wanted` different random elements.
    ///
    /// @param wanted less than [#count]
    public void forEachRandom(int wanted, RandomGenerator random, ElementVisitor to) {
        int count = count();
        if (!isPacked() && wanted < count / 3 && RandomSample.mayDraw(wanted)) {
            Set<Integer> shown = new HashSet<>();
            while (shown.size() < wanted) {
                int rank = random.nextInt(count);
                if (shown.add(rank)) {
                    showAt(rank);
                    to.visit(this);
                }
            }
            return;
        }
        var sample = new RandomSample(count, wanted, random);
        if (isPacked()) {
            long listpack = listpack();
            int at = Listpack.first(listpack);
            for (int i = 0, passed = 0; i < wanted; i++) {
                int rank = sample.nextTaken();
                at = Listpack.skipExisting(listpack, at, 2 * (rank - passed));
                passed = rank;
                showPacked(listpack, at);
                to.visit(this);
            }
            return;
        }
        forEach(element -> {
            if (sample.takesNext()) {
                to.visit(element);
            }
        });
    }

    // Changing; the set must have been opened for it

    /// Adds an element whose member is not there yet.
    public void add(long member, int bytes, double newScore) {
        if (isPacked()) {
            memberElement.ofMemory(member, bytes);
            packed.score(scoreElement, newScore);
            long grown =
                    Listpack.bytesAfterInsert(listpack(), memberElement)
                            + scoreElement.entryBytes();
            if (packs(count() + 1, bytes) && grown <= Listpack.BYTES_MAX) {
                resizePacked((int) grown);
                insertPacked(packed.place(listpack(), newScore, member, bytes));
                return;
            }

            convertToTree(presize(count()));
        }
        database.beforeChange(ref);
        observer().elementChanged(member, bytes, Double.BYTES);
        int element = addToTable(table(), member, bytes, newScore);
        trees.seeking(member, bytes).insert(tree(), ScoreTree.key(newScore), 0, element);
    }

    /// Changes the score of the element that [#find] has just found, to one that is not equal.
    public void changeScore(double newScore) {
        if (isPacked()) {
            movePacked(found, memberAddress, memberBytes, newScore);
            return;
        }
        database.beforeChange(ref);
        database.beforeElementChange(table(), found);
        elementChanged(found);
        int tree = tree();
        trees.seeking(memberAddress, memberBytes).remove(tree, ScoreTree.key(score), 0);
        Memory.putLong(memberAddress + memberBytes, Double.doubleToRawLongBits(newScore));
        trees.seeking(memberAddress, memberBytes).insert(tree, ScoreTree.key(newScore), 0, found);
    }

    /// Adds elements that come from a file or another node.
    ///
    /// @param elements each member, followed by the bits of its score
    /// @param total how many members the set will have in the end
    /// @return whether all of them are new
    public boolean addAll(LoadedElements elements, long total) {
        expect(total, elements.run().longest());
        while (elements.hasNext()) {
            long member = elements.next();
            int bytes = elements.bytes();
            if (find(member, bytes)) {
                return false;
            }
            add(member, bytes, Double.longBitsToDouble(elements.nextNumber()));
        }
        return true;
    }

    /// Removes an element. The caller must delete the set when it has no elements left.
    ///
    /// @return whether it was there
    public boolean remove(long member, int bytes) {
        if (isPacked()) {
            int at = packIndex.findInListpack(listpack(), memberElement.ofMemory(member, bytes));
            if (at == Listpack.NOT_FOUND) {
                return false;
            }
            removePacked(at, 1);
            return true;
        }
        long hash = index.hash(member, bytes);
        int element = index.find(table(), member, bytes, hash);
        if (element == Allocator.NULL) {
            return false;
        }
        database.beforeChange(ref);
        beforeRemoval(element);
        trees.seeking(member, bytes).remove(tree(), ScoreTree.key(score), 0);
        index.remove(table(), element, hash);
        allocator.free(element);
        return true;
    }

    /// Removes `elements` elements, beginning with the one that has `rank` elements before it. The caller must delete the set
    /// when it has no elements left.
    public void removeRange(int rank, int elements) {
        if (elements <= 0) {
            return;
        }
        if (isPacked()) {
            removePacked(packIndex.existing(listpack(), 2 * rank), elements);
            return;
        }
        database.beforeChange(ref);
        for (int left = elements; left > 0; left -= GROUP_ELEMENTS) {
            removeGroup(rank, Math.min(left, GROUP_ELEMENTS));
        }
    }

    /// Each step is done for all elements before the next, so that the CPU waits for memory once per step.
    private void removeGroup(int rank, int elements) {
        int table = table();
        trees.payloads(trees.at(tree(), rank), false, groupRefs, elements);
        for (int i = 0; i < elements; i++) {
            groupMemberBytes[i] = Entry.keyBytes(allocator.address(groupRefs[i]));
        }
        for (int i = 0; i < elements; i++) {
            beforeRemoval(groupRefs[i]);
            groupHashes[i] = index.hash(memberAddress, groupMemberBytes[i]);
        }
        index.prefetch(table, groupHashes, elements);
        trees.removeRange(tree(), rank, elements);
        for (int i = 0; i < elements; i++) {
            index.remove(table, groupRefs[i], groupHashes[i]);
            allocator.free(groupRefs[i]);
        }
    }

    private void insertPacked(int place) {
        Listpack.insertPair(listpack(), place, memberElement, scoreElement);
        packIndex.changedAt(place);
    }

    private void movePacked(int at, long member, int bytes, double newScore) {
        long listpack = listpack();
        int scoreAt = Listpack.next(listpack, at);
        int behind = Listpack.next(listpack, scoreAt);
        int place = packed.place(listpack, newScore, member, bytes);
        packed.score(scoreElement, newScore);
        int oldBytes = Listpack.bytes(listpack);
        int newBytes = (int) Listpack.bytesAfterReplace(listpack, scoreAt, scoreElement);
        if (newBytes > oldBytes) {
            resizePacked(newBytes);
        } else {
            database.beforeChange(ref);
        }
        if (place == at || place == behind) {
            Listpack.replace(listpack(), scoreAt, scoreElement);
        } else {
            Listpack.delete(listpack(), at, 2);
            insertPacked(place < at ? place : place - (behind - at));
        }
        packIndex.changedAt(at);
        if (newBytes < oldBytes) {
            resizePacked(newBytes);
        }
    }

    private void removePacked(int at, int elements) {
        database.beforeChange(ref);
        Listpack.delete(listpack(), at, 2 * elements);
        packIndex.changedAt(at);
        resizePacked(Listpack.bytes(listpack()));
    }

    private int addToTable(int table, long member, int bytes, double newScore) {
        int element = tables.allocateScored(member, bytes, newScore);
        index.insert(table, element, index.hash(member, bytes));
        return element;
    }

    /// Reports that an element of a large set is about to be removed, and shows it.
    private void beforeRemoval(int element) {
        database.beforeElementChange(table(), element);
        elementChanged(element);
        showElement(element);
    }

    private void convertToTree(long expectedElements) {
        database.beforeChange(ref);
        int table = tables.create(expectedElements);
        int tree = trees.create();
        addAllTo(table, tree);
        setRoots(table, tree);
    }

    /// Makes a set without elements a small one with those of a builder, if they fit.
    ///
    /// @param textBytes the length of all members
    /// @return whether they do
    boolean setPacked(SortedSetBuilder result, int longest, long textBytes) {
        long bytesMax =
                Listpack.EMPTY_BYTES
                        + textBytes
                        + (long) result.count() * PackedScores.PAIR_OVERHEAD_BYTES_MAX;
        if (!packs(result.count(), longest) || bytesMax > Listpack.BYTES_MAX) {
            return false;
        }
        int block = allocator.allocate(bytesMax);
        long draft = allocator.address(block);
        Listpack.writeEmpty(draft);
        result.forEach((member, bytes, newScore) -> {
            packed.score(scoreElement, newScore);
            Listpack.append(draft, memberElement.ofMemory(member, bytes));
            Listpack.append(draft, scoreElement);
        });
        ref = database.resizeValue(slot, ref, keyHash, Listpack.bytes(draft));
        Memory.copy(draft, listpack(), Listpack.bytes(draft));
        allocator.free(block);
        return true;
    }

    /// Makes the open set a large one with this table and tree, whatever its value was.
    void setRoots(int table, int tree) {
        ref = database.resizeValue(slot, ref, keyHash, ROOTS_BYTES);
        long entry = allocator.address(ref);
        Entry.kind(entry, ValueKind.ZSET_TREE);
        Memory.putInt(Entry.value(entry), table);
        Memory.putInt(Entry.value(entry) + TREE_OFFSET, tree);
    }

    /// {@return whether this many elements, the longest member having `longest` bytes, fit into a small set}
    public boolean packs(int elements, int longest) {
        return elements <= packedElementsMax && longest <= packedBytesMax;
    }

    private long listpack() {
        return value();
    }

    private int table() {
        return Memory.getInt(Entry.value(allocator.address(ref)));
    }

    private int tree() {
        return Memory.getInt(Entry.value(allocator.address(ref)) + TREE_OFFSET);
    }

    private void visitElement(int element) {
        scanned = element;
        showElement(element);
        visitor.visit(this);
    }

    private void showElement(int element) {
        long entry = allocator.address(element);
        showEntry(entry, Entry.keyBytes(entry));
    }

    private void showEntry(long entry, int bytes) {
        memberAddress = Entry.key(entry);
        memberBytes = bytes;
        score = Double.longBitsToDouble(Memory.getLong(memberAddress + bytes));
        shownListpack = 0;
    }

    private void showPacked(long listpack, int at) {
        scanned = at;
        packed.member(listpack, at);
        memberAddress = packed.memberAddress();
        memberBytes = packed.memberBytes();
        shownListpack = listpack;
        shownScore = Listpack.next(listpack, at);
    }
}
