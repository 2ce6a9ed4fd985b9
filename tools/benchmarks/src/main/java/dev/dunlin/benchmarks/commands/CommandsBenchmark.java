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
import java.nio.file.Files;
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
            List<CaseResult> jobs,
            List<String> failures) {}

    private final CommandsOptions options;
    private final List<Part> parts;
    private final Pinning pinning;
    private final CaseEffort effort;
    private final Report report;
    private final CommandsReport tables;
    private final Map<String, String> versions = new LinkedHashMap<>();
    private final List<CaseResult> results = new ArrayList<>();
    private final List<Growth> growth = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();

    public CommandsBenchmark(
            CommandsOptions options, Pinning pinning, boolean quick, int rounds, Report report) {
        this.options = options;
        this.pinning = pinning;
        parts = options.parts(quick);
        effort = (quick ? CaseEffort.quick() : CaseEffort.full()).withRounds(rounds);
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
        List<Case> cases = options.cases();
        if (parts.contains(Part.CASES)) {
            members(specs, having(cases, Data.Trait.CLUSTER, true));
        }
        List<Case> growing = having(cases, Data.Trait.GROWS, true);
        if (parts.contains(Part.CASES) || parts.contains(Part.GROWTH)) {
            standalone(specs, having(cases, Data.Trait.CLUSTER, false), growing);
        }
        if (parts.contains(Part.REPLICA)) {
            try (var meter = new CaseMeter(options.seed())) {
                start(meter, specs, Role.REPLICA);
                grow(meter, true, measure(meter, "replica", growing, effort, true));
            }
        }
        List<CaseResult> jobs = List.of();
        if (parts.contains(Part.JOBS)) {
            jobs = new Jobs(specs, pinning, effort, report).run(options.seed());
            tables.jobs(jobs);
        }
        ResultFile.write(
                file,
                new Result(
                        started,
                        Machine.describe(),
                        arguments,
                        options.seed(),
                        versions,
                        results,
                        growth,
                        jobs,
                        failures));
        if (!failures.isEmpty()) {
            throw new IOException(
                    failures.size()
                            + " cases failed; the others are in "
                            + file
                            + "\n"
                            + String.join("\n", failures));
        }
    }

    private void members(List<ServerSpec> specs, List<Case> cases)
            throws IOException, InterruptedException {
        if (!cases.isEmpty()) {
            try (var meter = new CaseMeter(options.seed())) {
                start(meter, specs, Role.CLUSTER_MEMBER);
                results.addAll(measure(meter, "cluster mode", cases, effort, false).values());
            }
        }
    }

    private void standalone(List<ServerSpec> specs, List<Case> cases, List<Case> growing)
            throws IOException, InterruptedException {
        try (var meter = new CaseMeter(options.seed())) {
            start(meter, specs, Role.STANDALONE);
            Map<Case, CaseResult> usual;
            if (parts.contains(Part.CASES)) {
                usual = measure(meter, "standalone", cases, effort, false);
                results.addAll(usual.values());
                tables.cases(results);
                draw();
            } else {
                usual = measure(meter, "standalone", growing, effort, true);
            }
            if (parts.contains(Part.GROWTH)) {
                grow(meter, false, usual);
            }
        }
    }

    private void draw() throws IOException {
        Optional<Path> file = options.picture();
        if (file.isPresent()) {
            if (CommandsReport.families(results).isEmpty()) {
                report.note("no picture, because no case has a peer");
            } else {
                Files.writeString(file.get(), new CommandsPlot(results).svg());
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

    private Map<Case, CaseResult> measure(
            CaseMeter meter, String part, List<Case> cases, CaseEffort each, boolean alone)
            throws IOException {
        Map<Case, CaseResult> measured = new LinkedHashMap<>();
        var progress = new Progress(report, part, cases.size());
        for (Case what : cases) {
            try {
                meter.measure(what, each, alone).ifPresent(result -> measured.put(what, result));
            } catch (WrongReply wrong) {
                failures.add(
                        what.name() + " with n=" + what.data().size() + ": " + wrong.getMessage());
                report.note("FAILED " + failures.getLast());
            } catch (IOException e) {
                throw new IOException(what.name() + ": " + e.getMessage(), e);
            }
            progress.finished(what);
        }
        return measured;
    }

    /// The judged server goes first. Only cases that grow more than their job are then measured again, at both sizes and
    /// with the peers. That saves time, and among hundreds of cases, noise alone would name some.
    private void grow(CaseMeter meter, boolean onReplica, Map<Case, CaseResult> usual)
            throws IOException {
        Map<Case, Growth> found = tenfold(meter, onReplica, usual, true);
        List<Case> suspects =
                found.entrySet().stream()
                        .filter(entry -> entry.getValue().excessive())
                        .map(Map.Entry::getKey)
                        .toList();
        Map<Case, CaseResult> again =
                measure(meter, "usual size, again", suspects, CaseEffort.quick(), false);
        found.putAll(tenfold(meter, onReplica, again, false));
        tables.growth(onReplica ? "on a replica" : "on a primary", List.copyOf(found.values()));
        growth.addAll(found.values());
    }

    private Map<Case, Growth> tenfold(
            CaseMeter meter, boolean onReplica, Map<Case, CaseResult> usual, boolean alone)
            throws IOException {
        List<Case> cases = having(List.copyOf(usual.keySet()), Data.Trait.GROWS, true);
        Map<Case, CaseResult> larger =
                measure(
                        meter,
                        alone ? "tenfold size" : "tenfold size, again",
                        cases.stream().map(Growth::tenfoldOf).toList(),
                        CaseEffort.quick(),
                        alone);
        Map<Case, Growth> found = new LinkedHashMap<>();
        usual.forEach((what, before) -> {
            CaseResult after = larger.get(Growth.tenfoldOf(what));
            if (after != null) {
                found.put(what, new Growth(onReplica, what.linear(), before, after));
            }
        });
        return found;
    }

    private static List<Case> having(List<Case> cases, Data.Trait trait, boolean wanted) {
        return cases.stream().filter(each -> each.data().is(trait) == wanted).toList();
    }
}
