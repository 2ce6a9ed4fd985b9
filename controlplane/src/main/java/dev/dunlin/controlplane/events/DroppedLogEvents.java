// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.events;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Completes the record of an async failover. Only the old primary knows where its log has ended, and says so when it rejoins.
///
/// Thread: the caller's.
final class DroppedLogEvents {
    /// The detail that identifies a drop, so that it is logged once.
    private static final String DROP = "drop";

    private final EventLog log;

    /// The drops of the last poll.
    private Set<String> seen = Set.of();

    DroppedLogEvents(EventLog log) {
        this.log = log;
    }

    /// {@return the events since the last call}
    List<Event> next(ClusterSnapshot now, long unixMs) {
        var events = new ArrayList<Event>();
        var present = new HashSet<String>();
        for (ClusterNode node : now.topology().nodes()) {
            Map<String, String> info = now.infoOf(node);
            if (info.containsKey("dropped_logs")) {
                String drop = info.get("run_id") + "-" + info.get("dropped_logs");
                present.add(drop);
                if (!seen.contains(drop) && !isLogged(drop)) {
                    events.add(event(node, info, drop, now.receivedMs(node, unixMs)));
                }
            }
        }
        seen = present;
        return events;
    }

    private boolean isLogged(String drop) {
        return !log.latest(event -> drop.equals(event.details().get(DROP)), 1).isEmpty();
    }

    private static Event event(
            ClusterNode node, Map<String, String> info, String drop, long unixMs) {
        long bytes = Info.number(info, "dropped_log_bytes", 0);
        return new Event(
                unixMs - Info.number(info, "dropped_log_ms_ago", 0),
                Event.Kind.WRITES_DROPPED,
                node.name(),
                "has rejoined after a failover, and dropped the last "
                        + bytes
                        + " bytes of its log, which the new primary had not received",
                Map.of("id", node.id().value(), DROP, drop, "bytes", Long.toString(bytes)));
    }
}
