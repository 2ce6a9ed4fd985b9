// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.run;

import dev.dunlin.benchmarks.load.BatchClient;
import dev.dunlin.benchmarks.os.Pinning;
import dev.dunlin.benchmarks.server.ServerProcess;
import dev.dunlin.benchmarks.server.ServerSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Measures how much physical memory data takes after it was overwritten ten times
/// with values of changing sizes, and after most of it was deleted.
///
/// Each figure is taken once it has stopped falling, so that a server gets credit for the memory it frees in the background.
public final class ChurnBenchmark {
    private static final int ROUNDS = 10;
    private static final int BATCH = 64;
    private static final int SMALLEST_BYTES = 16;

    /// The mean size doubles from round to round, and starts again after this many.
    private static final int SIZES = 5;

    private static final int DELETED_PERCENT = 80;
    private static final long SEED = 7;
    private static final long STEADY_NANOS = TimeUnit.SECONDS.toNanos(15);
    private static final long SETTLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(180);

    private final Pinning pinning;
    private final Effort effort;

    /// A test for servers that run where `pinning` says.
    public ChurnBenchmark(Pinning pinning, Effort effort) {
        this.pinning = pinning;
        this.effort = effort;
    }

    /// {@return the results for a server that is started for this test}
    public List<ChurnResult> run(ServerSpec spec) throws IOException, InterruptedException {
        int keys = (int) effort.loadKeys() / 5;
        try (var server = ServerProcess.start(spec, pinning);
                var client = new BatchClient(server.port())) {
            var random = new SplittableRandom(SEED);
            // Any load brings in code and buffers, which must not count as data.
            for (int round = 0; round < ROUNDS; round++) {
                write(client, random, keys / 5, SMALLEST_BYTES << (round % SIZES));
            }
            server.flush();
            settle(server);
            var measure = new Measure(server);
            for (int round = 0; round < ROUNDS; round++) {
                write(client, random, keys, SMALLEST_BYTES << (round % SIZES));
            }
            measure.at("written " + ROUNDS + " times");
            delete(client, random, keys);
            measure.at(DELETED_PERCENT + " % deleted");
            return measure.results;
        }
    }

    /// The figures of one server.
    private static final class Measure {
        private final ServerProcess server;
        private final long usedBase;
        private final long residentBase;
        private final List<ChurnResult> results = new ArrayList<>();

        Measure(ServerProcess server) throws IOException {
            this.server = server;
            usedBase = server.usedBytes();
            residentBase = server.residentBytes();
        }

        void at(String point) throws IOException {
            double seconds = settle(server);
            results.add(
                    new ChurnResult(
                            server.name(),
                            point,
                            Long.parseLong(server.control().ask("DBSIZE")),
                            usedBase,
                            server.usedBytes(),
                            residentBase,
                            server.residentBytes(),
                            seconds));
        }
    }

    /// Writes `keys` times to a random key, with values of 1 to `2 * meanBytes` bytes.
    private static void write(BatchClient client, SplittableRandom random, int keys, int meanBytes)
            throws IOException {
        long[] batch = new long[BATCH];
        int[] bytes = new int[BATCH];
        for (int from = 0; from < keys; from += BATCH) {
            for (int i = 0; i < BATCH; i++) {
                batch[i] = random.nextInt(keys);
                bytes[i] = 1 + random.nextInt(2 * meanBytes);
            }
            client.set(batch, BATCH, bytes);
        }
    }

    private static void delete(BatchClient client, SplittableRandom random, int keys)
            throws IOException {
        long[] batch = new long[BATCH];
        int count = 0;
        for (int key = 0; key < keys; key++) {
            if (random.nextInt(100) < DELETED_PERCENT) {
                batch[count++] = key;
            }
            if (count == BATCH || key == keys - 1) {
                client.delete(batch, count);
                count = 0;
            }
        }
    }

    /// Waits until the physical memory no longer falls.
    ///
    /// @return seconds until it reached its lowest value
    private static double settle(ServerProcess server) throws IOException {
        long start = System.nanoTime();
        long smallest = Long.MAX_VALUE;
        long since = start;
        while (System.nanoTime() - since < STEADY_NANOS
                && System.nanoTime() - start < SETTLE_NANOS_MAX) {
            long resident = server.residentBytes();
            if (resident < smallest - (1 << 20)) {
                smallest = resident;
                since = System.nanoTime();
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
        }
        return (since - start) / 1e9;
    }
}
