// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.run;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HashSlot;
import dev.dunlin.chaos.history.Recorder;
import dev.dunlin.chaos.nemesis.Nemesis;
import dev.dunlin.chaos.traffic.Workers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/// What workloads and schedules work with during a run.
///
/// @param formed the cluster that the runner has formed; empty if the experiment brings its own servers
/// @param traffic the threads of clients; they are stopped when the schedule has ended
/// @param random belongs to the runner's thread; other threads get a split of it
/// @param unservedTags slots whose final reads have failed
public record RunContext(
        RunPlan plan,
        Optional<Cluster> formed,
        Nemesis nemesis,
        Recorder recorder,
        Workers traffic,
        SplittableRandom random,
        Set<String> unservedTags) {
    /// Clients that a partition cuts off together with a primary.
    public static final String GROUP_A = "A";

    /// Clients on the side of the majority.
    public static final String GROUP_B = "B";

    private static final Duration RESYNC = Duration.ofSeconds(30);

    public Cluster cluster() {
        return formed.orElseThrow();
    }

    /// {@return the primary of a hash tag's slot, or any node if there is none}
    public ChaosNode ownerOf(String tag) {
        return cluster().ownerOf(slotOf(tag)).orElse(cluster().nodes().getFirst());
    }

    /// @param tag with braces
    public static int slotOf(String tag) {
        return HashSlot.of(tag.substring(1, tag.length() - 1));
    }

    /// {@return the claims of [Workload#inspect] of all workloads}
    List<Claim> inspect(String when) {
        return plan.experiment().workloads().stream()
                .flatMap(workload -> workload.inspect(this, when).stream())
                .toList();
    }

    /// {@return how long a healed cluster may take to settle}
    public Duration settleLimit() {
        return nodeTimeouts(3).plus(RESYNC);
    }

    /// {@return a multiple of the node timeout}
    public Duration nodeTimeouts(double count) {
        return Duration.ofMillis((long) (count * plan.settings().nodeTimeoutMs()));
    }
}
