// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.external;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Skipped where the program is not built. The gate builds it, and fails on a skipped test.
@SystemTest
class PorcupineTest {
    private static final String HISTORY =
            """
            {}
            {"i":0,"p":0,"k":"invoke","w":"counter","f":"add","key":"good","v":"2"}
            {"i":1,"p":1,"k":"invoke","w":"counter","f":"read","key":"bad"}
            {"i":2,"p":0,"k":"ok","w":"counter","f":"add","key":"good","v":"2"}
            {"i":3,"p":1,"k":"ok","w":"counter","f":"read","key":"bad","v":"2"}
            """;

    @BeforeEach
    void requireProgram() {
        Needs.without(Porcupine.obstacle());
    }

    @Test
    void givenOneBadKey_whenChecked_thenOnlyItIsIllegal(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("checked.jsonl"), HISTORY);

        assertThat(Porcupine.check(file))
                .isEqualTo(new Porcupine.Result(2, Set.of("bad"), Set.of()));
    }

    @Test
    void givenUnknownWorkload_whenChecked_thenTheErrorNamesTheLine(@TempDir Path folder)
            throws IOException {
        Path file =
                Files.writeString(
                        folder.resolve("checked.jsonl"), HISTORY.replace("counter", "tree"));

        assertThatThrownBy(() -> Porcupine.check(file))
                .isInstanceOf(HarnessException.class)
                .hasMessageContaining("line 2: unknown workload");
    }
}
