// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.json;

import static dev.dunlin.store.value.json.JsonDocument.NONE;
import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.base.Invariant;
import dev.dunlin.formats.memory.Memory;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.LongConsumer;

/// The names and indexes that lead from the root to each match. With them a match can be found again after other
/// changes, and be named in the log. They take time in proportion to what the path has visited.
///
/// Routes are valid until the document is compacted or replaced.
///
/// Thread: owned by the node's loop.
public final class JsonRoutes {
    /// The route of the root, which is the lowest node.
    private static final int EMPTY = 0;

    private static final long ROUTE_HEAP_BYTES = 40;

    private final JsonDocument document;

    /// For each route: its node before any change, in ascending order.
    private final int[] nodes;

    /// The route that it continues.
    private final int[] parents;

    /// Its last step: an index, or the complement of the offset of a name's body.
    private final int[] steps;

    private final int[] routeOfMatch;
    private final BitSet matched = new BitSet();
    private boolean mixes;

    /// @param document must show this document whenever the routes are used
    /// @param heapRoom throws unless the Java heap has room for so many bytes
    public JsonRoutes(JsonDocument document, JsonMatches matches, LongConsumer heapRoom) {
        this.document = document;
        heapRoom.accept(ROUTE_HEAP_BYTES * matches.linkCount());
        long[] links = matches.links();
        nodes = new int[links.length];
        Arrays.setAll(nodes, i -> (int) (links[i] >>> Integer.SIZE));
        parents = new int[links.length];
        steps = new int[links.length];
        for (int route = EMPTY + 1; route < links.length; route++) {
            int parent = (int) links[route];
            int position = document.position(parent, nodes[route]);
            parents[route] = routeOf(parent);
            steps[route] =
                    document.kind(parent) == JsonKind.ARRAY
                            ? position
                            : ~JsonLayout.offset(document.word(document.name(parent, position)));
        }
        routeOfMatch = new int[matches.count()];
        Arrays.setAll(routeOfMatch, i -> matches.node(i) == NONE ? NONE : routeOf(matches.node(i)));
        Arrays.stream(routeOfMatch).filter(route -> route != NONE).forEach(matched::set);
    }

    private int routeOf(int node) {
        int route = Arrays.binarySearch(nodes, node);
        Invariant.check(route >= 0 && nodes[EMPTY] == document.root(), "a JSON node has no route");
        return route;
    }

    public int count() {
        return routeOfMatch.length;
    }

    /// {@return about how much of the Java heap the routes take}
    public long heapBytes() {
        return Integer.BYTES * (3L * nodes.length + routeOfMatch.length);
    }

    public boolean isInsideAnother(int match) {
        for (int route = routeOfMatch[match]; route > EMPTY; route = parents[route]) {
            if (matched.get(parents[route])) {
                return true;
            }
        }
        return false;
    }

    /// {@return whether a name in any route has this ASCII character}
    ///
    /// @param work gets the bytes of each name that is read
    public boolean anyNameHas(char wanted, LongConsumer work) {
        for (int route = EMPTY + 1; route < nodes.length; route++) {
            if (steps[route] < 0) {
                long name = name(route);
                work.accept(JsonLayout.stringBytes(name));
                for (int i = JsonLayout.stringBytes(name) - 1; i >= 0; i--) {
                    if (Memory.getByte(JsonLayout.stringAddress(name) + i) == wanted) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    /// Makes an index lead to the member with its digits as a name, and the reverse, as in Redis. That matters when a
    /// change has replaced a container by one of the other kind.
    public void mixIndexesAndNames() {
        mixes = true;
    }

    /// Same as [JsonMatches#skip].
    public void skip(int match) {
        routeOfMatch[match] = NONE;
    }

    /// {@return the node of a match before any change, or [JsonDocument#NONE] if it is skipped}
    public int original(int match) {
        return routeOfMatch[match] == NONE ? NONE : nodes[routeOfMatch[match]];
    }

    /// {@return the node to which the route of a match leads now, or [JsonDocument#NONE]}
    public int node(int match) {
        return routeOfMatch[match] == NONE ? NONE : follow(routeOfMatch[match]);
    }

    /// Same for a node that was a match before any change, or had one below it.
    public int current(int original) {
        return follow(routeOf(original));
    }

    private int follow(int route) {
        if (route == EMPTY) {
            return document.root();
        }
        int parent = follow(parents[route]);
        int step = steps[route];
        if (parent == NONE || !document.kind(parent).isContainer()) {
            return NONE;
        }
        if (document.kind(parent) != (step < 0 ? JsonKind.OBJECT : JsonKind.ARRAY)) {
            return mixes ? childOfOtherKind(parent, route) : NONE;
        }
        if (step >= 0) {
            return step < document.size(parent) ? document.child(parent, step) : NONE;
        }
        long name = name(route);
        return document.member(
                parent, JsonLayout.stringAddress(name), JsonLayout.stringBytes(name));
    }

    private int childOfOtherKind(int parent, int route) {
        if (steps[route] >= 0) {
            return document.member(parent, Integer.toString(steps[route]).getBytes(US_ASCII));
        }
        var name = MemberName.ofBody(NONE, name(route), true);
        return name.numeric() && Long.compareUnsigned(name.number(), document.size(parent)) < 0
                ? document.child(parent, (int) name.number())
                : NONE;
    }

    private long name(int route) {
        return JsonBounds.string(
                document.base(), JsonLayout.word(JsonLayout.PLAIN_STRING, ~steps[route]));
    }

    /// {@return the node of the match that Redis changes last} It changes inner matches first, higher indexes first,
    /// and members in the order of [MemberName]. There must be a match, and no change yet.
    public int lastInRedis() {
        int[] lastChild = new int[nodes.length];
        var seen = new BitSet();
        for (int ofMatch : routeOfMatch) {
            for (int route = ofMatch; route > EMPTY && !seen.get(route); route = parents[route]) {
                seen.set(route);
                int sibling = lastChild[parents[route]];
                if (sibling == EMPTY || isLater(route, sibling)) {
                    lastChild[parents[route]] = route;
                }
            }
        }
        Invariant.check(!matched.isEmpty(), "there is no match");
        int route = EMPTY;
        while (!matched.get(route)) {
            route = lastChild[route];
        }
        return nodes[route];
    }

    private boolean isLater(int route, int sibling) {
        return steps[route] >= 0
                ? steps[route] < steps[sibling]
                : MemberName.of(document, nodes[route], true)
                                .compareTo(MemberName.of(document, nodes[sibling], true))
                        >= 0;
    }

    /// Receives the steps of a route.
    public interface Steps {
        void index(int index);

        /// @param address of UTF-8
        void name(long address, int bytes);
    }

    /// Passes on the steps from the root to a node that [#original] returns.
    public void walk(int original, Steps to) {
        walkRoute(routeOf(original), to);
    }

    /// {@return the index of such a node in its array}
    public int index(int original) {
        return steps[routeOf(original)];
    }

    private void walkRoute(int route, Steps to) {
        if (route == EMPTY) {
            return;
        }
        walkRoute(parents[route], to);
        if (steps[route] >= 0) {
            to.index(steps[route]);
        } else {
            to.name(JsonLayout.stringAddress(name(route)), JsonLayout.stringBytes(name(route)));
        }
    }
}
