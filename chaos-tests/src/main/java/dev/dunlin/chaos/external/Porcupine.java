// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.external;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.dunlin.chaos.cluster.HarnessException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Gets a second verdict on a history from the linearizability checker Porcupine.
///
/// The program is at the system property `dunlin.porcupine`, or else where `bin/lib/porcupine` builds it.
public final class Porcupine {
    /// Longer than the 3 minutes after which the program reports the remaining keys as undecided.
    private static final Duration TIME_LIMIT = Duration.ofMinutes(5);

    private Porcupine() {}

    /// The number of keys, the keys that are not linearizable, and the keys whose check ran out of time.
    public record Result(int keys, Set<String> illegal, Set<String> undecided) {}

    /// {@return why Porcupine cannot run here, or nothing if it can}
    public static Optional<String> obstacle() {
        Path binary = binary();
        return Files.isExecutable(binary)
                ? Optional.empty()
                : Optional.of(binary + " is missing; install Go and run bin/lib/porcupine");
    }

    /// Checks each key of a history.
    ///
    /// @throws HarnessException if the program is missing, rejects the file or does not end in time
    public static Result check(Path checkedFile) {
        Optional<String> obstacle = obstacle();
        if (obstacle.isPresent()) {
            throw new HarnessException(obstacle.get());
        }
        try {
            Path output = Files.createTempFile("porcupine", ".json");
            try {
                run(checkedFile, output);
                JsonNode report = new ObjectMapper().readTree(output.toFile());
                return new Result(
                        report.required("keys").asInt(),
                        keys(report.required("illegal")),
                        keys(report.required("undecided")));
            } finally {
                Files.delete(output);
            }
        } catch (IOException | IllegalArgumentException e) {
            throw new HarnessException("no verdict from " + binary() + ": " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HarnessException("interrupted while Porcupine was running", e);
        }
    }

    private static void run(Path checkedFile, Path output)
            throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(binary().toString(), checkedFile.toAbsolutePath().toString())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        try {
            if (!process.waitFor(TIME_LIMIT)) {
                throw new IOException(
                        "it still runs after "
                                + TIME_LIMIT.toMinutes()
                                + " minutes; run it by hand on "
                                + checkedFile);
            }
            if (process.exitValue() != 0) {
                throw new IOException(
                        "exit code "
                                + process.exitValue()
                                + ": "
                                + Files.readString(output).strip());
            }
        } finally {
            process.destroyForcibly();
        }
    }

    private static Set<String> keys(JsonNode entries) {
        Set<String> keys = new TreeSet<>();
        entries.forEach(entry -> keys.add(entry.required("key").asText()));
        return keys;
    }

    private static Path binary() {
        // Maven runs tests in the module's directory, without dunlin.home.
        String home = System.getProperty("dunlin.home", "..");
        return Path.of(
                        System.getProperty(
                                "dunlin.porcupine", home + "/chaos-tests/target/porcupine"))
                .toAbsolutePath();
    }
}
