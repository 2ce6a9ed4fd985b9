// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.cli.Cli;
import dev.dunlin.cli.ClusterCtl;
import dev.dunlin.cli.base.Environment;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `clusterctl down` with a node that takes its time, because it saves its data first.
@SystemTest
class StopTest {
    private static final int PORT = 7998;

    @TempDir Path temp;
    private Processes processes = new Processes(Path.of(""));
    private ManagedProcess node =
            LocalCluster.plan(3, 0, PORT, 7000, 5000, true).nodeProcesses().getFirst();

    @BeforeEach
    void useTheDirectory() {
        processes = new Processes(temp);
    }

    @AfterEach
    void killIt() {
        processes.kill(List.of(node));
    }

    /// Starts a node that saves, after SIGTERM, as soon as the file `go` exists.
    private void start() throws Exception {
        node =
                processes.start(
                        node,
                        List.of(
                                "/bin/sh",
                                "-c",
                                "trap 'while [ ! -e go ]; do sleep 0.05; done; echo x > saved; exit' TERM;"
                                        + " echo > ready; while :; do sleep 0.05; done",
                                "sh",
                                Integer.toString(PORT)),
                        temp.resolve("log"),
                        Map.of());
        new ClusterDirectory(temp).save(LocalCluster.plan(3, 0, PORT, 7000, 5000, true).with(node));
        Await.until("the node starts", () -> Files.exists(file("ready")));
    }

    private Path file(String name) {
        return processes.directory(node).resolve(name);
    }

    private Cli.Result down(String... options) {
        var cli = new Cli(temp).with("DUNLIN_DIR", temp.toString());
        return cli.run(Programs.words("down", options));
    }

    @Test
    void givenANodeThatStillSaves_whenTheTimeIsOver_thenItGoesOnAndTheNextDownWaitsForIt()
            throws Exception {
        start();

        var early = down("--timeout", "0");

        assertThat(early.status()).as(early.err()).isEqualTo(ExitCode.TIMED_OUT.status());
        assertThat(early.err())
                .contains("node-7998 did not stop in time")
                .contains("clusterctl down");
        assertThat(processes.isRunning(node)).isTrue();
        assertThat(down("--timeout", "0").status())
                .as("the next down still knows it")
                .isEqualTo(ExitCode.TIMED_OUT.status());

        Files.createFile(file("go"));
        var late = down();

        assertThat(late.status()).as(late.err()).isZero();
        assertThat(file("saved")).exists();
        assertThat(processes.isRunning(node)).isFalse();
    }

    @Test
    void givenAScript_whenItWipesWithoutYes_thenNothingIsStoppedOrDeleted() throws Exception {
        start();

        var refused = down("--wipe");

        assertThat(refused.status()).isEqualTo(ExitCode.NEEDS_APPROVAL.status());
        assertThat(refused.err()).contains("--yes");
        assertThat(processes.isRunning(node)).isTrue();
        assertThat(file("ready")).exists();
    }

    @Test
    void givenAClusterOfAnotherCopy_whenFoundByLookingUpwards_thenItIsNotStopped()
            throws Exception {
        Path found = temp.resolve(".dunlin/cluster");
        var state = LocalCluster.plan(3, 0, PORT, 7000, 5000, true);
        new ClusterDirectory(found).save(state.madeBy(Path.of("/opt/other")));
        Path copy = Files.createDirectories(temp.resolve("copy"));
        var err = new ByteArrayOutputStream();
        var terminal = Cli.unattended(err);

        int status = ClusterCtl.run(terminal, new Environment(temp, copy, Map.of()), "down");

        assertThat(status).isEqualTo(ExitCode.PRECONDITION.status());
        assertThat(err.toString(StandardCharsets.UTF_8))
                .contains("another copy of Dunlin, in /opt/other")
                .contains("--dir " + found);
    }

    @Test
    void givenALongWait_whenAskedAgainAndAgain_thenALineComesNowAndThen() {
        var lines = new ArrayList<String>();
        long[] nowNs = {0};
        var notes = new WaitNotes(lines::add, () -> nowNs[0]);

        for (int second = 0; second <= 24; second++) {
            nowNs[0] = Duration.ofSeconds(second).toNanos();
            notes.still("for node-7001");
        }

        assertThat(lines)
                .containsExactly(
                        "waiting for node-7001 (3 s)",
                        "waiting for node-7001 (13 s)",
                        "waiting for node-7001 (23 s)");
    }
}
