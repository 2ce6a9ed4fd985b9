// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.scenario;

import dev.dunlin.benchmarks.os.SocketQueues;
import dev.dunlin.benchmarks.scale.crowd.Crowd;
import dev.dunlin.benchmarks.scale.crowd.Draw;
import dev.dunlin.benchmarks.scale.crowd.DrawRules;
import dev.dunlin.benchmarks.scale.data.Keys;
import dev.dunlin.benchmarks.scale.pod.Pod;
import dev.dunlin.benchmarks.scale.pod.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// The scenario of one seed: a crowd works during an event, and then each node with data restarts.
///
/// Thread: the scenario's. The event and the crowd have threads of their own.
final class PressureWork {
    /// A crowd needs about 10 s. A client, a save or a migration that needs this long counts as not served.
    private static final Duration SERVICE_MAX = Duration.ofMinutes(2);

    /// How long a node may refuse writes after the crowd has left.
    private static final Duration RECOVERY_MAX = Duration.ofSeconds(20);

    /// A migration has begun when its target has grown by this much.
    private static final long COPIED_BYTES = 4 << 20;

    private static final Duration SAMPLE_PERIOD = Duration.ofMillis(100);

    /// The steady writes use one key for so much `maxmemory`.
    private static final int BYTES_PER_STEADY_KEY = 256 << 10;

    private final Testbed bed;
    private final Measurement measurement;
    private final Draw draw;
    private final Pod source;
    private final Pod target;
    private final Pod replica;
    private final Crowd crowd;

    PressureWork(Testbed bed, Measurement measurement, int seed) throws IOException {
        this.bed = bed;
        this.measurement = measurement;
        draw = DrawRules.draw(seed, bed.primary().number("memory", "maxmemory"));
        source = bed.primary();
        target = bed.cluster.primaries().get(1);
        replica = bed.cluster.replicas().getFirst();
        crowd = bed.crowd;
    }

    /// The replica is there before the data, which saves a full sync.
    static Group.SetUp setUp(int seed) {
        return (sandbox, size) -> {
            Draw draw = DrawRules.draw(seed, sandbox.deployment().settings().maxmemoryBytes());
            Files.writeString(sandbox.logs().resolve("draw.txt"), draw.describe() + "\n");
            int steadyKeys = (int) (draw.maxmemoryBytes() / BYTES_PER_STEADY_KEY);
            var bed = Testbed.withReplica(sandbox, size, steadyKeys);
            bed.load(draw);
            return bed;
        };
    }

    void run() throws IOException, InterruptedException {
        boolean migrates = draw.event() == Draw.Event.MIGRATION;
        measurement.time(bed, migrates ? Disruption.REDIRECTS : Disruption.NONE, this::press);
        crowd.longestRoundsMs()
                .forEach((load, ms) -> measurement.count("longest " + load + " round in ms", ms));
        if (crowd.refusals() > 0) {
            measurement.count("reads refused as too large", crowd.refusals());
        }
        if (draw.evicts()) {
            measurement.count("evicted keys", source.number("stats", "evicted_keys"));
        }
        Files.writeString(bed.sandbox.logs().resolve("info.txt"), source.ask("INFO"));
        int port = bed.cluster.owners()[Keys.FIRST_SLOT];
        Waits.retry(RECOVERY_MAX, () -> measurement.count(Figures.LOST_JOBS, crowd.settle(port)));
        if (migrates) {
            ClusterWork.awaitCleanUp(bed.cluster, bed.keys());
        }
        bed.compare();
        measurement.enter("the replica catches up");
        if (migrates) {
            Waits.until(
                    replica + " has as many keys as its primary",
                    () -> replica.ask("DBSIZE").equals(source.ask("DBSIZE")));
        } else {
            bed.compareCopy(replica);
        }
        bed.cluster.checkRoles();
        restart(migrates ? List.of(source, target) : List.of(source));
    }

    /// The crowd starts when the event has begun.
    private void press() throws IOException, InterruptedException {
        long targetBytes = target.number("memory", "used_memory");
        Waits.Condition begun =
                switch (draw.event()) {
                    case SAVE -> () -> source.number("persistence", "rdb_bgsave_in_progress") == 1;
                    case MIGRATION ->
                            () ->
                                    target.number("memory", "used_memory")
                                            > targetBytes + COPIED_BYTES;
                    case LAG, RESTART -> () -> true;
                };
        var ended = new AtomicBoolean();
        var running = new CountDownLatch(2);
        Waits.inParallel(
                3,
                task -> {
                    switch (task) {
                        case 0 -> {
                            runEvent();
                            ended.set(true);
                        }
                        case 1 -> {
                            Waits.until("the event has begun", () -> ended.get() || begun.holds());
                            crowd.run(
                                    source.port(),
                                    SERVICE_MAX,
                                    draw.replyBytesMax(),
                                    measurement::unserved);
                        }
                        default -> sampleMemoryUntil(running);
                    }
                    running.countDown();
                });
    }

    /// A platform thread takes the samples, because hundreds of busy clients would delay a virtual one.
    private void sampleMemoryUntil(CountDownLatch running)
            throws IOException, InterruptedException {
        var sampling =
                new FutureTask<>(() -> {
                    do {
                        sampleMemory();
                    } while (!running.await(SAMPLE_PERIOD.toMillis(), TimeUnit.MILLISECONDS));
                    return true;
                });
        Thread.ofPlatform().daemon().name("memory-samples").start(sampling);
        try {
            sampling.get();
        } catch (ExecutionException e) {
            throw new IOException("cannot sample the memory: " + e.getCause(), e);
        } finally {
            sampling.cancel(true);
        }
    }

    private void sampleMemory() throws IOException {
        SocketQueues queues = SocketQueues.read();
        for (Pod pod : bed.cluster.pods()) {
            Pod.Memory memory = pod.memory(queues);
            measurement.peak("peak of sockets in MB", Math.ceilDiv(memory.socketBytes(), 1 << 20));
            measurement.peak(
                    Figures.PEAK_WITH_SOCKETS_MB,
                    Math.ceilDiv(memory.anonymousBytes() + memory.socketBytes(), 1 << 20));
        }
    }

    private void runEvent() throws IOException, InterruptedException {
        switch (draw.event()) {
            case SAVE ->
                    operate(
                            "save",
                            () -> {
                                FileWork.beginSave(source);
                                FileWork.awaitSave(source);
                            });
            case MIGRATION ->
                    operate("migration", () -> ClusterWork.moveSlots(bed, target, draw.lastSlot()));
            case LAG -> replica.pause(Duration.ofMillis(draw.lagMs()));
            case RESTART -> restart(replica);
        }
    }

    /// The operator is one more client, which may not be served.
    private void operate(String name, Waits.Action operation) throws InterruptedException {
        try {
            Waits.within(SERVICE_MAX, operation);
        } catch (IOException e) {
            measurement.unserved(name, String.valueOf(e.getMessage()));
        }
    }

    private void restart(List<Pod> primaries) throws IOException, InterruptedException {
        measurement.enter("restarting");
        // The replica would take over, and its data would hide a loss in the file.
        bed.prepare(0);
        for (Pod primary : primaries) {
            restart(primary);
        }
        bed.cluster.awaitAgreement();
        measurement.enter("comparing after the restart");
        bed.compare();
    }

    private static void restart(Pod pod) throws IOException, InterruptedException {
        // The shutdown need not write a dump, which the start does not read.
        pod.configure("save", "");
        pod.stop();
        pod.start();
    }
}
