// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.crash;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.nemesis.DiskFaults;
import dev.dunlin.chaos.nemesis.Fault;
import dev.dunlin.chaos.nemesis.ProcessFaults;
import java.util.List;
import java.util.Locale;

/// How a node dies.
public enum Crash {
    /// The process is killed; what it has handed to the kernel survives.
    KILL("kill -9"),
    /// The process is killed while it writes: the append-only file ends with half an operation that was never acknowledged.
    TORN("kill -9 and a torn last write"),
    /// The machine loses power: data that was not synced is gone. Needs root, a loop device and ext4.
    POWER("power cut");

    private final String story;

    Crash(String story) {
        this.story = story;
    }

    /// {@return its name on the command line}
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// {@return a short description}
    String story() {
        return story;
    }

    /// {@return the fault, whose heal only starts the node}
    Fault of(Cluster cluster, ChaosNode node) {
        Fault kill = ProcessFaults.kill(cluster, node);
        Fault first = this == POWER ? DiskFaults.powerCut(cluster, List.of(node)) : kill;
        Runnable inject =
                () -> {
                    first.inject().run();
                    if (this == TORN) {
                        TornWrite.inDirectory(node.dataDir());
                    } else if (this == POWER) {
                        node.disk().remount();
                    }
                };
        return new Fault(first.name(), node.name(), story, inject, kill.heal());
    }
}
