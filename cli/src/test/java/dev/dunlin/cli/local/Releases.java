// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Builds earlier releases from the git history. `-Dtest.releases=DIRECTORY` keeps them between runs.
final class Releases {
    /// The commit of the release from which a rolling upgrade starts.
    static final String PREVIOUS = "2d21d6fd";

    /// `up` builds both programs. Each then records its class cache.
    private static final String BUILD =
            """
            git -C .. archive "$1" | tar -x -C "$2" &&
            "$2/clusterctl" up --help >/dev/null && "$2/dunlin-node" --version
            """;

    private Releases() {}

    /// Builds `clusterctl` too, so that no later command builds within its time limit or under running nodes.
    ///
    /// @return the launcher of the release's node
    static Path build(Path temp, String release) throws Exception {
        Path releases = Path.of(System.getProperty("test.releases", temp.toString()));
        Path home = releases.resolve(release);
        Path built = home.resolve("built");
        if (!Files.exists(built)) {
            Files.createDirectories(home);
            Path log = home.resolve("build.log");
            var build = Programs.builder("sh", "-c", BUILD, "sh", release, home);
            build.environment().remove("DUNLIN_NO_BUILD");
            // The copy has no git history that would name its commit.
            build.environment().put("DUNLIN_COMMIT", release);
            int status = Programs.start(build, log).waitFor();
            assertThat(status).as(Files.readString(log)).isZero();
            Files.createFile(built);
        }
        return home.resolve("dunlin-node");
    }

    /// {@return a program in `directory` that runs the release's node, until [DunlinNode#program] replaces it}
    ///
    /// @param node what [#build] has returned
    static Path program(Path directory, Path node) throws IOException {
        return Files.writeString(
                DunlinNode.program(directory), "#!/bin/sh\nexec '" + node + "' \"$@\"\n");
    }

    /// Runs the release's `clusterctl` on a local cluster. {@return what it prints}
    ///
    /// @param node what [#build] has returned
    static String clusterctl(Path node, TestCluster cluster, String... arguments)
            throws IOException {
        var program = Programs.builder(node.resolveSibling("clusterctl"), List.of(arguments));
        program.environment().put("DUNLIN_NODE", node.toString());
        program.environment().put("DUNLIN_DIR", cluster.directory().toString());
        return Programs.succeed(program, "");
    }
}
