// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Programs;
import java.nio.file.Files;
import java.nio.file.Path;

/// Builds earlier releases from the git history. `-Dtest.releases=DIRECTORY` keeps them between runs.
final class Releases {
    private Releases() {}

    /// Lets a launcher of the release build what it lacks. The copy has no git history that would name its commit.
    static void allowBuild(ProcessBuilder launcher, String release) {
        launcher.environment().remove("DUNLIN_NO_BUILD");
        launcher.environment().put("DUNLIN_COMMIT", release);
    }

    /// {@return the launcher of the release's node}
    static Path build(Path temp, String release) throws Exception {
        Path releases = Path.of(System.getProperty("test.releases", temp.toString()));
        Path home = releases.resolve(release);
        if (Files.exists(home)) {
            return home.resolve("dunlin-node");
        }
        Files.createDirectories(home);
        Path log = releases.resolve("build.log");
        var build =
                Programs.builder(
                                "sh",
                                "-c",
                                "git -C .. archive \"$1\" | tar -x -C \"$2\" && \"$2/dunlin-node\" --version",
                                "sh",
                                release,
                                home.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile());
        allowBuild(build, release);
        int status = build.start().waitFor();
        assertThat(status).as(Files.readString(log)).isZero();
        return home.resolve("dunlin-node");
    }
}
