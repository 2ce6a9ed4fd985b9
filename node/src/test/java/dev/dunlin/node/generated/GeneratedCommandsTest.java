// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.testkit.CheckedNodes;
import dev.dunlin.testkit.Repetition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs generated series of all data commands. `-Dgenerator.seconds=N` runs fresh seeds for that long, and `-Dseed=N`
/// repeats one. With both, the run begins at that seed.
@CheckedNodes
class GeneratedCommandsTest {
    private static final int SEEDS =
            SeriesGenerator.DISTINCT_FAMILIES.size() * Repetition.of(1, 12);
    private static final int ATTEMPTS_MAX = 30;
    private static final Duration SHRINKING = Duration.ofSeconds(90);
    private static final Duration PROGRESS = Duration.ofSeconds(30);

    @TempDir private Path directory;
    @AutoClose private Runner runner;

    @BeforeEach
    void start() {
        runner = new Runner(directory);
    }

    /// Each wait has a deadline of its own.
    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void givenGeneratedSeries_whenTheyRun_thenNothingIsDamagedAndAllCopiesAreEqual()
            throws IOException {

        Long seed = Long.getLong("seed");
        Long seconds = Long.getLong("generator.seconds");
        if (seconds != null) {
            runFor(
                    Duration.ofSeconds(seconds),
                    seed != null ? seed : new Random().nextLong(1L << 48));
        } else if (seed != null) {
            run(seed);
        } else {
            for (int i = 1; i <= SEEDS; i++) {
                run(i);
            }
            requireEverythingReached();
        }
        System.out.println("generator: no failure; " + runner.tally);
    }

    private void runFor(Duration duration, long firstSeed) throws IOException {
        long startNs = System.nanoTime();
        Duration nextLine = Duration.ZERO;
        for (long seed = firstSeed; since(startNs).compareTo(duration) < 0; seed++) {
            if (since(startNs).compareTo(nextLine) >= 0) {
                System.out.printf(
                        "generator: %d s, seed %d; %s%n",
                        since(startNs).toSeconds(), seed, runner.tally);
                nextLine = since(startNs).plus(PROGRESS);
            }
            run(seed);
        }
    }

    /// Runs further series for what chance has left out.
    private void requireEverythingReached() throws IOException {
        for (int i = 1; i <= ATTEMPTS_MAX && !runner.tally.neverSucceeded().isEmpty(); i++) {
            run(SeriesGenerator.around(runner.tally.neverSucceeded(), i), "");
        }
        assertThat(runner.tally.neverSucceeded().stream().map(runner.tally::lastError))
                .as("commands that never succeed; they need a rule in ArgumentValues")
                .isEmpty();
        for (int i = 1; i <= 3 * ATTEMPTS_MAX && !neverHappened().isEmpty(); i++) {
            run(SEEDS + i);
        }
        assertThat(neverHappened()).as("events that no series had").isEmpty();
    }

    private List<String> neverHappened() {
        return Stream.concat(
                        SeriesRun.COUNTERS.stream(),
                        Stream.of(
                                "blocks_moved",
                                "snapshots",
                                "migrations_atomic",
                                "migrations_by_key"))
                .filter(event -> runner.tally.count(event) == 0)
                .toList();
    }

    private void run(long seed) throws IOException {
        run(SeriesGenerator.of(seed), " -Dseed=" + seed);
    }

    private void run(Series series, String option) throws IOException {
        Runner.Failure failure = runner.run(series).orElse(null);
        if (failure == null) {
            return;
        }
        String repeat = "repeat it with: bin/dev test node -Dtest=GeneratedCommandsTest" + option;
        System.out.printf("generator: failed with %s; %s%n", failure.violation().kind(), repeat);
        // A loop that hangs cannot be stopped, so each attempt would take another core.
        if (failure.violation().kind() != Violation.Kind.HANG) {
            long startNs = System.nanoTime();
            failure =
                    Shrinker.shrink(
                            failure, runner::run, () -> since(startNs).compareTo(SHRINKING) < 0);
        }
        String steps = failure.series().text();
        Path file = Files.writeString(directory.resolve("series.txt"), steps);
        throw new AssertionError(
                "%s%n%n%.20000s%nthe steps are also in %s%n%s"
                        .formatted(failure.violation().getMessage(), steps, file, repeat),
                failure.violation());
    }

    private static Duration since(long startNs) {
        return Duration.ofNanos(System.nanoTime() - startNs);
    }
}
