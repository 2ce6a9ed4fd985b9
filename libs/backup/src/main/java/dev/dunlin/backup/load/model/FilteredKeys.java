// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.model;

import java.util.concurrent.atomic.LongAdder;

/// Counts the keys that a [KeyFilter] has left out.
///
/// Thread: any.
public final class FilteredKeys {
    private final LongAdder count = new LongAdder();
    private volatile boolean exact = true;

    public void increment() {
        count.increment();
    }

    /// Says that there may be more, in slots whose log was not replayed.
    public void markIncomplete() {
        exact = false;
    }

    public long count() {
        return count.sum();
    }

    public boolean isExact() {
        return exact;
    }
}
