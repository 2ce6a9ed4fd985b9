// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.workload;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.run.FinalReader;
import dev.dunlin.chaos.run.RunContext;
import dev.dunlin.chaos.run.Workload;
import dev.dunlin.chaos.traffic.FollowingClient;
import dev.dunlin.chaos.traffic.Pace;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/// Runs the clients of a [WorkloadType]: three for each slot, which take their steps at the same moments.
final class KeyedWorkload implements Workload {
    private static final List<String> GROUPS =
            List.of(RunContext.GROUP_A, RunContext.GROUP_B, RunContext.GROUP_B);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final WorkloadType type;
    private final List<String> tags;
    private final double perSecond;
    private final Map<String, KeySequence> keys = new LinkedHashMap<>();

    KeyedWorkload(WorkloadType type, List<String> tags, double perSecond) {
        this.type = type;
        this.tags = tags;
        this.perSecond = perSecond;
    }

    @Override
    public String name() {
        return type.name();
    }

    @Override
    public void start(RunContext run) {
        for (String tag : tags) {
            var sequence =
                    new KeySequence(
                            tag + run.recorder().id() + ":" + name() + ":", type.stepsPerKey());
            keys.put(tag, sequence);
            var values = new AtomicLong();
            var pace = new Pace(perSecond / tags.size() / GROUPS.size(), run.random().nextDouble());
            ChaosNode owner = run.ownerOf(tag);
            for (String group : GROUPS) {
                SplittableRandom random = run.random().split();
                run.traffic()
                        .start(
                                name() + "-" + tag,
                                stopped -> {
                                    try (var primary =
                                                    new FollowingClient(
                                                            run.cluster(),
                                                            run.recorder(),
                                                            owner,
                                                            group,
                                                            TIMEOUT);
                                            var replica = new ReplicaClient(run, group, TIMEOUT)) {
                                        var client =
                                                new Session.Client(
                                                        primary::send,
                                                        request ->
                                                                replica.send(
                                                                        request, primary.node()),
                                                        random,
                                                        values);
                                        for (; !stopped.getAsBoolean(); pace.await()) {
                                            type.step()
                                                    .accept(
                                                            new Session(
                                                                    name(),
                                                                    sequence,
                                                                    sequence.next(),
                                                                    client));
                                        }
                                    }
                                });
            }
        }
    }

    @Override
    public void readBack(RunContext run) {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            keys.entrySet().stream()
                    .map(slot ->
                            CompletableFuture.runAsync(
                                    () -> readBack(run, slot.getKey(), slot.getValue()), threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private void readBack(RunContext run, String tag, KeySequence sequence) {
        try (var reader = new FinalReader(run, tag)) {
            var client =
                    new Session.Client(
                            reader::send, _ -> {}, new SplittableRandom(0), new AtomicLong());
            for (int number : sequence.used()) {
                type.read()
                        .accept(
                                new Session(
                                        name(), sequence, new KeySequence.Turn(number, 1), client));
            }
        }
    }
}
