// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.json;

import java.util.Arrays;

/// The nodes of a document that a path has selected, in the order of the path. A node may occur more than once.
///
/// Thread: owned by the node's loop.
public final class JsonMatches {
    private static final int FIELDS = 3;
    private static final int KEPT_MATCHES = 1024;

    /// Node, parent and depth of each match.
    private int[] fields = new int[FIELDS * KEPT_MATCHES];

    private int count;

    public void clear() {
        count = 0;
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
