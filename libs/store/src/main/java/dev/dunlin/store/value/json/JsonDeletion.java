// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.json;

import static dev.dunlin.store.value.json.JsonDocument.NONE;

import dev.dunlin.base.Invariant;
import dev.dunlin.formats.memory.Memory;
import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.IntStream;

/// Removes many nodes of a document, all children of one container together.
///
/// Thread: stateless.
public final class JsonDeletion {
    /// How much of the Java heap it needs for each match.
    public static final int MATCH_HEAP_BYTES = 64;

    private JsonDeletion() {}

    /// {@return how many distinct nodes were removed}
    ///
    /// @param matches without the root. Those that lie inside others must be skipped
    public static int remove(JsonValue value, JsonMatches matches) {
        JsonDocument document = value.document();
        for (int i = 0; i < matches.count(); i++) {
            Invariant.check(matches.parent(i) != NONE, "the root cannot be removed from a parent");
        }
        if (matches.count() == 1) {
            removeChildren(document, value.edit(), matches.parent(0), new int[] {matches.node(0)});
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
            if (count == 0 || children[count - 1] != matches.node(order[i])) {
                children[count++] = matches.node(order[i]);
            }
            int parent = matches.parent(order[i]);
            if (i + 1 == order.length || matches.parent(order[i + 1]) != parent) {
                removeChildren(document, editor, parent, Arrays.copyOf(children, count));
                removed += count;
                count = 0;
            }
        }
        return removed;
    }

    private static void removeChildren(
            JsonDocument document, JsonEditor editor, int parent, int[] children) {
        if (document.kind(parent) == JsonKind.ARRAY) {
            editor.removeElements(parent, children);
            return;
        }
        Name[] names = new Name[children.length];
        Arrays.setAll(names, i -> Name.of(document, children[i] - JsonLayout.WORD_BYTES));
        Arrays.sort(names);
        for (Name name : names) {
            editor.removeMember(parent, document.member(parent, name.address, name.bytes));
        }
    }

    /// The order of removal decides the order of the remaining members. Redis removes names in ascending order, and
    /// then those that are unsigned integers in descending order.
    private record Name(long address, int bytes, boolean numeric, long number)
            implements Comparable<Name> {
        static Name of(JsonDocument document, int node) {
            long address = document.stringAddress(node);
            int bytes = document.stringBytes(node);
            boolean numeric = bytes > 0;
            long number = 0;
            for (int i = 0; i < bytes && numeric; i++) {
                int digit = Memory.getByte(address + i) - '0';
                numeric =
                        digit >= 0
                                && digit <= 9
                                && Long.compareUnsigned(
                                                number, Long.divideUnsigned(-1L - digit, 10))
                                        <= 0;
                number = number * 10 + digit;
            }
            return new Name(address, bytes, numeric, number);
        }

        @Override
        public int compareTo(Name other) {
            if (numeric != other.numeric) {
                return numeric ? 1 : -1;
            }
            return numeric
                    ? Long.compareUnsigned(other.number, number)
                    : Memory.compare(address, bytes, other.address, other.bytes);
        }
    }
}
