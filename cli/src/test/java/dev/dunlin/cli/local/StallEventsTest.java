// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Io;
import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.RespClient;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Stalls of half a second in a lossless shard of real processes, as `clusterctl events` explains them afterwards.
@SystemTest
class StallEventsTest {
    private static final long STALL_MS = 500;

    /// On a busy machine, pauses of the process explain a part of each stall.
    private static final long EXPLAINED_MS_MIN = STALL_MS / 2;

    /// Such pauses can also use up a node's events, and the next one then takes a minute.
    private static final long WAIT_MS = 90_000;

    private static final String BUSY_SCRIPT =
            """
            local stop = os.clock() + ARGV[1] / 1000
            while os.clock() < stop do end
            return redis.call('INCR', KEYS[1])
            """;

    /// Delays the syncs of a process while a file has its id as the name.
    private static final String SLOW_DISK =
            """
            #include <stdio.h>
            #include <sys/syscall.h>
            #include <unistd.h>

            int fdatasync(int fd) {
                char name[4096];
                snprintf(name, sizeof name, "%s/%d", SWITCHES, getpid());
                if (access(name, F_OK) == 0) {
                    usleep(DELAY_MS * 1000);
                }
                return syscall(SYS_fdatasync, fd);
            }
            """;

    @TempDir private Path temp;

    @Test
    void givenASlowScriptFrozenNodesAndSlowDisks_whenEventsAreListed_thenEachIsExplainedOnce()
            throws Exception {
        Needs.linux();
        Needs.that(Needs.has("cc"), "cc");
        String[] options = {"--shards", "1", "--replicas", "2", "--node-timeout", "15000"};
        try (var cluster = new TestCluster(temp, programWithSlowDisk(), options)) {
            cluster.up();
            String primary = cluster.primaries().getFirst();
            String replica = cluster.replicaOf(primary);
            assertThat(cluster.ok("durability").out()).contains("lossless");
            try (var app = new RespClient(portOf(primary))) {
                app.call("ACL", "SETUSER", "app", "on", "nopass", "~*", "+@all");
                app.call("AUTH", "app", "any");
                app.call("EVAL", BUSY_SCRIPT, 1, "secret-key", 1);

                long sinceMs = System.currentTimeMillis();
                app.call("EVAL", BUSY_SCRIPT, 1, "secret-key", STALL_MS);
                awaitStall(cluster, sinceMs, primary, "ran EVAL for \\d+ ms, sent by user app");

                sinceMs = System.currentTimeMillis();
                workDuringFreeze(app, pidOf(cluster, replica));
                awaitStall(cluster, sinceMs, replica, "was frozen for");
                awaitStall(cluster, sinceMs, primary, "waited \\d+ ms for replica " + replica);

                sinceMs = System.currentTimeMillis();
                writeWithSlowDisk(app, pidOf(cluster, replica));
                awaitStall(cluster, sinceMs, replica, "waited \\d+ ms for its disk");
                awaitStall(cluster, sinceMs, primary, "waited \\d+ ms for replica " + replica);

                sinceMs = System.currentTimeMillis();
                writeWithSlowDisk(app, pidOf(cluster, primary));
                awaitStall(cluster, sinceMs, primary, "waited \\d+ ms for its disk");

                stopControlPlane(cluster);
                sinceMs = System.currentTimeMillis();
                workDuringFreeze(app, pidOf(cluster, primary));
                cluster.up();
                awaitStall(cluster, sinceMs, primary, "was frozen for");
                assertThat(stalls(cluster, sinceMs, primary))
                        .noneMatch(text -> text.contains("EVAL"));
            }
            assertThat(stalls(cluster, 0, primary))
                    .filteredOn(text -> text.contains("EVAL"))
                    .hasSize(1);
            var events = cluster.ok("events");
            assertThat(events.out()).contains(" stall ").doesNotContain("secret-key");
            assertThat(events.err()).doesNotContain("unavailable");
        }
    }

    private Path programWithSlowDisk() throws IOException {
        Path library = temp.resolve("slow-disk.so");
        Programs.run(
                "cc",
                List.of("-std=gnu23", "-shared", "-fPIC", "-o", library),
                List.of("-DSWITCHES=\"" + temp + "\"", "-DDELAY_MS=" + STALL_MS),
                Files.writeString(temp.resolve("slow-disk.c"), SLOW_DISK));
        Path program = DunlinNode.program(temp);
        String preloading = "\nexport LD_PRELOAD='" + library + "'\nexec ";
        return Files.writeString(program, Files.readString(program).replace("\nexec ", preloading));
    }

    private static int portOf(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    private static long pidOf(TestCluster cluster, String address) {
        return cluster.state().hostOf(portOf(address)).orElseThrow().pid();
    }

    private void writeWithSlowDisk(RespClient app, long pid) throws IOException {
        Path slow = Files.createFile(temp.resolve(Long.toString(pid)));
        app.call("INCR", "secret-key");
        Files.delete(slow);
    }

    /// The short scripts follow each other, so one of them or its commit spans the freeze.
    private static void workDuringFreeze(RespClient app, long pid) throws IOException {
        CompletableFuture<String> freeze =
                CompletableFuture.supplyAsync(() -> signal("-STOP", pid))
                        .thenApplyAsync(
                                _ -> signal("-CONT", pid),
                                CompletableFuture.delayedExecutor(STALL_MS, TimeUnit.MILLISECONDS));
        while (!freeze.isDone()) {
            app.call("EVAL", BUSY_SCRIPT, 1, "secret-key", 20);
        }
        freeze.join();
    }

    private static String signal(String signal, long pid) {
        return Io.get(() -> Programs.run("kill", signal, pid));
    }

    private static void stopControlPlane(TestCluster cluster) {
        for (ManagedProcess process : cluster.state().processes()) {
            if (process.kind() == ManagedProcess.Kind.CONTROL_PLANE) {
                ProcessHandle handle = ProcessHandle.of(process.pid()).orElseThrow();
                handle.destroy();
                Await.until("the control plane has ended", () -> !handle.isAlive());
            }
        }
    }

    private static void awaitStall(TestCluster cluster, long sinceMs, String node, String start) {
        Await.until(
                node + " " + start,
                WAIT_MS,
                () ->
                        stalls(cluster, sinceMs, node).stream()
                                .anyMatch(text -> text.matches(start + ".*")),
                () -> cluster.ok("events").out());
    }

    /// {@return the texts of the node's long stalls since then}
    private static List<String> stalls(TestCluster cluster, long sinceMs, String node) {
        String json =
                cluster.ok("events", "--kind", "stall", "--limit", "1000", "-o", "json").out();
        return TestCluster.json(json)
                .get("items")
                .valueStream()
                .filter(event -> event.at("/status/object").asText().equals(node))
                .filter(event -> durationMs(event) >= EXPLAINED_MS_MIN)
                .filter(event ->
                        event.at("/metadata/timeMs").asLong() + durationMs(event) / 2 > sinceMs)
                .map(event -> event.at("/status/text").asText())
                .toList();
    }

    private static long durationMs(JsonNode event) {
        return event.at("/status/details/durationMs").asLong();
    }
}
