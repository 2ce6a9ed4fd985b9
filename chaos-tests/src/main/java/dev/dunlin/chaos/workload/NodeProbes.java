// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.workload;

import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.run.RunContext;
import dev.dunlin.chaos.run.Workload;
import dev.dunlin.chaos.traffic.Answer;
import dev.dunlin.chaos.traffic.JudgedClient;
import dev.dunlin.chaos.traffic.Pace;
import dev.dunlin.chaos.traffic.Request;
import dev.dunlin.chaos.traffic.Workers;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/// One client for each node, which writes to that node whatever its role, and then asks with WAIT whether all replicas have the write.
///
/// Other clients leave a node that fails. These stay, so they notice a node that answers although it was replaced. Their confirmed writes show how
/// far replication had come before a loss.
final class NodeProbes implements Workload {
    private static final double PER_SECOND = 25;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int WAIT_MS = 50;

    /// How long a slot is left alone after the node has redirected a write to it.
    private static final long REDIRECTED_NS = 400_000_000;

    private final List<String> tags;

    NodeProbes(List<String> tags) {
        this.tags = tags;
    }

    @Override
    public String name() {
        return "probe";
    }

    @Override
    public void start(RunContext run) {
        run.traffic()
                .start(
                        name(),
                        Workers.forEach(
                                run.cluster()::nodes,
                                node -> stopped -> probe(run, node, stopped)));
    }

    private void probe(RunContext run, ChaosNode node, BooleanSupplier stopped) {
        var pace = new Pace(PER_SECOND);
        Deque<String> turns = new ArrayDeque<>(tags);
        Map<String, Long> skipUntilNs = new HashMap<>();
        try (var client =
                new JudgedClient(
                        run.cluster(), run.recorder(), node, RunContext.GROUP_A, TIMEOUT)) {
            for (; !stopped.getAsBoolean() && run.cluster().nodes().contains(node); pace.await()) {
                long nowNs = run.recorder().nowNs();
                turns.stream()
                        .filter(tag -> skipUntilNs.getOrDefault(tag, 0L) <= nowNs)
                        .findFirst()
                        .ifPresent(tag -> {
                            Answer answer =
                                    write(
                                            run,
                                            node,
                                            client,
                                            JudgedClient.journalOf(tag, run.recorder()));
                            // After a timeout the same slot is tried again, so that a write waits
                            // for a paused node when it resumes.
                            if (!answer.unknown()) {
                                turns.remove(tag);
                                turns.addLast(tag);
                                skipUntilNs.put(tag, answer.isOk() ? 0 : nowNs + REDIRECTED_NS);
                            }
                        });
            }
        }
    }

    private Answer write(RunContext run, ChaosNode node, JudgedClient client, String journal) {
        int before = replicasOf(run, node);
        Answer answer = client.send(new Request(name(), Event.WRITE, journal, "", List.of()));
        if (answer.isOk() && before > 0) {
            client.send(
                    new Request(
                                    name(),
                                    Event.WAIT,
                                    journal,
                                    Long.toString(answer.index()),
                                    List.of(Request.command("WAIT", before, WAIT_MS)))
                            .withResult(reply ->
                                    reply instanceof Reply.Int(long count)
                                                    && count
                                                            >= Math.max(
                                                                    before, replicasOf(run, node))
                                            ? Event.CONFIRMED
                                            : null)
                            .withoutJournal());
        }
        return answer;
    }

    private static int replicasOf(RunContext run, ChaosNode node) {
        return run.cluster().members(run.cluster().shardOf(node)).size() - 1;
    }
}
