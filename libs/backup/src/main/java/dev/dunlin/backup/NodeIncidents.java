// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.server.Link;
import dev.dunlin.backup.server.ServerInfo;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.ClusterNodesParser;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.ResolvedLoss;
import dev.dunlin.base.cluster.RestartLoss;
import dev.dunlin.base.retention.ClusterReport;
import dev.dunlin.base.retention.Incident;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Asks all nodes for the losses and flushes that they know of. A node that does not answer is an outage.
///
/// Thread: the caller's.
public final class NodeIncidents {
    /// The other commands that a node lists delete no keys that it serves.
    private static final Pattern FLUSH =
            Pattern.compile(
                    "time=(\\d{1,15}) user=\\S* addr=\\S* db=\\d+ command=(flushall|flushdb|cluster flushslot)\\b",
                    Pattern.CASE_INSENSITIVE);

    private static final int PONG_COLUMN = 5;

    private final List<Incident> incidents = new ArrayList<>();
    private final List<Long> clocksAheadMs = new ArrayList<>();
    private final List<Advice> warnings = new ArrayList<>();
    private @Nullable HostPort answering;

    private NodeIncidents() {}

    public static NodeIncidents read(Servers servers) {
        var found = new NodeIncidents();
        try {
            List<HostPort> members = servers.members();
            if (members.isEmpty()) {
                found.ask(servers, servers.shards().getFirst().address());
            } else {
                members.forEach(node -> found.ask(servers, node));
                if (found.answering != null && servers.obstacle().isEmpty()) {
                    found.addMissing(servers, found.answering, members);
                }
            }
        } catch (IOException e) {
            found.addSilent("the cluster", e);
        }
        return found;
    }

    public ClusterReport report() {
        List<Long> sorted = clocksAheadMs.stream().sorted().toList();
        return new ClusterReport(incidents, sorted.isEmpty() ? 0 : sorted.get(sorted.size() / 2));
    }

    /// {@return what a backup that was just made may lack}
    public List<Advice> warnings() {
        return List.copyOf(warnings);
    }

    private void ask(Servers servers, HostPort node) {
        try {
            add(node, servers.ask(node, Link::info));
            answering = node;
        } catch (IOException e) {
            addSilent(node.toString(), e);
        }
    }

    private void add(HostPort node, ServerInfo info) {
        long nowMs = System.currentTimeMillis();
        long aheadMs = info.clockAheadOfMs(nowMs);
        clocksAheadMs.add(aheadMs);
        for (RestartLoss loss : RestartLoss.of(info.fields())) {
            addLoss(lossOn(node), loss.restartMs(), past(loss.restartMs() - aheadMs, nowMs), false);
            if (!loss.isRoutine()) {
                warnings.add(
                        Advice.of(
                                node
                                        + " "
                                        + loss.text()
                                        + ". This backup lacks the lost writes; see ",
                                clusterctl("check")));
            }
        }
        for (ResolvedLoss loss : ResolvedLoss.of(info.fields())) {
            String what =
                    switch (loss.cause()) {
                        case RESTART -> lossOn(node);
                        case RECOVERY -> "the recovery of a lost primary";
                    };
            addLoss(what, loss.unixMs(), past(loss.unixMs() - aheadMs, nowMs), true);
        }
        info.fields()
                .forEach((name, value) -> {
                    Matcher flush = FLUSH.matcher(value);
                    if (name.startsWith("flush_") && flush.lookingAt()) {
                        long unixMs = Long.parseLong(flush.group(1));
                        incidents.add(
                                new Incident(
                                        Incident.Kind.FLUSH,
                                        "flush " + unixMs,
                                        past(unixMs - aheadMs, nowMs),
                                        flush.group(2).toUpperCase(Locale.ROOT)
                                                + " on "
                                                + node
                                                + " at "
                                                + time(unixMs)));
                    }
                });
    }

    private static String lossOn(HostPort node) {
        return "a loss of data on " + node;
    }

    /// A loss keeps its id when it is resolved, so it causes only one hold.
    private void addLoss(String what, long nodeMs, long timeMs, boolean resolved) {
        incidents.add(
                new Incident(
                        Incident.Kind.LOSS,
                        "loss " + nodeMs,
                        timeMs,
                        what + " at " + time(nodeMs),
                        resolved));
    }

    /// A time in the future shows that the node's clock was set back since, so it says nothing.
    private static long past(long timeMs, long nowMs) {
        return timeMs <= nowMs ? timeMs : 0;
    }

    /// The time of a node's last answer tells one of its outages from the next.
    private void addMissing(Servers servers, HostPort asked, List<HostPort> members)
            throws IOException {
        String lines = servers.ask(asked, link -> link.call("CLUSTER", "NODES")).toString();
        for (String line : lines.lines().toList()) {
            ClusterNode node = ClusterNodesParser.parse(line).getFirst();
            boolean wasAsked =
                    Servers.members(asked, List.of(node)).stream().anyMatch(members::contains);
            if (!wasAsked && !node.flags().isHandshake()) {
                addOutage(node.id() + " " + line.split(" ", -1)[PONG_COLUMN], node.name());
            }
        }
    }

    private void addSilent(String who, IOException failure) {
        warnings.add(
                Advice.of("it is not known whether a node has lost data: " + failure.getMessage()));
        addOutage(who, who);
    }

    private void addOutage(String id, String who) {
        incidents.add(new Incident(Incident.Kind.OUTAGE, "outage " + id, 0, "an outage of " + who));
    }

    private static Instant time(long unixMs) {
        return Instant.ofEpochMilli(unixMs).truncatedTo(ChronoUnit.SECONDS);
    }
}
