// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.run;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.service.Problem;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Takes the progress and the problems of a command that runs until it is stopped, for its log and its [FollowerState].
/// The log repeats a lasting problem only now and then.
///
/// A follower has stalled unless it keeps calling [#advanced], [#preparing] or [#waiting].
///
/// Thread: any.
public final class Notices {
    private static final Duration REPEAT_PERIOD = Duration.ofMinutes(1);

    private final Progress progress;
    private final Map<String, Long> shownNs = new HashMap<>();
    private final HealthRules rules = new HealthRules(nowMs());

    public Notices(Progress progress) {
        this.progress = progress;
    }

    public void info(String line) {
        info(Advice.of(line));
    }

    private void info(Advice line) {
        progress.note(Advice.of(Instant.now().truncatedTo(ChronoUnit.MILLIS), " ", line));
    }

    /// Same as [#info], unless the line has been shown lately.
    public void repeated(String line) {
        repeated(Advice.of(line));
    }

    public synchronized void repeated(Advice line) {
        shownNs.values().removeIf(ns -> System.nanoTime() - ns > REPEAT_PERIOD.toNanos());
        if (shownNs.putIfAbsent(line.text(), System.nanoTime()) == null) {
            info(line);
        }
    }

    /// Something has failed, and will be retried.
    public synchronized void warn(IOException failure) {
        BackupException known = BackupException.of(failure);
        rules.failed(known.problem(), known.mayPass(), nowMs());
        repeated(
                Advice.of(
                        "warning: ",
                        known.what(),
                        known.mayPass() ? "" : Advice.of(". Next: ", known.advice())));
    }

    /// Same, with a text that includes the next step.
    public void warn(String what) {
        warn(Advice.of(what));
    }

    public void warn(Advice what) {
        failed("warning: ", what);
    }

    /// The work cannot go on until something else changes.
    public void blocked(Advice reason) {
        failed("waiting: ", reason);
    }

    private synchronized void failed(String prefix, Advice text) {
        rules.failed(problemOf(text), false, nowMs());
        repeated(Advice.of(prefix, text));
    }

    /// A report has the next step in a field of its own.
    private static Problem problemOf(Advice text) {
        List<Advice> parts = text.parts();
        for (int i = 0; i < parts.size(); i++) {
            String[] halves = parts.get(i).text().split("\\.? Next: ", 2);
            if (parts.get(i) instanceof Advice.Text && halves.length == 2) {
                return new Problem(
                        Problem.Kind.ERROR,
                        Advice.of(Advice.join("", parts.subList(0, i)), halves[0]),
                        Advice.of(halves[1], Advice.join("", parts.subList(i + 1, parts.size()))));
            }
        }
        return new Problem(Problem.Kind.ERROR, text, Advice.of());
    }

    /// The copy has all writes up to this Unix time. It is progress only if the time has risen.
    public synchronized void advanced(long untilMs) {
        rules.advanced(untilMs, nowMs());
    }

    /// A first base backup or a copy of slots is running.
    public synchronized void preparing(String what) {
        rules.preparing(what, nowMs());
    }

    /// There is no work for this follower, and nothing is wrong with that.
    public synchronized void waiting(String reason) {
        rules.waiting(reason, nowMs());
    }

    /// Reports a problem until [#clear] is called with its name.
    public void raise(String name, Problem.Kind kind, String what, String next) {
        raise(name, kind, what, Advice.of(next));
    }

    public void raise(String name, Problem.Kind kind, String what, Advice next) {
        raise(name, new Problem(kind, Advice.of(what), next));
    }

    public void raiseError(String name, String what, String next) {
        raise(name, Problem.Kind.ERROR, what, next);
    }

    public synchronized void raise(String name, Problem problem) {
        if (rules.raise(name, problem)) {
            repeated(Advice.of("warning: ", problem.message()));
        }
    }

    /// Same as [#raise], for what is right on a test system.
    public synchronized void note(String name, Problem problem) {
        if (rules.raise(name, problem)) {
            repeated(Advice.of("note: ", problem.message()));
        }
    }

    public synchronized void clear(String name) {
        rules.clear(name)
                .ifPresent(problem -> repeated(Advice.of("resolved: ", problem.statement())));
    }

    /// Same as [#clear], but without a line: the problem may still exist, and another follower reports it.
    public synchronized void withdraw(String name) {
        var _ = rules.clear(name);
    }

    public synchronized FollowerState health() {
        return rules.health(nowMs());
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
