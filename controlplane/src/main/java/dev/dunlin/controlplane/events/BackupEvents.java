// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.events;

import dev.dunlin.base.cluster.BackupStatus;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Describes the last backup and the last failure of a backup that members know of.
final class BackupEvents {
    private BackupEvents() {}

    static List<Event> of(ClusterSnapshot now) {
        var events = new ArrayList<Event>();
        for (BackupStatus status :
                now.topology().nodes().stream()
                        .map(node -> BackupStatus.of(now.infoOf(node)))
                        .distinct()
                        .toList()) {
            if (status.madeSeconds() > 0) {
                String text =
                        "was backed up" + (status.place().isEmpty() ? "" : " to " + status.place());
                events.add(event(status.madeSeconds(), "SUCCEEDED", text, status.place()));
            }
            if (status.failedSeconds() > 0) {
                String text = "was not backed up: the backup failed or is partial";
                events.add(event(status.failedSeconds(), "FAILED", text, ""));
            }
        }
        return events;
    }

    private static Event event(long unixSeconds, String state, String text, String place) {
        return new Event(
                unixSeconds * 1000,
                Event.Kind.BACKUP,
                "cluster",
                text,
                Map.of(Event.REPORT, unixSeconds + "-" + state, "state", state, "place", place));
    }
}
