// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.events;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds the calls of FLUSHALL and similar commands that the log does not have yet. A Dunlin node numbers them, and shows the latest in INFO.
///
/// Thread: the caller's.
final class FlushEvents {
    private static final Pattern FIELD =
            Pattern.compile(
                    "time=(\\d{1,18}) user=([^ ]*) addr=([^ ]*):(\\d+) db=(\\d+) command=(.+)");

    /// More than any node shows. It limits the search, whatever count a node reports.
    private static final int SHOWN_MAX = 100;

    // The details that identify a flush, so that it is logged once.
    private static final String RUN = "runId";
    private static final String NUMBER = "lastFlush";

    private record Position(String run, long number) {}

    private record Flush(
            long number,
            long unixMs,
            String user,
            String host,
            String port,
            String database,
            String command) {
        boolean repeats(Flush other) {
            return user.equals(other.user)
                    && host.equals(other.host)
                    && database.equals(other.database)
                    && command.equals(other.command);
        }
    }

    private final EventLog log;

    /// The last flush of each member that was logged.
    private final Map<NodeId, Position> logged = new HashMap<>();

    FlushEvents(EventLog log) {
        this.log = log;
    }

    /// {@return the events since the last call, oldest first}
    List<Event> next(ClusterSnapshot now) {
        logged.keySet().removeIf(id -> now.topology().node(id).isEmpty());
        var events = new ArrayList<Event>();
        for (ClusterNode node : now.topology().nodes()) {
            Map<String, String> info = now.infoOf(node);
            var latest =
                    new Position(info.getOrDefault("run_id", ""), Info.number(info, "flushes", 0));
            if (latest.number() > 0) {
                long known = lastLogged(node, latest.run());
                events.addAll(
                        events(node, latest.run(), known, read(info, known, latest.number())));
                logged.put(node.id(), new Position(latest.run(), Math.max(known, latest.number())));
            }
        }
        events.sort(Comparator.comparingLong(Event::unixMs));
        return events;
    }

    private long lastLogged(ClusterNode node, String run) {
        Position known = logged.get(node.id());
        if (known != null && known.run().equals(run)) {
            return known.number();
        }
        return log
                .latest(
                        event ->
                                event.kind() == Event.Kind.FLUSH
                                        && run.equals(event.details().get(RUN)),
                        1)
                .stream()
                .mapToLong(event -> Info.number(event.details(), NUMBER, 0))
                .max()
                .orElse(0);
    }

    private static List<Flush> read(Map<String, String> info, long known, long last) {
        var flushes = new ArrayList<Flush>();
        for (long number = Math.max(known, last - SHOWN_MAX) + 1; number <= last; number++) {
            parse(number, info.getOrDefault("flush_" + number, "")).ifPresent(flushes::add);
        }
        return flushes;
    }

    private static Optional<Flush> parse(long number, String field) {
        Matcher parts = FIELD.matcher(field);
        return parts.matches()
                ? Optional.of(
                        new Flush(
                                number,
                                Long.parseLong(parts.group(1)),
                                parts.group(2),
                                parts.group(3),
                                parts.group(4),
                                parts.group(5),
                                parts.group(6)))
                : Optional.empty();
    }

    /// Repeated calls share an event, so that a client that flushes in a loop adds only one for each poll.
    private static List<Event> events(
            ClusterNode node, String run, long known, List<Flush> flushes) {
        var events = new ArrayList<Event>();
        long before = known;
        int start = 0;
        for (int end = 1; end <= flushes.size(); end++) {
            if (end == flushes.size() || !flushes.get(end).repeats(flushes.get(start))) {
                List<Flush> calls = flushes.subList(start, end);
                events.add(
                        event(node, run, calls, calls.getLast().number() - before - calls.size()));
                before = calls.getLast().number();
                start = end;
            }
        }
        return events;
    }

    /// @param missed how many earlier flushes the node does not show any more
    private static Event event(ClusterNode node, String run, List<Flush> calls, long missed) {
        Flush first = calls.getFirst();
        String address = first.host() + ":" + first.port();
        return new Event(
                first.unixMs(),
                Event.Kind.FLUSH,
                node.name(),
                first.command()
                        + (first.command().startsWith("FLUSHDB")
                                ? " in database " + first.database()
                                : "")
                        + " by user "
                        + first.user()
                        + " from "
                        + address
                        + (calls.size() > 1 ? ", " + calls.size() + " times" : "")
                        + (missed > 0 ? "; earlier flushes that were not recorded: " + missed : ""),
                Map.ofEntries(
                        Map.entry("id", node.id().value()),
                        Map.entry("command", first.command()),
                        Map.entry("user", first.user()),
                        Map.entry("address", address),
                        Map.entry("database", first.database()),
                        Map.entry("count", Integer.toString(calls.size())),
                        Map.entry("missed", Long.toString(missed)),
                        Map.entry(RUN, run),
                        Map.entry(NUMBER, Long.toString(calls.getLast().number()))));
    }
}
