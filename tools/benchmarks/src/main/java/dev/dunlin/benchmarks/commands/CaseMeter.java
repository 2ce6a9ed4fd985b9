// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.commands;

import dev.dunlin.benchmarks.load.WrongReply;
import dev.dunlin.benchmarks.os.Pinning;
import dev.dunlin.benchmarks.server.ServerSpec;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Measures cases on servers of one role, which take turns. The last server is the one that is judged.
///
/// Thread: one.
final class CaseMeter implements Closeable {
    /// A case whose single operation takes this many windows gets no further round.
    private static final int SLOW_WINDOWS = 20;

    private final List<Subject> subjects = new ArrayList<>();
    private final long seed;

    CaseMeter(long seed) {
        this.seed = seed;
    }

    /// Starts the servers. Close the meter even if this fails.
    void start(List<ServerSpec> specs, Subject.Role role, Pinning pinning)
            throws IOException, InterruptedException {
        for (ServerSpec spec : specs) {
            subjects.add(Subject.start(spec, role, pinning, seed));
        }
    }

    /// {@return the version of each server, by name}
    Map<String, String> versions() throws IOException {
        Map<String, String> versions = new LinkedHashMap<>();
        for (Subject subject : subjects) {
            versions.put(subject.primary().name(), subject.primary().version());
        }
        return versions;
    }

    /// {@return the times; empty when the judged server is a replica that has no part in the case}
    ///
    /// @param alone without the peers
    /// @throws WrongReply when a server refuses the case without an excuse, or the case does nothing
    Optional<CaseResult> measure(Case what, CaseEffort effort, boolean alone) throws IOException {
        Map<Subject, CaseRun> runs = new LinkedHashMap<>();
        try {
            for (Subject subject : alone ? List.of(subjects.getLast()) : subjects.reversed()) {
                begin(subject, what, effort, runs);
                if (runs.isEmpty()) {
                    return Optional.empty();
                }
            }
            return Optional.of(rounds(what, effort, runs));
        } finally {
            for (CaseRun run : runs.values()) {
                run.close();
            }
        }
    }

    private void begin(Subject subject, Case what, CaseEffort effort, Map<Subject, CaseRun> runs)
            throws IOException {
        boolean judged = subject.equals(subjects.getLast());
        try {
            subject.data().load(what.data());
            subject.awaitReplica();
            if (judged) {
                subject.data().checkEncoding();
            }
            open(subject, what, effort).ifPresent(run -> runs.put(subject, run));
        } catch (WrongReply refusal) {
            boolean excused =
                    what.isNew()
                            || what.data().is(Data.Trait.NEW)
                            || ReplyRules.isUnknownCommand(refusal);
            if (judged || !excused) {
                throw named(subject, refusal);
            }
        }
    }

    /// A replica answers reads itself, and gets writes from its primary.
    private Optional<CaseRun> open(Subject subject, Case what, CaseEffort effort)
            throws IOException {
        try {
            return Optional.of(open(subject, subject.measured().port(), what, effort));
        } catch (WrongReply refusal) {
            if (!subject.isReplica()) {
                throw refusal;
            }
        }
        CaseRun run = open(subject, subject.primary().port(), what, effort);
        if (!run.changesData()) {
            run.close();
            return Optional.empty();
        }
        return Optional.of(run);
    }

    private CaseRun open(Subject subject, int port, Case what, CaseEffort effort)
            throws IOException {
        var run = new CaseRun(subject, port, effort);
        try {
            run.prepare(what, seed);
            run.check();
            return run;
        } catch (IOException | RuntimeException e) {
            run.close();
            throw e;
        }
    }

    private CaseResult rounds(Case what, CaseEffort effort, Map<Subject, CaseRun> runs)
            throws IOException {
        Map<Subject, List<Double>> micros = new LinkedHashMap<>();
        double slowMicros = SLOW_WINDOWS * effort.window().toNanos() / 1e3;
        each(runs, (_, run) -> run.warmUp());
        for (int round = 0; round < effort.rounds(); round++) {
            each(
                    runs,
                    (subject, run) -> {
                        List<Double> times =
                                micros.computeIfAbsent(subject, _ -> new ArrayList<>());
                        if (times.isEmpty() || times.getLast() < slowMicros) {
                            times.add(run.window(effort.window()));
                        }
                    });
        }
        // A case that uses up its data passes the first check, but not this one.
        each(runs, (_, run) -> run.check());
        List<CaseResult.Times> times = new ArrayList<>();
        micros.forEach(
                (subject, all) -> times.add(new CaseResult.Times(subject.primary().name(), all)));
        return new CaseResult(
                what.data().family(),
                what.name(),
                runs.values().iterator().next().bytesPerOperation(),
                times.getFirst(),
                List.copyOf(times.subList(1, times.size()).reversed()));
    }

    private interface Action {
        void run(Subject subject, CaseRun run) throws IOException;
    }

    private static void each(Map<Subject, CaseRun> runs, Action action) throws IOException {
        for (Map.Entry<Subject, CaseRun> entry : runs.entrySet()) {
            try {
                action.run(entry.getKey(), entry.getValue());
            } catch (WrongReply wrong) {
                throw named(entry.getKey(), wrong);
            }
        }
    }

    private static WrongReply named(Subject subject, WrongReply wrong) {
        return new WrongReply(subject.primary().name() + ": " + wrong.getMessage());
    }

    @Override
    public void close() throws IOException {
        while (!subjects.isEmpty()) {
            subjects.removeLast().close();
        }
    }
}
