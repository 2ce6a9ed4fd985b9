// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.preload;

import dev.dunlin.chaos.checker.PreloadSteps;
import dev.dunlin.chaos.client.Outcome;
import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.RunContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Compares the preloaded data on every primary and replica with what it must be. Thread: the runner's, and one for each node.
final class Inspection {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration BETWEEN_READS = Duration.ofMillis(100);

    private final RunContext run;
    private final Cluster cluster;
    private final Queue<String> unread = new ConcurrentLinkedQueue<>();

    Inspection(RunContext run) {
        this.run = run;
        cluster = run.cluster();
    }

    /// @param steps the final counter of each slot
    /// @param when begins each promise
    List<Claim> judge(Map<SlotData, Integer> steps, String when) {
        List<String> differences = new ArrayList<>();
        steps.forEach((data, count) -> {
            List<ChaosNode> holders = holders(data);
            cluster.onEachNode(node ->
                            holders.contains(node) ? compare(node, data, count) : List.<String>of())
                    .forEach((node, found) ->
                            found.forEach(text -> differences.add(node.name() + ": " + text)));
        });
        return List.of(
                Claim.liveness(
                        PreloadSteps.WORKLOAD,
                        when + " the preloaded data can be read",
                        unread.isEmpty(),
                        unread.isEmpty() ? "on every node" : String.join("; ", unread)),
                Claim.safety(
                        run.plan().server().kind(),
                        PreloadSteps.WORKLOAD,
                        when + " primaries and replicas have the preloaded data",
                        differences.isEmpty(),
                        differences.size() + " differences after steps " + steps.values(),
                        differences));
    }

    /// A node that has ended by itself is reported by another claim.
    private List<ChaosNode> holders(SlotData data) {
        List<ChaosNode> members = new ArrayList<>();
        int slot = RunContext.slotOf(data.tag());
        if (!Cluster.await(
                TIMEOUT,
                BETWEEN_READS,
                () ->
                        cluster.ownerOf(slot)
                                .map(owner ->
                                        members.addAll(cluster.members(cluster.shardOf(owner))))
                                .isPresent())) {
            unread.add(data.tag() + " has no primary");
        }
        return members.stream().filter(ChaosNode::isRunning).toList();
    }

    private List<String> compare(ChaosNode node, SlotData data, int steps) {
        try (NodeProbe probe = cluster.probe(node, TIMEOUT)) {
            // A replica may be a moment behind. If it stays behind, the comparison says so.
            Cluster.await(
                    TIMEOUT,
                    BETWEEN_READS,
                    () ->
                            read(probe, List.of("GET", data.counter()))
                                    .asText()
                                    .equals(Integer.toString(steps)));
            return data.differences(steps, command -> read(probe, command));
        } catch (HarnessException e) {
            unread.add(node.name() + ": " + e.getMessage());
            return List.of();
        }
    }

    /// Repeats a read that is refused or not answered, and throws [HarnessException] if that lasts. An error about the data is a reply.
    private static Reply read(NodeProbe probe, List<String> command) {
        long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            Outcome outcome = probe.invokeAll(List.of(List.of("READONLY"), command)).getLast();
            if (outcome instanceof Outcome.Ok(Reply reply)) {
                return reply;
            }
            if (outcome instanceof Outcome.Info(String error)
                    && error.matches("(WRONGTYPE|NOGROUP|ERR no such key).*")) {
                return new Reply.Failure(error);
            }
            if (System.nanoTime() > deadlineNs) {
                throw new HarnessException(command.getFirst() + " gets " + outcome);
            }
            Cluster.pass(BETWEEN_READS);
        }
    }
}
