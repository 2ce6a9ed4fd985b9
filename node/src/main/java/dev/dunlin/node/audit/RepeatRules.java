// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.audit;

import java.util.LinkedHashMap;
import java.util.Map;

/// Decides which failures get a line of their own: the first few of each source in a period. The others are only counted.
///
/// Pure. Thread: owned by the node's loop.
final class RepeatRules {
    static final long PERIOD_MS = 60_000;
    static final int LINES_PER_SOURCE_MAX = 5;
    static final int SOURCES_MAX = 200;

    private final Map<FailureSource, Long> failures = new LinkedHashMap<>();
    private long ofOthers;
    private long startMs;

    /// Counts a failure. {@return whether it gets a line}
    boolean admit(FailureSource source, long steadyMs) {
        if (failures.isEmpty()) {
            startMs = steadyMs;
        }
        if (failures.size() == SOURCES_MAX && !failures.containsKey(source)) {
            ofOthers++;
            return false;
        }
        return failures.merge(source, 1L, Long::sum) <= LINES_PER_SOURCE_MAX;
    }

    /// {@return whether a period has begun with a failure, and is over}
    boolean isPeriodOver(long steadyMs) {
        return !failures.isEmpty() && steadyMs - startMs >= PERIOD_MS;
    }

    /// {@return how many failures of each source got no line in the period}
    Map<FailureSource, Long> endPeriod() {
        var suppressed = new LinkedHashMap<FailureSource, Long>();
        failures.forEach((source, count) -> {
            if (count > LINES_PER_SOURCE_MAX) {
                suppressed.put(source, count - LINES_PER_SOURCE_MAX);
            }
        });
        if (ofOthers > 0) {
            suppressed.put(FailureSource.OTHERS, ofOthers);
        }
        failures.clear();
        ofOthers = 0;
        return suppressed;
    }
}
