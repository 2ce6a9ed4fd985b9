// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import com.fasterxml.jackson.databind.JsonNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.drill.Advice;
import dev.dunlin.chaos.nemesis.Clusterctl;
import dev.dunlin.chaos.nemesis.NotHealedException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.LongSupplier;

/// Watches the progress of one follower from outside, and runs `clusterctl check` while there is none.
///
/// Thread: one owner. One thread takes the samples, and another runs the checks.
final class StopMonitor implements AutoCloseable {
    private static final Duration SAMPLE_PERIOD = Duration.ofMillis(250);
    private static final Duration CHECK_PAUSE = Duration.ofSeconds(8);

    /// Checks begin early, so that a stop of little more than a minute has had one.
    private static final long CHECK_AFTER_MS = 50_000;

    /// The follower that is watched.
    enum Subject {
        ARCHIVER("ARCHIVE_(LAGGING|EMPTY) .*|FOLLOWER_FAILING .*archiv.*"),
        STANDBY("STANDBY_(LAGGING|INCOMPLETE) .*");

        /// Matches the findings that tell an operator of its stop.
        private final String finding;

        Subject(String finding) {
            this.finding = finding;
        }

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final Subject subject;
    private final Regions regions;
    private final LongSupplier progressMs;
    private final Findings findings;
    private final StopRules rules = new StopRules();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Future<?>> tasks;
    private volatile boolean stopping;

    /// @param progressMs the Unix time of the follower's last progress
    StopMonitor(Subject subject, Regions regions, LongSupplier progressMs, Findings findings) {
        this.subject = subject;
        this.regions = regions;
        this.progressMs = progressMs;
        this.findings = findings;
        tasks = List.of(threads.submit(this::sample), threads.submit(this::checkWhileStopped));
    }

    private void sample() {
        while (!stopping) {
            rules.sample(System.currentTimeMillis(), progressMs.getAsLong());
            Cluster.pass(SAMPLE_PERIOD);
        }
    }

    private void checkWhileStopped() {
        while (!stopping) {
            long beganMs = System.currentTimeMillis();
            if (beganMs - progressMs.getAsLong() > CHECK_AFTER_MS) {
                check().ifPresent(reported ->
                        rules.add(
                                new StopRules.Check(
                                        beganMs, System.currentTimeMillis(), reported)));
                Cluster.pass(CHECK_PAUSE);
            }
            Cluster.pass(SAMPLE_PERIOD);
        }
    }

    /// {@return whether the command reports a stop, or a cluster that does not serve; empty if it has failed}
    private Optional<Boolean> check() {
        Regions.Region region = subject == Subject.ARCHIVER ? regions.east : regions.west;
        Clusterctl.Result result = regions.run(List.of(), region.cluster(), "check", "-o", "json");
        JsonNode status = Advice.document(result.output()).path("status");
        if (!status.has("findings")) {
            findings.note("check of " + region.name() + " has failed: " + result.summary());
            return Optional.empty();
        }
        boolean reported = status.path("health").asText().equals("unhealthy");
        for (JsonNode each : status.path("findings")) {
            String text =
                    "%s %s: %s"
                            .formatted(
                                    each.path("id").asText(),
                                    each.path("object").asText(),
                                    each.path("evidence").asText());
            if (text.matches("(ARCHIVE|STANDBY|FOLLOWER)_.*")
                    || each.path("severity").asText().equals("error")) {
                findings.note("check of " + region.name() + ": " + text);
            }
            reported |= text.matches(subject.finding);
        }
        return Optional.of(reported);
    }

    /// Waits until the follower has stopped for more than a minute, and a check has run then.
    void awaitCheckedStop() {
        long beganMs = System.currentTimeMillis();
        if (!Cluster.await(
                Duration.ofMinutes(5), SAMPLE_PERIOD, () -> rules.hasCheckedStopAfter(beganMs))) {
            findings.violated(
                    Promise.EFFECT,
                    "the " + subject.word() + " has not stopped, or check has had no result");
        }
    }

    /// Waits for progress after this Unix time.
    void awaitProgress(long timeMs) {
        if (!Cluster.await(
                Regions.RECOVERY_TIME_MAX, SAMPLE_PERIOD, () -> progressMs.getAsLong() > timeMs)) {
            throw new NotHealedException("the " + subject.word() + " does not resume; see its log");
        }
    }

    /// A finding that never goes away would report every stop, and tell nothing.
    void awaitNoFinding() {
        if (!Cluster.await(Regions.RECOVERY_TIME_MAX, CHECK_PAUSE, () -> !check().orElse(true))) {
            findings.violated(
                    Promise.UNATTENDED, "check still reports a stop of the " + subject.word());
        }
    }

    long longestStopMs() {
        return rules.stops().stream().mapToLong(StopRules.Stop::lengthMs).max().orElse(0);
    }

    /// Judges the stops.
    @Override
    public void close() {
        stopping = true;
        threads.close();
        tasks.forEach(Tasks::resultOf);
        for (StopRules.Stop stop : rules.stops()) {
            String what =
                    "the %s stopped at %s for %d s"
                            .formatted(
                                    subject.word(),
                                    Instant.ofEpochMilli(stop.fromMs()),
                                    stop.lengthMs() / 1000);
            switch (rules.judge(stop)) {
                case REPORTED -> findings.checked(Promise.STOPS, what);
                case MISSED -> findings.violated(Promise.STOPS, what);
                case UNCHECKED ->
                        findings.violated(Promise.EFFECT, what + ", and no check ran in time");
            }
        }
    }
}
