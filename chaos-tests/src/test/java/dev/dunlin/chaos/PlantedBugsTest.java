// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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
        var git =
                Programs.builder("git", "apply", "--check", patch)
                        .directory(Path.of("..").toFile());

        var result = Programs.finish(git, dir.resolve("output"), Duration.ofSeconds(60));

        assertThat(result.status()).as("update %s: %s", patch, result.output()).isZero();
        assertThat(Files.readString(patch)).contains("\nBug: ", "\nOptions: --", "\n+++ b/");
    }
}
