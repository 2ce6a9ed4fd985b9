// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import dev.dunlin.chaos.cluster.Durability;
import dev.dunlin.chaos.cluster.ServerKind;
import dev.dunlin.chaos.nemesis.ClusterctlFaults;
import dev.dunlin.chaos.nemesis.FaultType;
import dev.dunlin.chaos.nemesis.FaultTypes;
import dev.dunlin.chaos.nemesis.RandomFaults;
import dev.dunlin.chaos.nemesis.ScheduledFault;
import dev.dunlin.chaos.preload.Preload;
import dev.dunlin.chaos.run.Experiment;
import dev.dunlin.chaos.run.Workload;
import dev.dunlin.chaos.scenario.MixedFaults;
import dev.dunlin.chaos.workload.WorkloadType;
import dev.dunlin.chaos.workload.Workloads;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Workloads and faults to combine, as the command line names them.
///
/// @param fixedFaults a schedule to play instead of random faults; empty for none
/// @param intervalMs mean time between random faults, if it is not the default
/// @param rate steps a second of all workloads together
/// @param shrinkTime after this time no further attempt to shrink a schedule begins
record Mix(
        List<String> workloadNames,
        List<WorkloadType> workloads,
        List<String> faultNames,
        List<FaultType> faults,
        List<ScheduledFault> fixedFaults,
        Optional<Long> intervalMs,
        Duration length,
        Duration roundMax,
        int rate,
        Duration shrinkTime) {
    static final int RATE = 600;

    /// How long clients go on after the last fault of a given schedule.
    private static final long TAIL_MS = 3000;

    /// A cluster gets faults for at least this long, so that short rounds do not spend their time on forming clusters.
    private static final long CLUSTER_MS = 120_000;

    /// {@return into how many rounds of equal length the run is split}
    int rounds() {
        return fixedFaults.isEmpty()
                ? (int) Math.ceilDiv(length.toMillis(), roundMax.toMillis())
                : 1;
    }

    /// {@return how many rounds one cluster serves, unless the user says so}
    int roundsPerCluster() {
        return Math.max(2, (int) Math.ceilDiv(CLUSTER_MS, roundLength().toMillis()));
    }

    /// {@return whether these faults leave something of each name in `--nemesis`, and all of `--faults`}
    boolean canRunWith(List<FaultType> possible) {
        return fixedFaults.isEmpty()
                ? faultNames.stream()
                        .allMatch(name ->
                                FaultTypes.named(name).stream().anyMatch(possible::contains))
                : possible.containsAll(types());
    }

    /// {@return the length of a round}
    Duration roundLength() {
        return fixedFaults.isEmpty()
                ? Duration.ofMillis(length.toMillis() / rounds())
                : lengthOf(fixedFaults);
    }

    static Duration lengthOf(List<ScheduledFault> schedule) {
        return Duration.ofMillis(
                schedule.stream().mapToLong(ScheduledFault::endMs).max().orElse(0) + TAIL_MS);
    }

    /// {@return the kinds of fault that may occur}
    List<FaultType> types() {
        return fixedFaults.isEmpty()
                ? faults
                : FaultTypes.ALL.stream()
                        .filter(type ->
                                fixedFaults.stream()
                                        .anyMatch(fault -> fault.name().equals(type.name())))
                        .toList();
    }

    /// {@return the faults of one round}
    List<ScheduledFault> schedule(List<FaultType> possible, long nodeTimeoutMs, long seed) {
        return fixedFaults.isEmpty()
                ? ClusterctlFaults.planBeside(
                        possible,
                        roundLength(),
                        nodeTimeoutMs,
                        intervalMs.orElse(RandomFaults.defaultGapMs(nodeTimeoutMs)),
                        seed)
                : fixedFaults;
    }

    Experiment experiment(
            List<ScheduledFault> schedule,
            Duration time,
            Setup setup,
            Durability mode,
            ServerKind server) {
        String name = workloadNames.size() == 1 ? workloadNames.getFirst() : "mix";
        String description =
                "Setup: %s. Workloads: %s. Faults: %s."
                        .formatted(
                                setup.describe(mode),
                                String.join(", ", workloadNames),
                                schedule.stream()
                                        .map(ScheduledFault::name)
                                        .distinct()
                                        .collect(Collectors.joining(", ")));
        List<Workload> all =
                new ArrayList<>(Workloads.mix(workloadsFor(server), Workloads.TAGS, rate));
        if (setup.preloadMib() > 0) {
            all.add(new Preload(Workloads.TAGS, setup.preloadBytes()));
        }
        return new Experiment(
                name, description, all, new MixedFaults(schedule, time, Workloads.TAGS));
    }

    /// For another server, `all` leaves out what it may lack.
    private List<WorkloadType> workloadsFor(ServerKind server) {
        return workloads.stream()
                .filter(type ->
                        server == ServerKind.DUNLIN
                                || type.runsOnAnyServer()
                                || workloadNames.contains(type.name()))
                .toList();
    }

    /// {@return the options that repeat one round}
    String replayOptions(long seed) {
        if (!fixedFaults.isEmpty()) {
            return replayOptions(fixedFaults, seed);
        }
        String minutes =
                BigDecimal.valueOf(roundLength().toMillis())
                        .divide(BigDecimal.valueOf(60_000), 6, RoundingMode.HALF_UP)
                        .stripTrailingZeros()
                        .toPlainString();
        String oneRound =
                roundLength().toSeconds() > 120 ? " --round-seconds " + roundMax.toSeconds() : "";
        return workloadOptions()
                + " --nemesis "
                + String.join(",", faultNames)
                + intervalMs.map(ms -> " --interval " + ms).orElse("")
                + " --minutes "
                + minutes
                + oneRound
                + " --seed "
                + seed;
    }

    /// {@return the options that play this schedule}
    String replayOptions(List<ScheduledFault> schedule, long seed) {
        return workloadOptions()
                + " --faults "
                + schedule.stream().map(String::valueOf).collect(Collectors.joining(","))
                + " --seed "
                + seed;
    }

    private String workloadOptions() {
        return " --workload "
                + String.join(",", workloadNames)
                + (rate == RATE ? "" : " --rate " + rate);
    }
}
