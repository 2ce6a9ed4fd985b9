// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.cluster.Durability;
import dev.dunlin.chaos.cluster.ServerKind;
import dev.dunlin.chaos.nemesis.FaultType;
import dev.dunlin.chaos.nemesis.FaultTypes;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurabilityOptionTest {
    @ParameterizedTest
    @CsvSource({
        "none, --repeat=1, unknown durability",
        "async-strict, --scenario=kill-primary, leave out --scenario",
        "lossless, --target=kubernetes, needs the target",
        "lossless, --shards=2, must be 1 or 3",
        "lossless, --min-copies=4, between 1 and 3",
        "async, --min-copies=2, needs --durability lossless",
        "lossless, --directive=appendonly=no, appendonly=yes",
        "async-wait, --directive=appendfsync=no, appendfsync=always"
    })
    void givenAMistake_whenStarted_thenItIsAUsageError(String mode, String other, String message) {
        var errors = new StringWriter();

        int exitCode =
                ChaosRun.commandLine()
                        .setErr(new PrintWriter(errors))
                        .execute("--durability=" + mode, other, "--server=/does/not/exist");

        assertThat(exitCode).isEqualTo(ExitCode.USAGE);
        assertThat(errors.toString()).contains(message);
    }

    @Test
    void givenAMode_whenFaultsAreChosen_thenOnlyStrictOnesLeaveOutOldFiles() {
        assertThat(FaultTypes.ALL).allMatch(type -> type.isAllowedIn(Durability.ASYNC));
        assertThat(FaultTypes.ALL)
                .filteredOn(type -> !type.isAllowedIn(Durability.LOSSLESS))
                .extracting(FaultType::name)
                .containsExactly("restart-old-files", "restart-old-dir");
    }

    @Test
    void givenLosslessMode_whenTheControlGroupRuns_thenItUsesWait() {
        assertThat(Durability.LOSSLESS.on(ServerKind.CONTROL)).isEqualTo(Durability.ASYNC_WAIT);
        assertThat(Durability.LOSSLESS.on(ServerKind.DUNLIN)).isEqualTo(Durability.LOSSLESS);
        assertThat(Durability.ASYNC.on(ServerKind.REDIS)).isEqualTo(Durability.ASYNC);
    }
}
