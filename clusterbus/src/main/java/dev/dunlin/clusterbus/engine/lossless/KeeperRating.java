// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.lossless;

import dev.dunlin.base.cluster.Hosts;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.model.Location;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Rates lists of keepers for our shard, by the failures that would stop it.
///
/// The keepers are needed only when a node of the shard fails. So the shard stops if one failure takes such a node and two keepers. In
/// the order of their weight, a good list has:
///
/// 1. three keepers;
/// 2. at most one in each zone or machine that has a node of the shard, unless the voters would not survive its loss either;
/// 3. none in the shard itself, so that no two nodes can stop it;
/// 4. as many zones and machines as possible;
/// 5. voters, because the shard needs a majority of those anyway.
final class KeeperRating {
    private static final int KEEPER_WEIGHT = 10_000;
    private static final int RISK_WEIGHT = 1000;
    private static final int OUTSIDE_WEIGHT = 100;
    private static final int PLACE_WEIGHT = 10;
    private static final int NO_MACHINE = 0;

    private final Core core;
    private final Set<Node> shard = new HashSet<>();

    /// The places of rule 2.
    private final Set<Location> risky = new HashSet<>();

    /// Rates by the table as it is now.
    KeeperRating(Core core) {
        this.core = core;
        shard.add(core.myself());
        shard.addAll(core.table.shardPeers());
        Map<Location, Integer> voters = new HashMap<>();
        core.table.nodes().stream()
                .filter(core.voters::contains)
                .flatMap(KeeperRating::placesOf)
                .forEach(place -> voters.merge(place, 1, Integer::sum));
        int spareVoters = core.voters.count() - core.voters.quorum();
        shard.stream()
                .flatMap(KeeperRating::placesOf)
                .filter(place -> voters.getOrDefault(place, 0) <= spareVoters)
                .forEach(risky::add);
    }

    /// {@return a number that is higher for a better list}
    int of(List<Node> keepers) {
        int score = 0;
        var taken = new HashSet<Location>();
        for (Node keeper : keepers) {
            score += KEEPER_WEIGHT;
            score += shard.contains(keeper) ? 0 : OUTSIDE_WEIGHT;
            score += core.voters.contains(keeper) ? 1 : 0;
            for (Location place : placesOf(keeper).toList()) {
                if (taken.add(place)) {
                    score += PLACE_WEIGHT;
                } else if (risky.contains(place)) {
                    score -= RISK_WEIGHT;
                }
            }
        }
        return score;
    }

    /// {@return its machine, and its zone as a location without a machine} A node that does not name its machine is taken to share it with the nodes of the same zone and IP address.
    private static Stream<Location> placesOf(Node node) {
        int zone = node.details.location.zone();
        int named = node.details.location.machine();
        var machine =
                new Location(
                        zone,
                        named != NO_MACHINE
                                ? named
                                : Hosts.canonical(node.address.ip()).hashCode());
        return zone == 0 ? Stream.of(machine) : Stream.of(machine, new Location(zone, NO_MACHINE));
    }
}
