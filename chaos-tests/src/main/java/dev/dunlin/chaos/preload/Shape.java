// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.preload;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// One kind of preloaded data: how it is loaded, how a step changes it, and what it is afterwards. Pure.
interface Shape {
    /// The elements in one request or reply. No command stops a node for long.
    int PAGE = 1000;

    /// A range of elements, without `end`.
    record Page(int first, int end) {
        static Stream<Page> upTo(int count) {
            return IntStream.range(0, Math.ceilDiv(count, PAGE))
                    .mapToObj(page -> new Page(page * PAGE, Math.min(count, (page + 1) * PAGE)));
        }

        /// {@return `start`, and then the words of each element}
        List<String> words(IntFunction<List<String>> ofElement, String... start) {
            List<String> words = new ArrayList<>(List.of(start));
            IntStream.range(first, end).forEach(index -> words.addAll(ofElement.apply(index)));
            return words;
        }
    }

    Elements elements();

    /// {@return the commands that store a page} Pages are stored in order.
    List<List<String>> load(Page page);

    /// {@return the commands of a step} None of them fails. Applying them twice gives other data, which shows a snapshot that has a write
    /// from after its cut.
    List<List<String>> write(int step);

    /// {@return reads of all elements after this many steps}
    Stream<Check> checks(int steps);
}
