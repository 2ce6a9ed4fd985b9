// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.events;

import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Finds the backups and loads that `clusterctl` has reported to members, and that the log does not have yet.
///
/// Thread: the caller's.
final class ReportedEvents {
    private final EventLog log;

    /// The reports of the last poll. Most are the same in each poll, and need no search of the log.
    private Set<String> seen = Set.of();

    ReportedEvents(EventLog log) {
        this.log = log;
    }

    /// {@return the events since the last call, oldest first}
    List<Event> next(ClusterSnapshot now) {
        var events = new ArrayList<Event>();
        var present = new HashSet<String>();
        for (Event event :
                Stream.concat(BackupEvents.of(now).stream(), LoadEvents.of(now).stream())
                        .toList()) {
            String report = reportOf(event);
            if (present.add(report)
                    && !seen.contains(report)
                    && log.latest(logged -> reportOf(logged).equals(report), 1).isEmpty()) {
                events.add(event);
            }
        }
        seen = present;
        events.sort(Comparator.comparingLong(Event::unixMs));
        return events;
    }

    private static String reportOf(Event event) {
        return event.details().getOrDefault(Event.REPORT, "");
    }
}
