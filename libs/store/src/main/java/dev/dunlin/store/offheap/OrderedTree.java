// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.offheap;

import dev.dunlin.base.Invariant;
import dev.dunlin.formats.memory.Memory;
import java.util.function.IntConsumer;

/// Ordered collections of items outside the Java heap, with ranks: B+trees that know how many items are below each child.
///
/// ```
/// root    0        4      8            12          16       20
///         | node   | size | first leaf | last leaf | leaves | inner nodes |
///
///                      inner:  first key of each child | child | items below it
///                     /                |               \
///         leaf <-> leaf <-> leaf <-> leaf <-> leaf <-> leaf        keys with their payloads, linked in order
/// ```
///
/// An item is a key of 64 or 128 bits, compared as unsigned, and a payload of 32 bits, usually a reference. [#compareTie] orders
/// items with the same key by what their payloads refer to, so that must not change while an item is in a tree. The keys in inner
/// nodes are always copied from items that exist, so they never refer to something that has been freed.
///
/// A tree is identified by the reference of its root block; this object contains only what all trees of its kind share. An item
/// in a tree is identified by its position (leaf, and index in the leaf), which is valid until the tree changes.
///
/// Nodes are at least half full, except at both ends. Items that arrive in order, such as the ids of a stream or scores that are
/// times, fill one node completely before the next one is started.
///
/// Thread: owned by the node's loop.
public abstract class OrderedTree {
    /// The position that means no item.
    public static final long NONE = 0;

    /// How an item compares with the search key when its own key is the same.
    public enum Tie {
        /// By [OrderedTree#compareTie].
        COMPARE,
        /// The search key comes before all items that have the same key.
        BEFORE,
        /// The search key comes after all items that have the same key.
        BEHIND,
        /// By [OrderedTree#compareTie] alone, without looking at the keys: for trees in which all keys are the same.
        COMPARE_ONLY
    }

    /// More levels than a tree of 2^32 items can have, even if inner nodes had only five children each.
    private static final int LEVELS_MAX = 16;

    private static final int NODE_OFFSET = 0;
    private static final int SIZE_OFFSET = 4;
    private static final int FIRST_OFFSET = 8;
    private static final int LAST_OFFSET = 12;
    private static final int LEAVES_OFFSET = 16;
    private static final int INNERS_OFFSET = 20;
    private static final int ROOT_BYTES = 24;

    private final Allocator allocator;
    private final TreeShape leaves;
    private final TreeShape inners;

    // The search key.

    private long high;
    private long low;
    private Tie tie = Tie.COMPARE;

    // Where the last search ended: node and index by level,
    // and how many items come before the place in the leaf.

    private final int[] pathNode = new int[LEVELS_MAX];
    private final int[] pathIndex = new int[LEVELS_MAX];
    private int rank;

    /// @param wide whether keys have 128 bits
    protected OrderedTree(Allocator allocator, boolean wide) {
        this.allocator = allocator;
        this.leaves = TreeShape.leaf(wide);
        this.inners = TreeShape.inner(wide);
    }

    /// Compares an item with the one that is searched for, when both have the same key.
    ///
    /// @return a negative number, 0 or a positive number, as the item comes before, is the same as, or comes after the one
    /// searched for
    protected abstract int compareTie(int payload);

    protected final Allocator allocator() {
        return allocator;
    }

    /// {@return -1 if a key is below another one, otherwise 0} That is the borrow of an unsigned subtraction.
    public static long belowMask(long key, long other) {
        return ((~key & other) | (~(key ^ other) & (key - other))) >> 63;
    }

    /// {@return the root of a new, empty tree}
    public final int create() {
        int root = allocator.allocate(ROOT_BYTES);
        Memory.fill(allocator.address(root), ROOT_BYTES, (byte) 0);
        return root;
    }

    public final int size(int root) {
        return Memory.getInt(allocator.address(root) + SIZE_OFFSET);
    }

    /// {@return bytes of native memory that the tree takes, payloads not counted}
    public final long treeBytes(int rootRef) {
        long root = allocator.address(rootRef);
        return allocator.capacityFor(ROOT_BYTES)
                + Memory.getInt(root + LEAVES_OFFSET) * allocator.capacityFor(leaves.bytes)
                + Memory.getInt(root + INNERS_OFFSET) * allocator.capacityFor(inners.bytes);
    }

    // Reading

    /// {@return the position of an item, or [#NONE]}
    public final long find(int root, long highKey, long lowKey) {
        return descend(root, highKey, lowKey, Tie.COMPARE)
                ? position(pathNode[0], pathIndex[0])
                : NONE;
    }

    /// {@return the position of the first item at or after the search key, or [#NONE]}
    public final long seek(int root, long highKey, long lowKey, Tie ties) {
        descend(root, highKey, lowKey, ties);
        int leaf = pathNode[0];
        if (leaf == Allocator.NULL) {
            return NONE;
        }
        long address = allocator.address(leaf);
        return pathIndex[0] < TreeShape.count(address)
                ? position(leaf, pathIndex[0])
                : firstOf(TreeShape.next(address));
    }

    /// {@return the position of the last item before the search key, or [#NONE]}
    public final long seekBefore(int root, long highKey, long lowKey, Tie ties) {
        long position = seek(root, highKey, lowKey, ties);
        return position == NONE ? last(root) : previous(position);
    }

    /// {@return how many items come before the key of the last search}
    public final int rank() {
        return rank;
    }

    /// {@return how many items come before the search key}
    public final int rank(int root, long highKey, long lowKey, Tie ties) {
        descend(root, highKey, lowKey, ties);
        return rank;
    }

    /// {@return the position of the item with `index` items before it, or [#NONE]}
    public final long at(int rootRef, long index) {
        if (index < 0 || index >= size(rootRef)) {
            return NONE;
        }
        descendTo(allocator.address(rootRef), (int) index);
        return position(pathNode[0], pathIndex[0]);
    }

    /// {@return the position of the first item, or [#NONE] of an empty tree}
    public final long first(int root) {
        return firstOf(Memory.getInt(allocator.address(root) + FIRST_OFFSET));
    }

    /// {@return the position of the last item, or [#NONE] of an empty tree}
    public final long last(int root) {
        return lastOf(Memory.getInt(allocator.address(root) + LAST_OFFSET));
    }

    /// {@return the position of the next item, or [#NONE]}
    public final long next(long position) {
        long leaf = leaf(position);
        return index(position) + 1 < TreeShape.count(leaf)
                ? position + 1
                : firstOf(TreeShape.next(leaf));
    }

    /// {@return the position of the previous item, or [#NONE]}
    public final long previous(long position) {
        return index(position) > 0 ? position - 1 : lastOf(TreeShape.previous(leaf(position)));
    }

    /// {@return the key of an item, or its upper half}
    public final long high(long position) {
        return leaves.high(leaf(position), index(position));
    }

    /// {@return the lower half of a key of 128 bits}
    public final long low(long position) {
        return leaves.low(leaf(position), index(position));
    }

    public final int payload(long position) {
        return leaves.payload(leaf(position), index(position));
    }

    /// Reads the payloads of `items` consecutive items. There must be at least that many.
    ///
    /// @param position of the first
    /// @param backwards whether to go towards the start of the tree
    /// @param to receives the payloads, from index 0 on
    /// @return the position of the item that comes next, or [#NONE]
    public final long payloads(long position, boolean backwards, int[] to, int items) {
        long at = position;
        int read = 0;
        while (read < items) {
            long leaf = leaf(at);
            int index = index(at);
            int inLeaf = backwards ? index + 1 : TreeShape.count(leaf) - index;
            int run = Math.min(items - read, inLeaf);
            int step = backwards ? -1 : 1;
            for (int i = 0; i < run; i++) {
                to[read++] = leaves.payload(leaf, index + i * step);
            }
            if (run < inLeaf) {
                at += (long) run * step;
            } else {
                at = backwards ? lastOf(TreeShape.previous(leaf)) : firstOf(TreeShape.next(leaf));
            }
        }
        return at;
    }

    // Changing

    /// Adds an item.
    ///
    /// @return whether it is new; if not, nothing has changed
    public final boolean insert(int rootRef, long highKey, long lowKey, int payload) {
        if (descend(rootRef, highKey, lowKey, Tie.COMPARE)) {
            return false;
        }
        insertOnPath(allocator.address(rootRef), highKey, lowKey, payload);
        return true;
    }

    /// Adds an item that comes after all others, without comparing it.
    public final void append(int rootRef, long highKey, long lowKey, int payload) {
        long root = allocator.address(rootRef);
        descendTo(root, size(rootRef));
        insertOnPath(root, highKey, lowKey, payload);
    }

    private void insertOnPath(long root, long highKey, long lowKey, int payload) {
        if (pathNode[0] == Allocator.NULL) {
            int leaf = newNode(root, 0);
            TreeShape.previous(allocator.address(leaf), Allocator.NULL);
            TreeShape.next(allocator.address(leaf), Allocator.NULL);
            Memory.putInt(root + NODE_OFFSET, leaf);
            Memory.putInt(root + FIRST_OFFSET, leaf);
            Memory.putInt(root + LAST_OFFSET, leaf);
            pathNode[0] = leaf;
            pathIndex[0] = 0;
        }
        int top = top(root);
        Memory.putInt(root + SIZE_OFFSET, Memory.getInt(root + SIZE_OFFSET) + 1);
        addItems(top, 1);
        long leaf = allocator.address(pathNode[0]);
        int index = pathIndex[0];
        if (TreeShape.count(leaf) == leaves.capacity) {
            int right = split(root, 0);
            if (index > TreeShape.count(leaf) || TreeShape.count(leaf) == leaves.capacity) {
                index -= TreeShape.count(leaf);
                leaf = allocator.address(right);
                place(leaf, index, highKey, lowKey, payload);
                attach(root, 0, right);
                return;
            }
            place(leaf, index, highKey, lowKey, payload);
            if (index == 0) {
                firstChanged(top, 0);
            }
            attach(root, 0, right);
            return;
        }
        place(leaf, index, highKey, lowKey, payload);
        if (index == 0) {
            firstChanged(top, 0);
        }
    }

    /// Removes an item.
    ///
    /// @return whether it was there
    public final boolean remove(int rootRef, long highKey, long lowKey) {
        if (!descend(rootRef, highKey, lowKey, Tie.COMPARE)) {
            return false;
        }
        removeOnPath(allocator.address(rootRef), 1);
        return true;
    }

    /// Removes `items` items, which must exist, beginning with the one that has `index` items before it. None is compared.
    public final void removeRange(int rootRef, int index, int items) {
        long root = allocator.address(rootRef);
        int run;
        for (int left = items; left > 0; left -= run) {
            descendTo(root, index);
            run = Math.min(left, TreeShape.count(allocator.address(pathNode[0])) - pathIndex[0]);
            removeOnPath(root, run);
        }
    }

    private void removeOnPath(long root, int items) {
        int top = top(root);
        Memory.putInt(root + SIZE_OFFSET, Memory.getInt(root + SIZE_OFFSET) - items);
        addItems(top, -items);
        removeAt(root, top, 0, items);
    }

    /// Replaces the payload of an item. The new one must compare like the old one.
    ///
    /// @return whether the item is there
    public final boolean replace(int root, long highKey, long lowKey, int payload) {
        if (!descend(root, highKey, lowKey, Tie.COMPARE)) {
            return false;
        }
        leaves.payload(allocator.address(pathNode[0]), pathIndex[0], payload);
        if (pathIndex[0] == 0) {
            firstChanged(top(allocator.address(root)), 0);
        }
        return true;
    }

    /// Moves those nodes on the path to an item that lie in slabs being emptied ([Allocator#isLeaving]). Positions become
    /// invalid.
    ///
    /// @param index how many items come before it; there must be such an item
    /// @return how many items come before the first one after its leaf
    public final long relocate(int rootRef, long index) {
        long root = allocator.address(rootRef);
        int left = (int) index;
        long node = allocator.address(moveIfLeaving(root, root + NODE_OFFSET));
        while (TreeShape.level(node) > 0) {
            int child = 0;
            for (int items = inners.items(node, child);
                    left >= items;
                    items = inners.items(node, child)) {
                left -= items;
                child++;
            }
            node = allocator.address(moveIfLeaving(root, inners.childAddress(node, child)));
        }
        return index - left + TreeShape.count(node);
    }

    /// {@return the node whose reference is stored at `pointer`, after moving it if necessary}
    private int moveIfLeaving(long root, long pointer) {
        int ref = Memory.getInt(pointer);
        if (!allocator.isLeaving(ref)) {
            return ref;
        }
        int moved = allocator.move(ref);
        Memory.putInt(pointer, moved);
        long node = allocator.address(moved);
        if (TreeShape.level(node) == 0) {
            relink(root, node, moved, moved);
        }
        return moved;
    }

    /// Empties a tree in slices: passes about `itemsMax` payloads to `visitor`, which may free what they refer to, and frees
    /// their nodes. After the first call the tree can only be drained further, and then be given to [#destroy].
    ///
    /// @return whether the tree is empty now
    public final boolean drain(int rootRef, int itemsMax, IntConsumer visitor) {
        long root = allocator.address(rootRef);
        int left = itemsMax;
        while (left > 0 && Memory.getInt(root + NODE_OFFSET) != Allocator.NULL) {
            left -= drainLast(root, visitor);
        }
        return Memory.getInt(root + NODE_OFFSET) == Allocator.NULL;
    }

    /// Frees an empty tree.
    public final void destroy(int rootRef) {
        if (Memory.getInt(allocator.address(rootRef) + NODE_OFFSET) != Allocator.NULL) {
            throw Invariant.broken("tree is not empty");
        }
        allocator.free(rootRef);
    }

    // Searching

    /// Goes down to the leaf where the item is, or where it belongs.
    ///
    /// @return whether it is there
    private boolean descend(int rootRef, long highKey, long lowKey, Tie ties) {
        high = highKey;
        low = lowKey;
        tie = ties;
        rank = 0;
        int ref = Memory.getInt(allocator.address(rootRef) + NODE_OFFSET);
        if (ref == Allocator.NULL) {
            pathNode[0] = Allocator.NULL;
            pathIndex[0] = 0;
            return false;
        }
        long node = allocator.address(ref);
        int level = TreeShape.level(node);
        while (level > 0) {
            // The last child that begins at or before the search key.
            int child = Math.max(0, search(inners, node, true) - 1);
            rank += inners.itemsBefore(node, child);
            pathNode[level] = ref;
            pathIndex[level] = child;
            ref = inners.child(node, child);
            node = allocator.address(ref);
            level--;
        }
        int index = search(leaves, node, false);
        rank += index;
        pathNode[0] = ref;
        pathIndex[0] = index;
        return index < TreeShape.count(node) && compare(leaves, node, index) == 0;
    }

    /// Goes down to the place that has `index` items before it, which may be the end.
    private void descendTo(long root, int index) {
        int ref = Memory.getInt(root + NODE_OFFSET);
        int before = index;
        int items = Memory.getInt(root + SIZE_OFFSET);
        for (int level = ref == Allocator.NULL ? 0 : top(root); level > 0; level--) {
            long node = allocator.address(ref);
            int child;
            if (before < items / 2) {
                for (child = 0; before >= inners.items(node, child); child++) {
                    before -= inners.items(node, child);
                }
            } else {
                child = TreeShape.count(node) - 1;
                for (before -= items - inners.items(node, child);
                        before < 0;
                        before += inners.items(node, child)) {
                    child--;
                }
            }
            pathNode[level] = ref;
            pathIndex[level] = child;
            items = inners.items(node, child);
            ref = inners.child(node, child);
        }
        pathNode[0] = ref;
        pathIndex[0] = before;
    }

    /// {@return how many items of a node come before the search key; one that is the same counts only if `behindSame`}
    private int search(TreeShape shape, long node, boolean behindSame) {
        int from = 0;
        int to = TreeShape.count(node);
        if (tie != Tie.COMPARE_ONLY) {
            from = shape.countBelow(node, high);
            if (from == to || shape.high(node, from) != high) {
                return from;
            }
            if (from + 1 < to && shape.high(node, from + 1) != high) {
                to = from + 1;
            }
        }
        while (from < to) {
            int middle = (from + to) >>> 1;
            if (compare(shape, node, middle) < (behindSame ? 1 : 0)) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        return from;
    }

    private int compare(TreeShape shape, long node, int i) {
        if (tie != Tie.COMPARE_ONLY) {
            int order = Long.compareUnsigned(shape.high(node, i), high);
            if (order == 0) {
                order = Long.compareUnsigned(shape.low(node, i), low);
            }
            if (order != 0) {
                return order;
            }
        }
        return switch (tie) {
            case COMPARE, COMPARE_ONLY -> compareTie(shape.payload(node, i));
            case BEFORE -> 1;
            case BEHIND -> -1;
        };
    }

    // Growing

    private void place(long leaf, int index, long highKey, long lowKey, int payload) {
        int count = TreeShape.count(leaf);
        leaves.move(leaf, index, leaf, index + 1, count - index);
        leaves.set(leaf, index, highKey, lowKey, payload);
        TreeShape.count(leaf, count + 1);
    }

    /// Adds a node to the right of the one on the path, and moves the upper half into it. When the new item belongs at the very
    /// end of the tree, the new node stays empty; when it belongs at the very beginning, the new node gets everything (except for
    /// one child, in an inner node).
    ///
    /// @return the new node, which has no parent yet
    private int split(long root, int level) {
        int leftRef = pathNode[level];
        int rightRef = newNode(root, level);
        long left = allocator.address(leftRef);
        long right = allocator.address(rightRef);
        TreeShape shape = shape(level);
        int count = TreeShape.count(left);
        int index = pathIndex[level];
        int kept = count / 2;
        if (index >= count - (level == 0 ? 0 : 1) && isAtEdge(root, level, true)) {
            kept = count;
        } else if (index == 0 && isAtEdge(root, level, false)) {
            kept = level == 0 ? 0 : 1;
        }
        shape.move(left, kept, right, 0, count - kept);
        TreeShape.count(left, kept);
        TreeShape.count(right, count - kept);
        if (level == 0) {
            link(root, leftRef, rightRef);
        }
        return rightRef;
    }

    /// {@return whether the node on the path is the last (or the first) of its level}
    private boolean isAtEdge(long root, int level, boolean atEnd) {
        int top = top(root);
        for (int above = level + 1; above <= top; above++) {
            int last = TreeShape.count(allocator.address(pathNode[above])) - 1;
            if (pathIndex[above] != (atEnd ? last : 0)) {
                return false;
            }
        }
        return true;
    }

    private void link(long root, int left, int right) {
        int next = TreeShape.next(allocator.address(left));
        TreeShape.previous(allocator.address(right), left);
        TreeShape.next(allocator.address(right), next);
        TreeShape.next(allocator.address(left), right);
        if (next == Allocator.NULL) {
            Memory.putInt(root + LAST_OFFSET, right);
        } else {
            TreeShape.previous(allocator.address(next), right);
        }
    }

    /// Adds a new node, which lies directly to the right of the one on the path, to its parent. Splits parents as needed.
    private void attach(long root, int level, int rightRef) {
        int leftRef = pathNode[level];
        int above = level + 1;
        if (leftRef == Memory.getInt(root + NODE_OFFSET)) {
            int top = newNode(root, above);
            long node = allocator.address(top);
            inners.child(node, 0, leftRef);
            inners.child(node, 1, rightRef);
            TreeShape.count(node, 2);
            describe(node, 0);
            describe(node, 1);
            Memory.putInt(root + NODE_OFFSET, top);
            return;
        }
        long parent = allocator.address(pathNode[above]);
        int index = pathIndex[above];
        describe(parent, index);
        if (TreeShape.count(parent) < inners.capacity) {
            insertChild(parent, index + 1, rightRef);
            return;
        }
        int splitRef = split(root, above);
        int kept = TreeShape.count(parent);
        if (index + 1 > kept || kept == inners.capacity) {
            insertChild(allocator.address(splitRef), index + 1 - kept, rightRef);
        } else {
            insertChild(parent, index + 1, rightRef);
        }
        attach(root, above, splitRef);
    }

    private void insertChild(long inner, int index, int child) {
        int count = TreeShape.count(inner);
        inners.move(inner, index, inner, index + 1, count - index);
        inners.child(inner, index, child);
        TreeShape.count(inner, count + 1);
        describe(inner, index);
    }

    // Shrinking

    /// Removes `n` items or children from where the path points to at `level`, and makes sure that no node becomes too empty.
    private void removeAt(long root, int top, int level, int n) {
        TreeShape shape = shape(level);
        long node = allocator.address(pathNode[level]);
        int index = pathIndex[level];
        int count = TreeShape.count(node) - n;
        shape.move(node, index + n, node, index, count - index);
        TreeShape.count(node, count);
        if (level == top) {
            shrinkTop(root);
            return;
        }
        if (count == 0) {
            free(root, pathNode[level]);
            removeAt(root, top, level + 1, 1);
            return;
        }
        if (index == 0) {
            firstChanged(top, level);
        }
        if (count < shape.capacity / 2) {
            balance(root, top, level);
        }
    }

    private void shrinkTop(long root) {
        int ref = Memory.getInt(root + NODE_OFFSET);
        long node = allocator.address(ref);
        while (TreeShape.level(node) > 0 && TreeShape.count(node) == 1) {
            int only = inners.child(node, 0);
            free(root, ref);
            ref = only;
            node = allocator.address(ref);
        }
        if (TreeShape.count(node) == 0) {
            free(root, ref);
            ref = Allocator.NULL;
        }
        Memory.putInt(root + NODE_OFFSET, ref);
    }

    /// Merges the node on the path with a neighbour under the same parent, or takes over some of the neighbour's items.
    private void balance(long root, int top, int level) {
        int above = level + 1;
        long parent = allocator.address(pathNode[above]);
        int children = TreeShape.count(parent);
        if (children == 1) {
            return;
        }
        int leftIndex = Math.min(pathIndex[above], children - 2);
        int rightRef = inners.child(parent, leftIndex + 1);
        long left = allocator.address(inners.child(parent, leftIndex));
        long right = allocator.address(rightRef);
        TreeShape shape = shape(level);
        int ofLeft = TreeShape.count(left);
        int ofRight = TreeShape.count(right);
        if (ofLeft + ofRight <= shape.capacity) {
            shape.move(right, 0, left, ofLeft, ofRight);
            TreeShape.count(left, ofLeft + ofRight);
            free(root, rightRef);
            describe(parent, leftIndex);
            pathIndex[above] = leftIndex + 1;
            removeAt(root, top, above, 1);
            return;
        }
        int half = (ofLeft + ofRight) / 2;
        if (ofLeft < half) {
            int moved = half - ofLeft;
            shape.move(right, 0, left, ofLeft, moved);
            shape.move(right, moved, right, 0, ofRight - moved);
        } else {
            int moved = ofLeft - half;
            shape.move(right, 0, right, moved, ofRight);
            shape.move(left, half, right, 0, moved);
        }
        TreeShape.count(left, half);
        TreeShape.count(right, ofLeft + ofRight - half);
        describe(parent, leftIndex);
        describe(parent, leftIndex + 1);
    }

    /// Frees the last leaf, and those inner nodes that have become empty.
    ///
    /// @return how many items the leaf had
    private int drainLast(long root, IntConsumer visitor) {
        int ref = Memory.getInt(root + NODE_OFFSET);
        long node = allocator.address(ref);
        int top = TreeShape.level(node);
        for (int level = top; level > 0; level--) {
            pathNode[level] = ref;
            ref = inners.child(node, TreeShape.count(node) - 1);
            node = allocator.address(ref);
        }
        int items = TreeShape.count(node);
        for (int i = 0; i < items; i++) {
            visitor.accept(leaves.payload(node, i));
        }
        Memory.putInt(root + SIZE_OFFSET, Memory.getInt(root + SIZE_OFFSET) - items);
        free(root, ref);
        for (int level = 1; level <= top; level++) {
            node = allocator.address(pathNode[level]);
            int left = TreeShape.count(node) - 1;
            TreeShape.count(node, left);
            if (left > 0) {
                return items;
            }
            free(root, pathNode[level]);
        }
        Memory.putInt(root + NODE_OFFSET, Allocator.NULL);
        return items;
    }

    // Nodes

    private int newNode(long root, int level) {
        int ref = allocator.allocate(shape(level).bytes);
        TreeShape.initialize(allocator.address(ref), level);
        long counter = root + (level == 0 ? LEAVES_OFFSET : INNERS_OFFSET);
        Memory.putInt(counter, Memory.getInt(counter) + 1);
        return ref;
    }

    private void free(long root, int ref) {
        long node = allocator.address(ref);
        boolean isLeaf = TreeShape.level(node) == 0;
        if (isLeaf) {
            relink(root, node, TreeShape.next(node), TreeShape.previous(node));
        }
        long counter = root + (isLeaf ? LEAVES_OFFSET : INNERS_OFFSET);
        Memory.putInt(counter, Memory.getInt(counter) - 1);
        allocator.free(ref);
    }

    /// Updates the links of a leaf's neighbours, or of the root where there is no neighbour.
    ///
    /// @param afterPrevious what comes after the leaf before this one
    /// @param beforeNext what comes before the leaf after this one
    private void relink(long root, long leaf, int afterPrevious, int beforeNext) {
        int previous = TreeShape.previous(leaf);
        int next = TreeShape.next(leaf);
        if (previous == Allocator.NULL) {
            Memory.putInt(root + FIRST_OFFSET, afterPrevious);
        } else {
            TreeShape.next(allocator.address(previous), afterPrevious);
        }
        if (next == Allocator.NULL) {
            Memory.putInt(root + LAST_OFFSET, beforeNext);
        } else {
            TreeShape.previous(allocator.address(next), beforeNext);
        }
    }

    private int top(long root) {
        return TreeShape.level(allocator.address(Memory.getInt(root + NODE_OFFSET)));
    }

    private TreeShape shape(int level) {
        return level == 0 ? leaves : inners;
    }

    /// Updates what a parent knows of a child: its first key, and how many items are below it.
    private void describe(long parent, int index) {
        long child = allocator.address(inners.child(parent, index));
        int level = TreeShape.level(child);
        inners.setFrom(parent, index, shape(level), child, 0);
        int count = TreeShape.count(child);
        inners.items(parent, index, level == 0 ? count : inners.itemsBefore(child, count));
    }

    /// Updates the parents after the first item of a node on the path has changed.
    private void firstChanged(int top, int level) {
        for (int above = level + 1; above <= top; above++) {
            long parent = allocator.address(pathNode[above]);
            long child = allocator.address(pathNode[above - 1]);
            inners.setFrom(parent, pathIndex[above], shape(above - 1), child, 0);
            if (pathIndex[above] != 0) {
                return;
            }
        }
    }

    private void addItems(int top, int change) {
        for (int level = 1; level <= top; level++) {
            long node = allocator.address(pathNode[level]);
            inners.items(node, pathIndex[level], inners.items(node, pathIndex[level]) + change);
        }
    }

    // Positions. The reference of a leaf is never 0.

    private static long position(int leaf, int index) {
        return (leaf & 0xFFFF_FFFFL) << 16 | index;
    }

    private long firstOf(int leaf) {
        return leaf == Allocator.NULL ? NONE : position(leaf, 0);
    }

    private long lastOf(int leaf) {
        return leaf == Allocator.NULL
                ? NONE
                : position(leaf, TreeShape.count(allocator.address(leaf)) - 1);
    }

    private long leaf(long position) {
        return allocator.address((int) (position >>> 16));
    }

    private static int index(long position) {
        return (int) position & 0xFFFF;
    }
}
