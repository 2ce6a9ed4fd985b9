// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.jsonpath;

import java.util.Arrays;

/// The nodes that a path has selected so far. Those of a query in a filter lie above those of the outer query.
///
/// Thread: the node's loop.
final class NodeStack {
    /// The node, its parent and its depth.
    private static final int FIELDS = 3;

    private static final int NODES_KEPT = 2048;

    private final WorkBudget budget;
    private final int[] kept = new int[FIELDS * NODES_KEPT];
    private int[] fields = kept;
    private int count;

    NodeStack(WorkBudget budget) {
        this.budget = budget;
    }

    void push(int node, int parent, int depth) {
        budget.spend(1);
        int at = FIELDS * count;
        if (at == fields.length) {
            budget.requireHeap(2L * at * Integer.BYTES);
            fields = Arrays.copyOf(fields, 2 * at);
        }
        fields[at] = node;
        fields[at + 1] = parent;
        fields[at + 2] = depth;
        count++;
    }

    int count() {
        return count;
    }

    int node(int index) {
        return fields[FIELDS * index];
    }

    int parent(int index) {
        return fields[FIELDS * index + 1];
    }

    int depth(int index) {
        return fields[FIELDS * index + 2];
    }

    /// Removes the nodes from `from` to before `to`. Those above them move down.
    void remove(int from, int to) {
        System.arraycopy(fields, FIELDS * to, fields, FIELDS * from, FIELDS * (count - to));
        count -= to - from;
    }

    void truncate(int remaining) {
        count = remaining;
    }

    /// Also frees the memory of a large selection.
    void clear() {
        count = 0;
        fields = kept;
    }
}
