// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pressure;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/// The requests, pipelines and transactions that hold memory, and may need more before they can free it.
///
/// If parts of many filled the room, none could end. So all but the largest share [PressureRules#inputBytesMax], and the largest may
/// always grow.
///
/// Thread: owned by the node's loop.
final class UnfinishedInput {
    /// A client may stop sending because it waits for another of its connections. After this time, others no longer wait for it.
    static final long IDLE_MS_MAX = 5_000;

    private final TreeSet<QueuePlace> bySize =
            new TreeSet<>(
                    Comparator.<QueuePlace>comparingLong(place -> place.inputBytes())
                            .thenComparingLong(place -> -place.id()));
    private long totalBytes;

    /// Counts a client's input, unless that needs no permission. Its size must not change until [#remove].
    void add(QueuePlace place) {
        if (place.inputBytes() > 0) {
            bySize.add(place);
            totalBytes += place.inputBytes();
        }
    }

    void remove(QueuePlace place) {
        if (place.inputBytes() > 0 && bySize.remove(place)) {
            totalBytes -= place.inputBytes();
        }
    }

    boolean isLargest(QueuePlace place) {
        return place.inputBytes() > 0
                && (bySize.isEmpty() || place.inputBytes() >= bySize.last().inputBytes());
    }

    /// {@return whether the input of a client that is not the largest may grow to so many bytes}
    boolean admits(QueuePlace place, long bytes, PressureRules rules) {
        long othersBytes = totalBytes - (bySize.contains(place) ? place.inputBytes() : 0);
        long largestBytes = bySize.isEmpty() ? 0 : bySize.last().inputBytes();
        return othersBytes + bytes - Math.max(largestBytes, bytes) <= rules.inputBytesMax();
    }

    /// Stops counting idle clients, until they ask again.
    void forgetIdle() {
        List<QueuePlace> idle = new ArrayList<>(bySize);
        idle.removeIf(place -> place.demand() != null || place.holder().stuckMs() <= IDLE_MS_MAX);
        idle.forEach(this::remove);
    }
}
