// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.events;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.NodeStall;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.events.StallFloodRules.Group;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.StallReader;
import dev.dunlin.controlplane.nodeclient.StallReader.Listing;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/// Finds the stalls that the log does not have yet. A node numbers them, and is asked for its list only when that number has risen
/// (ADR 133).
///
/// Thread: the caller's.
final class StallEvents {
    // The details that say how far the log has got, so that a stall is logged once.
    private static final String RUN = "runId";
    private static final String NUMBER = "lastStall";

    /// What is known of one run of a member.
    private static final class Source {
        final StallFloodRules flood = new StallFloodRules();
        Listing listing;
        long logged;

        Source(String run, long logged) {
            this.listing = new Listing(run, logged, List.of());
            this.logged = logged;
        }
    }

    private final EventLog log;
    private final Function<Collection<HostPort>, Map<HostPort, Listing>> reader;
    private final Map<NodeId, Source> sources = new HashMap<>();

    /// @param reader see [StallReader#read]
    StallEvents(EventLog log, Function<Collection<HostPort>, Map<HostPort, Listing>> reader) {
        this.log = log;
        this.reader = reader;
    }

    /// {@return the events since the last call, oldest first}
    List<Event> next(ClusterSnapshot now, long unixMs) {
        sources.keySet().removeIf(id -> now.topology().node(id).isEmpty());
        refresh(now);
        var events = new ArrayList<Event>();
        for (ClusterNode node : now.topology().nodes()) {
            Source source = sources.get(node.id());
            if (source != null && source.listing.total() > source.logged) {
                events.addAll(events(now.topology(), node, source, unixMs));
            }
        }
        events.sort(Comparator.comparingLong(Event::unixMs));
        return events;
    }

    private void refresh(ClusterSnapshot now) {
        var outdated = new HashMap<HostPort, Source>();
        for (ClusterNode node : now.topology().nodes()) {
            Map<String, String> info = now.infoOf(node);
            long total = Info.number(info, NodeStall.TOTAL_FIELD, 0);
            HostPort address = node.address();
            if (total > 0 && address != null && StallReader.obstacle(info).isEmpty()) {
                Source source = sourceOf(node, info.getOrDefault("run_id", ""));
                if (total > source.listing.total()) {
                    outdated.put(address, source);
                }
            }
        }
        if (outdated.isEmpty()) {
            return;
        }
        Map<HostPort, Listing> listings = reader.apply(outdated.keySet());
        outdated.forEach((address, source) -> {
            Listing listing = listings.get(address);
            if (listing != null && listing.run().equals(source.listing.run())) {
                source.listing = listing;
            }
        });
    }

    private Source sourceOf(ClusterNode node, String run) {
        Source source = sources.get(node.id());
        if (source == null || !source.listing.run().equals(run)) {
            source = new Source(run, lastLogged(run));
            sources.put(node.id(), source);
        }
        return source;
    }

    private long lastLogged(String run) {
        return log
                .latest(
                        event ->
                                event.kind() == Event.Kind.STALL
                                        && run.equals(event.details().get(RUN)),
                        1)
                .stream()
                .mapToLong(event -> Info.number(event.details(), NUMBER, 0))
                .sum();
    }

    private static List<Event> events(
            Topology topology, ClusterNode node, Source source, long unixMs) {
        Listing listing = source.listing;
        List<Group> groups =
                source.flood.select(
                        listing.stalls().stream()
                                .filter(stall -> stall.number() > source.logged)
                                .toList(),
                        unixMs);
        long others =
                listing.total()
                        - source.logged
                        - groups.stream().mapToLong(group -> group.stalls().size()).sum();
        var events = new ArrayList<Event>();
        for (Group group : groups) {
            boolean last = events.size() == groups.size() - 1;
            events.add(event(topology, node, listing, group, last ? others : 0));
            source.logged = listing.total();
        }
        return events;
    }

    /// @param others how many stalls have no event, because they were too many for the node or for the log
    private static Event event(
            Topology topology, ClusterNode node, Listing listing, Group group, long others) {
        NodeStall stall = group.longest();
        NodeStall.Reason reason = stall.reason();
        String waitedFor =
                topology.nodes().stream()
                        .filter(member -> member.id().value().equals(reason.waitedFor()))
                        .map(ClusterNode::name)
                        .findFirst()
                        .orElse(reason.waitedFor());
        var text = new StringBuilder(text(stall, waitedFor));
        var details = new HashMap<String, String>();
        details.put("id", node.id().value());
        details.put("cause", reason.cause().word());
        details.put("durationMs", Long.toString(stall.durationMs()));
        details.put("command", command(reason));
        details.put("user", reason.user());
        details.put("waitedFor", waitedFor);
        details.values().removeIf(String::isEmpty);
        if (group.stalls().size() > 1) {
            details.put("count", Integer.toString(group.stalls().size()));
            details.put("totalMs", Long.toString(group.totalMs()));
            text.append("; the longest of ")
                    .append(group.stalls().size())
                    .append(" such stalls in a minute, ")
                    .append(group.totalMs())
                    .append(" ms in all");
        }
        if (others > 0) {
            details.put("others", Long.toString(others));
            text.append("; other stalls that were not recorded: ").append(others);
        }
        details.put(RUN, listing.run());
        details.put(NUMBER, Long.toString(listing.total()));
        return new Event(stall.startMs(), Event.Kind.STALL, node.name(), text.toString(), details);
    }

    private static String command(NodeStall.Reason reason) {
        return reason.command().toUpperCase(Locale.ROOT).replace('|', ' ');
    }

    private static String text(NodeStall stall, String waitedFor) {
        NodeStall.Reason reason = stall.reason();
        String duration = stall.durationMs() + " ms";
        return switch (reason.cause()) {
            case FROZEN -> "was frozen for " + duration + " (stopped, paused or without CPU)";
            case GC -> "was paused for " + duration + " by garbage collection";
            case COMMAND ->
                    "ran "
                            + command(reason)
                            + " for "
                            + duration
                            + ", sent by user "
                            + reason.user();
            case SYNC -> "waited " + duration + " for its disk";
            case COMMIT ->
                    "waited "
                            + duration
                            + " for "
                            + switch (waitedFor) {
                                case "disk" -> "its disk";
                                case "copies" -> "more in-sync replicas";
                                default -> "replica " + waitedFor;
                            }
                            + " to commit a write";
            case MEMORY -> "kept a client waiting " + duration + " for memory";
        };
    }
}
