// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.vector;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.VectorSetFormat;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.keyspace.VectorLayout;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.HashIndex;
import dev.dunlin.store.value.collection.ElementTables;
import dev.dunlin.store.value.collection.OpenValue;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A set whose elements have a vector each, and may have an attribute. See [VectorLayout] for its form, and [VectorGraph] for how
/// near elements are found.
///
/// Elements are references into the set's table. They are valid until the set is changed.
///
/// Thread: owned by the node's loop.
public final class VectorSetValue extends OpenValue<VectorSetValue> {
    /// A search keeps a few more candidates than requested. That costs little, and finds more when
    /// few are wanted.
    private static final int MORE_CANDIDATES = 8;

    private final HashIndex index;
    private final ElementTables tables;
    private final VectorGraph graph;
    private VectorSearch search;

    /// How many sets there have been, for [#number].
    private long sets;

    public VectorSetValue(Keyspace keyspace) {
        super(keyspace);
        this.index = keyspace.index();
        this.tables = new ElementTables(keyspace);
        this.graph = new VectorGraph(allocator, index, keyspace.database(0));
        this.search = new VectorSearch(allocator, index);
    }

    @Override
    protected VectorSetValue self() {
        return this;
    }

    @Override
    protected int emptyKind() {
        return ValueKind.VECTOR_SET;
    }

    @Override
    protected int emptyBytes(int kind) {
        return VectorLayout.VALUE_BYTES;
    }

    @Override
    protected void writeEmpty(int kind) {
        Memory.fill(value(), VectorLayout.VALUE_BYTES, (byte) 0);
        Memory.putInt(value() + VectorLayout.ROOT, index.create());
        Memory.putLong(value() + VectorLayout.NUMBER, sets++);
    }

    /// Says what the vectors of a new set are like.
    ///
    /// @param inputDimension how many components vectors have before they are reduced to `dimension`, or 0 if they are not
    public void shape(int dimension, int inputDimension, int links, int quantization) {
        Memory.putInt(value() + VectorLayout.DIMENSION, dimension);
        Memory.putInt(value() + VectorLayout.INPUT_DIMENSION, inputDimension);
        Memory.putShort(value() + VectorLayout.LINKS, (short) links);
        Memory.putByte(value() + VectorLayout.QUANTIZATION, (byte) quantization);
    }

    public int dimension() {
        return Memory.getInt(value() + VectorLayout.DIMENSION);
    }

    /// {@return how many components vectors have before they are reduced, or 0 if they are not}
    public int inputDimension() {
        return Memory.getInt(value() + VectorLayout.INPUT_DIMENSION);
    }

    /// {@return how many links a new element gets}
    public int links() {
        return Memory.getShort(value() + VectorLayout.LINKS);
    }

    /// {@return one of the constants of [VectorMath]}
    public int quantization() {
        return Memory.getByte(value() + VectorLayout.QUANTIZATION);
    }

    /// {@return how many elements have an attribute}
    public int attributes() {
        return Memory.getInt(value() + VectorLayout.ATTRIBUTES);
    }

    private void countAttributes(int more) {
        Memory.putInt(value() + VectorLayout.ATTRIBUTES, attributes() + more);
    }

    /// {@return the id of the element that was added last}
    public long lastId() {
        return Memory.getLong(value() + VectorLayout.LAST_ID);
    }

    void lastId(long id) {
        Memory.putLong(value() + VectorLayout.LAST_ID, id);
    }

    /// {@return a number that no other set has had since the node started}
    public long number() {
        return Memory.getLong(value() + VectorLayout.NUMBER);
    }

    public int size() {
        return index.size(root());
    }

    /// {@return the highest layer of the graph}
    public int top() {
        int start = Memory.getInt(value() + VectorLayout.START);
        return start == Allocator.NULL ? 0 : top(start);
    }

    private int root() {
        return Memory.getInt(value() + VectorLayout.ROOT);
    }

    /// {@return the element with this name, or [Allocator#NULL]}
    public int find(long name, int bytes) {
        return index.find(root(), name, bytes, index.hash(name, bytes));
    }

    // Elements

    private long content(int element) {
        return Entry.value(allocator.address(element));
    }

    public long nameAddress(int element) {
        return Entry.key(allocator.address(element));
    }

    public int nameBytes(int element) {
        return Entry.keyBytes(allocator.address(element));
    }

    public int attributeBytes(int element) {
        return Memory.getInt(content(element) + VectorLayout.ATTRIBUTE_BYTES);
    }

    public long attributeAddress(int element) {
        long entry = allocator.address(element);
        return Entry.value(entry) + Entry.valueBytes(entry) - attributeBytes(element);
    }

    /// {@return where the vector is, as it is stored}
    public long vectorAddress(int element) {
        return content(element) + VectorLayout.VECTOR;
    }

    public int vectorBytes() {
        return VectorLayout.vectorBytes(value());
    }

    /// {@return how long the vector was when it was added}
    public float length(int element) {
        return Float.intBitsToFloat(Memory.getInt(content(element) + VectorLayout.LENGTH));
    }

    /// {@return the largest component of a vector that is stored as bytes}
    public float range(int element) {
        return Float.intBitsToFloat(Memory.getInt(content(element) + VectorLayout.RANGE));
    }

    /// {@return the vector of an element, as exactly as it was kept}
    public float[] vector(int element) {
        float[] vector = new float[dimension()];
        VectorMath.load(
                vectorAddress(element), quantization(), length(element), range(element), vector);
        return vector;
    }

    /// {@return the highest layer of the graph that has the element}
    public int top(int element) {
        return Memory.getByte(content(element) + VectorLayout.TOP);
    }

    /// {@return the elements that are linked with this one in a layer}
    public int[] links(int element, int layer) {
        long of = VectorLayout.layer(content(element), vectorBytes(), layer);
        int[] linked = new int[VectorLayout.count(of)];
        for (int i = 0; i < linked.length; i++) {
            linked[i] = Memory.getInt(VectorLayout.link(of, i));
        }
        return linked;
    }

    /// {@return 0 for the same direction, up to 2 for opposite ones}
    public float distance(int left, int right) {
        graph.open(database, value());
        return graph.distance(left, right);
    }

    /// Visits all elements; the visitor must not change the set.
    public void forEach(IntConsumer visitor) {
        index.forEach(root(), visitor);
    }

    public int random(RandomGenerator random) {
        return index.random(root(), random);
    }

    /// Visits `wanted` different random elements, at most as many as there are.
    public void forEachRandom(int wanted, RandomGenerator random, IntConsumer visitor) {
        tables.forEachRandom(root(), wanted, random, visitor);
    }

    // Searching

    /// {@return a vector reduced in the way of this set, or as it is if the set does not reduce}
    public float[] reduced(float[] vector) {
        return inputDimension() == 0 ? vector : VectorMath.reduce(vector, dimension());
    }

    /// Begins to search for the elements nearest to a vector, which must have the dimension of the set. Its array is changed.
    ///
    /// @param effort how many elements to find, which says how thoroughly to search too
    /// @param all whether to compare with all elements
    /// @param filter which elements count, or null for all
    /// @param stepsMax after how many elements to give up; only with a filter
    /// @return the search, which is valid until the next one begins, unless [#keep] was called
    public VectorSearch search(
            float[] vector,
            long effort,
            boolean all,
            @Nullable IntPredicate filter,
            long stepsMax) {
        VectorSearch made = search;
        made.open(value());
        int scratch = allocator.allocate(vectorBytes());
        VectorMath.normalize(vector);
        made.distances()
                .from(
                        allocator.address(scratch),
                        VectorMath.store(vector, quantization(), allocator.address(scratch)));
        allocator.free(scratch);
        int size = size();
        int wanted = (int) Math.min(Math.min(effort, size) + MORE_CANDIDATES, size);
        // When nearly all elements would be visited anyway, this is exact and no slower.
        if (all || (wanted == size && (filter == null || stepsMax >= size))) {
            made.beginAll(wanted, filter);
        } else {
            int start = Memory.getInt(value() + VectorLayout.START);
            made.begin(
                    made.descend(start, top(start), 0),
                    wanted,
                    0,
                    filter,
                    filter == null ? Long.MAX_VALUE : stepsMax);
        }
        return made;
    }

    /// Lets the last search continue while others begin.
    public void keep() {
        search = new VectorSearch(allocator, index);
    }

    /// Takes back a search that was kept and has ended, so that the next one need not grow its tables again.
    public void reuse(VectorSearch ended) {
        search = ended;
    }

    /// {@return whether a search that was begun in this set may continue, because nothing has changed since}
    public boolean isCurrent(VectorSearch begun) {
        return begun.isCurrent(value());
    }

    // Changing

    /// Adds an element, or replaces its vector. The vector must have the dimension of the set; its array is changed.
    ///
    /// @param attribute its address, or 0 to leave it as it was
    /// @param effort how thoroughly to look for neighbours
    /// @return whether the element is new
    public boolean put(
            long name,
            int nameBytes,
            float[] vector,
            long attribute,
            int attributeBytes,
            int effort) {
        database.beforeChange(ref);
        VectorLayout.changed(value());
        int old = find(name, nameBytes);
        long source = attribute;
        int sourceBytes = attributeBytes;
        if (attribute == 0 && old != Allocator.NULL) {
            source = attributeAddress(old);
            sourceBytes = attributeBytes(old);
        }
        if (old != Allocator.NULL) {
            detach(old);
        }
        lastId(lastId() + 1);
        float length = VectorMath.normalize(vector);
        int[] rooms = VectorGraph.rooms(links(), VectorGraph.top(lastId()));
        int element = allocate(nameBytes, lastId(), rooms, sourceBytes);
        Memory.copy(name, nameAddress(element), nameBytes);
        Memory.copy(source, attributeAddress(element), sourceBytes);
        measures(element, length, VectorMath.store(vector, quantization(), vectorAddress(element)));
        attach(element);
        if (old != Allocator.NULL) {
            allocator.free(old);
        }
        graph.open(database, value());
        graph.insert(element, effort);
        return old == Allocator.NULL;
    }

    /// {@return a new element without name, attribute, vector and links, which is not in the table yet}
    ///
    /// @param rooms how many links each of its layers has room for
    int allocate(int nameBytes, long id, int[] rooms, int attributeBytes) {
        int vectorBytes = vectorBytes();
        long bytes = (long) VectorLayout.VECTOR + vectorBytes + attributeBytes;
        for (int room : rooms) {
            bytes += VectorLayout.LAYER_HEADER_BYTES + 4L * room;
        }
        int element = tables.allocate(nameBytes, (int) bytes);
        long content = content(element);
        Memory.fill(content, VectorLayout.VECTOR, (byte) 0);
        Memory.putLong(content + VectorLayout.ID, id);
        Memory.putInt(content + VectorLayout.ATTRIBUTE_BYTES, attributeBytes);
        Memory.putByte(content + VectorLayout.TOP, (byte) (rooms.length - 1));
        for (int i = 0; i < rooms.length; i++) {
            long layer = VectorLayout.layer(content, vectorBytes, i);
            VectorLayout.count(layer, 0);
            VectorLayout.room(layer, rooms[i]);
            VectorLayout.farthest(layer, Float.NaN);
        }
        return element;
    }

    /// Adds an allocated element, whose name must not be there yet, to the table.
    void attach(int element) {
        if (quantization() == VectorSetFormat.PLAIN
                && VectorDistance.isLong(vectorAddress(element), dimension())) {
            VectorLayout.markLongVector(value());
        }
        countAttributes(attributeBytes(element) > 0 ? 1 : 0);
        index.insert(root(), element, index.hash(nameAddress(element), nameBytes(element)));
    }

    /// Says how long the vector was before it got length 1, and its range.
    void measures(int element, float length, float range) {
        Memory.putInt(content(element) + VectorLayout.LENGTH, Float.floatToRawIntBits(length));
        Memory.putInt(content(element) + VectorLayout.RANGE, Float.floatToRawIntBits(range));
    }

    /// Removes an element.
    public void remove(int element) {
        database.beforeChange(ref);
        VectorLayout.changed(value());
        detach(element);
        allocator.free(element);
    }

    /// Takes an element out of the set without freeing it.
    private void detach(int element) {
        graph.open(database, value());
        graph.remove(element);
        index.remove(root(), element, index.hash(nameAddress(element), nameBytes(element)));
        countAttributes(attributeBytes(element) > 0 ? -1 : 0);
    }

    /// Sets the attribute of an element, or removes it if the new one is empty.
    public void attribute(int element, long attribute, int bytes) {
        database.beforeChange(ref);
        VectorLayout.changed(value());
        database.beforeElementChange(root(), element);
        int before = attributeBytes(element);
        if (bytes == before) {
            Memory.copy(attribute, attributeAddress(element), bytes);
            return;
        }
        countAttributes((bytes > 0 ? 1 : 0) - (before > 0 ? 1 : 0));
        long entry = allocator.address(element);
        int kept = Entry.valueBytes(entry) - before;
        int resized = tables.allocate(Entry.keyBytes(entry), kept + bytes);
        long target = allocator.address(resized);
        Memory.copy(Entry.key(entry), Entry.key(target), (long) Entry.keyBytes(entry) + kept);
        Memory.copy(attribute, Entry.value(target) + kept, bytes);
        Memory.putInt(Entry.value(target) + VectorLayout.ATTRIBUTE_BYTES, bytes);
        index.replace(
                root(), element, index.hash(Entry.key(entry), Entry.keyBytes(entry)), resized);
        VectorLayout.moved(allocator, value(), element, resized);
        allocator.free(element);
    }

    /// Makes the value of another entry, which has the same bytes as this one, an independent copy.
    public void copyTo(int target) {
        long copy = Entry.value(allocator.address(target));
        int vectorBytes = vectorBytes();
        int table = index.create();
        var copies = new IdMap();
        forEach(element -> {
            long entry = allocator.address(element);
            int copied = tables.allocate(Entry.keyBytes(entry), Entry.valueBytes(entry));
            long to = allocator.address(copied);
            Memory.copy(
                    Entry.key(entry),
                    Entry.key(to),
                    (long) Entry.keyBytes(entry) + Entry.valueBytes(entry));
            index.insert(table, copied, index.hash(Entry.key(to), Entry.keyBytes(to)));
            copies.add(element, copied);
        });
        index.forEach(
                table,
                copied -> {
                    long content = content(copied);
                    for (int i = top(copied); i >= 0; i--) {
                        long layer = VectorLayout.layer(content, vectorBytes, i);
                        for (int j = VectorLayout.count(layer) - 1; j >= 0; j--) {
                            long link = VectorLayout.link(layer, j);
                            Memory.putInt(link, copies.get(Memory.getInt(link)));
                        }
                    }
                });
        Memory.putInt(copy + VectorLayout.ROOT, table);
        Memory.putInt(
                copy + VectorLayout.START, copies.get(Memory.getInt(value() + VectorLayout.START)));
        Memory.putLong(copy + VectorLayout.NUMBER, sets++);
    }

    /// Marks the open set as being built by a [VectorSetBuilder], or as complete.
    void loading(boolean loading) {
        VectorLayout.loading(value(), loading);
    }

    /// Makes `links` work on the open set.
    void openIn(VectorGraph links) {
        links.open(database, value());
    }
}
