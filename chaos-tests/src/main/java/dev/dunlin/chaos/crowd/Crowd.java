// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.crowd;

import dev.dunlin.chaos.client.PipelineClient;
import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.ServerUnderTest;
import dev.dunlin.chaos.cluster.Standalone;
import dev.dunlin.chaos.traffic.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// One small node, and more clients than it can serve as they wish. It must refuse some of them clearly, serve the others without a pause, and never
/// end.
///
/// Thread: one owner; the clients have their own threads.
public final class Crowd {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final long LOOK_MS = 20;
    private static final long MIB = 1 << 20;

    /// What the crowd is like.
    ///
    /// @param memoryMib what the node may take in all
    /// @param fileHandles `ulimit -n` of the node, 0 for that of this process
    /// @param connections idle ones, besides the clients that do something
    /// @param pause of a client between two commands
    /// @param waitMax how long a PING may wait
    public record Plan(
            Duration length,
            int memoryMib,
            int fileHandles,
            int connections,
            Duration pause,
            Duration waitMax) {}

    /// How it went.
    ///
    /// @param longestWaitMs longest time that a PING waited
    /// @param memoryMib most resident memory
    /// @param counts what the clients were told
    /// @param violations what must not happen
    public record Result(
            long longestWaitMs,
            long memoryMib,
            Map<String, Long> counts,
            List<String> violations) {}

    private final Plan plan;
    private final Consumer<String> progress;
    private final Tally tally = new Tally();
    private final List<String> violations = new ArrayList<>();
    private long longestWaitNs;
    private long memoryBytes;

    private Crowd(Plan plan, Consumer<String> progress) {
        this.plan = plan;
        this.progress = progress;
    }

    /// Starts a node, lets the crowd in for as long as planned, and looks at what is left.
    ///
    /// @param progress gets a line each minute
    public static Result run(ServerUnderTest server, Plan plan, Consumer<String> progress) {
        var crowd = new Crowd(plan, progress);
        try (Standalone place = Standalone.create(server, crowd.limits(), crowd.environment())) {
            place.start()
                    .ifPresent(problem -> {
                        throw new HarnessException(problem);
                    });
            crowd.letIn(place.node());
            crowd.afterwards(place);
            crowd.keepLog(place.node());
        } catch (IOException e) {
            throw new HarnessException("cannot read the node's files", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HarnessException("interrupted among the crowd", e);
        }
        return crowd.result();
    }

    /// Three eighths of the memory are for data. The JVM itself takes some 100 MiB, and buffers take their limit twice.
    private Map<String, String> limits() {
        return Map.of(
                "maxmemory", plan.memoryMib() * 3 / 8 + "mb",
                "save", "60 1",
                "appendonly", "yes",
                "auto-aof-rewrite-min-size", "16mb");
    }

    private List<String> environment() {
        List<String> command = new ArrayList<>();
        if (plan.fileHandles() > 0) {
            command.addAll(List.of("prlimit", "--nofile=" + plan.fileHandles()));
        }
        command.addAll(
                List.of(
                        "env",
                        "DUNLIN_HEAP=" + plan.memoryMib() / 8 + "m",
                        "DUNLIN_DIRECT=" + plan.memoryMib() / 8 + "m"));
        return command;
    }

    private void letIn(ChaosNode node) throws IOException, InterruptedException {
        var guests = new Guests(node.address(), tally, plan.pause());
        // It is connected first, so that it has a place.
        try (var workers = new Workers();
                var watcher = new PipelineClient(node.address(), PATIENCE)) {
            fill(watcher);
            for (int i = 0; i < 8; i++) {
                workers.start("mixed-" + i, guests.mixed(i));
                workers.start("slow-reader-" + i, guests.slowReader(i));
            }
            for (int i = 0; i < 4; i++) {
                workers.start("large-" + i, guests.large(i));
            }
            workers.start("hung-replica-1", guests.hungReplica());
            workers.start("hung-replica-2", guests.hungReplica());
            workers.start("crowd", guests.crowd(plan.connections()));
            watch(node, watcher);
            // If it hangs, its clients may wait long.
            if (violations.isEmpty()) {
                workers.stopAll();
            }
        }
    }

    /// Takes two thirds of `maxmemory`, so that the crowd reaches the limit on a slow machine too.
    private void fill(PipelineClient client) throws IOException {
        for (int i = 0; i < plan.memoryMib() / 4; i++) {
            tally.reply(client.ask("SETRANGE", "filling:" + i, Long.toString(MIB - 1), "x"));
        }
    }

    private void keepLog(ChaosNode node) throws IOException {
        if (!result().violations().isEmpty()) {
            Path kept = Files.createTempFile("dunlin-crowd-", ".log");
            Files.writeString(kept, node.log());
            progress.accept("the node's log is kept in " + kept);
        }
    }

    private void watch(ChaosNode node, PipelineClient watcher) throws InterruptedException {
        long startNs = System.nanoTime();
        long minute = 0;
        while (System.nanoTime() - startNs < plan.length().toNanos()) {
            long sentNs = System.nanoTime();
            try {
                Reply reply = watcher.ask("PING");
                if (reply instanceof Reply.Failure(String text)) {
                    violations.add("PING: " + text);
                    return;
                }
            } catch (IOException e) {
                violations.add(
                        node.isRunning()
                                ? "PING was not answered: " + e.getMessage()
                                : "the node has ended");
                return;
            }
            longestWaitNs = Math.max(longestWaitNs, System.nanoTime() - sentNs);
            memoryBytes = Math.max(memoryBytes, node.residentBytes());
            long minutes = TimeUnit.NANOSECONDS.toMinutes(System.nanoTime() - startNs);
            if (minutes > minute) {
                minute = minutes;
                progress.accept(
                        "%d min: longest wait %d ms, %d MiB, %s"
                                .formatted(
                                        minute,
                                        TimeUnit.NANOSECONDS.toMillis(longestWaitNs),
                                        memoryBytes / MIB,
                                        tally.counts()));
            }
            TimeUnit.MILLISECONDS.sleep(LOOK_MS);
        }
    }

    /// The crowd has gone: the node must be as good as new.
    private void afterwards(Standalone place) throws IOException {
        if (!violations.isEmpty()) {
            violations.add("log: " + place.logTail());
            return;
        }
        ChaosNode node = place.node();
        try (var client = new PipelineClient(node.address(), PATIENCE)) {
            if (client.ask("FLUSHALL") instanceof Reply.Failure(String text)) {
                violations.add("FLUSHALL afterwards: " + text);
            }
            if (client.ask("SET", "after", "1") instanceof Reply.Failure(String text)) {
                violations.add("SET afterwards: " + text);
            }
        }
        try (var lines = node.log().lines()) {
            lines.filter(line -> line.contains(" ERROR ") || line.contains("OutOfMemory"))
                    .distinct()
                    .limit(5)
                    .forEach(line -> violations.add("log: " + line));
        }
    }

    private Result result() {
        List<String> all = new ArrayList<>(violations);
        if (TimeUnit.NANOSECONDS.toMillis(longestWaitNs) > plan.waitMax().toMillis()) {
            all.add("a PING waited longer than " + plan.waitMax().toMillis() + " ms");
        }
        tally.unclear()
                .forEach((text, count) -> all.add("unclear error, " + count + " times: " + text));
        if (memoryBytes > plan.memoryMib() * MIB) {
            all.add("it took " + memoryBytes / MIB + " MiB of memory");
        }
        var counts = new java.util.TreeMap<String, Long>();
        tally.counts().forEach((what, count) -> counts.put(what, count.sum()));
        return new Result(
                TimeUnit.NANOSECONDS.toMillis(longestWaitNs),
                memoryBytes / MIB,
                counts,
                List.copyOf(all));
    }
}
