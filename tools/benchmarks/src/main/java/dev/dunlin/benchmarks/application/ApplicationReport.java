// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.application;

import dev.dunlin.benchmarks.run.Report;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/// The tables of `bench --application`.
record ApplicationReport(Report report) {
    /// Prints one run, as progress.
    void trial(int round, int rounds, Trial.Result result) {
        var figures = new StringBuilder();
        for (Window window : result.windows()) {
            figures.append(
                    String.format(
                            Locale.ROOT,
                            "   to %d s: %5.0f us",
                            window.toSeconds(),
                            window.cpuMicros()));
            if (window.requests() > 0) {
                figures.append(String.format(Locale.ROOT, ", p99 %6.2f ms", window.p99Ms()));
            }
        }
        if (result.betweenTurnsCpuSeconds() > 0) {
            figures.append(
                    String.format(
                            Locale.ROOT,
                            "   between its turns: %.0f ms of CPU",
                            1000 * result.betweenTurnsCpuSeconds()));
        }
        report.line(
                "round %d of %d  %-9s %-12s%s",
                round, rounds, result.mix(), result.server(), figures);
    }

    void summary(Comparison comparison) {
        List<Window> windows = comparison.trials().getFirst().windows();
        report.title(
                "%-12s %-12s %14s %10s %9s %9s %9s %11s",
                "seconds",
                "server",
                windows.getFirst().requests() > 0 ? "CPU us/request" : "CPU us/s",
                "compilers",
                "p50 ms",
                "p99 ms",
                "p99.9 ms",
                "longest ms");
        for (int i = 0; i < windows.size(); i++) {
            window(comparison, i);
        }
        report.title(
                "%-12s %-9s %16s %16s %12s",
                "server", "version", "s until ready", "CPU s until then", "RSS MB/node");
        for (String server : comparison.servers()) {
            report.line(
                    "%-12s %-9s %16.1f %16.1f %12.0f",
                    server,
                    comparison.of(server).getFirst().version(),
                    comparison.median(server, Trial.Result::startSeconds),
                    comparison.median(server, Trial.Result::startCpuSeconds),
                    comparison.median(server, Trial.Result::residentBytes) / (1 << 20));
        }
    }

    private void window(Comparison comparison, int index) {
        Window first = comparison.trials().getFirst().windows().get(index);
        for (String server : comparison.servers()) {
            report.line(
                    "%-12s %-12s %14.0f %10.0f %9.2f %9.2f %9.2f %11.1f",
                    first.fromSeconds() + " to " + first.toSeconds(),
                    server,
                    comparison.median(server, in(index, Window::cpuMicros)),
                    comparison.median(server, in(index, Window::compilerMicros)),
                    comparison.median(server, in(index, Window::p50Ms)),
                    comparison.median(server, in(index, Window::p99Ms)),
                    comparison.median(server, in(index, Window::p999Ms)),
                    comparison.median(server, in(index, Window::longestMs)));
        }
        if (comparison.servers().size() == 1) {
            return;
        }
        report.line(
                "%-12s ratio to the best other (range of the rounds): %s",
                "", ratios(comparison, index));
        if (first.requests() > 0 && comparison.mixes().size() > 1) {
            for (String mix : comparison.mixes()) {
                report.line(
                        "%-12s %45s: %s",
                        "", "in the mix " + mix, ratios(comparison.in(mix), index));
            }
        }
    }

    private static String ratios(Comparison comparison, int index) {
        String cpu = "CPU " + text(comparison.ratio(in(index, Window::cpuMicros)));
        return comparison.trials().getFirst().windows().get(index).requests() == 0
                ? cpu
                : cpu
                        + ", p99 "
                        + text(comparison.ratio(in(index, Window::p99Ms)))
                        + ", longest "
                        + text(comparison.ratio(in(index, Window::longestMs)));
    }

    private static ToDoubleFunction<Trial.Result> in(int window, ToDoubleFunction<Window> figure) {
        return result -> figure.applyAsDouble(result.windows().get(window));
    }

    private static String text(Comparison.Ratio ratio) {
        return String.format(
                Locale.ROOT,
                "%.2f (%.2f to %.2f)",
                ratio.ofMedians(),
                ratio.lowest(),
                ratio.highest());
    }
}
