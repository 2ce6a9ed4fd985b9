// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.scenario;

import dev.dunlin.benchmarks.scale.data.Keys;
import dev.dunlin.benchmarks.scale.data.Model;
import dev.dunlin.benchmarks.scale.data.Request;
import dev.dunlin.benchmarks.scale.data.Shape;
import dev.dunlin.benchmarks.scale.data.Strings;
import dev.dunlin.benchmarks.scale.pod.Pod;
import dev.dunlin.benchmarks.scale.pod.Waits;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Scenarios in which the node deletes keys by itself.
final class CacheWork {
    private static final Strings SMALL = new Strings("small", 200);
    private static final Strings LARGE = new Strings("large", 10_000);
    private static final Strings EXPIRING = new Strings("ttl", 16);
    private static final int EXPIRING_KEYS = 5_000_000;
    private static final int LARGE_WRITES_PER_SECOND = 3000;
    private static final int LARGE_WRITES_PER_BATCH = 20;
    private static final int USED_KEY_PERIOD = 4;
    private static final long CACHE_BYTES_MIN = 32 << 20;
    private static final long EXPIRY_MARGIN_MS = 2000;

    private CacheWork() {}

    static void shiftSizes(Testbed bed, Measurement measurement)
            throws IOException, InterruptedException {
        Pod cache = bed.primary();
        long cacheBytes =
                Math.max(CACHE_BYTES_MIN, (long) (cache.number("memory", "maxmemory") * bed.size));
        cache.configure("maxmemory", Long.toString(cacheBytes));
        cache.configure("maxmemory-policy", "allkeys-lru");
        Model small =
                bed.fill(SMALL, (int) (cacheBytes / SMALL.valueBytes()), cacheBytes / 100 * 98);
        // The used keys are evicted last, so they keep every page partly filled.
        forKeys(
                bed,
                small.items(),
                USED_KEY_PERIOD,
                i -> Request.of(Keys.slot(i), "TOUCH", Keys.of(SMALL.prefix(), i)));
        var large =
                new Model(
                        LARGE,
                        Math.ceilDiv((int) (cacheBytes / LARGE.valueBytes()), Shape.BLOCK_ITEMS)
                                * Shape.BLOCK_ITEMS);
        measurement.time(
                bed,
                () -> {
                    var pace = new Pace(LARGE_WRITES_PER_SECOND);
                    try (var pipeline = bed.cluster.pipeline(false)) {
                        for (int i = 0; i < large.items(); i += LARGE_WRITES_PER_BATCH) {
                            pace.await(LARGE_WRITES_PER_BATCH);
                            pipeline.send(
                                    Collections.nCopies(LARGE_WRITES_PER_BATCH, large).stream()
                                            .map(Model::nextChange)
                                            .toList());
                        }
                        pipeline.finish();
                    }
                });
        // The replies of the comparison must not evict keys.
        cache.configure("maxmemory-policy", "noeviction");
        measurement.count("evicted keys", cache.number("stats", "evicted_keys"));
        measurement.count("remaining keys", Long.parseLong(cache.ask("DBSIZE")));
        try (var pipeline = bed.cluster.pipeline(true)) {
            Model.compare(
                    pipeline,
                    Stream.concat(bed.expected().stream(), Stream.of(small, large)).toList());
            if (pipeline.evictedKeys() > cache.number("stats", "evicted_keys")) {
                throw new IOException("data differs: more keys are missing than were evicted");
            }
        }
    }

    static void expire(Testbed bed, Measurement measurement)
            throws IOException, InterruptedException {
        long lasting = Long.parseLong(bed.primary().ask("DBSIZE"));
        // The TTLs need memory too.
        int keys = bed.fill(EXPIRING, bed.scaled(EXPIRING_KEYS), bed.fullBytes() / 2).items();
        measurement.count("keys", keys);
        bed.prepare(1);
        // The first pass shows how long it takes to set all TTLs.
        long beganMs = System.currentTimeMillis();
        expireAt(bed, keys, beganMs + Duration.ofDays(1).toMillis());
        long passMs = System.currentTimeMillis() - beganMs;
        long expiryMs = System.currentTimeMillis() + 2 * passMs + EXPIRY_MARGIN_MS;
        expireAt(bed, keys, expiryMs);
        long leftMs = expiryMs - System.currentTimeMillis();
        if (leftMs < 0) {
            throw new IOException(
                    "the keys expired before all TTLs were set; is the machine busy?");
        }
        measurement.time(
                bed,
                () -> {
                    Thread.sleep(leftMs);
                    measurement.restartClock();
                    Waits.until(
                            "the expired keys are deleted",
                            () -> Long.parseLong(bed.primary().ask("DBSIZE")) <= lasting);
                });
        bed.compare();
        bed.compareCopy(bed.cluster.replicas().getFirst());
    }

    private static void expireAt(Testbed bed, int keys, long unixMs) throws IOException {
        forKeys(
                bed,
                keys,
                1,
                i ->
                        Request.of(Keys.slot(i), "PEXPIREAT", Keys.of(EXPIRING.prefix(), i), unixMs)
                                .expecting(1));
    }

    private static void forKeys(Testbed bed, int keys, int period, IntFunction<Request> request)
            throws IOException {
        try (var pipeline = bed.cluster.pipeline(false)) {
            for (int first = 0; first < keys; first += Shape.BLOCK_ITEMS) {
                pipeline.send(
                        IntStream.range(first, first + Shape.BLOCK_ITEMS)
                                .filter(i -> i % period == 0)
                                .mapToObj(request)
                                .toList());
            }
            pipeline.finish();
        }
    }
}
