// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.reconcile;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.topology.Durability;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What lossless mode adds to the [Rules]: when the mode is switched, and which restarts and takeovers must wait.
final class DurabilityRules {
    private final @Nullable Durability wanted;
    private final ClusterObservation observation;
    private final List<ShardDurability> shards;

    DurabilityRules(Layout layout, ClusterObservation observation) {
        this.wanted = layout.durability();
        this.observation = observation;
        this.shards = observation.durability();
    }

    /// Decides for a cluster that has a lossless shard. This comes before slots move, because they move only between equal modes.
    @Nullable Decision change() {
        return anyHasRecord() ? toWanted() : null;
    }

    /// Decides for a cluster that needs no restart and lacks a node. The other shards do not wait for that node.
    @Nullable Decision whileANodeIsAway() {
        return observation.platform().outdated().isEmpty()
                        && observation.nodes().values().stream()
                                .anyMatch(NodeObservation.Unreachable.class::isInstance)
                ? toWanted()
                : null;
    }

    /// Decides for any cluster. An async one is switched only after its restarts, which may bring the release and the directives that the mode needs.
    @Nullable Decision toWanted() {
        if (wanted == null
                || shards.stream().allMatch(shard -> shard.isUnknown() || shard.has(wanted))) {
            return null;
        }
        return new Decision.SetDurability(wanted);
    }

    /// {@return what a rolling restart has to wait for, or null}
    @Nullable Decision beforeRestart() {
        for (ShardDurability shard : shards) {
            String name = shard.primary().name();
            if (shard.hasSlots() && shard.isStopped()) {
                return new Decision.Wait(
                        "the shard of "
                                + name
                                + " waits for "
                                + shard.waitsFor(observation.members()));
            }
            if (shard.hasSlots() && !shard.missing().isEmpty()) {
                return new Decision.Wait(
                        shard.missing().getFirst().name()
                                + " is not in the in-sync set of "
                                + name
                                + " yet");
            }
        }
        return null;
    }

    /// {@return whether this member may have acknowledged writes only in its memory, which a restart would lose}
    boolean mayHoldLastCopy(ClusterNode node) {
        return shards.stream()
                .anyMatch(shard ->
                        shard.isLossless()
                                && !shard.newest().syncsToDisk()
                                && shard.inSync().isEmpty()
                                && shard.newest().members().contains(node.id()));
    }

    /// {@return a takeover of the slots of `lost` by a blank node, unless its shard may be lossless}
    Decision takeOver(HostPort place, ClusterNode lost) {
        // The nodes that knew the shard's mode are gone, and a blank replica reports async.
        if (!anyHasRecord()) {
            return new Decision.TakeOver(place, lost.id());
        }
        boolean joined = observation.nodes().get(place) instanceof NodeObservation.Member;
        return new Decision.Wait(
                Advice.of(
                        "a lossless shard has lost every copy of its data; to start it empty: ",
                        joined
                                ? clusterctl("accept-data-loss", place)
                                : clusterctl(
                                        "accept-data-loss", place, "--in-place-of", lost.id())));
    }

    private boolean anyHasRecord() {
        return shards.stream().anyMatch(shard -> shard.newest().hasRecord());
    }
}
