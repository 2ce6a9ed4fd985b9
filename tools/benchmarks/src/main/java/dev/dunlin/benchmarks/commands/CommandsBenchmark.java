// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.commands;

import dev.dunlin.benchmarks.commands.CommandsOptions.Part;
import dev.dunlin.benchmarks.commands.Subject.Role;
import dev.dunlin.benchmarks.load.WrongReply;
import dev.dunlin.benchmarks.os.Machine;
import dev.dunlin.benchmarks.os.Pinning;
import dev.dunlin.benchmarks.run.Report;
import dev.dunlin.benchmarks.run.ResultFile;
import dev.dunlin.benchmarks.server.ServerSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Runs the parts of `bench --commands`. A case that fails is reported at once, and fails the run at its end.
///
/// Thread: one; each object runs once.
public final class CommandsBenchmark {
    /// What the result file contains.
    ///
    /// @param servers the version of each
    /// @param failures cases that a server refused, or that did nothing
    record Result(
            String takenAt,
            Map<String, String> machine,
            List<String> arguments,
            long seed,
            Map<String, String> servers,
            List<CaseResult> cases,
            List<Growth> growth,
            List<String> failures) {}

    private final CommandsOptions options;
    private final Pinning pinning;
    private final CaseEffort effort;
    private final Report report;
    private final CommandsReport tables;
    private final Map<String, String> versions = new LinkedHashMap<>();
    private final List<CaseResult> results = new ArrayList<>();
    private final List<Growth> growth = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();

    public CommandsBenchmark(
            CommandsOptions options, Pinning pinning, CaseEffort effort, Report report) {
        this.options = options;
        this.pinning = pinning;
        this.effort = effort;
        this.report = report;
        tables = new CommandsReport(report);
    }

    /// Measures, prints the tables, and writes the results to `file`.
    ///
    /// @throws IOException also when a case has failed
    public void run(List<ServerSpec> servers, List<String> arguments, Path file)
            throws IOException, InterruptedException {
        String started = Instant.now().toString();
        List<ServerSpec> specs = options.withModules(servers);
        List<Case> all = options.cases().stream().map(each -> each.on(effort.fit(each.data()))).toList();
        List<Case> growing = having(all, Data.Trait.GROWS, true);
        if (options.has(Part.CASES)) {
            List<Case> ofMembers = having(all, Data.Trait.CLUSTER, true);
            if (!ofMembers.isEmpty()) {
                try (var meter = new CaseMeter(effort, options.seed())) {
                    start(meter, specs, Role.CLUSTER_MEMBER);
                    results.addAll(measure(meter, "cluster mode", ofMembers).values());
                }
            }
        }
        if (options.has(Part.CASES) || options.has(Part.GROWTH)) {
            standalone(specs, options.has(Part.CASES) ? having(all, Data.Trait.CLUSTER, false) : growing);
        }
        if (options.has(Part.REPLICA)) {
            try (var meter = new CaseMeter(effort, options.seed())) {
                start(meter, specs, Role.REPLICA);
                grow(meter, true, measure(meter, "replica", growing));
            }
        }
        ResultFile.write(
                file,
                new Result(started, Machine.describe(), arguments, options.seed(), versions, results, growth, failures));
        if (!failures.isEmpty()) {
            throw new IOException(
                    failures.size() + " cases failed; the others are in " + file + "\n" + String.join("\n", failures));
        }
    }

    private void standalone(List<ServerSpec> specs, List<Case> cases)
            throws IOException, InterruptedException {
        try (var meter = new CaseMeter(effort, options.seed())) {
            start(meter, specs, Role.STANDALONE);
            Map<Case, CaseResult> usual = measure(meter, "standalone", cases);
            results.addAll(usual.values());
            if (options.has(Part.CASES)) {
                tables.cases(results);
            }
            if (options.has(Part.GROWTH)) {
                grow(meter, false, usual);
            }
        }
    }

    private void start(CaseMeter meter, List<ServerSpec> specs, Role role)
            throws IOException, InterruptedException {
        meter.start(specs, role, pinning);
        if (versions.isEmpty()) {
            versions.putAll(meter.versions());
            versions.forEach((name, version) -> report.note(name + ": " + version));
        }
    }

    private Map<Case, CaseResult> measure(CaseMeter meter, String part, List<Case> cases)
            throws IOException {
        Map<Case, CaseResult> measured = new LinkedHashMap<>();
        var progress = new Progress(report, part, cases.size());
        for (Case each : cases) {
            measure(meter, each).ifPresent(result -> measured.put(each, result));
            progress.finished(each);
        }
        return measured;
    }

    private Optional<CaseResult> measure(CaseMeter meter, Case what) throws IOException {
        try {
            return meter.measure(what);
        } catch (WrongReply wrong) {
            failures.add(what.name() + " with n=" + what.data().size() + ": " + wrong.getMessage());
            report.note("FAILED " + failures.getLast());
            return Optional.empty();
        } catch (IOException e) {
            throw new IOException(what.name() + ": " + e.getMessage(), e);
        }
    }

    private void grow(CaseMeter meter, boolean onReplica, Map<Case, CaseResult> usual)
            throws IOException {
        List<Case> cases = having(List.copyOf(usual.keySet()), Data.Trait.GROWS, true);
        var progress = new Progress(report, onReplica ? "replica, tenfold" : "tenfold", cases.size());
        List<Growth> found = new ArrayList<>();
        for (Case each : cases) {
            Optional<Growth> first = grow(meter, onReplica, each, Optional.ofNullable(usual.get(each)));
            // Among hundreds of cases, noise alone would name some. So a suspect is measured again, at both sizes.
            (first.filter(Growth::excessive).isPresent()
                            ? grow(meter, onReplica, each, measure(meter, each))
                            : first)
                    .ifPresent(found::add);
            progress.finished(each);
        }
        tables.growth(onReplica ? "on a replica" : "on a primary", found);
        growth.addAll(found);
    }

    private Optional<Growth> grow(
            CaseMeter meter, boolean onReplica, Case what, Optional<CaseResult> usual)
            throws IOException {
        Data data = what.data();
        return measure(meter, what.on(data.resized(Growth.FACTOR * data.size(), data.keys())))
                .flatMap(tenfold -> usual.map(before -> new Growth(onReplica, what.linear(), before, tenfold)));
    }

    private static List<Case> having(List<Case> cases, Data.Trait trait, boolean wanted) {
        return cases.stream().filter(each -> each.data().is(trait) == wanted).toList();
    }
}
