// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.events;

import dev.dunlin.base.cluster.NodeStall;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/// Decides when the stalls of one node become events, and which share one, so that a node that stalls all the time cannot flood the log.
///
/// The first [#BURST] in ten minutes get an event each, at once. Further ones are left on the node, and summed up once a minute. Only a
/// stall that is much longer than the recent ones does not wait for that.
///
/// Pure. Thread: the caller's.
final class StallFloodRules {
    static final int BURST = 20;
    static final long RECENT_MS = 600_000;
    static final long SUMMARY_MS = 60_000;

    /// How many events one summary has at most, once the burst is used up.
    static final int SUMMARY_EVENTS = 3;

    /// Stalls with the same reason, which began within a minute.
    record Group(List<NodeStall> stalls) {
        NodeStall longest() {
            return Collections.max(stalls, Comparator.comparingLong(NodeStall::durationMs));
        }

        long totalMs() {
            return stalls.stream().mapToLong(NodeStall::durationMs).sum();
        }

        private boolean takes(NodeStall stall) {
            NodeStall first = stalls.getFirst();
            return first.reason().equals(stall.reason())
                    && Math.abs(stall.startMs() - first.startMs()) <= SUMMARY_MS;
        }
    }

    private record Logged(long atMs, long durationMs) {}

    private final ArrayDeque<Logged> recent = new ArrayDeque<>();

    /// {@return the events to log now, oldest first; none if the stalls must wait} Stalls that are in none of them are only counted.
    List<Group> select(List<NodeStall> stalls, long nowMs) {
        // The clock may have been set back.
        recent.removeIf(logged -> Math.abs(nowMs - logged.atMs()) > RECENT_MS);
        int room = BURST - recent.size();
        if (room <= 0 && !isSummaryDue(stalls, nowMs)) {
            return List.of();
        }
        List<Group> groups =
                stalls.size() <= room
                        ? stalls.stream().map(stall -> new Group(List.of(stall))).toList()
                        : grouped(stalls);
        List<Group> selected =
                groups.stream()
                        .sorted(Comparator.comparingLong(group -> -group.longest().durationMs()))
                        .limit(Math.max(room, SUMMARY_EVENTS))
                        .sorted(Comparator.comparingLong(group -> group.longest().startMs()))
                        .toList();
        selected.forEach(group -> recent.add(new Logged(nowMs, group.longest().durationMs())));
        return selected;
    }

    private boolean isSummaryDue(List<NodeStall> stalls, long nowMs) {
        long longestMs = recent.stream().mapToLong(Logged::durationMs).max().orElse(0);
        return Math.abs(nowMs - recent.getLast().atMs()) >= SUMMARY_MS
                || stalls.stream().anyMatch(stall -> stall.durationMs() >= 2 * longestMs);
    }

    private static List<Group> grouped(List<NodeStall> stalls) {
        var groups = new ArrayList<Group>();
        for (NodeStall stall : stalls) {
            groups.stream()
                    .filter(group -> group.takes(stall))
                    .findFirst()
                    .ifPresentOrElse(
                            group -> group.stalls().add(stall),
                            () -> groups.add(new Group(new ArrayList<>(List.of(stall)))));
        }
        return groups;
    }
}
