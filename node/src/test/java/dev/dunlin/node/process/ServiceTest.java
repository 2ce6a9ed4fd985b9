// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.RawConnection;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.ExpectedErrors;
import dev.dunlin.testkit.SystemTest;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A started process under a service manager, an init script, or the kernel's eye.
@SystemTest
@ExpectedErrors({"Error trying to save the DB", "not started", "the node on port"})
class ServiceTest {
    @TempDir private Path dir;

    @ParameterizedTest
    @CsvSource({
        "TERM, sigterm, false",
        "TERM, sigint, true",
        "INT, sigint, false",
        "INT, sigterm, true"
    })
    void givenOptionsForOneSignal_whenASignalComes_thenOnlyItsOwnCount(
            String signal, String configured, boolean saves) throws Exception {
        try (var node = new Started(dir, "--shutdown-on-" + configured + " nosave now")) {
            node.ask("SET", "a", "1");
            node.signal(signal);

            assertThat(node.status()).isZero();
            assertThat(Files.exists(dir.resolve("dump.rdb"))).isEqualTo(saves);
        }
    }

    @Test
    void givenASaveThatFailsAfterASignal_whenAnotherSignalSaysNotToSave_thenTheProcessEnds()
            throws Exception {
        try (var node = new Started(dir, "--shutdown-on-sigint nosave")) {
            node.ask("SET", "a", "1");
            Files.createDirectories(dir.resolve("dump.rdb/in-the-way"));
            node.signal("TERM");
            node.awaitOutput("can't exit");
            assertThat(node.ask("GET", "a")).isEqualTo("$1");

            node.signal("INT");
            assertThat(node.status()).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({"systemd, ''", "auto, @"})
    void givenSystemd_whenTwoNodesStartAndEnd_thenItIsToldAboutTheWholeProcess(
            String mode, String prefix) throws Exception {
        String socket = prefix + dir.resolve("notify");
        try (var systemd = new Mailbox(socket);
                var node =
                        new Started(
                                dir,
                                Map.of("NOTIFY_SOCKET", socket),
                                "--nodes 2 --daemonize yes --pidfile pid --supervised " + mode)) {
            assertThat(systemd.await("READY=1")).contains("STATUS=Ready");
            assertThat(dir.resolve("pid")).hasContent("" + node.process.pid());
            try (var second = new RawConnection(node.port + 1)) {
                assertThat(second.call("SET", "a", "1")).isEqualTo("+OK");
                assertThat(second.send("SHUTDOWN\r\n").isClosedByPeer()).isTrue();
            }
            assertThat(node.ask("INFO", "server")).contains("process_supervised:systemd");
            assertThat(systemd.find("STOPPING")).isEmpty();

            node.signal("TERM");
            systemd.await("STOPPING=1");
            assertThat(node.status()).isZero();
            assertThat(dir.resolve("pid")).doesNotExist();
        }
    }

    @Test
    void givenABrokenDump_whenStarted_thenSystemdIsNeverToldReady() throws Exception {
        Files.writeString(dir.resolve("dump.rdb"), "not a dump at all");
        String socket = dir.resolve("notify").toString();
        try (var systemd = new Mailbox(socket);
                var node =
                        new Started(dir, Map.of("NOTIFY_SOCKET", socket), "--supervised systemd")) {
            assertThat(node.status()).isOne();
            systemd.await("STOPPING=1");
            assertThat(systemd.find("READY")).isEmpty();
        }
    }

    @Test
    void givenDaemonize_whenStartedTwice_thenTheFirstStaysInTheBackgroundAndTheSecondFails()
            throws Exception {
        String options = "--daemonize yes --pidfile pid --logfile log --save \"\"";
        Path pidFile = dir.resolve("pid");
        try (var first = new Started(dir, options + " -")) {
            try (var in = first.process.getOutputStream()) {
                in.write("maxmemory 123456789\n".getBytes(UTF_8));
            }
            assertThat(first.status()).as(first.output()).isZero();
            String pid = Started.read(pidFile);
            ProcessHandle daemon = ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
            try (var second = new Started(dir, options + " --port " + first.port)) {
                assertThat(first.ask("CONFIG", "GET", "maxmemory")).contains("123456789");
                assertThat(first.ask("CONFIG", "GET", "save")).isEqualTo("[$save $]");
                assertThat(Started.read(Path.of("/proc", pid, "stat")).split(" ", -1)[5])
                        .as("its session")
                        .isEqualTo(pid);

                assertThat(second.status()).isOne();
                assertThat(second.output()).contains("cannot listen on");
                assertThat(dir.resolve("log")).content().contains("cannot listen on");
                assertThat(pidFile).hasContent(pid);

                daemon.destroy();
                Await.until("the daemon ends", () -> !Files.exists(pidFile));
            } finally {
                daemon.destroyForcibly();
            }
        }
    }

    @Test
    void givenOomScores_whenRolesAndDirectivesChange_thenTheKernelIsTold() throws Exception {
        int inherited = score(ProcessHandle.current().pid());
        try (var primary = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
                var node =
                        new Started(
                                dir,
                                "--nodes 2 --oom-score-adj yes --oom-score-adj-values 10 20 30")) {
            long pid = node.process.pid();
            node.ask("REPLICAOF", "127.0.0.1", "" + primary.getLocalPort());
            assertThat(score(pid)).isEqualTo(Math.min(1000, inherited + 10));
            Started.ask(node.port + 1, "REPLICAOF", "127.0.0.1", "" + primary.getLocalPort());
            Await.until("a replica's score", () -> score(pid) == Math.min(1000, inherited + 20));

            node.ask(
                    "CONFIG",
                    "SET",
                    "oom-score-adj",
                    "absolute",
                    "oom-score-adj-values",
                    "0 2000 2000");
            assertThat(score(pid)).isEqualTo(1000);
            node.set("oom-score-adj", "no");
            assertThat(score(pid)).isEqualTo(inherited);
        }
    }

    private static int score(long pid) {
        return Integer.parseInt(Started.read(Path.of("/proc/" + pid + "/oom_score_adj")));
    }
}
