// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The patches of `bin/dev planted-bugs` must follow the product's sources.
class PlantedBugsTest {
    static List<Path> patches() throws IOException {
        try (var files = Files.list(Path.of("planted-bugs").toAbsolutePath())) {
            return files.filter(file -> file.toString().endsWith(".patch")).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("patches")
    void givenAPlantedBug_whenAppliedToTheSources_thenItStillFits(Path patch, @TempDir Path dir)
            throws Exception {
        Path output = dir.resolve("output");
        Process git =
                Programs.builder("git", "apply", "--check", patch.toString())
                        .directory(Path.of("..").toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();

        assertThat(git.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(git.exitValue()).as("update %s: %s", patch, Files.readString(output)).isZero();
        assertThat(Files.readString(patch)).contains("\nBug: ", "\nOptions: --", "\n+++ b/");
    }
}
