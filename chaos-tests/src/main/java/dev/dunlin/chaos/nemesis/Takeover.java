// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.DurabilityStatus;
import dev.dunlin.chaos.cluster.NodeLine;
import dev.dunlin.chaos.cluster.NodeProbe;
import java.util.List;

/// Gives the nodes that remain of a shard the time to go on without the others.
final class Takeover {
    /// The time for an election, besides the node timeouts until a failure is noticed.
    private static final long ELECTION_MS = 500;

    private Takeover() {}

    /// Returns when one of the nodes leads the shard without the others, or when that would have happened. Often none of them may lead.
    static void await(FaultContext context, List<ChaosNode> remaining) {
        Deadline.in(2 * context.nodeTimeoutMs() + ELECTION_MS)
                .retry(() ->
                        remaining.stream()
                                .anyMatch(node -> leads(context, node, remaining.size())));
    }

    /// A primary that has restarted claims its slots before it has won a term. The in-sync set shows when it has.
    private static boolean leads(FaultContext context, ChaosNode node, int remaining) {
        try (NodeProbe probe = context.cluster.probe(node)) {
            if (probe.myself().filter(NodeLine::leads).isEmpty()) {
                return false;
            }
            if (!context.admin.isLossless()) {
                return true;
            }
            DurabilityStatus status = probe.durability();
            return status.isInSync() && status.memberCount() <= remaining;
        }
    }
}
