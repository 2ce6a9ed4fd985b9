// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.json;

import static dev.dunlin.store.value.json.JsonDocument.NONE;

import dev.dunlin.base.Invariant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Removes many nodes of a document, all children of one container together.
///
/// Thread: stateless.
public final class JsonDeletion {
    /// How much of the Java heap it needs for each match.
    public static final int MATCH_HEAP_BYTES = 64;

    private JsonDeletion() {}

    /// {@return how many nodes were removed}
    ///
    /// @param matches without the root. Those that lie inside others must be skipped
    /// @param asRedis whether an index that matches twice removes two elements, and a name such as `+1` is an integer
    /// @param onRemoved gets each member, and the elements of each array in ascending order, as nodes of the matches
    public static int remove(
            JsonValue value, JsonMatches matches, boolean asRedis, Consumer<int[]> onRemoved) {
        JsonDocument document = value.document();
        for (int i = 0; i < matches.count(); i++) {
            Invariant.check(matches.parent(i) != NONE, "the root cannot be removed from a parent");
        }
        if (matches.count() == 1) {
            removeChildren(
                    document,
                    value.edit(),
                    matches.parent(0),
                    new int[] {matches.node(0)},
                    asRedis,
                    onRemoved);
            return 1;
        }
        // The deepest come first, because a removal moves the siblings, which may be parents of
        // other matches.
        Comparator<Integer> deepest = Comparator.comparingInt(i -> -matches.depth(i));
        int[] order =
                IntStream.range(0, matches.count())
                        .filter(i -> matches.node(i) != NONE)
                        .boxed()
                        .sorted(deepest.thenComparingInt(matches::node))
                        .mapToInt(i -> i)
                        .toArray();
        JsonEditor editor = value.edit();
        int[] children = new int[order.length];
        int count = 0;
        int removed = 0;
        for (int i = 0; i < order.length; i++) {
            int parent = matches.parent(order[i]);
            int node = matches.node(order[i]);
            if (count == 0 || children[count - 1] < node) {
                children[count++] = node;
            } else if (asRedis
                    && document.kind(parent) == JsonKind.ARRAY
                    && document.position(parent, children[count - 1]) + 1 < document.size(parent)) {
                children[count] = children[count - 1] + JsonLayout.WORD_BYTES;
                count++;
            }
            if (i + 1 == order.length || matches.parent(order[i + 1]) != parent) {
                removeChildren(
                        document,
                        editor,
                        parent,
                        Arrays.copyOf(children, count),
                        asRedis,
                        onRemoved);
                removed += count;
                count = 0;
            }
        }
        return removed;
    }

    private static void removeChildren(
            JsonDocument document,
            JsonEditor editor,
            int parent,
            int[] children,
            boolean asRedis,
            Consumer<int[]> onRemoved) {
        if (document.kind(parent) == JsonKind.ARRAY) {
            editor.removeElements(parent, children);
            onRemoved.accept(children);
            return;
        }
        MemberName[] names = new MemberName[children.length];
        Arrays.setAll(names, i -> MemberName.of(document, children[i], asRedis));
        Arrays.sort(names);
        for (MemberName name : names) {
            editor.removeMember(parent, document.member(parent, name.address(), name.bytes()));
            onRemoved.accept(new int[] {name.value()});
        }
    }
}
