// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.rdb.Mutations;
import dev.dunlin.testkit.Checkout;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs the fuzz targets without Jazzer: on their samples, on seeded mutations, and on what fuzzing has found.
class FuzzTargetsTest {
    private static final int MUTATIONS = Repetition.of("fuzz.mutations", 500, 20_000);

    @ParameterizedTest
    @EnumSource
    void givenSamplesMutationsAndFoundInputs_whenRun_thenNoCheckFails(Targets chosen)
            throws IOException {
        try (FuzzTarget target = chosen.open()) {
            for (Path file : chosen.found()) {
                run(target, Files.readAllBytes(file), chosen.id() + "-" + file.getFileName());
            }

            List<byte[]> samples = target.samples();
            int accepted = 0;
            for (byte[] sample : samples) {
                accepted += run(target, sample, chosen.id() + "-sample") ? 1 : 0;
            }
            assertThat(accepted).as("accepted samples").isGreaterThan(samples.size() * 2 / 3);

            var random = new Random(Seeds.LONG_RUN);
            accepted = 0;
            for (int i = 0; i < MUTATIONS; i++) {
                byte[] input = Mutations.mutate(samples.get(i % samples.size()), random);
                accepted += run(target, input, chosen.id() + "-mutation") ? 1 : 0;
            }
            // None would get past a checksum that the target does not repair.
            assertThat(accepted).as("accepted mutations").isBetween(MUTATIONS / 100, MUTATIONS - 1);
        }
    }

    @Test
    void givenTheScript_whenRead_thenItNamesEveryTarget() throws IOException {
        String names =
                Stream.of(Targets.values()).map(Targets::id).collect(Collectors.joining(" "));

        assertThat(Files.readAllLines(Checkout.path("bin/lib/fuzz")))
                .contains("all_targets=\"" + names + "\"");
    }

    private static boolean run(FuzzTarget target, byte[] input, String name) throws IOException {
        try {
            return target.run(input);
        } catch (Exception | AssertionError e) {
            Path file =
                    Files.createDirectories(Checkout.path("node/target/surefire-reports"))
                            .resolve(name);
            throw new AssertionError("the input is in " + Files.write(file, input), e);
        }
    }
}
