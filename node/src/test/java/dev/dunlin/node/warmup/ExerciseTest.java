// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Repetition;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One refused request would end each warm-up, and leave the launcher without a class cache.
class ExerciseTest {
    @Test
    void givenALosslessClusterWithTls_whenItGetsAllUsualRequests_thenNoneIsRefused()
            throws IOException {
        try (var nodes = new ScratchNodes(List.of());
                var exercise = new Exercise(nodes.startCluster(ScratchNodes.OWNER))) {
            ScratchNode owner = nodes.get(ScratchNodes.OWNER);
            owner.offerTls();
            Await.until("it is lossless", () -> nodes.complete(true));
            Await.until(
                    "the replica is in the in-sync set",
                    () -> ask(owner, "INFO").matches("(?s).*durability_members:\\w+,\\w+.*"));

            sendAll(exercise);

            assertThat(ask(owner, "INFO")).contains("durability_mode:lossless");
            assertThat(ask(owner, "CLIENT LIST")).contains("user=application", "user=default");
            String tlsPort = ask(owner, "CONFIG GET tls-port").lines().toList().get(4);
            assertThat(ask(owner, "CLIENT LIST")).contains("laddr=127.0.0.1:" + tlsPort + " ");
        }
    }

    @Test
    void givenANodeWithoutACluster_whenItGetsAllUsualRequests_thenItsReplicaGetsTheWrites()
            throws IOException {
        try (var nodes = new ScratchNodes(List.of());
                var exercise = new Exercise(nodes.startAlone())) {
            Await.until("it has a replica", () -> nodes.complete(false));
            ScratchNode replica = nodes.get(ScratchNodes.REPLICA);

            sendAll(exercise);

            Await.until("it has them", () -> ask(replica, "XLEN news").matches("(?s):[1-9].*"));
        }
    }

    @Test
    void givenTheRecordedDataSet_whenItIsReloaded_thenItHasLargeAndSmallValues()
            throws IOException {
        try (var nodes = new ScratchNodes(List.of("--enable-debug-command", "yes"))) {
            ScratchNode node = nodes.startAlone();
            try (var client = node.connect()) {
                LoadExercise.run(client, 2);
            }

            assertThat(ask(node, "OBJECT ENCODING sorted:1")).contains("skiplist");
            assertThat(ask(node, "OBJECT ENCODING sorted:2")).contains("listpack");
        }
    }

    /// The owner starts first, and compares its data with the replica's before it serves.
    @Test
    void givenAClusterWithAReplica_whenItHasStarted_thenItServes() throws IOException {
        for (int i = 0; i < Repetition.of(3, 30); i++) {
            try (var nodes = new ScratchNodes(List.of())) {
                assertThat(ask(nodes.startCluster(ScratchNodes.REPLICA), "SET k v"))
                        .startsWith("+OK");
            }
        }
    }

    @Test
    void givenTmpdir_whenANodeStarts_thenItsFilesAreThereUntilItCloses(@TempDir Path dir)
            throws IOException {
        Path parent = ScratchNodes.temporaryDirectory(Map.of("TMPDIR", dir.toString()));
        try (var nodes = new ScratchNodes(parent, List.of())) {
            nodes.startAlone();
            assertThat(dir).isDirectoryContaining("glob:**/dunlin-warm-up*");
        }
        assertThat(dir).isEmptyDirectory();
        assertThat(ScratchNodes.temporaryDirectory(Map.of("TMPDIR", dir + "/missing")))
                .isDirectory();
    }

    private static void sendAll(Exercise exercise) throws IOException {
        while (exercise.rounds() < UsualRequests.OTHERS.size()) {
            exercise.round();
        }
    }

    private static String ask(ScratchNode node, String command) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), node.port())) {
            String requests = "AUTH " + node.password() + "\r\n" + command + "\r\nQUIT\r\n";
            socket.getOutputStream().write(requests.getBytes(US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), US_ASCII)
                    .substring("+OK\r\n".length());
        }
    }
}
