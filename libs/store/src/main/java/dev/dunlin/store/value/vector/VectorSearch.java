// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.vector;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.keyspace.VectorLayout;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.HashIndex;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// A search for the elements of a vector set that are nearest to a vector, through the graph ([VectorGraph]) or through all of them.
///
/// A long search may stop, and continue in a later turn of the loop if the set has not changed since ([#isCurrent]).
///
/// Thread: owned by the node's loop; keeps its memory between searches.
public final class VectorSearch {
    /// At most this many elements at the same distance are sorted.
    private static final int EQUALS_MAX = 64;

    private static final int BATCH = 32;

    private final HashIndex index;
    private final ElementDistances distances;
    private final DistanceHeap open;
    private final DistanceHeap found;
    private final SeenElements seen = new SeenElements();
    private final IntConsumer collect = this::collect;

    /// Elements that are to be compared next, their contents and their distances. Their cache misses overlap that way.
    private final int[] batch = new int[BATCH];

    private final long[] contents = new long[BATCH];
    private final float[] estimates = new float[BATCH];
    private int batchCount;

    /// What was found, nearest first.
    private long[] near = new long[256];

    private int nearCount;

    private long value;
    private int vectorBytes;
    private long number;
    private int changes;

    private int wanted;
    private int layer;
    private @Nullable IntPredicate filter;
    private long stepsLeft;
    private long visits;
    private long cursor;
    private boolean throughAll;

    VectorSearch(Allocator allocator, HashIndex index) {
        this.index = index;
        this.distances = new ElementDistances(allocator);
        this.open = new DistanceHeap(distances, false);
        this.found = new DistanceHeap(distances, true);
    }

    /// Chooses the vector set whose value is at `valueAddress`.
    void open(long valueAddress) {
        value = valueAddress;
        vectorBytes = VectorLayout.vectorBytes(value);
        number = Memory.getLong(value + VectorLayout.NUMBER);
        changes = VectorLayout.changes(value);
        distances.open(value);
    }

    /// {@return whether the value is that of the set that was opened, and unchanged since}
    ///
    /// @param valueAddress where the value is now
    boolean isCurrent(long valueAddress) {
        value = valueAddress;
        return number == Memory.getLong(value + VectorLayout.NUMBER)
                && changes == VectorLayout.changes(value);
    }

    private long layer(int ref, int of) {
        return VectorLayout.layer(distances.content(ref), vectorBytes, of);
    }

    /// {@return what says from which vector the search measures}
    ElementDistances distances() {
        return distances;
    }

    /// {@return how many elements were found}
    public int count() {
        return nearCount;
    }

    /// {@return an element that was found, nearest first}
    public int element(int position) {
        return DistanceHeap.ref(near[position]);
    }

    /// {@return its distance: 0 for the same direction, up to 2 for opposite ones}
    public float distance(int position) {
        return distances.exact(element(position), estimate(position));
    }

    /// {@return about its distance; unlike [#distance], also when [#distances] measures from another vector by now}
    float estimate(int position) {
        return DistanceHeap.distance(near[position]);
    }

    /// {@return the nearest element that can be reached in the layers above `to`}
    int descend(int start, int from, int to) {
        int at = start;
        float nearest = distances.estimate(at);
        for (int of = from; of > to; of--) {
            boolean nearer = true;
            while (nearer) {
                nearer = false;
                long links = layer(at, of);
                for (int i = VectorLayout.count(links) - 1; i >= 0; i--) {
                    int linked = Memory.getInt(VectorLayout.link(links, i));
                    float distance = distances.estimate(linked);
                    if (distances.isNearer(linked, distance, at, nearest)) {
                        nearest = distance;
                        at = linked;
                        nearer = true;
                    }
                }
            }
        }
        return at;
    }

    /// Begins a search through the links of a layer.
    ///
    /// @param most how many elements to find, and how many candidates to keep meanwhile
    /// @param accepts which elements count, or null for all
    /// @param stepsMax after how many elements to give up
    void begin(int start, int most, int inLayer, @Nullable IntPredicate accepts, long stepsMax) {
        begin(most, accepts);
        throughAll = false;
        layer = inLayer;
        stepsLeft = stepsMax;
        batch[0] = start;
        batchCount = seen.keepNew(batch, 1);
        compareBatch();
    }

    /// Begins a comparison with all elements.
    void beginAll(int most, @Nullable IntPredicate accepts) {
        begin(most, accepts);
        throughAll = true;
        cursor = 0;
    }

    private void begin(int most, @Nullable IntPredicate accepts) {
        open.clear();
        found.clear();
        seen.clear();
        batchCount = 0;
        nearCount = 0;
        wanted = most;
        filter = accepts;
    }

    /// Continues until about `visitsMax` elements have been compared.
    ///
    /// @return whether the search has ended
    public boolean advance(long visitsMax) {
        visits = 0;
        if (throughAll) {
            int root = Memory.getInt(value + VectorLayout.ROOT);
            do {
                cursor = index.scan(root, cursor, collect);
            } while (cursor != 0 && visits < visitsMax);
            compareBatch();
            if (cursor != 0) {
                return false;
            }
            takeFound();
            orderEquals();
            return true;
        }
        while (open.size() > 0 && stepsLeft-- > 0) {
            if (visits >= visitsMax) {
                return false;
            }
            long next = open.remove();
            if (found.size() >= wanted && distances.isBefore(found.top(), next)) {
                break;
            }
            follow(layer(DistanceHeap.ref(next), layer));
        }
        takeFound();
        return true;
    }

    private void collect(int ref) {
        batch[batchCount++] = ref;
        if (batchCount == BATCH) {
            compareBatch();
        }
    }

    /// Compares the elements that a layer links to, last first, unless they have been seen.
    private void follow(long links) {
        for (int left = VectorLayout.count(links); left > 0; left -= BATCH) {
            int count = Math.min(left, BATCH);
            for (int i = 0; i < count; i++) {
                batch[i] = Memory.getInt(VectorLayout.link(links, left - 1 - i));
            }
            batchCount = seen.keepNew(batch, count);
            compareBatch();
        }
    }

    private void compareBatch() {
        int count = batchCount;
        batchCount = 0;
        visits += count;
        for (int i = 0; i < count; i++) {
            contents[i] = distances.content(batch[i]);
        }
        for (int i = 0; i < count; i++) {
            estimates[i] = distances.estimateAt(contents[i]);
        }
        for (int i = 0; i < count; i++) {
            long item = DistanceHeap.item(estimates[i], batch[i]);
            if (found.size() < wanted || distances.isBefore(item, found.top())) {
                accept(item);
            }
        }
    }

    private void accept(long item) {
        if (!throughAll) {
            open.add(item);
        }
        IntPredicate accepts = filter;
        if (accepts != null && !accepts.test(DistanceHeap.ref(item))) {
            return;
        }
        if (found.size() < wanted) {
            found.add(item);
        } else {
            found.replaceTop(item);
        }
    }

    private void takeFound() {
        nearCount = found.size();
        if (near.length < nearCount) {
            near = new long[Math.max(nearCount, near.length * 2)];
        }
        for (int i = nearCount - 1; i >= 0; i--) {
            near[i] = found.remove();
        }
    }

    /// Puts elements at the same distance in the order in which they were added, if they are not many.
    private void orderEquals() {
        int start = 0;
        for (int i = 1; i < nearCount; i++) {
            if (!areEqual(i, start)) {
                start = i;
            }
            long moved = near[i];
            int at = i;
            while (at > Math.max(start, i - EQUALS_MAX) && id(near[at - 1]) > id(moved)) {
                near[at] = near[at - 1];
                at--;
            }
            near[at] = moved;
        }
    }

    private boolean areEqual(int left, int right) {
        return distances.areClose(estimate(left), estimate(right))
                ? distance(left) == distance(right)
                : estimate(left) == estimate(right);
    }

    private long id(long item) {
        return Memory.getLong(distances.content(DistanceHeap.ref(item)) + VectorLayout.ID);
    }

    /// {@return about what the search takes of the Java heap so far}
    public long heapBytes() {
        return seen.heapBytes()
                + (long) Long.BYTES * near.length
                + open.heapBytes()
                + found.heapBytes()
                + distances.heapBytes();
    }
}
