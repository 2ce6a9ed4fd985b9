// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.clusterbus.testkit.Await;
import dev.dunlin.clusterbus.testkit.Repetition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Upgrades a cluster of each release node by node, as operations.md describes it. The release is built from the git history.
@Tag(Repetition.TAG)
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class UpgradeTest {
    private static final long WAIT_MS = 120_000;

    @TempDir private Path temp;

    @ParameterizedTest
    @ValueSource(strings = {"b5befc0", "c9a01b0e"})
    void givenAReleaseUnderLoad_whenUpgradedSwitchedToLosslessAndRestarted_thenEveryWriteIsThere(
            String release) throws Exception {
        Path program = DunlinNode.program(temp);
        String current = Files.readString(program);
        Files.writeString(program, "#!/bin/sh\nexec '" + build(release) + "' \"$@\"\n");
        var cluster = new TestCluster(temp, program);
        try {
            cluster.up();
            try (var load = new WriteLoad(cluster.port(0))) {
                Files.writeString(program, current);
                restartAll(cluster, load, () -> assertRefusesLossless(cluster));
                assertThat(cluster.status().has("durability")).as("it stays async").isFalse();

                cluster.ok("durability", "lossless", "--yes");
                restartAll(cluster, load, () -> {});

                assertThat(cluster.status().at("/durability/mode").asText()).isEqualTo("lossless");
                load.stop();
                assertThat(load.lostOrWrong()).isEmpty();
            }
        } finally {
            cluster.wipe();
        }
    }

    /// {@return the launcher of the release's node}
    private Path build(String release) throws Exception {
        Path home = Files.createDirectory(temp.resolve(release));
        Path log = temp.resolve("build.log");
        var build =
                new ProcessBuilder(
                                "sh",
                                "-c",
                                "git -C .. archive \"$1\" | tar -x -C \"$2\" && \"$2/dunlin-node\" --version",
                                "sh",
                                release,
                                home.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile());
        build.environment().remove("DUNLIN_NO_BUILD");
        int status = build.start().waitFor();
        assertThat(status).as(Files.readString(log)).isZero();
        return home.resolve("dunlin-node");
    }

    /// Restarts the replicas, and then each primary after a failover.
    ///
    /// @param halfway runs between the two
    private static void restartAll(TestCluster cluster, WriteLoad load, Runnable halfway)
            throws Exception {
        var primaries = new ArrayList<>(cluster.primaries());
        load.awaitWrites(200);
        for (String primary : primaries) {
            restart(cluster, cluster.replicaOf(primary));
            load.awaitWrites(100);
        }
        halfway.run();
        for (String primary : primaries) {
            cluster.ok("failover", primary, "--yes");
            restart(cluster, primary);
            load.awaitWrites(100);
        }
    }

    private static void restart(TestCluster cluster, String address) throws Exception {
        int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
        var process =
                ProcessHandle.of(cluster.state().hostOf(port).orElseThrow().pid()).orElseThrow();
        process.destroy();
        process.onExit().get(WAIT_MS, TimeUnit.MILLISECONDS);
        cluster.up();
        Await.until(
                "check finds nothing",
                WAIT_MS,
                () -> cluster.cli().run("check", "--fail-on", "warn").status() == 0);
    }

    private static void assertRefusesLossless(TestCluster cluster) {
        var refused = cluster.cli().run("durability", "lossless", "--yes");

        assertThat(refused.status()).isNotZero();
        assertThat(refused.err()).contains("an older Dunlin");
    }
}
