// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.workload;

import dev.dunlin.chaos.checker.BlockingTakes;
import dev.dunlin.chaos.checker.Resends;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Evidence;
import dev.dunlin.chaos.run.FinalReader;
import dev.dunlin.chaos.run.RunContext;
import dev.dunlin.chaos.run.Workload;
import dev.dunlin.chaos.traffic.FollowingClient;
import dev.dunlin.chaos.traffic.Pace;
import dev.dunlin.chaos.traffic.Workers;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;

/// Runs the clients of a [WorkloadType]: three for each slot, which take their steps at the same moments.
///
/// A workload with workers has a producer and a worker in each client group instead.
final class KeyedWorkload implements Workload {
    private static final List<String> GROUPS =
            List.of(RunContext.GROUP_A, RunContext.GROUP_B, RunContext.GROUP_B);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final double PRODUCER_PER_SECOND_MIN = 1;

    /// With more, workers would seldom wait.
    private static final double PRODUCER_PER_SECOND_MAX = 10;

    /// A worker's pace is this multiple of a producer's, so it waits again before the next element comes.
    private static final int WORKER_SPEEDUP = 5;

    private final WorkloadType type;
    private final List<String> tags;
    private final double perSecond;
    private final Map<String, KeySequence> keys = new LinkedHashMap<>();

    /// What one client of a slot does.
    private record Role(String group, Pace pace, Consumer<Session> step) {}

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
        var ids = new RequestIds(run.recorder().id());
        for (String tag : tags) {
            var sequence =
                    new KeySequence(
                            tag + run.recorder().id() + ":" + name() + ":", type.stepsPerKey());
            keys.put(tag, sequence);
            var values = new AtomicLong();
            ChaosNode owner = run.ownerOf(tag);
            for (Role role : roles(run.random().nextDouble())) {
                run.traffic()
                        .start(name() + "-" + tag, client(run, role, owner, sequence, values, ids));
            }
        }
    }

    private List<Role> roles(double phase) {
        double each = perSecond / tags.size() / GROUPS.size();
        ObjIntConsumer<Session> worker = type.worker();
        if (worker == null) {
            var pace = new Pace(each, phase);
            return GROUPS.stream().map(group -> new Role(group, pace, type.step())).toList();
        }
        double produced = Math.clamp(each / 2, PRODUCER_PER_SECOND_MIN, PRODUCER_PER_SECOND_MAX);
        var producing = new Pace(produced, phase);
        var waiting = new Pace(WORKER_SPEEDUP * produced);
        return List.of(
                new Role(RunContext.GROUP_A, producing, type.step()),
                new Role(RunContext.GROUP_B, producing, type.step()),
                new Role(RunContext.GROUP_A, waiting, session -> worker.accept(session, 0)),
                new Role(RunContext.GROUP_B, waiting, session -> worker.accept(session, 1)));
    }

    private Workers.Body client(
            RunContext run,
            Role role,
            ChaosNode owner,
            KeySequence sequence,
            AtomicLong values,
            RequestIds ids) {
        SplittableRandom random = run.random().split();
        return stopped -> {
            try (var primary =
                            new FollowingClient(
                                    run.cluster(), run.recorder(), owner, role.group, TIMEOUT);
                    var replica = new ReplicaClient(run, role.group, TIMEOUT)) {
                var client =
                        new Session.Client(
                                primary::send,
                                request -> replica.send(request, primary.node()),
                                random,
                                values,
                                new Resender(ids, stopped));
                for (; !stopped.getAsBoolean(); role.pace.await()) {
                    role.step.accept(new Session(name(), sequence, sequence.next(), client));
                }
            }
        };
    }

    @Override
    public List<Claim> judge(Evidence evidence) {
        if (name().equals(Resends.WITH_IDS)) {
            long answered = Resends.answered(evidence.history());
            return List.of(
                    Claim.guard("the server takes ONCE", answered > 0, answered + " answers"));
        }
        if (type.worker() == null) {
            return List.of();
        }
        long woken =
                BlockingTakes.woken(
                        evidence.history().operations().stream()
                                .filter(each -> each.workload().equals(name()))
                                .toList());
        return List.of(
                Claim.guard("a worker of " + name() + " was woken", woken > 0, woken + " times"));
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
                            reader::send,
                            _ -> {},
                            new SplittableRandom(0),
                            new AtomicLong(),
                            new Resender(new RequestIds(run.recorder().id()), () -> true));
            for (int number : sequence.used()) {
                type.read()
                        .accept(
                                new Session(
                                        name(), sequence, new KeySequence.Turn(number, 1), client));
            }
        }
    }
}
