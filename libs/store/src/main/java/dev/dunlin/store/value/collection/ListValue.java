// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.collection;

import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.number.Decimal;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.keyspace.ValueObserver;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.NativeCopy;
import dev.dunlin.store.offheap.NodeChain;
import dev.dunlin.store.value.encoding.Listpack;
import dev.dunlin.store.value.encoding.ListpackElement;

/// A list in the keyspace, in any of its layouts.
///
/// ```
/// small   entry | ... | key | listpack: element, element, element ...
/// large   entry | ... | key | header of a chain of listpacks: ListNodes
/// ```
///
/// A flyweight: `open` one list, use it, open the next; no Java objects are allocated. A list becomes large when it is about to
/// exceed the limit ([#makeRoom]), and small again when it has only one node left and that is at most half of the limit
/// ([#shrink]).
///
/// After [#seek], [#next] and [#previous] the list has a current element. [#show] gives its text as a range of native memory,
/// which is valid until something is changed or another element is shown.
///
/// Thread: owned by the node's loop.
public final class ListValue extends OpenValue<ListValue> {
    private static final int DIGITS_BYTES = 24;

    private final ListNodes nodes;
    private final ListpackElement pushed = new ListpackElement();
    private final ListpackElement wanted = new ListpackElement();

    /// Where an integer of a listpack is written out as text.
    private final long digits;

    /// Where the new header is written while a small list becomes large.
    private final long newHeader;

    private ListLimit limit = ListLimit.of(-2);

    /// The current node, and the current element in it. A small list has no nodes.
    private int node;

    private int element;

    /// The listpack of the current element, 0 in a plain node.
    private long listpack;

    private long elementAddress;
    private int elementBytes;

    public ListValue(Keyspace keyspace) {
        super(keyspace);
        this.nodes = new ListNodes(keyspace);
        this.digits = keyspace.allocateScratch(DIGITS_BYTES + ListNodes.HEADER_BYTES);
        this.newHeader = digits + DIGITS_BYTES;
    }

    /// Sets how long a listpack may become.
    ///
    /// @param listpackSize number of elements when positive, otherwise one of five sizes in bytes (`list-max-listpack-size`)
    public void limit(int listpackSize) {
        limit = ListLimit.of(listpackSize);
        nodes.limit(limit);
    }

    @Override
    protected ListValue self() {
        return this;
    }

    @Override
    protected int emptyKind() {
        return ValueKind.LIST_LISTPACK;
    }

    /// Gives an entry, whose value is a copy of the open list's value, its own copies of the nodes. Only for a large list.
    public void copyTo(int entryRef) {
        nodes.copy(value(), Entry.value(allocator.address(entryRef)));
    }

    /// {@return whether a node of a large list is a single plain element, and not a listpack}
    public static boolean isPlain(NodeChain chains, int listNode) {
        return chains.own(listNode) == ListNodes.PLAIN;
    }

    /// {@return whether it is one listpack}
    public boolean isPacked() {
        return kind() == ValueKind.LIST_LISTPACK;
    }

    /// {@return how many elements there are}
    public long count() {
        return isPacked() ? Listpack.count(value()) : ListNodes.count(value());
    }

    // Reading

    /// Goes to an element.
    ///
    /// @param index counted from the end when negative (-1 is the last)
    /// @return whether there is one
    public boolean seek(long index) {
        long count = count();
        long at = index < 0 ? index + count : index;
        if (at < 0 || at >= count) {
            return false;
        }
        if (isPacked()) {
            node = Allocator.NULL;
            listpack = value();
            element = Listpack.existing(listpack, (int) at);
            return true;
        }
        enter(nodes.locate(value(), at));
        element =
                listpack == 0
                        ? ListNodes.PLAIN_ELEMENT
                        : Listpack.existing(listpack, (int) (at - nodes.locatedBefore()));
        return true;
    }

    /// Same as [#seek(long)] in a large list, but without a search if the bookmark is at the element's node.
    public boolean seek(long index, ListBookmark bookmark) {
        int marked = bookmark.nodeOf(index, nodes);
        if (marked == Allocator.NULL) {
            return seek(index);
        }
        enter(marked);
        element =
                listpack == 0
                        ? ListNodes.PLAIN_ELEMENT
                        : Listpack.at(listpack, index - bookmark.before());
        return true;
    }

    /// Sets a bookmark at the current element of a large list, which has this index.
    public void mark(long index, ListBookmark bookmark) {
        bookmark.set(node, index - indexInNode(), nodes.elements(node));
    }

    /// {@return the index of the current element of a large list} It is counted from the nearer end.
    private long index() {
        long before = 0;
        long behind = 0;
        int left = nodes.previous(node);
        int right = node;
        while (left != Allocator.NULL && right != Allocator.NULL) {
            before += nodes.elements(left);
            behind += nodes.elements(right);
            left = nodes.previous(left);
            right = nodes.next(right);
        }
        return (left == Allocator.NULL ? before : count() - behind) + indexInNode();
    }

    private int indexInNode() {
        int index = 0;
        if (listpack != 0) {
            for (int at = Listpack.first(listpack);
                    at != element;
                    at = Listpack.next(listpack, at)) {
                index++;
            }
        }
        return index;
    }

    private void enter(int listNode) {
        node = listNode;
        listpack = nodes.isPlain(listNode) ? 0 : nodes.content(listNode);
    }

    /// Goes to the next element.
    ///
    /// @return whether there is one; if not, there is no current element
    public boolean next() {
        if (listpack != 0) {
            element = Listpack.next(listpack, element);
            if (!Listpack.isEnd(listpack, element)) {
                return true;
            }
        }
        int following = node == Allocator.NULL ? Allocator.NULL : nodes.next(node);
        if (following == Allocator.NULL) {
            return false;
        }
        enter(following);
        element = nodes.firstElement(following);
        return true;
    }

    /// Goes to the previous element.
    ///
    /// @return whether there is one; if not, there is no current element
    public boolean previous() {
        if (listpack != 0) {
            element = Listpack.previous(listpack, element);
            if (element != Listpack.NOT_FOUND) {
                return true;
            }
        }
        int before = node == Allocator.NULL ? Allocator.NULL : nodes.previous(node);
        if (before == Allocator.NULL) {
            return false;
        }
        enter(before);
        element = nodes.lastElement(before);
        return true;
    }

    /// Shows the current element.
    public ListValue show() {
        if (listpack == 0) {
            elementAddress = nodes.content(node);
            elementBytes = nodes.bytes(node);
            return this;
        }
        if (Listpack.isInteger(listpack, element)) {
            elementAddress = digits;
            elementBytes =
                    (int) (Decimal.write(digits, Listpack.integer(listpack, element)) - digits);
        } else {
            elementAddress = Listpack.stringAddress(listpack, element);
            elementBytes = Listpack.stringBytes(listpack, element);
        }
        return this;
    }

    public long elementAddress() {
        return elementAddress;
    }

    public int elementBytes() {
        return elementBytes;
    }

    /// Sets what [#isWanted], [#seekWanted] and [#remove] look for.
    public void want(long text, int bytes) {
        wanted.ofMemory(text, bytes);
    }

    /// {@return whether the current element is the wanted one}
    public boolean isWanted() {
        return listpack == 0
                ? nodes.matches(node, element, wanted)
                : Listpack.matches(listpack, element, wanted);
    }

    /// Goes from the current element to the nearest wanted one, which may be itself.
    ///
    /// @param comparedMax how many elements to look at, at most
    /// @return how many it has passed, or -1 if it has found none; there is no current element then
    public long seekWanted(boolean forward, long comparedMax) {
        for (long passed = 0; passed < comparedMax; passed++) {
            if (listpack != 0) {
                long stop =
                        Listpack.skipOthers(
                                listpack, element, wanted, forward, comparedMax - passed - 1);
                element = (int) stop;
                passed += stop >>> Integer.SIZE;
            }
            if (isWanted()) {
                return passed;
            }
            if (!(forward ? next() : previous())) {
                break;
            }
        }
        return -1;
    }

    // Changes; the list must have been opened for writing

    /// {@return bytes that an element will take in a listpack}
    public int entryBytes(long text, int bytes) {
        return pushed.ofMemory(text, bytes).entryBytes();
    }

    /// Prepares for adding elements, all of them or none. This is where a small list becomes large.
    ///
    /// @param texts how many bytes their texts have, which is what Redis counts
    /// @param entries how many bytes they will take in a listpack
    public void makeRoom(long texts, long entries, long elements) {
        if (!isPacked()) {
            return;
        }
        long bytes = Listpack.bytes(value());
        if (limit.isExceededBy(bytes + texts, count() + elements)) {
            convertToNodes();
        } else {
            resize(bytes + entries);
        }
    }

    /// Adds an element at one end. Call [#makeRoom] first.
    public void push(boolean first, long text, int bytes) {
        push(first, pushed.ofMemory(text, bytes));
    }

    /// Adds elements at the end.
    public void pushAll(Iterable<Blob> texts) {
        pushAll(false, texts);
    }

    /// Adds all elements of a listpack, which the caller has checked, at the end.
    public void pushListpack(byte[] checked) {
        try (var copy = new NativeCopy(allocator, checked)) {
            long other = copy.address();
            int more = checked.length - Listpack.EMPTY_BYTES;
            makeRoom(more, more, Listpack.count(other));
            if (isPacked()) {
                Listpack.appendAll(value(), other);
            } else {
                database.beforeChange(ref);
                observer().replaced();
                nodes.pushAll(value(), other, pushed);
            }
        }
    }

    /// Adds elements at one end, one after the other.
    public void pushAll(boolean first, Iterable<Blob> texts) {
        long bytes = 0;
        long entries = 0;
        long elements = 0;
        for (Blob text : texts) {
            bytes += text.bytes();
            elements++;
            // Only a list that stays small needs this.
            entries += limit.isExceededBy(bytes, elements) ? 0 : pushed.of(text).entryBytes();
        }
        makeRoom(bytes, entries, elements);
        for (Blob text : texts) {
            push(first, pushed.of(text));
        }
    }

    private void push(boolean first, ListpackElement made) {
        if (isPacked()) {
            insertPacked(first ? Listpack.first(value()) : Listpack.end(value()), made);
        } else {
            database.beforeChange(ref);
            observer().listPushed(first, made.entryBytes());
            nodes.push(value(), first, made);
        }
    }

    /// Inserts an element before or after the current one. Afterwards there is no current element. Call [#makeRoom] first.
    public void insert(boolean behind, long text, int bytes) {
        pushed.ofMemory(text, bytes);
        if (isPacked()) {
            insertPacked(behind ? Listpack.next(value(), element) : element, pushed);
        } else {
            database.beforeChange(ref);
            if (isObserved()) {
                show();
                observer().listInserted(index(), behind, elementAddress, elementBytes, text, bytes);
            }
            nodes.insert(value(), node, element, behind, pushed);
        }
    }

    private void insertPacked(int at, ListpackElement made) {
        long bytes = Listpack.bytesAfterInsert(value(), made);
        if (bytes > valueBytes()) {
            resize(bytes);
        } else {
            database.beforeChange(ref);
        }
        Listpack.insert(value(), at, made);
    }

    /// Replaces the current element. Afterwards there is no current element. Call [#makeRoom] first, as for one more element but
    /// with 0 `entries`, and [#shrink] afterwards, because the list may have become larger or smaller.
    public void set(long text, int bytes) {
        pushed.ofMemory(text, bytes);
        if (isPacked()) {
            long after = Listpack.bytesAfterReplace(value(), element, pushed);
            resize(Math.max(valueBytes(), after));
            Listpack.replace(value(), element, pushed);
        } else {
            database.beforeChange(ref);
            if (isObserved()) {
                observer().listSet(index(), text, bytes);
            }
            nodes.replace(value(), node, element, pushed);
        }
    }

    /// Removes the first or last elements. Afterwards there is no current element. The caller must delete the list if it is
    /// empty, and otherwise call [#shrink].
    public void removeFromEnd(boolean first, long elements) {
        database.beforeChange(ref);
        if (!isPacked()) {
            observer().listTrimming(first, Math.min(elements, count()), count());
            nodes.removeFromEnd(value(), first, elements);
            return;
        }
        int count = (int) Math.min(elements, count());
        if (count > 0) {
            Listpack.delete(
                    value(), first ? Listpack.first(value()) : Listpack.at(value(), -count), count);
        }
    }

    /// Removes elements that are equal to the wanted one. Afterwards there is no current element. The caller has to do the same
    /// as after [#removeFromEnd].
    ///
    /// @param first whether to begin with the first element, or with the last
    /// @return how many were removed
    public long remove(boolean first, long elementsMax) {
        database.beforeChange(ref);
        if (!isPacked()) {
            if (isObserved()) {
                reportMatches(observer(), first, elementsMax);
            }
            return nodes.remove(value(), wanted, elementsMax, first);
        }
        long removed = 0;
        boolean there = seek(first ? 0 : -1);
        while (there && removed < elementsMax && seekWanted(first, Long.MAX_VALUE) >= 0) {
            Listpack.delete(listpack, element, 1);
            removed++;
            there = first ? !Listpack.isEnd(listpack, element) : previous();
        }
        return removed;
    }

    private void reportMatches(ValueObserver observer, boolean first, long elementsMax) {
        long found = 0;
        long index = first ? 0 : count() - 1;
        for (boolean there = seek(index);
                there && found < elementsMax;
                there = first ? next() : previous()) {
            if (isWanted()) {
                show();
                observer.listMatchRemoved(
                        first ? index - found : index, elementAddress, elementBytes);
                found++;
            }
            index += first ? 1 : -1;
        }
        observer.listMatchesRemoved(first);
    }

    /// Frees memory that a list which has lost elements no longer needs. A large list may become small.
    public void shrink() {
        if (isPacked()) {
            resize(Listpack.bytes(value()));
            return;
        }
        int only = NodeChain.first(value());
        if (NodeChain.nodes(value()) != 1 || nodes.isPlain(only)) {
            return;
        }
        int bytes = nodes.bytes(only);
        if (limit.isHalved(bytes, nodes.elements(only))) {
            observer().replaced();
            resize(bytes);
            Memory.copy(nodes.content(only), value(), bytes);
            Entry.kind(allocator.address(ref), ValueKind.LIST_LISTPACK);
            nodes.free(only);
        }
    }

    private void convertToNodes() {
        database.beforeChange(ref);
        ListNodes.writeEmpty(newHeader);
        nodes.pushAll(newHeader, value(), wanted);
        resize(ListNodes.HEADER_BYTES);
        Memory.copy(newHeader, value(), ListNodes.HEADER_BYTES);
        Entry.kind(allocator.address(ref), ValueKind.LIST_QUICKLIST);
    }

    private void resize(long bytes) {
        ref = database.resizeValue(slot, ref, keyHash, (int) bytes);
    }

    private int valueBytes() {
        return Entry.valueBytes(allocator.address(ref));
    }
}
