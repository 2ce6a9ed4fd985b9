// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.events;

import dev.dunlin.base.cluster.BusHistory.Outage;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.events.BusReports.Reported;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.Holds;
import dev.dunlin.controlplane.nodeclient.Survivors;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds out when the cluster stops and starts to serve all slots (ADR 134).
///
/// A poll shows whether it serves now. The nodes report the outages that have ended, also those that no poll has seen.
///
/// Thread: the caller's.
final class OutageEvents {
    /// The detail of an outage whose start nobody has seen.
    private static final String EARLIER = "beganEarlier";

    /// How far the times of two nodes for the same thing may differ.
    private static final long SLACK_MS = 1000;

    /// One outage, as several nodes have seen it.
    ///
    /// @param reports those that have ended last come first
    private record Episode(List<Reported<Outage>> reports) {
        Outage first() {
            return entries().min(Comparator.comparingLong(Outage::sinceMs)).orElseThrow();
        }

        long untilMs() {
            return reports.getFirst().entry().untilMs();
        }

        /// After a restart, each primary reports only its own slots.
        int slots() {
            int ofRestarted = entries().filter(Outage::restart).mapToInt(Outage::slots).sum();
            return Math.min(Slot.COUNT, Math.max(first().slots(), ofRestarted));
        }

        Stream<Outage> entries() {
            return reports.stream().map(Reported::entry);
        }
    }

    private final EventLog log;
    private final NodeEvents nodes;

    /// The start of the present outage; null if there is none.
    private @Nullable Event down;

    /// The end of the last outage; null if the log has none.
    private @Nullable Event lastUp;

    /// When the first answer to the last poll arrived, if that poll has proved that slots were unserved.
    private long unservedMs = Long.MIN_VALUE;

    /// A cluster that is being created has no outage.
    private boolean hasServed;

    /// Continues an outage that the log has no end for.
    OutageEvents(EventLog log, NodeEvents nodes) {
        this.log = log;
        this.nodes = nodes;
        for (Event event : log.latest(OutageEvents::isOwn, 2)) {
            down = event.kind() == Event.Kind.CLUSTER_DOWN ? event : null;
            lastUp = down == null ? event : lastUp;
        }
    }

    private static boolean isOwn(Event event) {
        return event.kind() == Event.Kind.CLUSTER_DOWN || event.kind() == Event.Kind.CLUSTER_UP;
    }

    /// {@return the events since the last call, oldest first}
    ///
    /// @param others the events of members that this poll has found, which are not in the log yet
    List<Event> next(ClusterSnapshot now, BusReports bus, List<Event> others) {
        var events = new ArrayList<Event>();
        long pollMs = bus.pollMs();
        SlotSet unserved = now.served().complement().union(new Holds(now).refused());
        List<Episode> episodes = episodes(bus);
        for (Episode episode : episodes) {
            begin(episode, others, pollMs).ifPresent(events::add);
            // While slots are unserved, only a later outage proves that this one has ended for all.
            boolean over =
                    unserved.isEmpty()
                            || !episode.equals(episodes.getLast())
                            || ownerDown(now)
                                    .filter(time -> time.unixMs() > episode.untilMs())
                                    .isPresent();
            // The bus does not know that slots wait for a backup.
            if (over && episode.untilMs() + SLACK_MS >= unservedMs) {
                EventTime time = afterFailovers(episode.untilMs(), others);
                end(time, episode.reports(), pollMs).ifPresent(events::add);
            }
        }
        boolean proved = !slotsOf(now, node -> isOnlySilent(now, node)).containsAll(unserved);
        unservedMs = proved ? firstAnswerMs(now, pollMs) : Long.MIN_VALUE;
        if (unserved.isEmpty()) {
            hasServed = true;
            end(repair(now, others, pollMs), List.of(), pollMs).ifPresent(events::add);
        } else if (isOutage(now, unserved)) {
            begin(now, unserved, pollMs).ifPresent(events::add);
        }
        return events;
    }

    Optional<Event> unanswered(long pollMs) {
        return hasServed
                ? start(
                        EventTime.polled(pollMs),
                        "has no node that answers the control plane",
                        Map.of(),
                        pollMs)
                : Optional.empty();
    }

    private boolean isOutage(ClusterSnapshot now, SlotSet unserved) {
        SlotSet undecided = slotsOf(now, now::isLate);
        boolean hasLostNodes =
                !now.topology().assigned().isEmpty() && !new Survivors(now).silent().isEmpty();
        return !undecided.containsAll(unserved) && (hasServed || hasLostNodes);
    }

    private static SlotSet slotsOf(ClusterSnapshot now, Predicate<ClusterNode> owners) {
        return now.topology().primaries().stream()
                .filter(owners)
                .map(ClusterNode::slots)
                .reduce(SlotSet.EMPTY, SlotSet::union);
    }

    /// {@return whether a member has missed this poll, but neither the log nor another node has it as down}
    private boolean isOnlySilent(ClusterSnapshot now, ClusterNode node) {
        var survivors = new Survivors(now);
        return !survivors.answers(node)
                && !survivors.isDown(node)
                && nodes.down(node.id()).isEmpty();
    }

    /// A poll may end seconds after the answers that it is made of.
    private static long firstAnswerMs(ClusterSnapshot now, long pollMs) {
        return now.topology().nodes().stream()
                .mapToLong(node -> now.receivedMs(node, pollMs))
                .reduce(pollMs, Math::min);
    }

    /// Begins an outage that a poll has found. It dates from the failure of an owner, and the other owners have served until they
    /// agreed on that failure. So their slots do not count.
    private Optional<Event> begin(ClusterSnapshot now, SlotSet unserved, long pollMs) {
        Optional<EventTime> failure = ownerDown(now);
        SlotSet ofOthers =
                failure.isEmpty()
                        ? SlotSet.EMPTY
                        : slotsOf(
                                now,
                                node ->
                                        nodes.down(node.id()).isEmpty()
                                                && now.answerOf(node).isPresent()
                                                && !now.serves(node));
        SlotSet slots = ofOthers.containsAll(unserved) ? unserved : unserved.minus(ofOthers);
        return start(
                failure.orElse(EventTime.polled(pollMs)),
                text(slots.count())
                        + (slots.equals(unserved)
                                ? ""
                                : "; when the failure was detected, other shards stopped too"),
                Map.of("slots", slots.toString()),
                pollMs);
    }

    /// {@return the outages that nodes report and the log does not have, oldest first}
    private List<Episode> episodes(BusReports bus) {
        long loggedMs = bus.loggedUntilMs(lastUp);
        var episodes = new ArrayList<Episode>();
        var reports = new ArrayList<>(bus.outages());
        reports.removeIf(report -> report.entry().sinceMs() < loggedMs);
        reports.sort(Comparator.comparingLong(report -> report.entry().untilMs()));
        long sinceMs = Long.MAX_VALUE;
        for (Reported<Outage> report : reports.reversed()) {
            if (report.entry().untilMs() < sinceMs) {
                episodes.addFirst(new Episode(new ArrayList<>()));
            }
            episodes.getFirst().reports().add(report);
            sinceMs = Math.min(sinceMs, report.entry().sinceMs());
        }
        return episodes;
    }

    /// An outage begins with the failure of its primary, of which all nodes together know the time best.
    private Optional<Event> begin(Episode episode, List<Event> others, long pollMs) {
        if (down != null) {
            return Optional.empty();
        }
        Outage first = episode.first();
        Optional<Event> failure =
                Stream.concat(
                                log.latest(event -> isFailureOf(first, event), 1).stream(),
                                others.stream().filter(event -> isFailureOf(first, event)))
                        .filter(event -> event.unixMs() >= first.sinceMs() - SLACK_MS)
                        .filter(event -> event.unixMs() <= episode.untilMs())
                        .findFirst();
        EventTime time = failure.map(EventTime::of).orElse(EventTime.reported(first.sinceMs()));
        return first.restart() && failure.isEmpty()
                ? start(
                        time,
                        text(episode.slots()) + "; this began before its nodes restarted",
                        Map.of(EARLIER, "true"),
                        pollMs)
                : start(time, text(episode.slots()), Map.of(), pollMs);
    }

    private static boolean isFailureOf(Outage outage, Event event) {
        return event.kind() == Event.Kind.NODE_DOWN
                && outage.cause().value().equals(event.details().get("id"));
    }

    private static String text(int slots) {
        return "does not serve " + slots + " of " + Slot.COUNT + " slots";
    }

    /// {@return when the first of the owners went down that are down now}
    private Optional<EventTime> ownerDown(ClusterSnapshot now) {
        return now.topology().primaries().stream()
                .filter(node -> !node.slots().isEmpty())
                .flatMap(node -> nodes.down(node.id()).stream())
                .map(EventTime::of)
                .min(Comparator.comparingLong(EventTime::unixMs));
    }

    /// The bus may know of a promotion a moment before the promoted node notes it.
    private static EventTime afterFailovers(long untilMs, List<Event> others) {
        return EventTime.reported(
                others.stream()
                        .filter(event -> event.kind() == Event.Kind.FAILOVER)
                        .mapToLong(Event::unixMs)
                        .filter(timeMs -> timeMs <= untilMs + SLACK_MS)
                        .reduce(untilMs, Math::max));
    }

    /// {@return when an outage has ended that no node reports: with the last failover or return of an owner, if there was one}
    ///
    /// A restarted owner serves only a while after its start.
    private static EventTime repair(ClusterSnapshot now, List<Event> others, long pollMs) {
        List<String> owners =
                now.topology().primaries().stream()
                        .filter(node -> !node.slots().isEmpty())
                        .map(ClusterNode::name)
                        .toList();
        return others.stream()
                .filter(event -> owners.contains(event.object()))
                .max(Comparator.comparingLong(Event::unixMs))
                .filter(event ->
                        event.kind() == Event.Kind.FAILOVER || event.kind() == Event.Kind.NODE_UP)
                .map(EventTime::of)
                .orElse(EventTime.polled(pollMs));
    }

    private Optional<Event> start(
            EventTime time, String text, Map<String, String> details, long pollMs) {
        if (down != null) {
            return Optional.empty();
        }
        down =
                time.notBefore(lastUp == null ? 0 : Math.min(lastUp.unixMs(), pollMs))
                        .event(Event.Kind.CLUSTER_DOWN, "cluster", text, details);
        return Optional.of(down);
    }

    private Optional<Event> end(EventTime found, List<Reported<Outage>> reports, long pollMs) {
        Event start = down;
        if (start == null) {
            return Optional.empty();
        }
        EventTime time = found.notBefore(Math.min(start.unixMs(), pollMs));
        long durationMs = Math.max(0, time.unixMs() - start.unixMs());
        String length =
                time.ofPoll() || EventTime.of(start).ofPoll()
                        ? "about " + Math.ceilDiv(durationMs, 1000)
                        : (start.details().containsKey(EARLIER) ? "at least " : "")
                                + String.format(Locale.ROOT, "%.1f", durationMs / 1000.0);
        var details = new HashMap<>(BusReports.seenBy(reports, lastUp));
        details.put("durationMs", Long.toString(durationMs));
        down = null;
        lastUp =
                time.event(
                        Event.Kind.CLUSTER_UP,
                        "cluster",
                        "serves all slots again, after " + length + " s",
                        details);
        return Optional.of(lastUp);
    }
}
