// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.vector;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.keyspace.VectorLayout;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.HashIndex;
import java.util.Arrays;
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

    private final Allocator allocator;
    private final HashIndex index;
    private final VectorDistance measure = new VectorDistance();
    private final DistanceHeap open = new DistanceHeap(false);
    private final DistanceHeap found = new DistanceHeap(true);
    private final IntConsumer compare = this::compare;

    /// Elements that the search has seen, in a table with open addressing.
    private int[] seen = new int[1024];

    private int seenCount;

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
        this.allocator = allocator;
        this.index = index;
    }

    /// Chooses the vector set whose value is at `valueAddress`.
    void open(long valueAddress) {
        value = valueAddress;
        vectorBytes = VectorLayout.vectorBytes(value);
        number = Memory.getLong(value + VectorLayout.NUMBER);
        changes = VectorLayout.changes(value);
        measure.shape(
                Memory.getByte(value + VectorLayout.QUANTIZATION),
                Memory.getInt(value + VectorLayout.DIMENSION));
    }

    /// {@return whether the value is that of the set that was opened, and unchanged since}
    ///
    /// @param valueAddress where the value is now
    boolean isCurrent(long valueAddress) {
        value = valueAddress;
        return number == Memory.getLong(value + VectorLayout.NUMBER)
                && changes == VectorLayout.changes(value);
    }

    private long content(int ref) {
        return Entry.value(allocator.address(ref));
    }

    private long layer(int ref, int of) {
        return VectorLayout.layer(content(ref), vectorBytes, of);
    }

    /// Measures distances from this vector on, which is stored like those of the set.
    void from(long vector, float range) {
        measure.from(vector, range);
    }

    /// Measures distances from this element on.
    void from(int ref) {
        long content = content(ref);
        measure.from(content + VectorLayout.VECTOR, VectorLayout.range(content));
    }

    float to(int ref) {
        long content = content(ref);
        return measure.to(content + VectorLayout.VECTOR, VectorLayout.range(content));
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
        return DistanceHeap.distance(near[position]);
    }

    /// {@return the nearest element that can be reached in the layers above `to`}
    int descend(int start, int from, int to) {
        int at = start;
        float nearest = to(at);
        for (int of = from; of > to; of--) {
            boolean nearer = true;
            while (nearer) {
                nearer = false;
                long links = layer(at, of);
                for (int i = VectorLayout.count(links) - 1; i >= 0; i--) {
                    int linked = Memory.getInt(VectorLayout.link(links, i));
                    float distance = to(linked);
                    if (distance < nearest) {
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
        see(start);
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
        Arrays.fill(seen, Allocator.NULL);
        seenCount = 0;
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
                cursor = index.scan(root, cursor, compare);
            } while (cursor != 0 && visits < visitsMax);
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
            if (found.size() >= wanted && next > found.top()) {
                break;
            }
            long links = layer(DistanceHeap.ref(next), layer);
            for (int i = VectorLayout.count(links) - 1; i >= 0; i--) {
                see(Memory.getInt(VectorLayout.link(links, i)));
            }
        }
        takeFound();
        return true;
    }

    private void compare(int ref) {
        visits++;
        long item = DistanceHeap.item(to(ref), ref);
        if (found.size() < wanted || item < found.top()) {
            accept(item, ref);
        }
    }

    private void see(int ref) {
        if (!isNew(ref)) {
            return;
        }
        visits++;
        long item = DistanceHeap.item(to(ref), ref);
        if (found.size() < wanted || item < found.top()) {
            open.add(item);
            accept(item, ref);
        }
    }

    private void accept(long item, int ref) {
        IntPredicate accepts = filter;
        if (accepts == null || accepts.test(ref)) {
            found.addWithin(item, wanted);
        }
    }

    /// {@return whether the search sees an element for the first time}
    private boolean isNew(int ref) {
        if (2 * seenCount >= seen.length) {
            int[] before = seen;
            seen = new int[before.length * 2];
            for (int old : before) {
                if (old != Allocator.NULL) {
                    seen[slot(old)] = old;
                }
            }
        }
        int slot = slot(ref);
        if (seen[slot] == ref) {
            return false;
        }
        seen[slot] = ref;
        seenCount++;
        return true;
    }

    /// {@return where an element is in the table, or the free slot where it would be}
    private int slot(int ref) {
        int mask = seen.length - 1;
        int slot = ((ref * 0x9E37_79B9) >>> 12) & mask;
        while (seen[slot] != Allocator.NULL && seen[slot] != ref) {
            slot = slot + 1 & mask;
        }
        return slot;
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
            if (distance(i) != distance(start)) {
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

    private long id(long item) {
        return Memory.getLong(content(DistanceHeap.ref(item)) + VectorLayout.ID);
    }

    /// {@return about what the search takes of the Java heap so far}
    public long heapBytes() {
        return (long) Integer.BYTES * seen.length
                + (long) Long.BYTES * near.length
                + open.heapBytes()
                + found.heapBytes()
                + 2L * vectorBytes;
    }
}
