// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.preload;

import static dev.dunlin.chaos.traffic.Request.command;

import dev.dunlin.chaos.client.Outcome;
import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.run.RunContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Stores preloaded data on a primary and all its replicas, so that no fault may lose it. Thread: the runner's.
final class Loader {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /// On a busy machine, a failover can interrupt a load.
    private static final int ATTEMPTS = 3;

    private Loader() {}

    /// Throws [HarnessException] if the data cannot be stored.
    static void load(Cluster cluster, SlotData data) {
        List<String> problems = new ArrayList<>();
        while (problems.size() < ATTEMPTS) {
            Optional<String> problem = attempt(cluster, data);
            Optional<String> unsettled = cluster.awaitConverged(TIMEOUT);
            if (problem.isEmpty() && unsettled.isEmpty()) {
                return;
            }
            problems.add(problem.or(() -> unsettled).orElseThrow());
        }
        throw new HarnessException(
                "cannot preload " + data.tag() + ": " + String.join("; ", problems));
    }

    /// {@return why it has failed; empty if it has not}
    private static Optional<String> attempt(Cluster cluster, SlotData data) {
        Optional<ChaosNode> owner = cluster.ownerOf(RunContext.slotOf(data.tag()));
        if (owner.isEmpty()) {
            return Optional.of("no primary answers");
        }
        int replicas = cluster.members(cluster.shardOf(owner.get())).size() - 1;
        try (NodeProbe probe = cluster.probe(owner.get(), TIMEOUT)) {
            return data.load()
                    .flatMap(batch -> store(probe, batch, replicas).stream())
                    .findFirst()
                    .map(problem -> owner.get().name() + " answers " + problem);
        }
    }

    private static Optional<String> store(NodeProbe probe, List<List<String>> batch, int replicas) {
        List<List<String>> commands = new ArrayList<>(batch);
        commands.add(command("WAIT", replicas, TIMEOUT.toMillis() / 2));
        List<Outcome> outcomes = probe.invokeAll(commands);
        if (outcomes.getLast() instanceof Outcome.Ok(Reply.Int(long count)) && count < replicas) {
            return Optional.of("WAIT " + replicas + " with " + count);
        }
        return outcomes.stream()
                .filter(outcome -> !outcome.isOk())
                .map(String::valueOf)
                .findFirst();
    }
}
