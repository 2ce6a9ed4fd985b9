// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.vector;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.VectorLayout;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.HashIndex;
import java.util.Arrays;

/// Finds vectors that are near another one without comparing all of them: a hierarchical navigable
/// small world (HNSW) graph, after Malkov and Yashunin (2016).
///
/// ```
/// layer 2        a ----------------- f          few elements, long links
/// layer 1        a ----- c --------- f ---- g
/// layer 0        a - b - c - d - e - f ---- g   all elements, links to near ones
/// ```
///
/// A search starts in the top layer and moves from element to element, always closer to the query.
/// The element that it finds is the start in the next lower layer. In layer 0 it keeps `effort`
/// candidates; more candidates give a better result.
///
/// Links go both ways. An element gets as many as the set's number of links, and room for twice as
/// many in layer 0. When that is full, a close new element replaces the farthest link, unless that
/// leaves an element with too few.
///
/// Which elements are in upper layers follows from their ids, so that replicas make the same graph.
///
/// Thread: owned by the node's loop; keeps scratch memory between calls.
final class VectorGraph {
    static final int TOP_MAX = 16;

    /// Effort for finding new links for elements that lost one.
    private static final int REPAIR_EFFORT = 200;

    /// Of the elements that lost the same link, how many following ones each is compared with.
    private static final int COMPARED_MAX = 64;

    /// How far a new link may go.
    private enum Care {
        /// Only to elements that are not nearer to an existing link than to this element, so that links go in all directions.
        CHOOSY,
        /// To any element.
        WILLING,
        /// To any element, even if that takes one of the last links from another.
        URGENT
    }

    private final Allocator allocator;
    private final HashIndex index;
    private final VectorSearch search;
    private final ElementDistances distances;

    private Database database;
    private long value;
    private int root;
    private int vectorBytes;
    private int links;

    VectorGraph(Allocator allocator, HashIndex index, Database database) {
        this.allocator = allocator;
        this.index = index;
        this.search = new VectorSearch(allocator, index);
        this.distances = search.distances();
        this.database = database;
    }

    /// Opens the graph of the vector set whose value is at `valueAddress`.
    void open(Database of, long valueAddress) {
        database = of;
        value = valueAddress;
        root = Memory.getInt(value + VectorLayout.ROOT);
        search.open(value);
        vectorBytes = VectorLayout.vectorBytes(value);
        links = Memory.getShort(value + VectorLayout.LINKS);
    }

    /// {@return the highest layer of an element: each has a quarter of the elements of the one below}
    static int top(long id) {
        long mixed = (id + 1) * 0x9E37_79B9_7F4A_7C15L;
        mixed = (mixed ^ mixed >>> 32) * 0xD6E8_FEB8_6659_FD93L;
        mixed ^= mixed >>> 32;
        return Long.numberOfTrailingZeros(mixed | 1L << (2 * TOP_MAX)) / 2;
    }

    /// {@return how many links a layer has room for}
    static int room(int links, int layer) {
        return layer == 0 ? 2 * links : links;
    }

    /// {@return how many links each layer of an element has room for}
    static int[] rooms(int links, int top) {
        int[] rooms = new int[top + 1];
        Arrays.setAll(rooms, layer -> room(links, layer));
        return rooms;
    }

    private long content(int ref) {
        return Entry.value(allocator.address(ref));
    }

    private long layer(int ref, int layer) {
        return VectorLayout.layer(content(ref), vectorBytes, layer);
    }

    /// {@return the highest layer that has the element}
    int topOf(int ref) {
        return Memory.getByte(content(ref) + VectorLayout.TOP);
    }

    float distance(int left, int right) {
        distances.from(left);
        return distances.exact(right);
    }

    // Changing

    /// Adds an element that has no links yet.
    void insert(int ref, int effort) {
        int start = Memory.getInt(value + VectorLayout.START);
        if (start == Allocator.NULL) {
            Memory.putInt(value + VectorLayout.START, ref);
            return;
        }
        int top = topOf(ref);
        int startTop = topOf(start);
        distances.from(ref);
        int at = search.descend(start, startTop, top);
        for (int layer = Math.min(top, startTop); layer >= 0; layer--) {
            distances.from(ref);
            search.begin(at, effort, layer, null, Long.MAX_VALUE);
            search.advance(Long.MAX_VALUE);
            at = search.element(0);
            connect(ref, layer, links);
        }
        mayStart(ref);
    }

    /// Lets searches begin at an element if it is higher than where they begin now.
    void mayStart(int ref) {
        int start = Memory.getInt(value + VectorLayout.START);
        if (start == Allocator.NULL || topOf(ref) > topOf(start)) {
            Memory.putInt(value + VectorLayout.START, ref);
        }
    }

    /// Gives an element links to those that were found, up to `wanted` in all.
    private void connect(int ref, int layer, int wanted) {
        long own = layer(ref, layer);
        connect(ref, layer, wanted, Care.CHOOSY);
        if (VectorLayout.count(own) < Math.min(wanted, links / 2)) {
            connect(ref, layer, wanted, Care.WILLING);
        }
        int few = Math.max(1, links / 4);
        if (VectorLayout.count(own) < few) {
            connect(ref, layer, few, Care.URGENT);
        }
    }

    private void connect(int ref, int layer, int wanted, Care care) {
        long own = layer(ref, layer);
        for (int i = 0; i < search.count() && VectorLayout.count(own) < wanted; i++) {
            int other = search.element(i);
            // A distance is the same in both directions.
            float estimate = search.estimate(i);
            if (other == ref
                    || (care == Care.CHOOSY
                            && isFullOfNearer(other, layer, distances.lowest(estimate)))) {
                continue;
            }
            distances.from(other);
            if ((care != Care.CHOOSY || leadsElsewhere(own, ref, estimate))
                    && VectorLayout.find(own, other) < 0) {
                float distance = distances.exact(ref, estimate);
                if (hasRoom(other, layer, distance, care)) {
                    link(ref, other, layer, distance);
                }
            }
        }
    }

    /// {@return whether no existing link of an element is nearer than itself to the one that [#distances] measures from}
    private boolean leadsElsewhere(long own, int ref, float estimate) {
        for (int i = VectorLayout.count(own) - 1; i >= 0; i--) {
            int linked = Memory.getInt(VectorLayout.link(own, i));
            if (distances.isNearer(linked, distances.estimate(linked), ref, estimate)) {
                return false;
            }
        }
        return true;
    }

    /// {@return whether an element has no room for a link, and is known to have none that is longer than this}
    private boolean isFullOfNearer(int ref, int layer, float distance) {
        long own = layer(ref, layer);
        return VectorLayout.count(own) >= VectorLayout.room(own)
                && VectorLayout.farthest(own) <= distance;
    }

    /// {@return whether an element can get a link of this length, if necessary because it gave up another one}
    /// [#distances] must measure from it.
    private boolean hasRoom(int ref, int layer, float distance, Care care) {
        long own = layer(ref, layer);
        int count = VectorLayout.count(own);
        if (count < VectorLayout.room(own)) {
            return true;
        }
        if (care == Care.CHOOSY && isFullOfNearer(ref, layer, distance)) {
            return false;
        }
        int keeps =
                switch (care) {
                    case CHOOSY -> links / 2;
                    case WILLING -> links / 4;
                    case URGENT -> 1;
                };
        int given = Allocator.NULL;
        float farthest = 0;
        float farthestGiven = care == Care.CHOOSY ? distance : -1;
        for (int i = 0; i < count; i++) {
            int linked = Memory.getInt(VectorLayout.link(own, i));
            float of = distances.exactFrom(Math.min(farthest, farthestGiven), linked);
            farthest = Math.max(farthest, of);
            if (of > farthestGiven && VectorLayout.count(layer(linked, layer)) > keeps) {
                farthestGiven = of;
                given = linked;
            }
        }
        VectorLayout.farthest(own, farthest);
        if (given == Allocator.NULL) {
            return false;
        }
        unlink(ref, given, layer);
        unlink(given, ref, layer);
        return true;
    }

    /// Links an element with another one that a file names as its neighbour, if both have room.
    void restoreLink(int left, int right, int layer) {
        long own = layer(left, layer);
        long others = layer(right, layer);
        if (VectorLayout.count(own) < VectorLayout.room(own)
                && VectorLayout.count(others) < VectorLayout.room(others)
                && VectorLayout.find(own, right) < 0) {
            link(left, right, layer, Float.NaN);
        }
    }

    private void link(int left, int right, int layer, float distance) {
        addLink(left, right, layer, distance);
        addLink(right, left, layer, distance);
    }

    private void addLink(int from, int to, int layer, float distance) {
        database.beforeElementChange(root, from);
        long own = layer(from, layer);
        int count = VectorLayout.count(own);
        Memory.putInt(VectorLayout.link(own, count), to);
        VectorLayout.count(own, count + 1);
        if (count == 0 || distance > VectorLayout.farthest(own)) {
            VectorLayout.farthest(own, distance);
        }
    }

    private void unlink(int from, int to, int layer) {
        database.beforeElementChange(root, from);
        long own = layer(from, layer);
        int last = VectorLayout.count(own) - 1;
        int position = VectorLayout.find(own, to);
        Memory.putInt(
                VectorLayout.link(own, position), Memory.getInt(VectorLayout.link(own, last)));
        VectorLayout.count(own, last);
        VectorLayout.farthest(own, Float.NaN);
    }

    /// Takes an element out of the graph. Those that were linked with it get other links.
    void remove(int ref) {
        database.beforeElementChange(root, ref);
        if (Memory.getInt(value + VectorLayout.START) == ref) {
            Memory.putInt(value + VectorLayout.START, successor(ref));
        }
        int top = topOf(ref);
        int[][] left = new int[top + 1][];
        for (int layer = top; layer >= 0; layer--) {
            long own = layer(ref, layer);
            int[] linked = new int[VectorLayout.count(own)];
            for (int i = 0; i < linked.length; i++) {
                linked[i] = Memory.getInt(VectorLayout.link(own, i));
                unlink(linked[i], ref, layer);
            }
            left[layer] = linked;
        }
        for (int layer = top; layer >= 0; layer--) {
            reconnect(left[layer], layer);
        }
    }

    /// {@return where searches begin when this element is gone: one of the highest, or [Allocator#NULL] if it is the last}
    private int successor(int ref) {
        for (int layer = topOf(ref); layer >= 0; layer--) {
            long own = layer(ref, layer);
            int best = Allocator.NULL;
            for (int i = VectorLayout.count(own) - 1; i >= 0; i--) {
                int linked = Memory.getInt(VectorLayout.link(own, i));
                if (best == Allocator.NULL || topOf(linked) > topOf(best)) {
                    best = linked;
                }
            }
            if (best != Allocator.NULL) {
                return best;
            }
        }
        int[] best = {Allocator.NULL};
        index.forEach(
                root,
                other -> {
                    if (other != ref
                            && (best[0] == Allocator.NULL || topOf(other) > topOf(best[0]))) {
                        best[0] = other;
                    }
                });
        return best[0];
    }

    /// Links elements that have lost a common neighbour, the nearest pairs first. An element that
    /// stays unpaired and has few links gets a link from a search.
    private void reconnect(int[] refs, int layer) {
        long[] pairs = new long[refs.length * Math.min(refs.length, COMPARED_MAX)];
        int count = 0;
        for (int i = 0; i < refs.length; i++) {
            distances.from(refs[i]);
            for (int j = i + 1; j < Math.min(refs.length, i + COMPARED_MAX); j++) {
                if (VectorLayout.find(layer(refs[i], layer), refs[j]) < 0) {
                    pairs[count++] = DistanceHeap.item(distances.estimate(refs[j]), i << 16 | j);
                }
            }
        }
        Arrays.sort(pairs, 0, count);
        boolean[] linked = new boolean[refs.length];
        for (int k = 0, settled = 0; k < count; k++) {
            if (k == settled) {
                settled = settle(pairs, k, count, refs, linked);
            }
            int i = DistanceHeap.ref(pairs[k]) >>> 16;
            int j = DistanceHeap.ref(pairs[k]) & 0xFFFF;
            if (!linked[i] && !linked[j]) {
                linked[i] = true;
                linked[j] = true;
                link(refs[i], refs[j], layer, DistanceHeap.distance(pairs[k]));
            }
        }
        int start = Memory.getInt(value + VectorLayout.START);
        // In a layer that is not connected, the start may be lower than some of the others.
        boolean reachable = start != Allocator.NULL && topOf(start) >= layer;
        for (int i = 0; reachable && i < refs.length; i++) {
            int has = VectorLayout.count(layer(refs[i], layer));
            if (!linked[i] && has < room(links, layer) / 2) {
                distances.from(refs[i]);
                int at = search.descend(start, topOf(start), layer);
                search.begin(at, REPAIR_EFFORT, layer, null, Long.MAX_VALUE);
                search.advance(Long.MAX_VALUE);
                connect(refs[i], layer, has + 1);
            }
        }
    }

    /// Gives the pairs from `from` on their exact distances and order, as long as each estimate is close to the one before.
    ///
    /// @param linked which of `refs` have a partner already, so that their pairs do not matter
    /// @return where those pairs end
    private int settle(long[] pairs, int from, int count, int[] refs, boolean[] linked) {
        int end = from + 1;
        while (end < count && distances.itemsAreClose(pairs[end - 1], pairs[end])) {
            end++;
        }
        for (int k = from; k < end; k++) {
            int pair = DistanceHeap.ref(pairs[k]);
            if (distances.isEstimating() && !linked[pair >>> 16] && !linked[pair & 0xFFFF]) {
                pairs[k] =
                        DistanceHeap.item(distance(refs[pair >>> 16], refs[pair & 0xFFFF]), pair);
            }
        }
        Arrays.sort(pairs, from, end);
        return end;
    }
}
