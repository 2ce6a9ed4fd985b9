// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale;

import dev.dunlin.benchmarks.scale.scenario.Figures;
import dev.dunlin.benchmarks.scale.scenario.Scenario;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// What must hold for Dunlin. Redis is only the reference, and is not judged.
final class VerdictRules {
    private static final double WAIT_MS_MAX = 250;
    private static final int PRESSURE_WAIT_FACTOR = 3;

    private static final int SIZE_FACTOR = 10;
    private static final int DURATION_FACTOR_MAX = 15;

    /// A soak has a sample each minute. One of less than an hour leaves out its first sixth.
    private static final int WARM_UP_SAMPLES_MAX = 10;

    /// The JIT compilers keep adding a little memory. Threads and files have no such allowance.
    private static final double BYTES_NOISE = 0.02;

    private VerdictRules() {}

    /// {@return each broken rule, with its scenario}
    static List<String> violations(List<Outcome> all) {
        return all.stream()
                .flatMap(outcome ->
                        violations(outcome, all).stream()
                                .map(text ->
                                        outcome.scenario()
                                                + " ("
                                                + outcome.variant().label()
                                                + "): "
                                                + text))
                .toList();
    }

    /// {@return the rules that one outcome breaks}
    ///
    /// @param all has its references: Redis, and the run at a tenth of the size
    static List<String> violations(Outcome outcome, List<Outcome> all) {
        if (outcome.variant().server() != Variant.Server.DUNLIN) {
            return List.of();
        }
        List<String> found = new ArrayList<>(failures(outcome));
        List<Outcome> references =
                all.stream()
                        .filter(other ->
                                other.finished() && other.scenario().equals(outcome.scenario()))
                        .toList();
        longWait(outcome, references).ifPresent(found::add);
        if (outcome.finished()) {
            longDuration(outcome, references).ifPresent(found::add);
            outcome.figures()
                    .series()
                    .forEach(
                            (resource, samples) -> growth(resource, samples).ifPresent(found::add));
        }
        return found;
    }

    /// {@return what went wrong on any server, whatever the times were}
    static List<String> failures(Outcome outcome) {
        List<String> found = new ArrayList<>(losses(outcome));
        errors(outcome).ifPresent(found::add);
        return found;
    }

    /// {@return what is reported about a seed on Dunlin, but is no failure}
    static List<String> remarks(Outcome outcome, List<Outcome> all) {
        if (outcome.rule() != Scenario.Rule.PRESSURE
                || outcome.variant().server() != Variant.Server.DUNLIN) {
            return List.of();
        }
        Optional<Outcome> redis = flawlessReference(outcome, all);
        if (redis.isEmpty()) {
            return List.of();
        }
        double waitMs = outcome.figures().longestWaitMs();
        double goalMs =
                Math.max(WAIT_MS_MAX, PRESSURE_WAIT_FACTOR * redis.get().figures().longestWaitMs());
        return List.of(
                String.format(
                        Locale.ROOT,
                        "the longest wait of a small client, %.0f ms, is %s the goal of %.0f ms",
                        waitMs,
                        waitMs <= goalMs ? "within" : "above",
                        goalMs));
    }

    /// {@return the run of the same seed on Redis, if nothing went wrong in it}
    private static Optional<Outcome> flawlessReference(Outcome outcome, List<Outcome> all) {
        return all.stream()
                .filter(other ->
                        other.variant().server() == Variant.Server.REDIS
                                && other.scenario().equals(outcome.scenario())
                                && failures(other).isEmpty())
                .findFirst();
    }

    /// {@return a node that was killed or failed over, data that differs, lost jobs, and memory above the limit}
    private static List<String> losses(Outcome outcome) {
        List<String> found = new ArrayList<>();
        if (!outcome.finished()) {
            found.add(outcome.failure());
        }
        long lostJobs = outcome.figures().counts().getOrDefault(Figures.LOST_JOBS, 0L);
        if (lostJobs > 0) {
            found.add(lostJobs + " jobs left their queue and reached no worker");
        }
        long peakMb = outcome.figures().counts().getOrDefault(Figures.PEAK_WITH_SOCKETS_MB, 0L);
        if (peakMb << 20 > outcome.limitBytes()) {
            found.add(
                    "a node took "
                            + peakMb
                            + " MB with its socket buffers; the limit is "
                            + (outcome.limitBytes() >> 20)
                            + " MB");
        }
        return found;
    }

    private static Optional<String> errors(Outcome outcome) {
        Figures figures = outcome.figures();
        return figures.errors() == 0
                ? Optional.empty()
                : Optional.of(
                        "clients got "
                                + figures.errors()
                                + " errors; the first: "
                                + figures.firstError());
    }

    private static Optional<String> longWait(Outcome outcome, List<Outcome> references) {
        if (outcome.rule() != Scenario.Rule.DURATION_AND_WAIT
                || outcome.variant().durability() != Variant.Durability.ASYNC) {
            return Optional.empty();
        }
        var redis =
                new Variant(
                        Variant.Server.REDIS, Variant.Durability.ASYNC, outcome.variant().size());
        double limitMs =
                references.stream()
                        .filter(other -> other.variant().equals(redis))
                        .mapToDouble(other -> other.figures().longestWaitMs())
                        .reduce(WAIT_MS_MAX, Math::max);
        double waitMs = outcome.figures().longestWaitMs();
        return waitMs <= limitMs
                ? Optional.empty()
                : Optional.of(
                        String.format(
                                Locale.ROOT,
                                "a client waited %.0f ms; the limit is %.0f ms",
                                waitMs,
                                limitMs));
    }

    private static Optional<String> longDuration(Outcome outcome, List<Outcome> references) {
        if (outcome.rule() == Scenario.Rule.NONE) {
            return Optional.empty();
        }
        return references.stream()
                .filter(other -> isTenth(other.variant(), outcome.variant()))
                .map(tenth -> outcome.figures().seconds() / tenth.figures().seconds())
                .filter(factor -> factor > DURATION_FACTOR_MAX)
                .findFirst()
                .map(factor ->
                        String.format(
                                Locale.ROOT,
                                "ten times the size took %.1f times as long; the limit is %d",
                                factor,
                                DURATION_FACTOR_MAX));
    }

    private static boolean isTenth(Variant small, Variant large) {
        return small.server() == large.server()
                && small.durability() == large.durability()
                && Math.abs(large.size() / small.size() - SIZE_FACTOR) < 1e-6;
    }

    /// After the warm-up, the median of the last third must not be above the maximum of the first third. So a single peak is no growth.
    private static Optional<String> growth(String resource, List<Long> samples) {
        List<Long> warm =
                samples.subList(Math.min(WARM_UP_SAMPLES_MAX, samples.size() / 6), samples.size());
        int third = Math.ceilDiv(warm.size(), 3);
        long early = Collections.max(warm.subList(0, third));
        long late = warm.reversed().stream().limit(third).sorted().toList().get(third / 2);
        double noise = resource.endsWith("bytes") ? BYTES_NOISE : 0;
        return late <= early * (1 + noise)
                ? Optional.empty()
                : Optional.of(
                        String.format(
                                Locale.ROOT, "%s grew from %,d to %,d", resource, early, late));
    }
}
