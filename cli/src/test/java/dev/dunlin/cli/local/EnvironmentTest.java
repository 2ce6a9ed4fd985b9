// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.cli.Cli;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Environment;
import dev.dunlin.cli.base.ExitCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EnvironmentTest {
    @TempDir Path temp;

    @Test
    void givenAProject_whenAskedFromBelow_thenTheClusterIsAtItsRoot() throws Exception {
        Path below = Files.createDirectories(temp.resolve("a/b"));
        Files.createDirectories(temp.resolve(".git"));

        var directory = new Environment(below, temp, Map.of()).clusterDirectory();

        assertThat(directory).isEqualTo(temp.resolve(".dunlin/cluster"));
    }

    @Test
    void givenAClusterFurtherUp_whenAsked_thenThatOneIsMeant() throws Exception {
        Path below = Files.createDirectories(temp.resolve("a/b"));
        Files.createDirectories(temp.resolve("a/.dunlin/cluster"));

        assertThat(new Environment(below, temp, Map.of()).clusterDirectory())
                .isEqualTo(temp.resolve("a/.dunlin/cluster"));
        assertThat(new Environment(below, temp, Map.of("DUNLIN_DIR", "x")).clusterDirectory())
                .isEqualTo(below.resolve("x"));
    }

    @Test
    void givenAnotherProjectsClusterFurtherUp_whenAsked_thenItIsNotOurs() throws Exception {
        Files.createDirectories(temp.resolve(".dunlin/cluster"));
        Path project = Files.createDirectories(temp.resolve("project/below"));
        Files.createDirectories(temp.resolve("project/.git"));
        Path copy = Files.createDirectories(temp.resolve("copy/below"));

        assertThat(new Environment(project, temp, Map.of()).clusterDirectory())
                .isEqualTo(temp.resolve("project/.dunlin/cluster"));
        assertThat(new Environment(copy, temp.resolve("copy"), Map.of()).clusterDirectory())
                .as("a copy of Dunlin without .git")
                .isEqualTo(temp.resolve("copy/.dunlin/cluster"));
    }

    @Test
    void givenStateWithGarbage_whenLoaded_thenTheErrorNamesTheFile() throws Exception {
        Files.writeString(temp.resolve("cluster.json"), "{ nonsense");

        assertThatThrownBy(() -> new ClusterDirectory(temp).load())
                .isInstanceOf(CliException.class)
                .hasMessageContaining("cluster.json cannot be read");
    }

    @Test
    void givenAHeldLock_whenLockedAgain_thenItIsRefused() {
        var directory = new ClusterDirectory(temp);
        try (var _ = directory.lock()) {
            assertThatThrownBy(directory::lock)
                    .isInstanceOf(CliException.class)
                    .hasMessageContaining("another clusterctl");
        }
    }

    @Test
    void givenADirectoryWithoutCluster_whenWiped_thenNothingIsDeleted() throws Exception {
        Path precious = Files.writeString(temp.resolve("precious"), "x");

        assertThatThrownBy(() -> new ClusterDirectory(temp).wipe())
                .hasMessageContaining("there is no cluster");

        assertThat(precious).exists();
    }

    @Test
    void givenAnUnpackedTarball_whenUpWouldPutNewDataInside_thenItIsRefused() throws Exception {
        Path home = temp.resolve("dunlin");
        Files.createDirectories(home.resolve("lib"));
        Files.createFile(home.resolve("lib/SHA256SUMS"));
        Path link = Files.createSymbolicLink(temp.resolve("link"), home);
        // Without the refusal, this fails for its ports, and still starts nothing.
        String[] up = {"up", "--port-base", "0"};

        for (Cli cli :
                List.of(new Cli(home), new Cli(home).with("DUNLIN_DIR", link + "/new/cluster"))) {
            Cli.Result result = cli.run(up);

            assertThat(result.status()).isEqualTo(ExitCode.PRECONDITION.status());
            assertThat(result.err()).contains("an upgrade replaces " + home, "up --dir DIR");
        }
        try (var files = Files.list(home)) {
            assertThat(files).containsExactly(home.resolve("lib"));
        }

        new ClusterDirectory(temp.resolve("dunlin-data")).requireOutsidePackage(home);
        var existing = new ClusterDirectory(home.resolve(".dunlin/cluster"));
        existing.save(LocalCluster.plan(3, 1, 7001, 7000, 5000, false));
        existing.requireOutsidePackage(home);
    }

    @Test
    void givenANewCluster_whenPlanned_thenItsNodesKeepAnAppendOnlyFile() {
        for (int shards : new int[] {1, 3}) {
            LocalState state = LocalCluster.plan(shards, 2, 7001, 7000, 5000, false);

            assertThat(OneShardDirectives.ofNode(state, 7002))
                    .containsEntry("appendonly", "yes")
                    .containsEntry("rdb-del-sync-files", "yes");
            assertThat(state.appendfsync()).as("it is not lossless").isNull();
        }
    }

    @Test
    void givenImpossibleNumbers_whenPlanned_thenTheyAreRefused() {
        assertThatThrownBy(() -> LocalCluster.plan(2, 1, 7001, 7000, 5000, false))
                .hasMessageContaining("at least 3 shards");
        assertThatThrownBy(() -> LocalCluster.plan(3, 1, 60_000, 7000, 5000, false))
                .hasMessageContaining("--port-base");
        assertThatThrownBy(() -> LocalCluster.plan(3, 1, 7001, 7002, 5000, false))
                .hasMessageContaining("--control-port");
    }
}
