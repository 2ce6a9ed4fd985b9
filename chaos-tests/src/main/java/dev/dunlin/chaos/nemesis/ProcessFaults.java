// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import java.util.List;

/// Faults that kill or stop processes.
public final class ProcessFaults {
    private ProcessFaults() {}

    /// SIGKILL. Peers get a reset: the process dies, not its host. The heal starts the node and waits until it answers.
    public static Fault kill(Cluster cluster, ChaosNode node) {
        return kill(cluster, List.of(node));
    }

    static Fault kill(Cluster cluster, List<ChaosNode> nodes) {
        return Fault.alwaysEffective(
                "kill",
                String.join(",", Fault.names(nodes)),
                "SIGKILL",
                () -> nodes.forEach(ChaosNode::kill),
                () -> start(cluster, nodes));
    }

    /// SIGSTOP, healed by SIGCONT. The node's sockets stay open, and its kernel keeps accepting bytes.
    public static Fault pause(ChaosNode node) {
        return Fault.alwaysEffective("pause", node.name(), "SIGSTOP", node::pause, node::resume);
    }

    static Fault killNode(FaultContext context) {
        return context.crashing(node -> kill(context.cluster, node));
    }

    static Fault quickRestart(FaultContext context) {
        context.holdFor(0);
        return killNode(context);
    }

    static Fault killAll(FaultContext context) {
        return context.onAllNodes(nodes -> kill(context.cluster, nodes));
    }

    static Fault pauseNode(FaultContext context) {
        return context.onNode(ProcessFaults::pause);
    }

    /// Starts those of the nodes that are down, and waits until all answer.
    public static void start(Cluster cluster, List<ChaosNode> nodes) {
        nodes.stream().filter(node -> !node.isRunning()).forEach(ChaosNode::start);
        try {
            nodes.forEach(cluster::awaitServing);
        } catch (HarnessException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw e;
            }
            throw new NotHealedException(String.valueOf(e.getMessage()));
        }
    }
}
