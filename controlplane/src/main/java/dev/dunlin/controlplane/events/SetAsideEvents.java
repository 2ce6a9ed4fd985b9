// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.events;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Finds the copies that members have set aside, and that the log does not have yet.
///
/// Thread: the caller's.
final class SetAsideEvents {
    private static final String COPY = "copy";

    /// A node gets another id when it is reset, and may get another address. The time tells equal names of two nodes apart.
    private record Identity(String name, long setAsideMs) {}

    private final EventLog log;

    /// The copies of the last poll.
    private Set<Identity> seen = Set.of();

    SetAsideEvents(EventLog log) {
        this.log = log;
    }

    /// {@return the events since the last call}
    List<Event> next(ClusterSnapshot now) {
        var events = new ArrayList<Event>();
        var present = new HashSet<Identity>();
        for (ClusterNode node : now.topology().nodes()) {
            for (SetAsideCopy copy : SetAsideCopy.of(now.infoOf(node))) {
                var identity = new Identity(copy.name(), copy.setAsideMs());
                present.add(identity);
                if (!seen.contains(identity) && !isLogged(identity)) {
                    events.add(event(node, copy));
                }
            }
        }
        seen = present;
        return events;
    }

    private boolean isLogged(Identity copy) {
        return !log.latest(
                        event ->
                                event.kind() == Event.Kind.SET_ASIDE
                                        && event.unixMs() == copy.setAsideMs()
                                        && copy.name().equals(event.details().get(COPY)),
                        1)
                .isEmpty();
    }

    private static Event event(ClusterNode node, SetAsideCopy copy) {
        return new Event(
                copy.setAsideMs(),
                Event.Kind.SET_ASIDE,
                node.name(),
                Advice.of(
                                "has set "
                                        + (copy.keys() < 0
                                                ? "files"
                                                : copy.keys()
                                                        + (copy.keys() == 1 ? " key" : " keys"))
                                        + " aside as "
                                        + copy.name()
                                        + "; see ",
                                clusterctl("set-aside list"))
                        .text(),
                Map.ofEntries(
                        Map.entry("id", node.id().value()),
                        Map.entry(COPY, copy.name()),
                        Map.entry("reason", copy.reason()),
                        Map.entry("keys", Long.toString(copy.keys())),
                        Map.entry("bytes", Long.toString(copy.bytes()))));
    }
}
