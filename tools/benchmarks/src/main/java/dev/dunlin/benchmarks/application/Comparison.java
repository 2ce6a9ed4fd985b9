// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.application;

import dev.dunlin.benchmarks.run.Median;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.ToDoubleFunction;

/// The runs of one setup. The last server is judged by the best of the others. All figures are costs, so a ratio below 1 is better.
///
/// @param trials round by round, each with all servers in the same order
record Comparison(List<Trial.Result> trials) {
    /// @param ofMedians the judged server's median, divided by the lowest median of the others
    /// @param lowest the lowest ratio within one round
    record Ratio(double ofMedians, double lowest, double highest) {}

    List<String> servers() {
        return trials.stream().map(Trial.Result::server).distinct().toList();
    }

    List<Trial.Result> of(String server) {
        return trials.stream().filter(trial -> trial.server().equals(server)).toList();
    }

    List<String> mixes() {
        return trials.stream().map(Trial.Result::mix).distinct().toList();
    }

    /// {@return only the rounds with this mix}
    Comparison in(String mix) {
        return new Comparison(trials.stream().filter(trial -> trial.mix().equals(mix)).toList());
    }

    double median(String server, ToDoubleFunction<Trial.Result> figure) {
        return Median.of(of(server), figure);
    }

    /// There must be two servers or more.
    Ratio ratio(ToDoubleFunction<Trial.Result> figure) {
        List<String> servers = servers();
        List<Double> rounds = new ArrayList<>();
        for (int first = 0; first < trials.size(); first += servers.size()) {
            rounds.add(lastToBest(trials.subList(first, first + servers.size()), figure));
        }
        return new Ratio(
                lastToBest(servers, server -> median(server, figure)),
                Collections.min(rounds),
                Collections.max(rounds));
    }

    private static <T> double lastToBest(List<T> all, ToDoubleFunction<T> figure) {
        return figure.applyAsDouble(all.getLast())
                / all.subList(0, all.size() - 1).stream().mapToDouble(figure).min().orElseThrow();
    }
}
