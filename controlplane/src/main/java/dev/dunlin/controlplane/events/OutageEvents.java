// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.events;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.Holds;
import dev.dunlin.controlplane.nodeclient.Survivors;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Finds the polls at which the cluster stops and starts to serve all slots.
///
/// Thread: the caller's.
final class OutageEvents {
    /// The start of the present outage; null if there is none.
    private @Nullable Event down;

    /// A cluster that is being created or started has no outage.
    private boolean hasServed;

    /// Continues an outage that the log has no end for.
    OutageEvents(EventLog log) {
        down =
                log
                        .latest(
                                event ->
                                        event.kind() == Event.Kind.CLUSTER_DOWN
                                                || event.kind() == Event.Kind.CLUSTER_UP,
                                1)
                        .stream()
                        .filter(event -> event.kind() == Event.Kind.CLUSTER_DOWN)
                        .findFirst()
                        .orElse(null);
    }

    Optional<Event> next(ClusterSnapshot now, long unixMs) {
        SlotSet unserved = now.served().complement().union(new Holds(now).refused());
        if (unserved.isEmpty()) {
            hasServed = true;
            Optional<Event> up = Optional.ofNullable(down).map(start -> up(start, unixMs));
            down = null;
            return up;
        }
        boolean hasLostNodes =
                !now.topology().assigned().isEmpty() && !new Survivors(now).silent().isEmpty();
        return hasServed || hasLostNodes
                ? start(
                        unixMs,
                        "does not serve " + unserved.count() + " of " + Slot.COUNT + " slots",
                        Map.of("slots", unserved.toString()))
                : Optional.empty();
    }

    Optional<Event> unanswered(long unixMs) {
        return hasServed
                ? start(unixMs, "has no node that answers the control plane", Map.of())
                : Optional.empty();
    }

    private Optional<Event> start(long unixMs, String text, Map<String, String> details) {
        if (down != null) {
            return Optional.empty();
        }
        down = new Event(unixMs, Event.Kind.CLUSTER_DOWN, "cluster", text, details);
        return Optional.of(down);
    }

    private static Event up(Event start, long unixMs) {
        long durationMs = Math.max(0, unixMs - start.unixMs());
        return new Event(
                unixMs,
                Event.Kind.CLUSTER_UP,
                "cluster",
                "serves all slots again, after about " + Math.ceilDiv(durationMs, 1000) + " s",
                Map.of("durationMs", Long.toString(durationMs)));
    }
}
