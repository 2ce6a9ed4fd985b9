// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares the events of real failures with the nodes' logs.
@SystemTest
class FailureTimesTest {
    private static final int FREEZES = Repetition.of("freezes", 1, 5);
    private static final int KILLS = Repetition.of("kills", 1, 20);
    private static final long TOLERANCE_MS = 1000;

    private record Event(long number, long timeMs, String kind, String object, JsonNode details) {
        static Event of(JsonNode json) {
            return new Event(
                    json.at("/metadata/number").asLong(),
                    json.at("/metadata/timeMs").asLong(),
                    json.at("/status/kind").asText(),
                    json.at("/status/object").asText(),
                    json.at("/status/details"));
        }
    }

    /// @param heardMs when a node last heard from the primary, by the logs
    private record Failure(String primary, String replica, long heardMs, long promotedMs) {}

    @TempDir Path temp;

    @Test
    void givenFrozenAndKilledPrimaries_whenEventsAreListed_thenEachFailurePrecedesItsFailover()
            throws Exception {
        try (var cluster = new TestCluster(temp, DunlinNode.program(temp))) {
            cluster.up();
            var watch =
                    CompletableFuture.supplyAsync(
                            () -> cluster.cli().run("events", "--watch", "-o", "json").out(),
                            task -> Thread.ofVirtual().start(task));
            var failures = new ArrayList<Failure>();
            for (int i = 0; i < FREEZES + KILLS; i++) {
                failures.add(fail(cluster, i < FREEZES, i >= FREEZES && (i - FREEZES) % 5 == 0));
            }

            awaitHealth(cluster);
            List<Event> events =
                    TestCluster.json(cluster.ok("events", "--limit", "1000", "-o", "json").out())
                            .get("items")
                            .valueStream()
                            .map(Event::of)
                            .toList();
            assertThat(ofKind(events, "FAILOVER")).hasSameSizeAs(failures);
            failures.forEach(failure -> assertTold(failure, events));
            assertThat(ofKind(events, "NODE_RESTARTED")).hasSize(KILLS);

            // The watch has ended with the control plane, at the first kill.
            List<Event> watched =
                    watch.get(Await.TIMEOUT_MS, TimeUnit.MILLISECONDS)
                            .lines()
                            .map(line -> Event.of(TestCluster.json(line)))
                            .filter(event -> !event.kind().isEmpty())
                            .toList();
            assertThat(watched).extracting(Event::number).doesNotHaveDuplicates();
            failures.subList(0, FREEZES).forEach(failure -> assertTold(failure, watched));
        }
    }

    /// Takes the primary of slot 0 down until it is replaced, and brings it back. It asks only the logs meanwhile.
    private static Failure fail(TestCluster cluster, boolean freeze, boolean withControlPlane)
            throws Exception {
        awaitHealth(cluster);
        String primary = cluster.ownerOf(0);
        String replica = cluster.replicaOf(primary);
        String suspicion = "node suspected node=" + cluster.idOf(primary) + " silentMs=(\\d+)";
        ManagedProcess process = hostOf(cluster, primary);
        if (withControlPlane) {
            cluster.state().processes().stream()
                    .filter(each -> each.kind() == ManagedProcess.Kind.CONTROL_PLANE)
                    .forEach(FailureTimesTest::kill);
        }
        long startMs = System.currentTimeMillis();
        if (freeze) {
            Programs.run("kill", "-STOP", process.pid());
        } else {
            kill(process);
        }
        List<Long> promotions = new ArrayList<>();
        try {
            Await.until(
                    replica + " is promoted",
                    () ->
                            promotions.addAll(
                                    times(
                                            cluster,
                                            hostOf(cluster, replica),
                                            "promoted by the cluster",
                                            startMs)));
            if (freeze) {
                Await.until(
                        "the outage is over for the control plane",
                        () -> hasEvent(cluster, "cluster-up", startMs));
            }
        } finally {
            if (freeze) {
                Programs.run("kill", "-CONT", process.pid());
            }
        }
        var heard = new ArrayList<Long>();
        for (ManagedProcess other : cluster.state().nodeProcesses()) {
            heard.addAll(times(cluster, other, suspicion, startMs));
        }
        if (!freeze) {
            cluster.up();
            // The next kill would take the new primary's record of its promotion with it.
            Await.until(
                    "the control plane has seen the return",
                    () -> hasEvent(cluster, "node-restarted", startMs));
        }
        return new Failure(primary, replica, Collections.max(heard), promotions.getFirst());
    }

    private static boolean hasEvent(TestCluster cluster, String kind, long startMs) {
        return TestCluster.json(cluster.ok("events", "--kind", kind, "-o", "json").out())
                .get("items")
                .valueStream()
                .anyMatch(json -> Event.of(json).timeMs() > startMs);
    }

    private static void assertTold(Failure failure, List<Event> events) {
        int failover = indexOf(events, "FAILOVER", failure.replica(), failure.promotedMs());
        int down = indexOf(events, "NODE_DOWN", failure.primary(), failure.heardMs());
        int start = indexOf(events, "CLUSTER_DOWN", "cluster", failure.heardMs());
        int end = indexOf(events, "CLUSTER_UP", "cluster", failure.promotedMs());
        assertThat(List.of(down, start, failover, end)).as("%s in %s", failure, events).isSorted();
        for (int index : List.of(failover, end)) {
            assertThat(events.get(index).details().get("durationMs").asLong())
                    .isCloseTo(failure.promotedMs() - failure.heardMs(), within(TOLERANCE_MS));
        }
    }

    /// {@return the position of the only such event near this time}
    private static int indexOf(List<Event> events, String kind, String object, long timeMs) {
        return events.indexOf(
                assertThat(ofKind(events, kind))
                        .filteredOn(event ->
                                event.object().equals(object)
                                        && Math.abs(event.timeMs() - timeMs) <= TOLERANCE_MS)
                        .as("%s of %s at %d in %s", kind, object, timeMs, events)
                        .singleElement()
                        .actual());
    }

    private static List<Event> ofKind(List<Event> events, String kind) {
        return events.stream().filter(event -> event.kind().equals(kind)).toList();
    }

    /// {@return the times of the lines since `startMs` that match, less the milliseconds in the pattern's group}
    private static List<Long> times(
            TestCluster cluster, ManagedProcess node, String text, long startMs)
            throws IOException {
        Path log = cluster.directory().resolve(node.name()).resolve(node.name() + ".log");
        var times = new ArrayList<Long>();
        Matcher line =
                Pattern.compile("(?m)^(\\S+) (\\S+) .*" + text).matcher(Files.readString(log));
        while (line.find()) {
            long timeMs =
                    LocalDateTime.parse(line.group(1) + "T" + line.group(2))
                            .atZone(ZoneId.systemDefault())
                            .toInstant()
                            .toEpochMilli();
            if (timeMs >= startMs) {
                times.add(timeMs - (line.groupCount() > 2 ? Long.parseLong(line.group(3)) : 0));
            }
        }
        return times;
    }

    private static void awaitHealth(TestCluster cluster) {
        Await.until(
                "every replica could take over",
                () -> {
                    String report = cluster.cli().run("check", "-o", "json").out();
                    return TestCluster.json(report)
                            .at("/status/findings")
                            .findValuesAsText("id")
                            .stream()
                            .noneMatch(id -> id.matches("(NODE|REPLICA|SHARD|VIEWS|CLUSTER)_.*"));
                });
    }

    private static ManagedProcess hostOf(TestCluster cluster, String address) {
        int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
        return cluster.state().hostOf(port).orElseThrow();
    }

    private static void kill(ManagedProcess process) {
        ProcessHandle handle = ProcessHandle.of(process.pid()).orElseThrow();
        handle.destroyForcibly();
        handle.onExit().join();
    }
}
