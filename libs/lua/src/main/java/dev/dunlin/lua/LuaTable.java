// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lua;

import org.jspecify.annotations.Nullable;

/// A table. It has two parts, and grows, as in Lua 5.1, because scripts rely on what follows from that: the order in which `pairs`
/// visits the elements, and the length of a table with gaps.
///
/// ```
/// array    the values of 1, 2, 3 ... up to some power of two of which more than half are in use
/// nodes    all other keys; those with the same hash are linked, and a new one goes to the last free node
/// ```
///
/// Both parts change size only when there is no free node for a new key. Until then the key of an element that was removed stays.
///
/// Thread: owned by the thread that runs the script.
@SuppressWarnings("ReferenceEquality") // The same object is the usual case, and quickly found.
public final class LuaTable {
    /// The array part has at most `2^26` elements, and so have the nodes.
    private static final int BITS_MAX = 26;

    private static final int NOBODY = -1;
    private static final Object[] NO_OBJECTS = {};
    private static final int[] NO_LINKS = {};

    private static final int NODE_BYTES = 20;
    private static final int TABLE_BYTES = 64;

    private final LuaState state;
    private Object[] array = NO_OBJECTS;

    private Object[] keys = NO_OBJECTS;
    private Object[] values = NO_OBJECTS;
    private int[] next = NO_LINKS;

    /// All nodes from here on are taken.
    private int lastFree;

    private @Nullable LuaTable metatable;
    private boolean readOnly;

    public LuaTable(LuaState state) {
        this(state, 0, 0);
    }

    /// @param elements how many elements of the array part there is room for
    /// @param others how many other keys there is room for
    public LuaTable(LuaState state, int elements, int others) {
        this.state = state;
        state.allocate(TABLE_BYTES + (long) elements * LuaState.VALUE_BYTES + nodeBytes(others));
        if (elements > 0) {
            array = new Object[elements];
        }
        if (others > 0) {
            createNodes(others);
        }
    }

    public @Nullable LuaTable metatable() {
        return metatable;
    }

    public void metatable(@Nullable LuaTable table) {
        metatable = table;
    }

    /// {@return whether scripts may not change this table}
    public boolean isReadOnly() {
        return readOnly;
    }

    public void readOnly(boolean yes) {
        readOnly = yes;
    }

    // Reading

    public @Nullable Object get(LuaString key) {
        int node = nodeOf(key);
        return node < 0 ? null : values[node];
    }

    public @Nullable Object get(double key) {
        int index = (int) key;
        if (index == key) {
            return get(index);
        }
        int node = nodeOf(key);
        return node < 0 ? null : values[node];
    }

    public @Nullable Object get(int key) {
        if (Integer.compareUnsigned(key - 1, array.length) < 0) {
            return array[key - 1];
        }
        int node = nodeOf((double) key);
        return node < 0 ? null : values[node];
    }

    public @Nullable Object get(@Nullable Object key) {
        return switch (key) {
            case LuaString s -> get(s);
            case Double d -> get(d.doubleValue());
            case null -> null;
            default -> {
                int node = nodeOf(key);
                yield node < 0 ? null : values[node];
            }
        };
    }

    private int nodeOf(LuaString key) {
        if (keys.length == 0) {
            return NOBODY;
        }
        int node = key.hashCode() & (keys.length - 1);
        while (node != NOBODY) {
            Object found = keys[node];
            if (found == key || (found instanceof LuaString s && key.equals(s))) {
                return node;
            }
            node = next[node];
        }
        return NOBODY;
    }

    private int nodeOf(double key) {
        if (keys.length == 0) {
            return NOBODY;
        }
        int node = placeOf(key);
        while (node != NOBODY) {
            if (keys[node] instanceof Double d && d == key) {
                return node;
            }
            node = next[node];
        }
        return NOBODY;
    }

    private int nodeOf(Object key) {
        return switch (key) {
            case LuaString s -> nodeOf(s);
            case Double d -> nodeOf(d.doubleValue());
            default -> {
                int node = keys.length == 0 ? NOBODY : placeOf(key);
                while (node != NOBODY && keys[node] != key) {
                    node = next[node];
                }
                yield node;
            }
        };
    }

    /// {@return the node that a key belongs to}
    private int placeOf(Object key) {
        return switch (key) {
            case LuaString s -> s.hashCode() & (keys.length - 1);
            case Double d -> placeOf(d.doubleValue());
            case Boolean b -> (b ? 1 : 0) & (keys.length - 1);
            case Userdata _ -> 0;
            default -> remainder(System.identityHashCode(key));
        };
    }

    private int placeOf(double key) {
        if (key == 0) {
            return 0;
        }
        long bits = Double.doubleToRawLongBits(key);
        return remainder((int) bits + (int) (bits >>> 32));
    }

    private int remainder(int hash) {
        return Integer.remainderUnsigned(hash, (keys.length - 1) | 1);
    }

    // Writing

    /// Sets an element, or removes it if `value` is nil. Ignores the metatable.
    ///
    /// @throws LuaError when the key is nil or not a number
    public void set(@Nullable Object key, @Nullable Object value) {
        switch (key) {
            case LuaString s -> set(s, value);
            case Double d -> set(d.doubleValue(), value);
            case null -> throw LuaError.inOperator("table index is nil");
            default -> setNode(nodeOf(key), key, value);
        }
    }

    public void set(LuaString key, @Nullable Object value) {
        setNode(nodeOf(key), key, value);
    }

    public void set(double key, @Nullable Object value) {
        int index = (int) key;
        if (index == key && Integer.compareUnsigned(index - 1, array.length) < 0) {
            array[index - 1] = value;
        } else if (Double.isNaN(key)) {
            throw LuaError.inOperator("table index is NaN");
        } else {
            setNode(nodeOf(key), key, value);
        }
    }

    public void set(int key, @Nullable Object value) {
        if (Integer.compareUnsigned(key - 1, array.length) < 0) {
            array[key - 1] = value;
        } else {
            setNode(nodeOf((double) key), (double) key, value);
        }
    }

    private void setNode(int node, Object key, @Nullable Object value) {
        if (node >= 0) {
            values[node] = value;
        } else {
            // Lua takes a node even for a key that is set to nil.
            insert(key, value);
        }
    }

    private void insert(Object key, @Nullable Object value) {
        int place = keys.length == 0 ? NOBODY : placeOf(key);
        if (place == NOBODY || values[place] != null) {
            int free = freeNode();
            if (free == NOBODY) {
                grow(key);
                set(key, value);
                return;
            }
            int other = placeOf(keys[place]);
            if (other == place) {
                next[free] = next[place];
                next[place] = free;
                place = free;
            } else {
                // The node there belongs to another chain, so it has to move.
                while (next[other] != place) {
                    other = next[other];
                }
                next[other] = free;
                keys[free] = keys[place];
                values[free] = values[place];
                next[free] = next[place];
                next[place] = NOBODY;
            }
        }
        keys[place] = key;
        values[place] = value;
    }

    private int freeNode() {
        while (lastFree > 0) {
            if (keys[--lastFree] == null) {
                return lastFree;
            }
        }
        return NOBODY;
    }

    /// Chooses new sizes for both parts, with room for one more key.
    private void grow(Object extraKey) {
        if (array.length == 0 && extraKey instanceof LuaString && hasOnlyNames()) {
            resize(0, keys.length + 1);
            return;
        }
        // For each power of two: how many whole numbers between the last one and this one are keys.
        int[] counts = new int[BITS_MAX + 1];
        int wholeNumbers = 0;
        for (int i = 0; i < array.length; i++) {
            if (array[i] != null) {
                counts[log(i + 1)]++;
                wholeNumbers++;
            }
        }
        int total = wholeNumbers + 1;
        for (int i = 0; i < keys.length; i++) {
            if (values[i] != null) {
                wholeNumbers += count(keys[i], counts);
                total++;
            }
        }
        wholeNumbers += count(extraKey, counts);
        int size = 0;
        int inArray = 0;
        int sum = 0;
        for (int bits = 0; bits <= BITS_MAX && (1 << bits) / 2 < wholeNumbers; bits++) {
            sum += counts[bits];
            if (counts[bits] > 0 && sum > (1 << bits) / 2) {
                size = 1 << bits;
                inArray = sum;
            }
            if (sum == wholeNumbers) {
                break;
            }
        }
        resize(size, total - inArray);
    }

    /// {@return whether each node has a string as its key, and a value} Such a table gets no array part.
    private boolean hasOnlyNames() {
        for (int i = 0; i < keys.length; i++) {
            if (values[i] == null || !(keys[i] instanceof LuaString)) {
                return false;
            }
        }
        return true;
    }

    private static int count(Object key, int[] counts) {
        if (key instanceof Double d && d.intValue() == d && d >= 1 && d <= 1 << BITS_MAX) {
            counts[log(d.intValue())]++;
            return 1;
        }
        return 0;
    }

    /// {@return the smallest `n` for which `2^n` is at least `number`}
    private static int log(int number) {
        return 32 - Integer.numberOfLeadingZeros(number - 1);
    }

    private void resize(int elements, int others) {
        Object[] oldArray = array;
        Object[] oldKeys = keys;
        Object[] oldValues = values;
        // Before anything changes, so that a script that catches the error finds its table intact.
        state.allocate(
                (elements == oldArray.length ? 0 : (long) elements * LuaState.VALUE_BYTES)
                        + nodeBytes(others));
        if (elements != oldArray.length) {
            array = java.util.Arrays.copyOf(oldArray, elements);
        }
        createNodes(others);
        for (int i = elements; i < oldArray.length; i++) {
            if (oldArray[i] != null) {
                set(i + 1, oldArray[i]);
            }
        }
        for (int i = oldKeys.length - 1; i >= 0; i--) {
            if (oldValues[i] != null) {
                set(oldKeys[i], oldValues[i]);
            }
        }
    }

    private static long nodeBytes(int count) {
        if (count == 0) {
            return 0;
        }
        if (log(count) > BITS_MAX) {
            throw LuaError.inOperator("table overflow");
        }
        return (long) NODE_BYTES << log(count);
    }

    private void createNodes(int count) {
        if (count == 0) {
            keys = NO_OBJECTS;
            values = NO_OBJECTS;
            next = NO_LINKS;
            lastFree = 0;
            return;
        }

        int size = 1 << log(count);

        keys = new Object[size];
        values = new Object[size];
        next = new int[size];
        java.util.Arrays.fill(next, NOBODY);
        lastFree = size;
    }

    /// Sets the elements from `first` on. There is room for exactly these afterwards, as for the last values of a table constructor.
    public void setAll(int first, Object[] elements) {
        int last = first + elements.length - 1;
        if (last > array.length) {
            resize(last, keys.length);
        }
        System.arraycopy(elements, 0, array, first - 1, elements.length);
    }

    /// Sets elements from an array with a key, its value, the next key and so on.
    public void setPairs(Object[] pairs) {
        for (int i = 0; i < pairs.length; i += 2) {
            set(pairs[i], pairs[i + 1]);
        }
    }

    // Length and traversal

    /// {@return the length that `#` returns: an index with a value after which there is none, or 0}
    public int length() {
        int size = array.length;
        if (size > 0 && array[size - 1] == null) {
            return border(0, size);
        }
        if (keys.length == 0) {
            return size;
        }
        int full = size;
        int empty = size + 1;
        while (get(empty) != null) {
            full = empty;
            if (empty > Integer.MAX_VALUE / 2) {
                int linear = 1;
                while (get(linear) != null) {
                    linear++;
                }
                return linear - 1;
            }
            empty *= 2;
        }
        return border(full, empty);
    }

    private int border(int from, int to) {
        int full = from;
        int empty = to;
        while (empty - full > 1) {
            int middle = (full + empty) >>> 1;
            if (get(middle) == null) {
                empty = middle;
            } else {
                full = middle;
            }
        }
        return full;
    }

    /// {@return the place of the first element after `place`, or -1; start with -1}
    public int after(int place) {
        int at = place + 1;
        while (at < array.length) {
            if (array[at] != null) {
                return at;
            }
            at++;
        }
        for (; at - array.length < keys.length; at++) {
            if (values[at - array.length] != null) {
                return at;
            }
        }
        return NOBODY;
    }

    /// {@return the place of a key; -1 for nil, which stands for the start}
    ///
    /// @throws LuaError when it was never in the table
    public int placeOfKey(@Nullable Object key) {
        if (key == null) {
            return NOBODY;
        }
        if (key instanceof Double d
                && d.intValue() == d
                && Integer.compareUnsigned(d.intValue() - 1, array.length) < 0) {
            return d.intValue() - 1;
        }
        int node = nodeOf(key);
        if (node < 0) {
            throw LuaError.inBuiltin("invalid key to 'next'");
        }
        return array.length + node;
    }

    public Object keyAt(int place) {
        return place < array.length ? (Object) (double) (place + 1) : keys[place - array.length];
    }

    public @Nullable Object valueAt(int place) {
        return place < array.length ? array[place] : values[place - array.length];
    }

    /// {@return an object that is replaced when places change}
    Object layout() {
        return keys;
    }
}
