// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.NodeProbe;
import java.time.Duration;
import java.util.List;

/// Faults of a node's private disk.
public final class DiskFaults {
    private static final Duration RECOVERY = Duration.ofSeconds(30);

    private static final Duration ENDING = Duration.ofSeconds(3);

    private DiskFaults() {}

    /// Kills the nodes and drops what they have not synced. The heal mounts the disks again and starts the nodes.
    public static Fault powerCut(Cluster cluster, List<ChaosNode> nodes) {
        Runnable cut =
                () -> {
                    // A node that kept running would see I/O errors, which a real power cut never
                    // shows.
                    nodes.forEach(ChaosNode::pause);
                    nodes.forEach(node -> node.disk().cutPower());
                    nodes.forEach(ChaosNode::kill);
                };
        return Fault.alwaysEffective(
                "power-cut",
                String.join(",", Fault.names(nodes)),
                "unsynced writes are lost",
                cut,
                () -> reboot(cluster, nodes));
    }

    /// Fills the disk. It had an effect if the node ended or logged ENOSPC. The heal frees the space, and starts a node that ended.
    public static Fault full(Cluster cluster, ChaosNode node) {
        int logged = node.log().length();
        return new Fault(
                "disk-full",
                node.name(),
                "no space left",
                () -> node.disk().fill(),
                () -> {
                    node.disk().free();
                    try (NodeProbe probe = cluster.probe(node)) {
                        Cluster.await(
                                RECOVERY, () -> !node.isRunning() || probe.ask("PING").isPresent());
                    }
                    // A node ends when it cannot write nodes.conf, and may answer a moment longer.
                    Cluster.await(ENDING, () -> !node.isRunning());
                    boolean effective =
                            !node.isRunning() || node.log().indexOf("No space left", logged) >= 0;
                    ProcessFaults.start(cluster, List.of(node));
                    return effective;
                });
    }

    /// Blocks all writes and syncs until the heal.
    public static Fault stall(ChaosNode node) {
        return Fault.alwaysEffective(
                "disk-stall",
                node.name(),
                "the file system is frozen",
                () -> node.disk().freeze(),
                () -> node.disk().thaw());
    }

    /// Makes the file system read-only. The heal kills the node, mounts the disk again and starts the node.
    public static Fault readOnly(Cluster cluster, ChaosNode node) {
        return Fault.alwaysEffective(
                "disk-read-only",
                node.name(),
                "the file system is read-only",
                () -> node.disk().failReadOnly(),
                () -> {
                    node.kill();
                    reboot(cluster, List.of(node));
                });
    }

    static Fault powerCutNode(FaultContext context) {
        return context.crashing(node -> powerCut(context.cluster, List.of(node)));
    }

    static Fault powerCutAll(FaultContext context) {
        return context.onAllNodes(nodes -> powerCut(context.cluster, nodes));
    }

    static Fault fullNode(FaultContext context) {
        return context.crashing(node -> full(context.cluster, node));
    }

    static Fault stallNode(FaultContext context) {
        return context.onNode(DiskFaults::stall);
    }

    private static void reboot(Cluster cluster, List<ChaosNode> nodes) {
        nodes.forEach(node -> node.disk().remount());
        ProcessFaults.start(cluster, nodes);
    }
}
