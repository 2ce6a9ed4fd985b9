// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The shortest mix with epoll, the chart's memory, preloaded data and clients that wait.
@SystemTest
class PreloadSmokeTest {
    /// The gate's stage `chaos` runs a mix with the usual setup.
    @Test
    @Tag(Repetition.TAG)
    void givenPreloadedData_whenAReplicaIsReplaced_thenEveryNodeHasItAlsoAfterARestart()
            throws IOException {
        String line =
                "--target process --seed 1 --shards 1 --directive io-transport=epoll --memory chart --preload 6"
                        + " --workload blocking-queue,blocking-stream --rate 100 --faults remove-node@2000+500:1"
                        + " --node-timeout 5000 --shrink 0 --out target/chaos-smoke/preload";

        assertThat(ChaosRun.execute(line.split(" ", -1))).isEqualTo(ExitCode.OK);
        assertThat(Files.readString(Path.of("target/chaos-smoke/preload/summary.json")))
                .contains("after the restart primaries and replicas have the preloaded data");
    }
}
