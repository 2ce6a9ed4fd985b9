// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.scenario;

import dev.dunlin.benchmarks.scale.data.Keys;
import dev.dunlin.benchmarks.scale.data.Request;
import dev.dunlin.benchmarks.scale.pod.Pod;
import dev.dunlin.benchmarks.scale.pod.Waits;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// Times a scenario's work, while one client reads and another writes 3 MB/s.
///
/// Thread: the scenario's. The runner reads the phase and calls [#end], also while the scenario hangs.
public final class Measurement {
    private record Clients(SteadyClient reader, SteadyClient writer, long startNanos) {}

    private final Map<String, Long> counts = new ConcurrentHashMap<>();
    private final Map<String, List<Long>> series = new ConcurrentHashMap<>();
    private final List<String> unserved = new CopyOnWriteArrayList<>();
    private volatile @Nullable Clients clients;
    private volatile @Nullable Long endNanos;
    private volatile long startNanos;
    private volatile String laterPhase = "comparing";

    /// Measures work during which clients must notice nothing.
    void time(Testbed bed, Waits.Action work) throws IOException, InterruptedException {
        time(bed, Disruption.NONE, work);
    }

    void time(Testbed bed, Disruption disruption, Waits.Action work)
            throws IOException, InterruptedException {
        time(bed, disruption, () -> {}, work);
    }

    /// @param beforeWrites the beginning of the work, at which the data must be exactly known
    void time(Testbed bed, Disruption disruption, Waits.Action beforeWrites, Waits.Action work)
            throws IOException, InterruptedException {
        bed.cluster.checkRoles();
        int[] owners = bed.cluster.owners();
        List<Integer> ports = bed.cluster.pods().stream().map(Pod::port).toList();
        List<Request> read = List.of(Request.of(Keys.FIRST_SLOT, "GET", Keys.of("steady", 0)));
        var reader =
                new SteadyClient(owners, ports, disruption, bed.batchesPerSecond(), () -> read);
        var writer =
                new SteadyClient(
                        owners, ports, disruption, bed.batchesPerSecond(), bed::nextWrites);
        restartClock();
        clients = new Clients(reader, writer, startNanos);
        reader.start();
        beforeWrites.run();
        writer.start();
        work.run();
        endNanos = System.nanoTime();
        writer.finish();
        reader.finish();
        bed.cluster.checkRoles();
    }

    /// Leaves the work so far out of the duration.
    void restartClock() {
        startNanos = System.nanoTime();
    }

    void count(String name, long value) {
        counts.put(name, value);
    }

    /// Keeps the highest value of a count.
    void peak(String name, long value) {
        counts.merge(name, value, Math::max);
    }

    /// Records a further client that was not served. Any thread may call this.
    void unserved(String kind, String reason) {
        counts.merge("unserved " + kind, 1L, Long::sum);
        unserved.add(kind + ": " + reason);
    }

    /// Names what the scenario does after the timed work.
    void enter(String phase) {
        laterPhase = phase;
    }

    void sample(String resource, long value) {
        series.computeIfAbsent(resource, _ -> new CopyOnWriteArrayList<>()).add(value);
    }

    public String phase() {
        if (clients == null) {
            return "setting up";
        }
        return endNanos == null ? "working" : laterPhase;
    }

    /// Stops the clients if they still run.
    public Figures end() {
        Clients ran = clients;
        if (ran == null) {
            return new Figures(0, 0, 0, 0, 0, "", Map.of(), Map.of());
        }
        ran.reader.abort();
        ran.writer.abort();
        long end = Objects.requireNonNullElse(endNanos, System.nanoTime());
        return new Figures(
                (end - startNanos) / 1e9,
                ran.reader.longestMs(),
                ran.writer.longestMs(),
                Math.round(ran.writer.answered() * 1e9 / (end - ran.startNanos)),
                ran.reader.errors() + ran.writer.errors() + unserved.size(),
                unserved.isEmpty()
                        ? (ran.writer.errors() > 0 ? ran.writer : ran.reader).firstError()
                        : unserved.getFirst(),
                new TreeMap<>(counts),
                new TreeMap<>(series));
    }
}
