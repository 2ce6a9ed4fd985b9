// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.scenario;

import static dev.dunlin.benchmarks.scale.scenario.ManyClients.request;

import dev.dunlin.benchmarks.scale.data.Keys;
import dev.dunlin.benchmarks.scale.pod.Pod;
import dev.dunlin.benchmarks.scale.pod.Program;
import dev.dunlin.benchmarks.scale.pod.Waits;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Replaces connections, scripts and keys for a long time, and samples what the primary and its replica hold.
///
/// Each period has one save and one sample. It lasts a minute, or less in a soak that would have too few samples.
record Soak(int minutes) implements Scenario.Work {
    private static final int PERIODS_MIN = 12;
    private static final int CLIENTS = 500;
    private static final int CONNECTIONS_PER_SECOND = 100;
    private static final int TTL_MS = 3000;
    private static final int VALUE_BYTES_MAX = 20_000;
    private static final Pattern HEAP_TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");

    @Override
    public void run(Testbed bed, Measurement measurement) throws IOException, InterruptedException {
        bed.prepare(1);
        long lasting = Long.parseLong(bed.primary().ask("DBSIZE"));
        try (var clients = new ManyClients()) {
            clients.connectAll(bed.scaled(CLIENTS), bed.primary().port());
            measurement.time(bed, () -> churn(bed, measurement, clients));
        }
        Waits.until(
                "the expired keys are deleted",
                () -> Long.parseLong(bed.primary().ask("DBSIZE")) <= lasting);
        bed.compare();
        bed.compareCopy(bed.cluster.replicas().getFirst());
    }

    private void churn(Testbed bed, Measurement measurement, ManyClients clients)
            throws IOException, InterruptedException {
        int periods = Math.max(PERIODS_MIN, minutes);
        long periodNanos = Duration.ofMinutes(minutes).toNanos() / periods;
        long startNanos = System.nanoTime();
        var pace = new Pace(CONNECTIONS_PER_SECOND);
        int sessions = 0;
        for (int period = 1; period <= periods; period++) {
            FileWork.beginSave(bed.primary());
            do {
                pace.await(1);
                replaceClient(clients, bed.primary().port(), sessions++);
            } while (System.nanoTime() - startNanos < period * periodNanos);
            FileWork.awaitSave(bed.primary());
            sample(measurement, "primary", bed.primary());
            sample(measurement, "replica", bed.cluster.replicas().getFirst());
        }
        measurement.count("connections", sessions);
    }

    /// The new connection is left with state that the node must free when it closes.
    private static void replaceClient(ManyClients clients, int port, int session)
            throws IOException {
        int client = session % clients.count();
        String string = Keys.named("string" + session);
        String hash = Keys.named("hash" + session);
        byte[] value = Keys.value(session, 0, ThreadLocalRandom.current().nextInt(VALUE_BYTES_MAX));
        String script = "redis.call('HSET', KEYS[1], 'field', ARGV[1]) return " + session;
        clients.connect(client, new Socket(), port);
        clients.call(client, request("SET", string, value, "PX", TTL_MS));
        clients.call(client, request("EVAL", script, 1, hash, value).expecting(session));
        clients.call(client, request("UNLINK", hash).expecting(1));
        switch (session % 3) {
            case 0 -> clients.call(client, request("WATCH", string));
            case 1 -> clients.call(client, request("SUBSCRIBE", string));
            default -> clients.send(client, request("BLPOP", hash, 0));
        }
    }

    private static void sample(Measurement measurement, String role, Pod pod)
            throws IOException, InterruptedException {
        pod.awaitNoSnapshot();
        measurement.sample(role + " resident bytes", pod.residentBytes());
        measurement.sample(role + " live heap bytes", liveHeapBytes(pod));
        measurement.sample(role + " threads", countEntries(pod, "task"));
        measurement.sample(role + " open files", countEntries(pod, "fd"));
    }

    /// The histogram collects all garbage first.
    private static long liveHeapBytes(Pod pod) throws IOException, InterruptedException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Matcher total =
                HEAP_TOTAL.matcher(
                        Program.run(jcmd, Long.toString(pod.pid()), "GC.class_histogram"));
        if (!total.find()) {
            throw new IOException("jcmd has printed no total for the heap of " + pod);
        }
        return Long.parseLong(total.group(1));
    }

    private static long countEntries(Pod pod, String directory) throws IOException {
        try (Stream<Path> entries = Files.list(Path.of("/proc/" + pod.pid(), directory))) {
            return entries.count();
        }
    }
}
