// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.crash;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.dunlin.chaos.ChaosRun;
import dev.dunlin.chaos.Smoke;
import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.SystemTest;
import dev.dunlin.testkit.Words;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One fault of a disk; the long form is `bin/dev chaos disk`.
@SystemTest
class DiskSmokeTest {
    @TempDir Path dir;

    @BeforeAll
    static void assumeDisk() {
        Smoke.assumeDisk();
        Needs.program("redis-server");
    }

    @Test
    void givenRedis_whenItsDiskIsFull_thenItRefusesAndGoesOnWhenThereIsRoom() throws IOException {
        int exitCode =
                ChaosRun.execute(
                        Words.of(
                                "disk --server redis --setting everysec --fault full --out {}",
                                dir));

        JsonNode run = new ObjectMapper().readTree(dir.resolve("summary.json").toFile()).get(0);
        assertThat(exitCode).isZero();
        assertThat(run.required("ended").asBoolean()).isFalse();
        assertThat(run.required("lost").asLong()).isZero();
        assertThat(run.required("refusals").fieldNames())
                .toIterable()
                .containsExactly("MISCONF Errors writing to the AOF file: No space left on device");
    }
}
