// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.report;

import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunResult;
import dev.dunlin.chaos.run.Verdict;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The runs of one experiment against one server, taken together.
public final class Series {
    private Series() {}

    /// {@return the runs in groups, in order of their first run}
    public static Collection<List<RunResult>> of(List<RunResult> results) {
        return group(
                        results,
                        run -> List.of(run.plan().experiment().name(), run.plan().server().label()))
                .values();
    }

    /// {@return the runs of all servers by the name of their experiment, in order of their first run}
    static Map<String, List<RunResult>> byExperiment(List<RunResult> results) {
        return group(results, run -> run.plan().experiment().name());
    }

    private static <K> Map<K, List<RunResult>> group(
            List<RunResult> results, Function<RunResult, K> key) {
        return results.stream()
                .collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()));
    }

    /// {@return the worst verdict}
    public static Verdict verdict(List<RunResult> runs) {
        return runs.stream().map(RunResult::verdict).reduce(Verdict.PASS, Verdict::worse);
    }

    /// {@return the values of the runs that have taken the figure}
    static List<Double> values(List<RunResult> runs, Measure measure) {
        return runs.stream()
                .map(run -> run.measures().getOrDefault(measure, Double.NaN))
                .filter(value -> !value.isNaN())
                .toList();
    }

    /// {@return the sum of a count, or the maximum of a time; NaN if no run has taken it}
    public static double total(List<RunResult> runs, Measure measure) {
        return values(runs, measure).stream()
                .reduce(measure.unit().equals("ms") ? Math::max : Double::sum)
                .orElse(Double.NaN);
    }
}
