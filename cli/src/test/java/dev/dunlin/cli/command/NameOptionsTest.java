// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.dunlin.base.cluster.ClusterIdentity;
import dev.dunlin.cli.Cli;
import dev.dunlin.cli.command.options.NameOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NameOptionsTest {
    @Test
    void givenEveryCharacterAndTheLongestName_whenChecked_thenClusterctlAgreesWithTheNodes() {
        List<String> names = new ArrayList<>(List.of("a".repeat(63), "a".repeat(64)));
        for (char c = 0; c < 256; c++) {
            names.addAll(List.of(c + "a", "a" + c));
        }

        for (String name : names) {
            assertThat(catchThrowable(() -> NameOptions.requireValid(name)) == null)
                    .as(name)
                    .isEqualTo(ClusterIdentity.validName(name));
        }
    }

    @Test
    void givenAnInvalidName_whenUp_thenNothingIsStarted(@TempDir Path temp) {
        Cli.Result result = new Cli(temp).run("up", "--name", "two words");

        assertThat(result.status()).isEqualTo(2);
        assertThat(temp).isEmptyDirectory();
    }
}
