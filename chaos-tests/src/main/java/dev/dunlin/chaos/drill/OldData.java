// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.drill;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.nemesis.NotHealedException;
import dev.dunlin.chaos.run.FinalReader;
import dev.dunlin.chaos.run.RunContext;
import dev.dunlin.chaos.traffic.Answer;
import dev.dunlin.chaos.traffic.Request;
import dev.dunlin.chaos.workload.Workloads;
import java.time.Duration;
import java.util.List;

/// Keeps one key in each slot, which has one value before the disaster and another after the recovery.
///
/// Thread: the runner's.
record OldData(RunContext run, DrillLog log) {
    private static final String NAME = "old-data";
    private static final String OLD = "before-the-disaster";
    private static final String NEW = "after-the-recovery";
    private static final Duration LOOK = Duration.ofMillis(25);

    void write() {
        for (String tag : Workloads.TAGS) {
            set(tag, OLD);
        }
    }

    /// Notes which keys are gone, and gives all their new value.
    void overwrite() {
        for (String tag : Workloads.TAGS) {
            if (!OLD.equals(send(tag, Event.READ, "", List.of("GET", keyOf(tag))).result())) {
                log.missingTags.add(tag);
            }
            set(tag, NEW);
        }
    }

    /// Reads the keys from nodes that have just been started, until each has rejoined or knows of its loss, and for a node timeout more.
    ///
    /// @return the nodes that have not rejoined
    List<ChaosNode> watch(List<ChaosNode> returned) {
        List<NodeProbe> probes = returned.stream().map(run.cluster()::probe).toList();
        try {
            Cluster.await(
                    run.settleLimit(),
                    LOOK,
                    () -> {
                        probes.forEach(this::read);
                        return probes.stream().allMatch(OldData::isDecided);
                    });
            Cluster.await(
                    run.nodeTimeouts(1),
                    LOOK,
                    () -> {
                        probes.forEach(this::read);
                        return false;
                    });
            probes.stream()
                    .filter(probe -> !isDecided(probe))
                    .forEach(probe -> log.undecidedNodes.add(probe.node().name()));
            return probes.stream()
                    .filter(probe -> !hasRejoined(probe))
                    .map(NodeProbe::node)
                    .toList();
        } finally {
            probes.forEach(NodeProbe::close);
        }
    }

    private void read(NodeProbe probe) {
        for (String tag : Workloads.TAGS) {
            if (probe.ask("GET", keyOf(tag)).filter(OLD::equals).isPresent()) {
                log.oldReplies.add(probe.node() + ": GET " + keyOf(tag) + " -> " + OLD);
            }
        }
    }

    private static boolean isDecided(NodeProbe probe) {
        return isDeclaredLost(probe) || hasRejoined(probe);
    }

    private static boolean isDeclaredLost(NodeProbe probe) {
        return probe.field("cluster_declared_lost", "CLUSTER", "INFO").isPresent();
    }

    private static boolean hasRejoined(NodeProbe probe) {
        return probe.field("master_link_status", "INFO", "replication")
                        .filter("up"::equals)
                        .isPresent()
                && !isDeclaredLost(probe);
    }

    private void set(String tag, String value) {
        send(tag, Event.WRITE, value, List.of("SET", keyOf(tag), value));
    }

    private Answer send(String tag, String function, String argument, List<String> command) {
        try (var client = new FinalReader(run, tag)) {
            Answer answer =
                    client.send(
                            new Request(NAME, function, keyOf(tag), argument, List.of(command))
                                    .withoutJournal());
            if (!answer.isOk()) {
                throw new NotHealedException("the slot of " + tag + " is not served");
            }
            return answer;
        }
    }

    private static String keyOf(String tag) {
        return tag + NAME;
    }
}
