// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.json;

import java.util.Arrays;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/// The nodes of a document that a path has selected, in the order of the path. A node may occur more than once.
///
/// Thread: owned by the node's loop.
public final class JsonMatches {
    private static final int FIELDS = 4;
    private static final int KEPT_MATCHES = 1024;

    /// Node, parent, depth and result of each match.
    private int[] fields = new int[FIELDS * KEPT_MATCHES];

    private int count;

    /// The containers that the path has passed, each in the high half, with its parent in the low half.
    private long[] passed = new long[KEPT_MATCHES];

    private int passedCount;

    public void clear() {
        count = 0;
        passedCount = 0;
        if (passed.length > KEPT_MATCHES) {
            passed = new long[KEPT_MATCHES];
        }
        if (fields.length > FIELDS * KEPT_MATCHES) {
            fields = new int[FIELDS * KEPT_MATCHES];
        }
    }

    /// @param parent [JsonDocument#NONE] for the root
    /// @param depth how many containers the node is in
    public void add(int node, int parent, int depth) {
        int at = FIELDS * count;
        if (at == fields.length) {
            fields = Arrays.copyOf(fields, 2 * at);
        }
        fields[at] = node;
        fields[at + 1] = parent;
        fields[at + 2] = depth;
        count++;
    }

    /// Notes a container on the way to the matches. [JsonRoutes] needs all of them.
    ///
    /// @param heapRoom throws unless the Java heap has room for so many bytes
    public void pass(int container, int parent, LongConsumer heapRoom) {
        if (passedCount == passed.length) {
            heapRoom.accept(2L * Long.BYTES * passedCount);
            passed = Arrays.copyOf(passed, 2 * passedCount);
        }
        passed[passedCount++] = link(container, parent);
    }

    int linkCount() {
        return passedCount + count;
    }

    /// {@return the passed containers and the matches with their parents, each once and in ascending order}
    long[] links() {
        long[] links = Arrays.copyOf(passed, linkCount());
        for (int i = 0; i < count; i++) {
            links[passedCount + i] = link(node(i), parent(i));
        }
        Arrays.sort(links);
        int kept = 0;
        for (long link : links) {
            // That of a skipped match is negative.
            if (link >= 0 && (kept == 0 || links[kept - 1] != link)) {
                links[kept++] = link;
            }
        }
        return Arrays.copyOf(links, kept);
    }

    private static long link(int node, int parent) {
        return (long) node << Integer.SIZE | Integer.toUnsignedLong(parent);
    }

    public int count() {
        return count;
    }

    public int node(int match) {
        return fields[FIELDS * match];
    }

    public int parent(int match) {
        return fields[FIELDS * match + 1];
    }

    public int depth(int match) {
        return fields[FIELDS * match + 2];
    }

    /// {@return what a write has noted for its reply}
    public int result(int match) {
        return fields[FIELDS * match + 3];
    }

    public void result(int match, int result) {
        fields[FIELDS * match + 3] = result;
    }

    /// Replaces the node of a match with [JsonDocument#NONE], because a command does not apply to it.
    public void skip(int match) {
        fields[FIELDS * match] = JsonDocument.NONE;
    }

    /// {@return the nodes that are not skipped, in ascending order and with their repetitions}
    public int[] sortedNodes() {
        int[] nodes = new int[count];
        int kept = 0;
        for (int i = 0; i < count; i++) {
            if (node(i) != JsonDocument.NONE) {
                nodes[kept++] = node(i);
            }
        }
        Arrays.sort(nodes, 0, kept);
        return Arrays.copyOf(nodes, kept);
    }

    /// {@return all matches, the deepest first, and otherwise in their order}
    public int[] deepestFirst() {
        return IntStream.range(0, count)
                .mapToLong(i -> (long) -depth(i) << Integer.SIZE | i)
                .sorted()
                .mapToInt(key -> (int) key)
                .toArray();
    }

    /// {@return whether a node that is not skipped occurs twice}
    public boolean repeats() {
        if (count < 2) {
            return false;
        }
        int[] nodes = sortedNodes();
        return IntStream.range(1, nodes.length).anyMatch(i -> nodes[i] == nodes[i - 1]);
    }

    /// {@return the greatest depth of the matches that are not skipped, or 0}
    public int depthMax() {
        int max = 0;
        for (int i = 0; i < count; i++) {
            max = node(i) == JsonDocument.NONE ? max : Math.max(max, depth(i));
        }
        return max;
    }

    /// {@return whether one match may lie inside another} If not, a change to one leaves the others valid.
    public boolean mayNest() {
        int max = depthMax();
        for (int i = 0; i < count; i++) {
            if (node(i) != JsonDocument.NONE && depth(i) != max) {
                return true;
            }
        }
        return false;
    }
}
