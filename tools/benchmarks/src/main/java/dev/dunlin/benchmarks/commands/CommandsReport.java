// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.commands;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import dev.dunlin.benchmarks.run.Report;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Prints the tables of `bench --commands`.
final class CommandsReport {
    /// A ratio below this is a loss; above it, the difference may be noise.
    static final double LOSS = 0.9;

    private final Report report;

    CommandsReport(Report report) {
        this.report = report;
    }

    /// {@return the cases that have a peer, by family, with the family of the best mean first}
    static List<List<CaseResult>> families(List<CaseResult> results) {
        Map<String, List<CaseResult>> families =
                results.stream()
                        .filter(result -> !result.peers().isEmpty())
                        .collect(groupingBy(CaseResult::family, LinkedHashMap::new, toList()));
        return families.values().stream()
                .sorted(Comparator.comparingDouble(CaseResult::meanRatio).reversed())
                .toList();
    }

    static long losses(List<CaseResult> results) {
        return results.stream().filter(result -> result.ratio() < LOSS).count();
    }

    /// Prints all cases, worst first, and the means.
    void cases(List<CaseResult> results) {
        if (results.isEmpty()) {
            return;
        }
        report.title(
                "CPU time for one operation in us. The ratio is the better peer's time over that of the last server.");
        rows(results);
        report.title(
                "%-14s %6s %15s %10s %7s",
                "family", "cases", "geometric mean", "below " + LOSS, "worst");
        List<List<CaseResult>> families = families(results);
        families.reversed().forEach(family -> summary(family.getFirst().family(), family));
        summary("all", families.stream().flatMap(List::stream).toList());
    }

    void jobs(List<CaseResult> results) {
        report.title("Whole jobs on mixed data, in us.");
        rows(results);
    }

    private void rows(List<CaseResult> results) {
        report.line(
                "%6s %11s %11s %-12s %s",
                "ratio", results.getFirst().judged().server(), "peer", "", "case");
        for (CaseResult result :
                results.stream().sorted(Comparator.comparingDouble(CaseResult::ratio)).toList()) {
            double own = result.judged().median();
            result.betterPeer()
                    .ifPresentOrElse(
                            peer ->
                                    report.line(
                                            "%6.2f %11.2f %11.2f %-12s %s",
                                            result.ratio(),
                                            own,
                                            peer.median(),
                                            peer.server(),
                                            result.name()),
                            () ->
                                    report.line(
                                            "%6s %11.2f %11s %-12s %s",
                                            "", own, "", "no peer", result.name()));
        }
    }

    private void summary(String name, List<CaseResult> results) {
        report.line(
                "%-14s %6d %15.2f %10d %7.2f",
                name,
                results.size(),
                CaseResult.meanRatio(results),
                losses(results),
                results.stream().mapToDouble(CaseResult::ratio).min().orElse(Double.NaN));
    }

    /// Prints the cases that grow too much, worst first.
    void growth(String where, List<Growth> all) {
        List<Growth> excessive =
                all.stream()
                        .filter(Growth::excessive)
                        .sorted(Comparator.comparingDouble(Growth::time).reversed())
                        .toList();
        report.title(
                "At ten times the size %s, %d of %d cases grow more than the job and the peer's time.",
                where, excessive.size(), all.size());
        if (!excessive.isEmpty()) {
            report.line(
                    "%7s %7s %7s %11s %11s  %s",
                    "time", "job", "peer", "from, us", "to, us", "case");
        }
        for (Growth growth : excessive) {
            report.line(
                    "%6.1fx %6.1fx %6.1fx %11.2f %11.2f  %s",
                    growth.time(),
                    growth.job(),
                    growth.peer(),
                    growth.usual().judged().median(),
                    growth.tenfold().judged().median(),
                    growth.usual().name());
        }
    }
}
