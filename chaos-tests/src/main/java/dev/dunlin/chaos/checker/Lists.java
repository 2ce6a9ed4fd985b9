// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Immutable lists of strings, which the states of models are made of.
final class Lists {
    private Lists() {}

    /// {@return the elements of a result; none for nil}
    static List<String> split(@Nullable String text) {
        return text == null || text.isEmpty() ? List.of() : List.of(text.split(",", -1));
    }

    static String join(List<String> list) {
        return String.join(",", list);
    }

    static String joinSorted(List<String> list) {
        return join(list.stream().sorted().toList());
    }

    static List<String> plus(List<String> list, String element) {
        List<String> longer = new ArrayList<>(list);
        longer.add(element);
        return longer;
    }

    static List<String> minus(List<String> list, String element) {
        List<String> shorter = new ArrayList<>(list);
        shorter.remove(element);
        return shorter;
    }

    static <T> List<T> with(List<T> list, int index, T element) {
        List<T> changed = new ArrayList<>(list);
        changed.set(index, element);
        return changed;
    }
}
