// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Whatever happens to the harness, nothing that it created stays on the machine.
@SystemTest
class CleanupSmokeTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);

    @ParameterizedTest
    @ValueSource(strings = {"process", "netns"})
    void givenAFrozenNode_whenTheHarnessIsKilled_thenItsWatchdogRemovesEverything(
            String environment) throws IOException {
        assumePossible(environment);
        Process harness = orphanMaker(environment);
        try {
            Orphan orphan = Orphan.of(harness);
            assertThat(ProcStat.alive(orphan.pid())).isTrue();

            harness.destroyForcibly();

            assertThat(Cluster.await(LIMIT, orphan::isGone)).isTrue();
            assertThat(Shell.run("ip", "netns", "list")).doesNotContain("dlc" + orphan.runId());
        } finally {
            harness.destroyForcibly();
        }
    }

    @Test
    void givenTheWatchdogDiedToo_whenTheNextRunStarts_thenItSweepsWhatWasLeft() throws IOException {
        assumePossible("process");
        Process harness = orphanMaker("process");
        Orphan orphan;
        try {
            orphan = Orphan.of(harness);
            // The watchdog is the only child of the harness that is not the node.
            harness.children()
                    .filter(child -> child.pid() != orphan.pid())
                    .forEach(ProcessHandle::destroyForcibly);
        } finally {
            harness.destroyForcibly();
        }
        assertThat(Cluster.await(LIMIT, () -> !harness.isAlive())).isTrue();
        assertThat(orphan.isGone()).isFalse();

        RunDirectory.create().close();

        assertThat(Cluster.await(LIMIT, orphan::isGone)).isTrue();
    }

    @Test
    void givenOverlappingFilters_whenOneIsRemoved_thenTheOtherStaysAndEachCountsItsPackets() {
        assumePossible("netns");
        try (var target = new NetnsTarget()) {
            ChaosNode node =
                    Cluster.form(
                                    target,
                                    ServerUnderTest.redis(),
                                    ClusterSettings.standalone(Map.of()))
                            .node("n1");
            try (var near = new NodeProbe(node, target.clientAddress("A"), LIMIT);
                    var far = new NodeProbe(node, target.clientAddress("B"), LIMIT)) {
                Network network = target.network();
                Set<Link> links = Set.of(new Link("B", "n1"));
                var bus = network.apply(links, Network.Channel.BUS, new Network.Action.Drop(1));
                var reset = network.apply(links, Network.Channel.DATA, new Network.Action.Reset(1));
                var delay =
                        network.apply(
                                links,
                                Network.Channel.ALL,
                                new Network.Action.Delay(Duration.ofMillis(50)));

                assertThat(far.ask("PING")).isEmpty();
                assertThat(near.ask("PING")).contains("PONG");
                assertThat(reset.remove()).isPositive().isEqualTo(reset.remove());

                long startNs = System.nanoTime();
                assertThat(far.ask("PING")).contains("PONG");
                assertThat(Duration.ofNanos(System.nanoTime() - startNs))
                        .isGreaterThan(Duration.ofMillis(50));
                assertThat(delay.remove()).isPositive();
                assertThat(bus.remove()).isZero();
            }
        }
    }

    private static void assumePossible(String environment) {
        Needs.program("redis-server");
        Optional<String> obstacle = Targets.obstacle(environment);
        Needs.without(obstacle);
    }

    private static Process orphanMaker(String environment) throws IOException {
        return Programs.builder(
                        Programs.JAVA,
                        "-Xmx64m",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        OrphanMaker.class.getName(),
                        environment)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /// What a killed harness leaves behind.
    private record Orphan(long pid, Path dir) {
        static Orphan of(Process harness) throws IOException {
            // The harness prints one short line, so the reader can be dropped afterwards.
            BufferedReader reader = harness.inputReader();
            String line = reader.readLine();
            assertThat(line).as("first line of the harness").startsWith("READY ");
            String[] words = line.split(" ", -1);
            return new Orphan(Long.parseLong(words[1]), Path.of(words[2]));
        }

        String runId() {
            String run = dir.getName(dir.getNameCount() - 2).toString();
            return run.substring(run.indexOf('-') + 1);
        }

        boolean isGone() {
            return !ProcStat.alive(pid) && !Files.exists(dir);
        }
    }
}
