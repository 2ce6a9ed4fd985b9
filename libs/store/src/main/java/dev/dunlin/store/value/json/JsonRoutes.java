// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.json;

import static dev.dunlin.store.value.json.JsonDocument.NONE;

import java.util.Arrays;
import java.util.BitSet;
import java.util.function.LongConsumer;

/// The names and indexes that lead from the root to each match, so that it can be found again after other changes.
///
/// Redis changes nested matches in their order, and finds each by its route in what the earlier changes have left. A
/// replica must get the same result. Routes are valid until the document is compacted or replaced.
///
/// Thread: owned by the node's loop.
public final class JsonRoutes {
    /// The route of the root.
    private static final int EMPTY = 0;

    private final LongConsumer heapRoom;
    private final int[] nodes;
    private final int[] routeOfNode;
    private final int[] routeOfMatch;

    /// The routes that pass through a match before their end.
    private final BitSet nested = new BitSet();

    /// For each route, the one that it continues and its last step: an index, or the negated offset of a name's body.
    private int[] steps = new int[16];

    private int routes = 1;
    private int visited;

    /// Searches the document, down to the deepest match.
    ///
    /// @param heapRoom throws unless the Java heap has room for so many bytes
    public JsonRoutes(JsonDocument document, JsonMatches matches, LongConsumer heapRoom) {
        this.heapRoom = heapRoom;
        heapRoom.accept(4L * Integer.BYTES * matches.count());
        nodes = matches.sortedNodes();
        routeOfNode = new int[nodes.length];
        search(document, document.root(), EMPTY, matches.depthMax(), false);
        routeOfMatch = new int[matches.count()];
        Arrays.setAll(
                routeOfMatch,
                i ->
                        matches.node(i) == NONE
                                ? NONE
                                : routeOfNode[Arrays.binarySearch(nodes, matches.node(i))]);
    }

    public int count() {
        return routeOfMatch.length;
    }

    /// {@return how many nodes the search has visited}
    public int visited() {
        return visited;
    }

    /// {@return about how much of the Java heap the routes take}
    public long heapBytes() {
        return Integer.BYTES * (steps.length + 3L * routeOfMatch.length);
    }

    public boolean isInsideAnother(int match) {
        return nested.get(routeOfMatch[match]);
    }

    /// {@return the node to which the route of a match leads now, or [JsonDocument#NONE]}
    public int node(JsonDocument document, int match) {
        return routeOfMatch[match] == NONE ? NONE : follow(document, routeOfMatch[match]);
    }

    private int follow(JsonDocument document, int route) {
        if (route == EMPTY) {
            return document.root();
        }
        int parent = follow(document, steps[2 * route]);
        int step = steps[2 * route + 1];
        if (parent == NONE
                || document.kind(parent) != (step < 0 ? JsonKind.OBJECT : JsonKind.ARRAY)) {
            return NONE;
        }
        if (step >= 0) {
            return step < document.size(parent) ? document.child(parent, step) : NONE;
        }
        long name = document.base() - step;
        return document.member(
                parent, JsonLayout.stringAddress(name), JsonLayout.stringBytes(name));
    }

    /// {@return whether there is a match in or below the node}
    private boolean search(JsonDocument document, int node, int route, int levels, boolean inside) {
        visited++;
        int found = Arrays.binarySearch(nodes, node);
        boolean needed = found >= 0;
        if (needed) {
            routeOfNode[found] = route;
            nested.set(route, inside);
        }
        boolean array = document.kind(node) == JsonKind.ARRAY;
        for (int i = 0; levels > 0 && i < document.size(node); i++) {
            int longer =
                    add(
                            route,
                            array ? i : -JsonLayout.offset(document.word(document.name(node, i))));
            if (search(
                    document, document.child(node, i), longer, levels - 1, inside || found >= 0)) {
                needed = true;
            } else {
                routes = longer;
            }
        }
        return needed;
    }

    private int add(int route, int step) {
        if (2 * routes == steps.length) {
            heapRoom.accept(2L * Integer.BYTES * steps.length);
            steps = Arrays.copyOf(steps, 2 * steps.length);
        }
        steps[2 * routes] = route;
        steps[2 * routes + 1] = step;
        return routes++;
    }
}
