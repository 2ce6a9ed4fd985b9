// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.application;

import static java.util.Objects.requireNonNull;

import dev.dunlin.benchmarks.os.Pinning;
import dev.dunlin.benchmarks.os.ProcessMemory;
import dev.dunlin.benchmarks.server.Cluster;
import dev.dunlin.benchmarks.server.ServerSpec;
import dev.dunlin.benchmarks.traffic.Mix;
import dev.dunlin.benchmarks.traffic.Target;
import dev.dunlin.benchmarks.traffic.TrafficGenerator;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// New nodes of one server in one [Setup], with a generator that is connected to them.
///
/// Thread: the generator's, but see [Cluster] and [CpuSampler].
final class Deployment implements AutoCloseable {
    final Cluster cluster;
    final CpuSampler sampler;

    private final Setup setup;
    private final ServerSpec spec;
    private final Mix mix;
    private @Nullable TrafficGenerator generator;
    private double startSeconds;
    private double startCpuSeconds;

    Deployment(Setup setup, ServerSpec spec, Mix mix) throws IOException {
        this.setup = setup;
        this.spec = spec;
        this.mix = mix;
        cluster = new Cluster(spec);
        sampler = new CpuSampler(cluster);
    }

    /// Returns when the nodes are ready. Close the deployment even if this fails.
    void start(boolean dunlin, Pinning pinning) throws IOException, InterruptedException {
        long beganNanos = System.nanoTime();
        Target target = deploy(dunlin, pinning);
        List<String> afterWrites =
                setup == Setup.LOSSLESS && !dunlin ? List.of("WAITAOF", "1", "1", "0") : List.of();
        generator = new TrafficGenerator(target, mix, afterWrites);
        generator.connect();
        startCpuSeconds = sampler.next().nanos() / 1e9;
        startSeconds = (System.nanoTime() - beganNanos) / 1e9;
    }

    /// Starts the nodes as the Helm chart does.
    private Target deploy(boolean dunlin, Pinning pinning)
            throws IOException, InterruptedException {
        Map<String, String> directives =
                new HashMap<>(
                        Map.of(
                                "appendonly",
                                "yes",
                                "appendfsync",
                                setup == Setup.LOSSLESS ? "always" : "everysec",
                                "maxmemory",
                                "1gb",
                                "cluster-node-timeout",
                                "5000",
                                "cluster-allow-replica-migration",
                                "no"));
        if (dunlin) {
            directives.putAll(Map.of("io-transport", "epoll", "cluster-voters", "all"));
        }
        if (setup == Setup.OWN_CORE || setup == Setup.PROMOTION) {
            pinning.pinThisProcess();
        } else {
            pinning.shareBothCores();
        }
        if (setup.hasTls()) {
            cluster.useTls();
        }
        if (setup == Setup.COLD) {
            cluster.skipWarmUp();
        }
        cluster.form(
                setup.shards,
                setup == Setup.OWN_CORE ? pinning : Pinning.none(),
                setup == Setup.PROMOTION ? pinning : Pinning.none(),
                directives);
        if (setup == Setup.LOSSLESS && dunlin) {
            cluster.makeLossless();
        }
        return setup.hasTls() ? cluster.secureTarget() : cluster.plainTarget();
    }

    TrafficGenerator generator() {
        return requireNonNull(generator);
    }

    Trial.Result result(Measured measured, List<Integer> windowEndsSeconds) throws IOException {
        return new Trial.Result(
                setup.toString(),
                spec.name(),
                cluster.version(),
                mix.toString(),
                startSeconds,
                startCpuSeconds,
                residentBytes(),
                measured.betweenTurnsNanos() / 1e9,
                measured.windows(windowEndsSeconds),
                measured.intervals());
    }

    private long residentBytes() throws IOException {
        long sum = 0;
        for (long pid : cluster.pids()) {
            sum += ProcessMemory.residentBytes(pid);
        }
        return sum / cluster.pids().size();
    }

    @Override
    public void close() throws IOException {
        try (cluster) {
            if (generator != null) {
                generator.close();
            }
        }
    }
}
