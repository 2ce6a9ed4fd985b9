// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.base.Digests;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Counts the keys that are not known to be equal, and keeps the first of each outcome.
///
/// Thread: one.
final class Findings {
    private record Id(String pair, int database, String keyHash) {}

    private final int limit;
    private final Map<Id, Report.Finding> listed = new LinkedHashMap<>();
    private final Map<Outcome, Long> counts = new EnumMap<>(Outcome.class);

    Findings(int limit) {
        this.limit = limit;
    }

    /// SCAN and a repeated scan can return a key again. A listed key then counts once, with its most certain outcome.
    void add(String pair, String key, Report.Finding finding) {
        var id = new Id(pair, finding.database(), Digests.sha256Hex(key.getBytes(ISO_8859_1)));
        Report.Finding earlier = listed.get(id);
        if (isFull() || (earlier != null && earlier.outcome().compareTo(finding.outcome()) <= 0)) {
            return;
        }
        if (earlier != null) {
            listed.remove(id);
            counts.merge(earlier.outcome(), -1L, Long::sum);
        }
        if (counts.merge(finding.outcome(), 1L, Long::sum) <= limit) {
            listed.put(id, finding);
        }
    }

    /// {@return whether it has enough differences to end the comparison}
    boolean isFull() {
        return counts.getOrDefault(Outcome.DIFFERENT, 0L) >= limit;
    }

    Map<Outcome, Long> counts() {
        return Map.copyOf(counts);
    }

    List<Report.Finding> listed() {
        return listed.values().stream()
                .sorted(
                        Comparator.comparing(Report.Finding::outcome)
                                .thenComparingInt(Report.Finding::database)
                                .thenComparing(Report.Finding::keyStart))
                .toList();
    }
}
