// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

import dev.dunlin.backup.server.Shard;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.SlotSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Chooses the next node to scan, until each slot was scanned on both sides while it stayed on the same nodes.
///
/// Pure. Thread: one.
final class ScanOrderRules {
    static final int SCANS_OF_A_NODE_MAX = 5;

    /// One scan of a node.
    ///
    /// @param ofSource if not, the node is one of the copy, and the scan looks only for extra keys
    record Task(CopyPair pair, boolean ofSource, Shard node, SlotSet slots) {}

    private record Side(String pair, boolean isSource) {}

    private record Node(Side side, HostPort address) {}

    private final Map<Side, SlotSet> covered = new HashMap<>();
    private final Map<Node, Integer> scans = new HashMap<>();
    private final Map<String, String> failures = new HashMap<>();
    private final Map<String, String> abandoned = new HashMap<>();

    Optional<Task> next(List<CopyPair> pairs) {
        for (CopyPair pair : pairs) {
            if (abandoned.containsKey(pair.name())) {
                continue;
            }
            for (boolean ofSource : List.of(true, false)) {
                var side = new Side(pair.name(), ofSource);
                SlotSet open = pair.served().minus(covered(side));
                for (Shard shard : ofSource ? pair.source() : pair.copy()) {
                    if (shard.slots().intersects(open)
                            && scans.merge(new Node(side, shard.address()), 1, Integer::sum)
                                    <= SCANS_OF_A_NODE_MAX) {
                        return Optional.of(
                                new Task(pair, ofSource, shard, shard.slots().intersect(open)));
                    }
                }
            }
        }
        return Optional.empty();
    }

    /// {@return the slots that a complete scan has covered}
    ///
    /// @param redirected the slots of which a node has redirected a read
    /// @param pairs as they are after the scan
    SlotSet finished(Task task, SlotSet redirected, List<CopyPair> pairs) {
        CopyPair before = task.pair;
        SlotSet stayed = SlotSet.EMPTY;
        for (CopyPair now : pairs) {
            if (now.name().equals(before.name())) {
                stayed =
                        stayed(before.source(), now.source())
                                .intersect(stayed(before.copy(), now.copy()));
            }
        }
        SlotSet done = task.slots.intersect(stayed).minus(redirected);
        covered.merge(new Side(before.name(), task.ofSource), done, SlotSet::union);
        return done;
    }

    private static SlotSet stayed(List<Shard> before, List<Shard> now) {
        SlotSet stayed = SlotSet.EMPTY;
        for (Shard old : before) {
            for (Shard shard : now) {
                if (shard.address().equals(old.address()) && shard.runId().equals(old.runId())) {
                    stayed = stayed.union(shard.slots().intersect(old.slots()));
                }
            }
        }
        return stayed;
    }

    void failed(CopyPair pair, String reason) {
        failures.put(pair.name(), reason);
    }

    /// Chooses no further task of this pair.
    void abandon(CopyPair pair, String reason) {
        abandoned.put(pair.name(), reason);
    }

    /// {@return what was not compared}
    List<Report.Gap> gaps(List<CopyPair> pairs) {
        List<Report.Gap> gaps = new ArrayList<>();
        for (CopyPair pair : pairs) {
            String name = pair.name();
            SlotSet open =
                    pair.slots()
                            .minus(
                                    covered(new Side(name, true))
                                            .intersect(covered(new Side(name, false))));
            SlotSet unserved = open.minus(pair.served());
            if (!unserved.isEmpty()) {
                gaps.add(new Report.Gap(unserved.toString(), pair.obstacle()));
            }
            if (!open.equals(unserved)) {
                String failure = failures.getOrDefault(name, "they kept moving to other nodes");
                gaps.add(
                        new Report.Gap(
                                open.minus(unserved).toString(),
                                abandoned.getOrDefault(name, failure)));
            }
        }
        return gaps;
    }

    private SlotSet covered(Side side) {
        return covered.getOrDefault(side, SlotSet.EMPTY);
    }
}
