// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Programs;
import java.nio.file.Files;
import java.nio.file.Path;

/// Builds earlier releases from the git history. `-Dtest.releases=DIRECTORY` keeps them between runs.
final class Releases {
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
}
