// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.generated;

import static org.assertj.core.api.Assertions.fail;

import dev.dunlin.node.testkit.CheckedNodes;
import dev.dunlin.testkit.Repetition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Redis loads whatever commands have made on a node, so the way back stays open. `-Dloads.seeds=N` runs so many series, from
/// `-Dseed=N` on.
@CheckedNodes
class RedisLoadsTest {
    private static final int SEEDS =
            Integer.getInteger(
                    "loads.seeds", SeriesGenerator.DISTINCT_FAMILIES.size() * Repetition.of(1, 12));

    /// Later commands soon replace a value, so it is checked often.
    private static final int STEPS_PER_CHECK = 30;

    @TempDir private Path directory;
    @AutoClose private Runner runner;
    @AutoClose private RedisLoads redis;

    @BeforeEach
    void start() throws IOException {
        runner = new Runner(directory);
        redis = new RedisLoads(Files.createDirectory(directory.resolve("redis")));
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void givenGeneratedSeries_whenRedisLoadsTheirData_thenItRefusesNothing() {
        long first = Long.getLong("seed", 1);
        for (long seed = first; seed < first + SEEDS; seed++) {
            List<Step> steps = new ArrayList<>();
            for (Step step : SeriesGenerator.of(seed).steps()) {
                if (shapesValues(step)) {
                    steps.add(step);
                }
                if (steps.size() % STEPS_PER_CHECK == 0) {
                    steps.add(new Step.Check(redis::payloads));
                }
            }
            steps.add(new Step.Configure("rdb-format", seed % 2 == 0 ? "redis" : "redis-8.8"));
            run("-Dloads.seeds=1 -Dseed=" + seed, steps);
        }
    }

    private static boolean shapesValues(Step step) {
        return switch (step) {
            case Step.Configure(String directive, String value) ->
                    !(directive.equals("rdb-format") && value.equals("valkey"));
            case Step.Send _, Step.Sample _, Step.Session _, Step.PassTime _ -> true;
            default -> false;
        };
    }

    @Test
    void givenCommandsThatCouldLeaveImpossibleValues_whenRedisLoadsThem_thenItRefusesNothing() {
        List<Step> steps =
                new ArrayList<>(List.of(new Step.Configure("stream-node-max-entries", "3")));
        """
        XADD only 1 f v; XADD only 2 f v; XDEL only 2; XTRIM only MINID 2
        XADD first 1 f v; XADD first 2 f v; XADD first 3 f v; XADD first 4 f v; XDEL first 3; XTRIM first MINID 3
        XADD set 1 f v; XADD set 2 f v; XGROUP CREATE set g 2 ENTRIESREAD 2; XTRIM set MAXLEN 1; XSETID set 2 ENTRIESADDED 1
        XADD read 1 f v; XADD read 2 f v; XGROUP CREATE read g 1 ENTRIESREAD 2; XREADGROUP GROUP g c STREAMS read >
        VADD enlarged REDUCE 3 VALUES 2 1 2 e
        """
                .lines()
                .flatMap(line -> List.of(line.split("; ", -1)).stream())
                .forEach(command -> steps.add(Step.Send.of(List.of(command.split(" ", -1)))));
        run("fixed commands", steps);
    }

    private void run(String name, List<Step> steps) {
        steps.add(new Step.Check(redis::payloads));
        steps.add(new Step.Check(redis::files));
        steps.add(new Step.Check(redis::fullSync));
        runner.run(new Series(false, steps))
                .ifPresent(failure ->
                        fail(name + ": " + failure.violation().getMessage(), failure.violation()));
    }
}
