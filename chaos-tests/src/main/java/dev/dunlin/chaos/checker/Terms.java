// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.checker;

import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.FaultSpan;
import dev.dunlin.chaos.history.History;
import dev.dunlin.chaos.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// The terms of nodes as primaries, as seen from outside. A term ends when the node is replaced by a replica of its shard.
///
/// Unless nodes sync their files before they acknowledge, a term also ends when the node's process is killed or ends by itself.
public final class Terms {
    /// The faults that kill their nodes. clusterctl restarts a node cleanly, which must lose nothing.
    private static final Pattern CRASH =
            Pattern.compile("(?!clusterctl-|kill-control-plane).*(kill|restart|power-cut).*");

    /// This fault kills its node at some moment of the heal.
    private static final String KILLS_IN_HEAL = "file-running";

    private final Map<String, NavigableSet<Long>> ends = new HashMap<>();
    private final Map<String, String> shards = new HashMap<>();
    private final List<String> promoted = new ArrayList<>();
    private final Set<String> demoted = new LinkedHashSet<>();

    public Terms(History history) {
        Map<String, String> roles = new HashMap<>();
        Set<String> silent = new HashSet<>();
        Map<String, String> lastPromoted = new HashMap<>();
        for (Event event : history.observed(Event.ROLE)) {
            String node = event.key();
            String role = String.valueOf(event.value()).split(":", -1)[0];
            shards.put(node, String.valueOf(event.detail()));
            if (role.equals(Event.SILENT)) {
                silent.add(node);
                continue;
            }
            silent.remove(node);
            String before = roles.put(node, role);
            if (role.equals("primary") && "replica".equals(before)) {
                promoted.add(node);
                lastPromoted.put(shardOf(node), node);
            } else if (role.equals("replica") && before != null && !before.equals(role)) {
                demoted.add(node);
                end(node, event.timeNs());
            }
        }
        // A node that stays down is never seen as a replica.
        silent.stream()
                .filter(node -> !lastPromoted.getOrDefault(shardOf(node), node).equals(node))
                .forEach(node -> end(node, history.endNs()));
        if (!history.header().syncsAlways()) {
            history.observed(Event.EXIT).forEach(exit -> end(exit.key(), exit.timeNs()));
            for (FaultSpan fault : history.faults()) {
                if (fault.effective() && CRASH.matcher(fault.name()).matches()) {
                    fault.nodes().forEach(node -> end(node, fault.injectedNs()));
                } else if (fault.name().equals(KILLS_IN_HEAL)) {
                    history.observed(Event.ROLE).stream()
                            .filter(role ->
                                    Event.SILENT.equals(role.value())
                                            && fault.nodes().contains(role.key())
                                            && fault.overlaps(role.timeNs(), role.timeNs()))
                            .forEach(role -> end(role.key(), role.timeNs()));
                }
            }
        }
    }

    /// {@return the replicas that became primaries, once for each failover}
    public List<String> promoted() {
        return promoted;
    }

    /// {@return the primaries that became replicas}
    public Set<String> demoted() {
        return demoted;
    }

    /// {@return when the term in which the operation was sent was seen to have ended; [Operation#OPEN] if it never did}
    long endNs(Operation operation) {
        NavigableSet<Long> times = ends.get(operation.node());
        Long end = times == null ? null : times.ceiling(operation.invokeNs());
        return end == null ? Operation.OPEN : end;
    }

    String shardOf(String node) {
        return shards.getOrDefault(node, node);
    }

    private void end(String node, long timeNs) {
        ends.computeIfAbsent(node, _ -> new TreeSet<>()).add(timeNs);
    }
}
