// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.events;

import dev.dunlin.base.cluster.BusHistory.Absence;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.controlplane.events.BusReports.Reported;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Finds out when one member went down, came back and restarted (ADR 134).
///
/// The other nodes supply the times. One node's report alone is no event, because that node may have been cut off. It counts if a majority
/// agreed on the failure, if the member has restarted in that time, or if the control plane misses the member too.
///
/// Thread: the caller's.
final class NodeTimeline {
    private static final String ID = "id";
    private static final String RUN = "runId";

    /// A node that is back on the bus may need this long to answer the control plane too.
    private static final long RETURN_MS = 5000;

    /// One absence, as several nodes have seen it.
    ///
    /// @param reports those that have ended first come first
    private record Episode(List<Reported<Absence>> reports) {
        long backMs() {
            return reports.getFirst().entry().backMs();
        }

        boolean hasEnded() {
            return reports.getFirst().entry().hasEnded();
        }

        /// {@return when anybody last heard from the node before it failed}
        long sinceMs(long answeredMs) {
            long limitMs =
                    reports.stream()
                            .mapToLong(report -> report.entry().failedMs())
                            .reduce(backMs(), Math::min);
            return LongStream.concat(
                            reports.stream().mapToLong(report -> report.entry().sinceMs()),
                            LongStream.of(answeredMs))
                    .filter(timeMs -> timeMs <= limitMs && timeMs != Long.MIN_VALUE)
                    .max()
                    .orElse(limitMs);
        }
    }

    private ClusterNode node;

    /// Its latest event; null if the log has none.
    private @Nullable Event last;

    /// The latest one that is not NODE_DOWN.
    private @Nullable Event lastReturn;

    /// The `run_id` with which it has last answered; null if that is not known.
    private @Nullable String run;

    /// When it last answered a poll; `Long.MIN_VALUE` if it has not since the control plane started.
    private long answeredMs = Long.MIN_VALUE;

    private final List<Event> found = new ArrayList<>();

    /// Continues from what the log says of the member.
    NodeTimeline(ClusterNode node, EventLog log) {
        this.node = node;
        for (Event event : log.latest(this::isOwn, Integer.MAX_VALUE)) {
            remember(event);
            run = event.details().getOrDefault(RUN, run);
        }
    }

    private boolean isOwn(Event event) {
        return (event.kind() == Event.Kind.NODE_DOWN
                        || event.kind() == Event.Kind.NODE_UP
                        || event.kind() == Event.Kind.NODE_RESTARTED)
                && node.id().value().equals(event.details().get(ID));
    }

    private void remember(Event event) {
        last = event;
        lastReturn = event.kind() == Event.Kind.NODE_DOWN ? lastReturn : event;
    }

    /// {@return its NODE_DOWN if it has not returned since, else null}
    @Nullable Event down() {
        return last != null && last.kind() == Event.Kind.NODE_DOWN ? last : null;
    }

    /// {@return the events since the last call, oldest first}
    ///
    /// @param failover the one that this poll has found after a failure of the member; null if none
    List<Event> next(
            ClusterNode member, ClusterSnapshot now, BusReports bus, @Nullable Event failover) {
        node = member;
        found.clear();
        long pollMs = bus.pollMs();
        Map<String, String> info = now.infoOf(node);
        boolean answers = now.answerOf(node).isPresent();
        boolean missing = !answers && !now.isLate(node);
        EventTime restart = answers ? newStart(info, now.receivedMs(node, pollMs), bus) : null;
        boolean cutOff = false;
        for (Episode episode : episodes(bus, missing, restart)) {
            long sinceMs = episode.sinceMs(answeredMs);
            if (restart != null && restart.unixMs() < sinceMs) {
                restarted(restart, info, List.of(), pollMs);
                restart = null;
            }
            wentDown(EventTime.reported(sinceMs), pollMs);
            if (restart != null && restart.unixMs() <= episode.backMs()) {
                restarted(restart, info, episode.reports(), pollMs);
                restart = null;
            } else if (answers ? episode.hasEnded() : episode.backMs() <= pollMs - RETURN_MS) {
                cameBack(EventTime.reported(episode.backMs()), episode.reports(), pollMs);
            } else {
                cutOff = true;
            }
        }
        if (restart != null) {
            restarted(restart, info, List.of(), pollMs);
        } else if (answers && !cutOff) {
            cameBack(EventTime.polled(pollMs), List.of(), pollMs);
        } else if (missing && failover != null) {
            wentDown(EventTime.reported(lastContactMs(failover)), pollMs);
        } else if (missing) {
            missed(pollMs);
        }
        if (answers) {
            run = info.getOrDefault("run_id", run);
            answeredMs = now.receivedMs(node, pollMs);
        }
        return List.copyOf(found);
    }

    /// A replica of 1.3.0 keeps no history, but its promotion says when it last heard from its primary.
    private long lastContactMs(Event failover) {
        long contactMs = failover.unixMs() - Info.number(failover.details(), "durationMs", 0);
        return answeredMs < failover.unixMs() ? Math.max(contactMs, answeredMs) : contactMs;
    }

    /// {@return the events of a poll that no node has answered}
    List<Event> unanswered(long pollMs) {
        found.clear();
        missed(pollMs);
        return List.copyOf(found);
    }

    private void missed(long pollMs) {
        if (answeredMs != Long.MIN_VALUE) {
            wentDown(EventTime.polled(pollMs), pollMs);
        }
    }

    /// {@return when it has started, if that is a restart which the log does not have; else null}
    private @Nullable EventTime newStart(
            Map<String, String> info, long receivedMs, BusReports bus) {
        // Other servers and 1.3.0 count only seconds.
        long ageMs =
                Info.number(
                        info, "started_ms_ago", 1000 * Info.number(info, "uptime_in_seconds", -1));
        EventTime start =
                ageMs < 0 ? EventTime.polled(bus.pollMs()) : EventTime.reported(receivedMs - ageMs);
        boolean isNew =
                run == null
                        ? bus.hasRestarted(node.id())
                                && start.unixMs() > bus.loggedUntilMs(lastReturn)
                        : !run.equals(info.getOrDefault("run_id", run));
        return isNew ? start : null;
    }

    /// {@return the absences that count and are not in the log, oldest first}
    private List<Episode> episodes(BusReports bus, boolean missing, @Nullable EventTime restart) {
        long loggedMs = bus.loggedUntilMs(lastReturn);
        List<Reported<Absence>> reports =
                bus.absencesOf(node.id()).stream()
                        .filter(report -> report.entry().sinceMs() >= loggedMs)
                        .filter(report -> counts(report.entry(), missing, restart))
                        .sorted(Comparator.comparingLong(report -> report.entry().backMs()))
                        .toList();
        // The first node that hears from it again ends an episode. So a node that was cut off for
        // long cannot join two of them.
        var episodes = new ArrayList<Episode>();
        while (!reports.isEmpty()) {
            long backMs = reports.getFirst().entry().backMs();
            episodes.add(
                    new Episode(
                            reports.stream()
                                    .filter(report -> report.entry().sinceMs() <= backMs)
                                    .toList()));
            reports =
                    reports.stream()
                            .skip(1)
                            .filter(report -> report.entry().sinceMs() > backMs)
                            .toList();
        }
        episodes.removeIf(episode -> episode.reports().isEmpty());
        return episodes;
    }

    private boolean counts(Absence absence, boolean missing, @Nullable EventTime restart) {
        Event down = down();
        return absence.hasFailed()
                || (restart != null
                        && absence.sinceMs() <= restart.unixMs()
                        && restart.unixMs() <= absence.backMs())
                || (absence.hasEnded()
                        ? down != null && absence.backMs() > down.unixMs()
                        : missing);
    }

    private void wentDown(EventTime time, long pollMs) {
        if (down() == null) {
            add(time, Event.Kind.NODE_DOWN, "does not answer", Map.of(), pollMs);
        }
    }

    private void cameBack(EventTime time, List<Reported<Absence>> reports, long pollMs) {
        if (down() != null) {
            var details = BusReports.seenBy(reports, lastReturn);
            add(time, Event.Kind.NODE_UP, "answers again", details, pollMs);
        }
    }

    private void restarted(
            EventTime time,
            Map<String, String> info,
            List<Reported<Absence>> reports,
            long pollMs) {
        var details = new HashMap<>(BusReports.seenBy(reports, lastReturn));
        details.put("version", Info.version(info));
        details.put(RUN, info.getOrDefault("run_id", ""));
        String text = "has restarted, and runs " + Info.version(info);
        add(time, Event.Kind.NODE_RESTARTED, text, details, pollMs);
    }

    private void add(
            EventTime time,
            Event.Kind kind,
            String text,
            Map<String, String> details,
            long pollMs) {
        var all = new HashMap<>(details);
        all.put(ID, node.id().value());
        Event event =
                time.notBefore(last == null ? 0 : Math.min(last.unixMs(), pollMs))
                        .event(kind, node.name(), text, all);
        remember(event);
        found.add(event);
    }
}
