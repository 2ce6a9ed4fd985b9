// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.run;

import dev.dunlin.benchmarks.os.Pinning;
import dev.dunlin.benchmarks.server.ControlClient;
import dev.dunlin.benchmarks.server.Directories;
import dev.dunlin.benchmarks.server.ServerSpec;
import dev.dunlin.benchmarks.server.Shard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Kills the primary of three nodes, and measures the time until a write succeeds. The client asks the Sentinels in turn, every 10 ms.
///
/// The peers have three Sentinel processes. The judged server is Dunlin, whose nodes answer as Sentinels. Each round has new processes.
public final class FailoverBenchmark {
    private static final int TIMEOUT_MS = 1000;
    private static final Duration RETRY = Duration.ofMillis(10);
    private static final Duration WAIT_MAX = Duration.ofMinutes(10);
    private static final Pattern PORT = Pattern.compile("address=[^,]+:(\\d+),");

    /// The nodes exchange heartbeats meanwhile, and a JVM ends its start.
    private static final Duration SETTLE = Duration.ofSeconds(3);

    private FailoverBenchmark() {}

    /// @param specs the servers, the judged one last
    public static List<FailoverResult> run(List<ServerSpec> specs, Effort effort, Report report)
            throws IOException, InterruptedException {
        List<FailoverResult> results =
                specs.stream()
                        .map(spec -> new FailoverResult(spec.name(), new ArrayList<>()))
                        .toList();
        for (int round = 0; round < effort.rounds(); round++) {
            for (int i = 0; i < specs.size(); i++) {
                results.get(i).millis().add(measure(specs.get(i), i == specs.size() - 1));
            }
        }
        report.title(
                "ms from SIGKILL of the primary to the next write, with a timeout of %d ms",
                TIMEOUT_MS);
        for (FailoverResult result : results) {
            report.line(
                    "%-16s median %5.0f   rounds %s",
                    result.server(),
                    Median.of(result.millis(), Long::doubleValue),
                    result.millis());
        }
        return results;
    }

    private static long measure(ServerSpec spec, boolean judged)
            throws IOException, InterruptedException {
        Path files = Files.createTempDirectory("dunlin-bench-");
        try (var shard = new Shard()) {
            if (judged) {
                shard.formWithFailover(spec, Pinning.none(), TIMEOUT_MS);
            } else {
                shard.formWithSentinels(spec, TIMEOUT_MS, files);
            }
            Thread.sleep(SETTLE.plusMillis(RandomGenerator.getDefault().nextInt(TIMEOUT_MS)));
            ControlClient primary = shard.primary().control();
            primary.ask("SET", "count", "1");
            primary.ask("WAIT", "2", "0");
            long killedNanos = System.nanoTime();
            shard.primary().kill();
            if (!writeAgain(shard).equals("2")) {
                throw new IOException(
                        spec.name() + " has lost a write that both replicas had confirmed");
            }
            return Duration.ofNanos(System.nanoTime() - killedNanos).toMillis();
        } finally {
            Directories.delete(files);
        }
    }

    /// {@return the reply to the first write that another node than the killed one accepts}
    private static String writeAgain(Shard shard) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + WAIT_MAX.toNanos();
        String killed = Long.toString(shard.primary().pid());
        List<Integer> sentinels = shard.sentinelPorts();
        for (int attempt = 0; ; attempt++) {
            Thread.sleep(RETRY);
            try (var client =
                    new ControlClient(primaryPort(sentinels.get(attempt % sentinels.size())))) {
                if (client.info("server", "process_id").equals(killed)) {
                    throw new IOException("the killed primary still answers");
                }
                return client.ask("INCR", "count");
            } catch (IOException notYet) {
                if (System.nanoTime() - deadline > 0) {
                    throw new IOException(
                            shard.primary().name() + " does not fail over: " + notYet.getMessage(),
                            notYet);
                }
            }
        }
    }

    private static int primaryPort(int sentinelPort) throws IOException {
        try (var sentinel = new ControlClient(sentinelPort)) {
            Matcher port = PORT.matcher(sentinel.info("sentinel", "master0"));
            if (!port.find()) {
                throw new IOException("the Sentinel names no primary");
            }
            return Integer.parseInt(port.group(1));
        }
    }
}
