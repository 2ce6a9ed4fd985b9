// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.external.Porcupine;
import dev.dunlin.chaos.nemesis.FaultType;
import dev.dunlin.chaos.nemesis.FaultTypes;
import dev.dunlin.chaos.nemesis.ScheduledFault;
import dev.dunlin.chaos.workload.WorkloadType;
import dev.dunlin.chaos.workload.Workloads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of a mix of workloads and random faults.
final class MixOptions {
    @Option(
            names = "--workload",
            paramLabel = "NAME",
            split = ",",
            description = "Workloads that run together; see --list. Default: all.")
    private List<String> workloads = new ArrayList<>();

    @Option(
            names = "--minutes",
            paramLabel = "N",
            description = "How long clients work under faults. Default: 1.")
    private @Nullable Double minutes;

    @Option(
            names = "--faults",
            paramLabel = "FAULT",
            split = ",",
            description =
                    "Exactly these faults instead of random ones, as a shrunk schedule prints them: NAME@START_MS+DURATION_MS:SEED.")
    private List<String> faults = new ArrayList<>();

    @Option(
            names = "--interval",
            paramLabel = "MS",
            description =
                    "Mean time between the starts of two faults. Default: 2.5 node timeouts, at most 5000.")
    private @Nullable Long intervalMs;

    @Option(
            names = "--round-seconds",
            paramLabel = "N",
            description =
                    "A longer run is split into rounds of this length. Each is healed, read back and judged. Default: 120.")
    private int roundSeconds = 120;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Steps a second of all workloads together. Default: 600.")
    private int rate = Mix.RATE;

    @Option(
            names = "--shrink",
            paramLabel = "MINUTES",
            description =
                    "Time for shrinking a failing schedule to the fewest faults; 0 for none. Default: 10.")
    private double shrinkMinutes = 10;

    @Option(
            names = "--require-porcupine",
            description =
                    "Fail if the second checker is not built, instead of saying so. It needs Go.")
    private boolean requirePorcupine;

    /// {@return whether an option asks for a mix}
    boolean isGiven() {
        return !workloads.isEmpty() || minutes != null || !faults.isEmpty();
    }

    Mix toMix(ServerOptions options, List<String> nemeses) {
        double length = Objects.requireNonNullElse(minutes, 1.0);
        if (!(length >= 0.1 && length <= 7 * 24 * 60)
                || !(shrinkMinutes >= 0 && shrinkMinutes <= 24 * 60)) {
            throw options.usage(
                    "--minutes must be between 0.1 and 10080, --shrink between 0 and 1440");
        }
        options.requireBetween("--round-seconds", roundSeconds, 6, 3600);
        Optional.ofNullable(intervalMs)
                .ifPresent(ms -> options.requireBetween("--interval", ms, 100, 60_000));
        options.requireBetween("--rate", rate, 50, 100_000);
        if (!faults.isEmpty() && (!nemeses.isEmpty() || minutes != null)) {
            throw options.usage(
                    "--faults says which faults happen and when; leave out --nemesis and --minutes");
        }
        List<String> workloadNames = workloads.isEmpty() ? List.of("all") : workloads;
        List<String> faultNames = nemeses.isEmpty() ? List.of("all") : nemeses;
        var mix =
                new Mix(
                        workloadNames,
                        options.named(
                                "workload",
                                workloadNames,
                                Workloads::named,
                                Stream.concat(
                                        Stream.of("all", "bank"),
                                        Workloads.ALL.stream().map(WorkloadType::name))),
                        faultNames,
                        options.named(
                                "nemesis",
                                faultNames,
                                FaultTypes::named,
                                Stream.of(
                                                Stream.of("all"),
                                                FaultTypes.ALL.stream().map(FaultType::group),
                                                FaultTypes.ALL.stream().map(FaultType::name))
                                        .flatMap(names -> names)),
                        fixedFaults(options),
                        Optional.ofNullable(intervalMs),
                        Duration.ofMillis(Math.round(length * 60_000)),
                        Duration.ofSeconds(roundSeconds),
                        rate,
                        Duration.ofMillis(Math.round(shrinkMinutes * 60_000)));
        if (requirePorcupine) {
            Porcupine.obstacle()
                    .ifPresent(reason -> {
                        throw new HarnessException(reason);
                    });
        }
        return mix;
    }

    private List<ScheduledFault> fixedFaults(ServerOptions options) {
        try {
            List<ScheduledFault> parsed = faults.stream().map(ScheduledFault::parse).toList();
            parsed.forEach(fault ->
                    options.requireBetween(
                            "the end of a fault in ms", fault.endMs(), 0, 3_600_000));
            return parsed;
        } catch (IllegalArgumentException e) {
            throw options.usage(String.valueOf(e.getMessage()));
        }
    }
}
