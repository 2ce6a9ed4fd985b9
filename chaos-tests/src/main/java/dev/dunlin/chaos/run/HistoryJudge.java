// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.run;

import dev.dunlin.chaos.checker.BlockingTakes;
import dev.dunlin.chaos.checker.CheckResult;
import dev.dunlin.chaos.checker.ExpiryTimes;
import dev.dunlin.chaos.checker.Journals;
import dev.dunlin.chaos.checker.Linearizable;
import dev.dunlin.chaos.checker.LossRules;
import dev.dunlin.chaos.checker.MigrationRules;
import dev.dunlin.chaos.checker.Model;
import dev.dunlin.chaos.checker.MonotonicEpoch;
import dev.dunlin.chaos.checker.PreloadSteps;
import dev.dunlin.chaos.checker.ReplicaReads;
import dev.dunlin.chaos.checker.Resends;
import dev.dunlin.chaos.checker.StrictRules;
import dev.dunlin.chaos.checker.Terms;
import dev.dunlin.chaos.checker.Violation;
import dev.dunlin.chaos.cluster.ServerKind;
import dev.dunlin.chaos.external.ElleExport;
import dev.dunlin.chaos.external.Porcupine;
import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.FaultSpan;
import dev.dunlin.chaos.history.History;
import dev.dunlin.chaos.history.HistoryFile;
import dev.dunlin.chaos.history.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Runs all checkers on a history, and turns what they find into claims. It needs no cluster, so it also judges a file.
public final class HistoryJudge {
    /// The operations that remain after allowed losses, as they are given to Porcupine.
    static final String CHECKED_FILE = "checked.jsonl";

    /// The guard that compares our verdict with that of Porcupine.
    public static final String AGREEMENT = "both checkers agree";

    private final History history;
    private final ServerKind kind;
    private final List<Claim> claims = new ArrayList<>();
    private final Map<Measure, Double> measures = new EnumMap<>(Measure.class);
    private final Set<String> illegalKeys = new TreeSet<>();
    private List<Operation> lost = List.of();
    private List<Operation> checked = List.of();

    public HistoryJudge(History history, ServerKind kind) {
        this.history = history;
        this.kind = kind;
        claims.add(
                Claim.guard(
                        "the history is sound",
                        history.problems().isEmpty(),
                        history.operations().size() + " operations",
                        history.problems()));
        long faults = history.faults().stream().filter(FaultSpan::effective).count();
        claims.add(
                Claim.guard(
                        "a fault took effect",
                        faults > 0,
                        faults + " of " + history.faults().size()));
        measures.put(Measure.FAULTS, (double) faults);
        measures.put(
                Measure.OPERATIONS,
                (double) history.operations().stream().filter(Operation::ok).count());
        if (history.operations().stream().anyMatch(each -> each.position() != Event.NO_ENTRY)) {
            judgeCluster();
        }
    }

    public List<Claim> claims() {
        return claims;
    }

    public Map<Measure, Double> measures() {
        return measures;
    }

    /// {@return the acknowledged writes that are gone}
    public List<Operation> lost() {
        return lost;
    }

    /// Writes the checked operations and their Elle export into `dir`, and asks Porcupine for its verdict if it is installed.
    public void askPorcupine(Path dir) throws IOException {
        if (checked.isEmpty()) {
            return;
        }
        Path file = dir.resolve(CHECKED_FILE);
        HistoryFile.write(file, history.header(), checked);
        ElleExport.write(file, dir);
        if (Porcupine.obstacle().isEmpty()) {
            claims.addAll(agreement(kind, illegalKeys, Porcupine.check(file)));
        }
    }

    /// A key that only Porcupine rejects breaks a promise too. Any disagreement shows a bug in one of the checkers.
    static List<Claim> agreement(ServerKind kind, Set<String> ours, Porcupine.Result theirs) {
        List<String> differences = new ArrayList<>();
        ours.stream()
                .filter(key -> !theirs.illegal().contains(key) && !theirs.undecided().contains(key))
                .forEach(key -> differences.add("only our checker rejects " + key));
        theirs.illegal().stream()
                .filter(key -> !ours.contains(key))
                .forEach(key -> differences.add("only Porcupine rejects " + key));
        theirs.undecided().stream()
                .filter(key -> !ours.contains(key))
                .forEach(key -> differences.add("Porcupine cannot decide " + key));
        return List.of(
                Claim.safety(
                        kind,
                        "porcupine",
                        "Porcupine finds every key linearizable",
                        theirs.illegal().isEmpty(),
                        theirs.illegal().size() + " of " + theirs.keys() + " keys are not",
                        List.of()),
                Claim.guard(
                        AGREEMENT,
                        differences.isEmpty(),
                        differences.size() + " differences",
                        differences));
    }

    private void judgeCluster() {
        var journals = new Journals(history);
        var terms = new Terms(history);
        measures.put(Measure.FAILOVERS, (double) terms.promoted().size());
        add(
                "C5",
                "config epochs never go back and no two primaries end in the same one",
                "",
                MonotonicEpoch.check(history));
        List<String> exits = unexplainedExits();
        claims.add(
                Claim.liveness(
                        "C25",
                        "no node ends by itself while its disk works",
                        exits.isEmpty(),
                        exits.isEmpty() ? "none did" : String.join(", ", exits)));
        judgeMigrations();
        if (!journals.unread().isEmpty()) {
            claims.add(
                    Claim.liveness(
                            "C22",
                            "every slot can be read at the end",
                            false,
                            "not " + String.join(", ", journals.unread())));
            return;
        }
        var rules = new LossRules(history, journals, terms);
        lost = rules.lostWrites();
        measures.put(Measure.LOST_WRITES, (double) lost.size());
        measures.put(Measure.LOST_SPAN_MS, rules.longestWindowMs());
        List<Violation> late = rules.servedByOldPrimary();
        List<Violation> confirmed = rules.confirmedButLost();
        measures.put(Measure.SERVED_BY_OLD_PRIMARY, (double) late.size());
        measures.put(Measure.CONFIRMED_LOST, (double) confirmed.size());
        Resends.ranTwice(history)
                .ifPresent(count -> measures.put(Measure.RAN_TWICE, (double) count));
        boolean strict = history.header().strict();
        if (strict) {
            add(
                    "lossless",
                    "no acknowledged write is lost",
                    lost.size() + " writes lost",
                    StrictRules.losses(journals));
        } else {
            add(
                    "C3",
                    "only a replaced primary loses what it acknowledged",
                    lost.size() + " writes lost",
                    rules.notReplaced());
            add(
                    "C3",
                    "what it loses is a suffix of its acknowledgements",
                    "longest window %.0f ms".formatted(rules.longestWindowMs()),
                    rules.holes());
        }
        add("C4", "nothing is lost that WAIT confirmed on all replicas", "", confirmed);
        add("C2", "a replaced primary answers nothing after the new one has", "", late);
        add(
                "C24",
                "no write is applied twice, out of order, or after it was refused",
                "",
                journals.violations());
        List<Operation> surviving = strict ? StrictRules.operations(history) : rules.remaining();
        checked =
                Resends.forModel(surviving).stream()
                        .filter(each -> Model.of(each.workload()).isPresent())
                        .map(BlockingTakes::narrowed)
                        .toList();
        History.group(checked, Operation::workload).forEach(this::judgeWorkload);
        List<Operation> steps =
                surviving.stream()
                        .filter(each -> each.workload().equals(PreloadSteps.WORKLOAD))
                        .toList();
        if (!steps.isEmpty()) {
            add(
                    PreloadSteps.WORKLOAD,
                    "a surviving write to preloaded data is never undone",
                    steps.size() + " operations",
                    PreloadSteps.check(steps));
        }
    }

    private void judgeMigrations() {
        int failures = history.observed(Event.MIGRATION_FAILED).size();
        if (failures > 0) {
            String figures = failures + " migrations failed";
            add(
                    "migration",
                    "no target finds a migrated value damaged",
                    figures,
                    MigrationRules.damagedCopies(history));
            add(
                    "migration",
                    "a migration fails only because of another fault",
                    figures,
                    MigrationRules.unexplainedFailures(history));
        }
    }

    private void judgeWorkload(String workload, List<Operation> operations) {
        Model<?> model = Model.of(workload).orElseThrow();
        Map<String, List<Operation>> byKey = History.group(operations, Operation::key);
        List<Violation> violations = new ArrayList<>();
        List<String> undecided = new ArrayList<>();
        long endNs = history.trafficEndNs();
        byKey.forEach((key, ofKey) -> {
            switch (Linearizable.check(model, ofKey)) {
                case CheckResult.Valid() -> {
                    if (ofKey.getLast().invokeNs() < endNs) {
                        undecided.add(key + " was not read at the end");
                    }
                }
                case CheckResult.Unknown(String reason) -> undecided.add(key + ": " + reason);
                case CheckResult.Invalid(List<Violation> witness) -> {
                    illegalKeys.add(key);
                    violations.addAll(witness);
                }
            }
        });
        add(
                workload.equals("keys") ? "C7" : workload,
                model.promise(),
                operations.size() + " operations on " + byKey.size() + " keys",
                violations);
        if (!undecided.isEmpty()) {
            claims.add(
                    Claim.guard(
                            "every key of " + workload + " can be judged",
                            false,
                            undecided.size() + " cannot",
                            undecided));
        }
        if (workload.equals("expiry")) {
            add(
                    workload,
                    "a key lives as long as its TTL says",
                    "",
                    ExpiryTimes.check(operations, history.faults()));
        } else if (workload.equals(Resends.WITH_IDS)) {
            add(
                    workload,
                    "a receipt stays until its session goes on",
                    Resends.answeredRepeats(history) + " repeats",
                    Resends.forgotten(history));
        } else if (workload.equals("replica-reads")) {
            List<Operation> all =
                    history.operations().stream()
                            .filter(each -> each.workload().equals(workload))
                            .toList();
            long reads =
                    all.stream()
                            .filter(each -> each.ok() && each.function().equals(Event.REPLICA_READ))
                            .count();
            add(
                    workload,
                    "a replica shows a prefix, and never less than before",
                    reads + " reads",
                    ReplicaReads.check(all));
        }
    }

    private List<String> unexplainedExits() {
        return history.observed(Event.EXIT).stream()
                .filter(exit ->
                        history.faults().stream()
                                .noneMatch(fault ->
                                        fault.name().matches("(disk|power)-.*")
                                                && fault.nodes().contains(exit.key())
                                                && fault.overlaps(exit.timeNs(), exit.timeNs())))
                .map(exit ->
                        String.format(Locale.ROOT, "%s at %.1f s", exit.key(), exit.timeNs() / 1e9))
                .toList();
    }

    private void add(String id, String promise, String figures, List<Violation> violations) {
        claims.add(Claim.of(kind, id, promise, figures, violations));
    }
}
