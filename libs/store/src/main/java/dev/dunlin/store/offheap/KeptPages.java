// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.offheap;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Free pages that are due to be given back to the system, but are kept for a moment. A value that is replaced again and again would
/// otherwise pay a page fault for each of its pages every time, which costs many times as much as writing them.
///
/// Thread: owned by its [PageAllocator].
final class KeptPages {
    /// The end of each range by its start.
    private final TreeMap<Integer, Integer> ranges = new TreeMap<>();

    private int pages;

    int pages() {
        return pages;
    }

    /// Adds a range of which no page is kept. It may be empty.
    void add(int from, int to) {
        if (from < to) {
            ranges.put(from, to);
            pages += to - from;
        }
    }

    /// Forgets the pages of a range, as far as they are kept.
    void remove(int from, int to) {
        for (var range = ranges.lowerEntry(to);
                range != null && range.getValue() > from;
                range = ranges.lowerEntry(to)) {
            ranges.remove(range.getKey());
            pages -= range.getValue() - range.getKey();
            add(range.getKey(), from);
            add(to, range.getValue());
        }
    }

    /// {@return the start and the end of the first range, or null if there is none}
    Map.@Nullable Entry<Integer, Integer> first() {
        return ranges.firstEntry();
    }
}
