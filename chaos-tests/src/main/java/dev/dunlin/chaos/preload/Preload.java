// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.preload;

import static dev.dunlin.chaos.traffic.Request.command;

import dev.dunlin.chaos.checker.PreloadSteps;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.FaultSpan;
import dev.dunlin.chaos.history.History;
import dev.dunlin.chaos.history.Operation;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Evidence;
import dev.dunlin.chaos.run.FinalReader;
import dev.dunlin.chaos.run.RunContext;
import dev.dunlin.chaos.run.Workload;
import dev.dunlin.chaos.traffic.FollowingClient;
import dev.dunlin.chaos.traffic.Pace;
import dev.dunlin.chaos.traffic.Request;
import dev.dunlin.chaos.traffic.Workers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Fills the slots that have traffic, changes that data during the run, and checks all of it at the end.
///
/// Thread: the runner's. Each slot has one client with a thread of its own.
public final class Preload implements Workload {
    private static final double STEPS_PER_SLOT_AND_SECOND = 5;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final List<String> tags;
    private final long bytes;
    private final List<SlotData> slots = new ArrayList<>();
    private final Map<SlotData, Integer> finalSteps = new LinkedHashMap<>();
    private final SnapshotDriver snapshots = new SnapshotDriver();

    /// @param bytes the size of a snapshot of all slots together
    public Preload(List<String> tags, long bytes) {
        this.tags = tags;
        this.bytes = bytes;
    }

    @Override
    public String name() {
        return PreloadSteps.WORKLOAD;
    }

    @Override
    public boolean hasBulkKeys() {
        return true;
    }

    @Override
    public void prepare(Cluster cluster, long seed) {
        for (String tag : tags) {
            var data = new SlotData(tag, bytes / tags.size(), slots.size(), seed);
            Loader.load(cluster, data);
            slots.add(data);
        }
    }

    @Override
    public void start(RunContext run) {
        for (SlotData data : slots) {
            String group = run.random().nextBoolean() ? RunContext.GROUP_A : RunContext.GROUP_B;
            var pace = new Pace(STEPS_PER_SLOT_AND_SECOND, run.random().nextDouble());
            ChaosNode owner = run.ownerOf(data.tag());
            Workers.Body writer =
                    stopped -> {
                        try (var client =
                                new FollowingClient(
                                        run.cluster(), run.recorder(), owner, group, TIMEOUT)) {
                            for (; !stopped.getAsBoolean(); pace.await()) {
                                step(client, data);
                            }
                        }
                    };
            run.traffic().start(name() + "-" + data.tag(), writer);
        }
        run.traffic()
                .start(
                        "snapshots",
                        Workers.forEach(
                                run.cluster()::nodes,
                                node -> stopped -> snapshots.drive(run, node, stopped)));
    }

    /// WATCH discards a transaction that arrives after its client has given up and has taken the step again.
    private void step(FollowingClient client, SlotData data) {
        List<List<String>> read =
                List.of(command("WATCH", data.counter()), command("GET", data.counter()));
        client.send(request(data, Event.READ, "", read))
                .value()
                .map(steps -> Integer.parseInt(steps) + 1)
                .ifPresent(step ->
                        client.send(
                                request(data, Event.WRITE, step.toString(), data.write(step))
                                        .withResult(_ -> "OK")));
    }

    /// INCRBY 0 reads the counter, and discards a transaction that is still on its way.
    @Override
    public void readBack(RunContext run) {
        for (SlotData data : slots) {
            try (var reader = new FinalReader(run, data.tag())) {
                reader.send(
                                request(
                                        data,
                                        Event.READ,
                                        "",
                                        List.of(command("INCRBY", data.counter(), 0))))
                        .value()
                        .ifPresent(steps -> finalSteps.put(data, Integer.parseInt(steps)));
            }
        }
    }

    /// A slot whose counter could not be read is reported by another claim.
    @Override
    public List<Claim> inspect(RunContext run, String when) {
        return new Inspection(run).judge(finalSteps, when);
    }

    @Override
    public List<Claim> judge(Evidence evidence) {
        History history = evidence.history();
        List<Operation> writes =
                history.operations().stream()
                        .filter(each -> each.ok() && each.write() && each.workload().equals(name()))
                        .toList();
        List<FaultSpan> faults = history.faults().stream().filter(FaultSpan::effective).toList();
        return List.of(
                Claim.guard(
                        "the preloaded data was written to",
                        !writes.isEmpty(),
                        snapshots.summary(writes, faults)));
    }

    private Request request(
            SlotData data, String function, String argument, List<List<String>> commands) {
        return new Request(name(), function, data.tag() + name(), argument, commands);
    }
}
