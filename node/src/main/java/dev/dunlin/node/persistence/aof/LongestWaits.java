// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.ObjLongConsumer;

/// The longest operations on the files since LATENCY last took them.
///
/// Thread: any.
final class LongestWaits {
    private final LongAccumulator writeNs = new LongAccumulator(Math::max, 0);
    private final LongAccumulator syncNs = new LongAccumulator(Math::max, 0);
    private final LongAccumulator renameNs = new LongAccumulator(Math::max, 0);

    void wrote(long tookNs) {
        writeNs.accumulate(tookNs);
    }

    /// Only for a sync that replies wait for.
    void synced(long tookNs) {
        syncNs.accumulate(tookNs);
    }

    /// A rewrite has moved its files into place.
    void renamed(long tookNs) {
        renameNs.accumulate(tookNs);
    }

    /// @param each gets Redis's name of each event, and its nanoseconds
    void take(ObjLongConsumer<String> each) {
        each.accept("aof-write", writeNs.getThenReset());
        each.accept("aof-fsync-always", syncNs.getThenReset());
        each.accept("aof-rename", renameNs.getThenReset());
    }
}
