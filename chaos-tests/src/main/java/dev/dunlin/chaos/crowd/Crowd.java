// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.crowd;

import dev.dunlin.chaos.client.PipelineClient;
import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.history.History;
import dev.dunlin.chaos.nemesis.Fault;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Evidence;
import dev.dunlin.chaos.run.Experiment;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunContext;
import dev.dunlin.chaos.run.Workload;
import dev.dunlin.chaos.traffic.Workers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// One small node, and more clients than it can serve. It must refuse some of them clearly, serve the others without a pause, and never end.
///
/// The overload is the fault, and every violation is one of liveness. Thread: the runner's; the clients have their own threads.
public final class Crowd implements Workload {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration PING_INTERVAL = Duration.ofMillis(20);
    private static final long MIB = 1 << 20;

    /// @param memoryMib what the node may take in all
    /// @param fileDescriptors `ulimit -n` of the node, 0 for that of this process
    /// @param connections idle ones, besides the clients that do something
    /// @param pause of a client between two commands
    /// @param waitMax how long a PING may wait
    public record Plan(
            Duration length,
            int memoryMib,
            int fileDescriptors,
            int connections,
            Duration pause,
            Duration waitMax) {
        /// Three eighths of the memory are for data. The JVM itself takes some 100 MiB, and buffers take their limit twice.
        public ClusterSettings settings() {
            List<String> launcher = new ArrayList<>();
            if (fileDescriptors > 0) {
                launcher.addAll(List.of("prlimit", "--nofile=" + fileDescriptors));
            }
            launcher.addAll(
                    List.of(
                            "env",
                            "DUNLIN_HEAP=" + memoryMib / 8 + "m",
                            "DUNLIN_DIRECT=" + memoryMib / 8 + "m"));
            return ClusterSettings.standalone(
                            Map.of(
                                    "maxmemory",
                                    memoryMib * 3 / 8 + "mb",
                                    "save",
                                    "60 1",
                                    "appendonly",
                                    "yes",
                                    "auto-aof-rewrite-min-size",
                                    "16mb"))
                    .withLauncher(launcher);
        }
    }

    private final Plan plan;
    private final Consumer<String> progress;
    private final ReplyCounts replies = new ReplyCounts();
    private final List<String> problems = new ArrayList<>();
    private long longestWaitMs;
    private long memoryBytes;

    private Crowd(Plan plan, Consumer<String> progress) {
        this.plan = plan;
        this.progress = progress;
    }

    /// @param progress gets a line each minute
    public static Experiment experiment(Plan plan, Consumer<String> progress) {
        var crowd = new Crowd(plan, progress);
        return new Experiment(
                "crowd",
                "One small node gets more connections and data than it can take.",
                List.of(crowd),
                crowd::overload);
    }

    @Override
    public String name() {
        return "crowd";
    }

    /// Takes two thirds of `maxmemory`, so that the clients reach the limit on a slow machine too.
    @Override
    public void start(RunContext run) {
        try (var client = new PipelineClient(run.cluster().nodes().getFirst().address(), TIMEOUT)) {
            for (int i = 0; i < plan.memoryMib / 4; i++) {
                replies.reply(client.ask("SETRANGE", "filling:" + i, Long.toString(MIB - 1), "x"));
            }
        } catch (IOException e) {
            throw new HarnessException("cannot fill the node: " + e, e);
        }
    }

    private void overload(RunContext run) {
        ChaosNode node = run.cluster().nodes().getFirst();
        // The monitor connects first, so that it is not refused.
        try (var workers = new Workers();
                var monitor = new PipelineClient(node.address(), TIMEOUT)) {
            monitor.ask("PING");
            var overload =
                    Fault.alwaysEffective(
                            "overload",
                            node.name(),
                            plan.connections + " connections",
                            () -> startClients(node, workers),
                            () -> {
                                // The clients of a node that hangs may wait long.
                                if (problems.isEmpty()) {
                                    workers.stopAll();
                                }
                            });
            run.nemesis().inject(overload);
            monitor(node, monitor);
            run.nemesis().heal(overload);
        } catch (IOException e) {
            problems.add(
                    node.isRunning()
                            ? "PING was not answered: " + e.getMessage()
                            : "the node has ended");
        }
    }

    private void startClients(ChaosNode node, Workers workers) {
        var clients = new CrowdClients(node.address(), replies, plan.pause);
        for (int i = 0; i < 8; i++) {
            workers.start("mixed-" + i, clients.mixed(i));
            workers.start("slow-reader-" + i, clients.slowReader(i));
        }
        for (int i = 0; i < 4; i++) {
            workers.start("large-" + i, clients.large(i));
        }
        workers.start("hung-replica-1", clients.hungReplica());
        workers.start("hung-replica-2", clients.hungReplica());
        workers.start("crowd", clients.crowd(plan.connections));
    }

    private void monitor(ChaosNode node, PipelineClient monitor) throws IOException {
        long startNs = System.nanoTime();
        long minute = 0;
        while (System.nanoTime() - startNs < plan.length.toNanos()) {
            long sentNs = System.nanoTime();
            if (!succeeds(monitor, "PING")) {
                return;
            }
            longestWaitMs = Math.max(longestWaitMs, (System.nanoTime() - sentNs) / 1_000_000);
            memoryBytes = Math.max(memoryBytes, node.residentBytes());
            if (TimeUnit.NANOSECONDS.toMinutes(System.nanoTime() - startNs) > minute) {
                progress.accept(
                        "%d min: longest wait %d ms, %d MiB, %s"
                                .formatted(
                                        ++minute,
                                        longestWaitMs,
                                        memoryBytes / MIB,
                                        replies.counts()));
            }
            Cluster.pass(PING_INTERVAL);
        }
    }

    private boolean succeeds(PipelineClient client, String... command) throws IOException {
        if (client.ask(command) instanceof Reply.Failure(String text)) {
            problems.add(command[0] + ": " + text);
            return false;
        }
        return true;
    }

    /// After the overload the node must accept writes, and its log must have no error.
    @Override
    public void readBack(RunContext run) {
        ChaosNode node = run.cluster().nodes().getFirst();
        if (problems.isEmpty()) {
            try (var client = new PipelineClient(node.address(), TIMEOUT)) {
                succeeds(client, "FLUSHALL");
                succeeds(client, "SET", "after", "1");
            } catch (IOException e) {
                problems.add("no answer after the overload: " + e.getMessage());
            }
        }
        node.log()
                .lines()
                .filter(line -> line.contains(" ERROR ") || line.contains("OutOfMemory"))
                .distinct()
                .limit(5)
                .forEach(line -> problems.add("log: " + line));
    }

    @Override
    public long acknowledged(History history) {
        return replies.acknowledged();
    }

    @Override
    public List<Claim> judge(Evidence evidence) {
        evidence.measures().put(Measure.OPERATIONS, (double) replies.acknowledged());
        evidence.measures().put(Measure.LONGEST_WAIT_MS, (double) longestWaitMs);
        evidence.measures().put(Measure.MEMORY_MIB, (double) memoryBytes / MIB);
        return List.of(
                Claim.liveness(
                        "serves",
                        "the node serves during and after the overload",
                        problems.isEmpty(),
                        problems.isEmpty() ? "it did" : String.join("; ", problems)),
                Claim.liveness(
                        "latency",
                        "no PING waits longer than " + plan.waitMax.toMillis() + " ms",
                        longestWaitMs <= plan.waitMax.toMillis(),
                        longestWaitMs + " ms"),
                Claim.liveness(
                        "errors",
                        "every error names the limit that was reached",
                        replies.unclear().isEmpty(),
                        (replies.unclear().isEmpty() ? replies.counts() : replies.unclear())
                                .toString()),
                Claim.liveness(
                        "memory",
                        "the node takes at most " + plan.memoryMib + " MiB",
                        memoryBytes <= plan.memoryMib * MIB,
                        memoryBytes / MIB + " MiB"));
    }
}
