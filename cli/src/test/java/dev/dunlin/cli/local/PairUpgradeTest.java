// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.cli.ClusterCtl;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.RespClient;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Upgrades a pair and an archive of the previous release.
///
/// The order gives every mixture: old followers with new nodes, and new followers with old nodes.
@Tag(Repetition.TAG)
@SystemTest
@SuppressWarnings("NullAway.Init")
class PairUpgradeTest {
    private static final long WAIT_MS = 180_000;
    private static final List<Object> PRESENT =
            List.of(
                    Programs.JAVA,
                    "-XX:TieredStopAtLevel=1",
                    "-XX:+UseSerialGC",
                    "-cp",
                    System.getProperty("java.class.path"),
                    ClusterCtl.class.getName());

    /// The elements of one list, which shows a write that is lost, repeated or out of order.
    private final List<String> written = new ArrayList<>();

    @TempDir private Path temp;

    @Test
    void givenAPairAndAnArchive_whenUpgradedNodeByNode_thenBothContinue() throws Exception {
        Path node = Releases.build(temp, Releases.PREVIOUS);
        Path old = node.resolveSibling("clusterctl");
        Path archive = temp.resolve("archive");
        try (var east = cluster("east", node);
                var west = cluster("west", node);
                var open = new Resources()) {
            for (TestCluster cluster : List.of(east, west)) {
                Releases.clusterctl(node, cluster, cluster.upArguments());
                cluster.restartControlPlane();
                cluster.ok("config", "set", "appendonly=yes", "--yes");
            }
            Object[] archiving = {"archive", archive, "--seed", seeds(east)};
            Object[] following = {
                "standby", "follow", "--seed", seeds(west), "--from", seeds(east)
            };
            Process archiver = start(open, "archive", old, archiving);
            Await.until(
                    "there is a base",
                    WAIT_MS,
                    () -> log("archive").contains("made the base backup"));
            Process follower = start(open, "follow", old, following);
            writeAndCompare(east, west);
            Await.until(
                    "they know each other", WAIT_MS, () -> names(east, west) && names(west, east));
            Instant early = awaitArchived(east);
            List<String> writtenEarly = List.copyOf(written);

            upgrade(west, east, west);
            stop(archiver);
            stop(follower);
            archiver = start(open, "archive", PRESENT, archiving);
            follower = start(open, "follow", PRESENT, following);
            writeAndCompare(east, west);
            awaitArchived(east);
            upgrade(east, east, west);

            awaitArchived(east);
            stop(archiver);
            List<String> archived = List.copyOf(written);
            stop(follower);
            start(open, "follow", old, following);
            writeAndCompare(east, west);
            west.ok("standby", "switchover", "--from", seeds(east), "--yes");
            writeAndCompare(west, east);
            assertThat(names(east, west) && names(west, east)).isTrue();
            assertThat(log("follow")).containsOnlyOnce("copying the slots");
            assertThat(log("archive")).containsOnlyOnce("made the base backup");

            west.ok("backup", archive.toString(), "--verify");
            assertThat(restored(west, archive, early.toString())).isEqualTo(writtenEarly);
            assertThat(restored(west, archive, "latest")).isEqualTo(archived);
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "\n" + log("follow") + log("archive"), e);
        }
    }

    private TestCluster cluster(String name, Path node) throws IOException {
        Path home = Files.createDirectory(temp.resolve(name));
        return new TestCluster(
                home, Releases.program(home, node), "--shards", "1", "--node-timeout", "15000");
    }

    /// Restarts the replicas, and then the primary after a failover. Writes must arrive after each step.
    private void upgrade(TestCluster cluster, TestCluster active, TestCluster standby)
            throws Exception {
        DunlinNode.program(cluster.directory().resolveSibling("."));
        int primary = primaryPort(cluster);
        for (int node = 0; node < 3; node++) {
            if (cluster.port(node) != primary) {
                restart(cluster, cluster.port(node));
                writeAndCompare(active, standby);
            }
        }
        cluster.ok("failover", "127.0.0.1:" + primary, "--yes");
        writeAndCompare(active, standby);
        restart(cluster, primary);
        writeAndCompare(active, standby);
    }

    private static void restart(TestCluster cluster, int port) throws Exception {
        var process =
                ProcessHandle.of(cluster.state().hostOf(port).orElseThrow().pid()).orElseThrow();
        process.destroy();
        process.onExit().get(WAIT_MS, TimeUnit.MILLISECONDS);
        cluster.up();
        Await.until(
                "it is in sync",
                WAIT_MS,
                () -> call(port, "INFO", "replication").contains("master_link_status:up"));
    }

    private void writeAndCompare(TestCluster active, TestCluster standby) throws IOException {
        int port = primaryPort(active);
        for (int i = 0; i < 20; i++) {
            written.add("w" + written.size());
            call(port, "RPUSH", "list", written.getLast());
        }
        Await.until(
                "the standby has " + written.getLast(),
                WAIT_MS,
                () -> list(standby).equals(written));
    }

    /// {@return a time after all writes so far, which the archive has reached}
    private static Instant awaitArchived(TestCluster cluster) {
        Instant time = Instant.now().plusMillis(50);
        Await.until(
                "it is archived",
                WAIT_MS,
                () -> {
                    String state = call(primaryPort(cluster), "CHANGEFEED", "STATE");
                    return Long.parseLong(state.replaceFirst("(?s).*archived=(\\d+).*", "$1"))
                            > time.toEpochMilli();
                });
        return time;
    }

    private static List<String> restored(TestCluster target, Path archive, String time)
            throws IOException {
        target.ok("restore", archive.toString(), "--to-time", time, "--flush", "--yes");
        return list(target);
    }

    private static List<String> list(TestCluster cluster) throws IOException {
        return call(primaryPort(cluster), "LRANGE", "list", 0, -1).lines().toList();
    }

    private static boolean names(TestCluster cluster, TestCluster other) {
        JsonNode partner = pair(cluster).get("partnerId");
        return partner != null && partner.equals(pair(other).get("clusterId"));
    }

    private static JsonNode pair(TestCluster cluster) {
        return TestCluster.json(cluster.ok("standby", "status", "-o", "json").out()).get("status");
    }

    private static int primaryPort(TestCluster cluster) throws IOException {
        for (int node = 0; node < 3; node++) {
            if (call(cluster.port(node), "ROLE").startsWith("master")) {
                return cluster.port(node);
            }
        }
        throw new IOException("no node is the primary");
    }

    private static String call(int port, Object... command) throws IOException {
        try (var client = new RespClient(port)) {
            return client.call(command);
        }
    }

    private static String seeds(TestCluster cluster) {
        return String.join(",", cluster.address(0), cluster.address(1), cluster.address(2));
    }

    private Process start(Resources open, String log, Object program, Object[] arguments)
            throws IOException {
        ProcessBuilder builder = Programs.builder(program, arguments);
        builder.environment().put("XDG_STATE_HOME", temp.toString());
        Process process =
                builder.redirectErrorStream(true)
                        .redirectOutput(
                                ProcessBuilder.Redirect.appendTo(
                                        temp.resolve(log + ".log").toFile()))
                        .start();
        open.add(() -> process.destroyForcibly().onExit().join());
        return process;
    }

    private static void stop(Process process) throws InterruptedException {
        process.destroy();
        assertThat(process.waitFor(WAIT_MS, TimeUnit.MILLISECONDS)).isTrue();
        assertThat(process.exitValue()).isZero();
    }

    private String log(String name) throws IOException {
        Path file = temp.resolve(name + ".log");
        return Files.exists(file) ? Files.readString(file) : "";
    }
}
