// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The shortest form of `bin/dev chaos drills` that needs the operator.
@SystemTest
class DrillsSmokeTest {
    @TempDir Path dir;

    @Test
    @Tag(Repetition.TAG)
    void givenTheLastReplicaOfALosslessShard_whenTheAdviceIsFollowed_thenTheDrillPasses()
            throws IOException {
        int exitCode =
                ChaosRun.execute(
                        "drills",
                        "--disaster=last-replica",
                        "--durability=lossless",
                        "--target=process",
                        "--node-timeout=3000",
                        "--seed=1",
                        "--out=" + dir);

        assertThat(exitCode).isEqualTo(ExitCode.OK);
        try (Stream<Path> files = Files.walk(dir)) {
            assertThat(
                            files.filter(file -> file.endsWith("clusterctl.log"))
                                    .findFirst()
                                    .orElseThrow())
                    .content()
                    .contains("MAJORITY_LOST")
                    .containsPattern("clusterctl recover .*--dry-run")
                    .containsPattern("clusterctl recover .*--yes");
        }
    }
}
