// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.reconcile;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.planner.PlacementPlanner;
import dev.dunlin.controlplane.topology.Durability;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The wanted state of a cluster: which places belong to which shard.
///
/// A place is an address at which a node of the shard is expected. The node there can change, for
/// instance after its volume was lost; the place stays.
///
/// @param shards the places of each shard; the first one is the primary when the cluster is formed
/// @param durability the wanted one, null to leave it as it is, and for the default in a new cluster
public record Layout(List<List<HostPort>> shards, @Nullable Durability durability) {
    /// Copies the lists.
    public Layout {
        shards = shards.stream().map(List::copyOf).toList();
    }

    /// {@return the layout for `places`, which are listed shard by shard}
    ///
    /// Throws `IllegalArgumentException` with a message that says what does not fit.
    public static Layout of(List<HostPort> places, int shards, int replicas) {
        if (!PlacementPlanner.isValidShardCount(shards) || replicas < 0) {
            throw new IllegalArgumentException(
                    "a cluster needs one shard or at least "
                            + PlacementPlanner.PRIMARIES_MIN
                            + " shards, and 0 or more replicas, not "
                            + shards
                            + " and "
                            + replicas);
        }
        if (places.size() != (long) shards * (replicas + 1)) {
            throw new IllegalArgumentException(
                    shards
                            + " shards with "
                            + replicas
                            + " replicas each are "
                            + (long) shards * (replicas + 1)
                            + " nodes, but --seeds names "
                            + places.size());
        }
        if (new HashSet<>(places).size() < places.size()) {
            throw new IllegalArgumentException("--seeds names a node twice");
        }
        var grouped = new ArrayList<List<HostPort>>();
        for (int i = 0; i < places.size(); i += replicas + 1) {
            grouped.add(places.subList(i, i + replicas + 1));
        }
        return new Layout(grouped, null);
    }

    /// {@return the same places with this durability}
    public Layout with(@Nullable Durability wanted) {
        return new Layout(shards, wanted);
    }

    /// {@return the `min-copies` that suits these shards; 0 if one has been chosen}
    int defaultCopies() {
        return durability != null && durability.hasChosenCopies()
                ? 0
                : Durability.defaultCopies(shards.getFirst().size());
    }

    /// {@return every place, shard by shard}
    public List<HostPort> places() {
        return shards.stream().flatMap(List::stream).toList();
    }

    /// {@return what is wanted, in a few words}
    public String text() {
        int replicas = shards.getFirst().size() - 1;
        return shards.size()
                + " shards with "
                + replicas
                + (replicas == 1 ? " replica each" : " replicas each")
                + (durability == null ? "" : ", " + durability.text());
    }
}
