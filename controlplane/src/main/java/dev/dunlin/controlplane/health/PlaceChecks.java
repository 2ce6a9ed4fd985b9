// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.controlplane.health.Finding.Check;
import dev.dunlin.controlplane.health.Finding.Severity;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.nodeclient.Survivors;
import dev.dunlin.controlplane.nodeclient.Voting;
import dev.dunlin.controlplane.topology.Place;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Says for each machine and zone whether the cluster would survive its loss.
///
/// Nothing is said while a node is down. Other checks report that.
public final class PlaceChecks {
    private final ClusterSnapshot snapshot;
    private final Voting voting;

    /// What the loss of one machine or zone would do.
    ///
    /// @param kind `machine` or `zone`
    /// @param stops why the cluster would stop; empty if it would survive
    /// @param hasAllCopies whether the reason in `stops` is that it has all copies of a shard
    /// @param afterFailover whether it would stop after some failovers
    public record Loss(
            String kind,
            String name,
            List<ClusterNode> nodes,
            String stops,
            boolean hasAllCopies,
            boolean afterFailover) {}

    private record Stop(String why, boolean hasAllCopies) {}

    private PlaceChecks(ClusterSnapshot snapshot) {
        this.snapshot = snapshot;
        voting = new Voting(snapshot);
    }

    /// {@return the machines, then the zones}
    public static List<Loss> losses(ClusterSnapshot snapshot) {
        var checks = new PlaceChecks(snapshot);
        return new Survivors(snapshot).silent().isEmpty() && !checks.voting.owners().isEmpty()
                ? Stream.concat(
                                checks.losses("machine", Place::host),
                                checks.losses("zone", Place::zone))
                        .toList()
                : List.of();
    }

    private Stream<Loss> losses(String kind, Function<Place, String> name) {
        Map<String, List<ClusterNode>> places =
                snapshot.topology().nodes().stream()
                        .collect(
                                Collectors.groupingBy(
                                        node -> name.apply(snapshot.placeOf(node)),
                                        TreeMap::new,
                                        Collectors.toList()));
        places.remove("");
        return places.entrySet().stream()
                .map(place -> {
                    Stop stop = stop(place.getValue());
                    return new Loss(
                            kind,
                            place.getKey(),
                            place.getValue(),
                            stop.why(),
                            stop.hasAllCopies(),
                            stopsAfterFailovers(place.getValue()));
                });
    }

    private Stop stop(List<ClusterNode> gone) {
        if (!voting.hasMajorityWithout(gone::contains)) {
            return new Stop("no majority of the voters would be left", false);
        }
        for (ShardDurability shard : ShardDurability.all(snapshot)) {
            if (shard.hasSlots() && gone.containsAll(shard.nodes())) {
                return new Stop(
                        "it has all copies of the shard of " + shard.primary().name(), true);
            }
            if (shard.nodes().stream().anyMatch(gone::contains)
                    && !new Survivors(snapshot).hasKeepersWithout(shard, gone::contains)) {
                return new Stop(
                        "it has most keepers of the shard of " + shard.primary().name(), false);
            }
        }
        return new Stop("", false);
    }

    private boolean stopsAfterFailovers(List<ClusterNode> gone) {
        return !voting.allVote()
                && !voting.hasMajorityWithout(primary ->
                        snapshot.topology().shardOf(primary).stream().anyMatch(gone::contains));
    }

    static List<Finding> warnings(ClusterSnapshot snapshot) {
        return findings(snapshot).filter(finding -> finding.severity() == Severity.WARN).toList();
    }

    /// {@return what only `clusterctl check` shows}
    public static List<Finding> notes(ClusterSnapshot snapshot) {
        return findings(snapshot).filter(finding -> finding.severity() == Severity.INFO).toList();
    }

    /// Other checks report a shard without a replica elsewhere, and the voters of one or two shards.
    private static Stream<Finding> findings(ClusterSnapshot snapshot) {
        var checks = new PlaceChecks(snapshot);
        List<ClusterNode> all = snapshot.topology().nodes();
        List<Loss> losses = losses(snapshot);
        if (losses.isEmpty() || all.stream().allMatch(ClusterNode::isPrimary)) {
            return Stream.of();
        }
        if (losses.getFirst().nodes().size() == all.size()) {
            return Stream.of(
                    new Finding(
                            Check.SINGLE_POINT_OF_FAILURE,
                            Severity.INFO,
                            "machine " + losses.getFirst().name(),
                            "all nodes run on it",
                            Remedy.NONE));
        }
        // A zone with one machine says nothing new, and neither does the only zone.
        Set<List<ClusterNode>> seen = new HashSet<>(Set.of(all));
        return losses.stream()
                .filter(loss -> !checks.voting.applies() && seen.add(loss.nodes()))
                .flatMap(loss -> checks.finding(loss).stream());
    }

    private Optional<Finding> finding(Loss loss) {
        boolean now = !loss.stops().isEmpty() && !loss.hasAllCopies();
        if (!now && !loss.afterFailover()) {
            return Optional.empty();
        }
        boolean allWouldDo =
                !voting.allVote()
                        && losses(snapshot).stream()
                                .allMatch(other ->
                                        other.nodes().size() == snapshot.topology().nodes().size()
                                                || 2 * other.nodes().size()
                                                        < snapshot.topology().nodes().size());
        boolean allCan =
                Voting.suitsAll(voting.owners().size(), snapshot.topology().nodes().size())
                        && snapshot.answering(
                                        node -> !Voting.canVoteAsReplica(snapshot.infoOf(node)))
                                .isEmpty();
        Remedy remedy = allWouldDo && allCan ? VoterChecks.LET_ALL_VOTE : spread(loss);
        String evidence =
                now
                        ? "its loss would stop the cluster: " + loss.stops()
                        : "after a failover it may have most primaries, and its loss would then stop the cluster";
        return Optional.of(
                new Finding(
                        Check.SINGLE_POINT_OF_FAILURE,
                        now ? Severity.WARN : Severity.INFO,
                        loss.kind() + " " + loss.name(),
                        evidence,
                        remedy));
    }

    /// {@return a failover to a place without a primary, if the primaries vote; otherwise a move of a node}
    private Remedy spread(Loss loss) {
        Set<String> taken =
                voting.owners().stream()
                        .map(node -> snapshot.placeOf(node).host())
                        .collect(Collectors.toSet());
        return loss.nodes().stream()
                .filter(node -> !voting.allVote() && !loss.stops().isEmpty())
                .flatMap(node -> snapshot.topology().replicasOf(node.id()).stream())
                .filter(replica ->
                        !loss.nodes().contains(replica)
                                && !taken.contains(snapshot.placeOf(replica).host()))
                .findFirst()
                .map(replica -> Remedy.clusterctl("failover", replica.name()))
                .orElse(
                        Remedy.clusterctl(
                                        "replace-node", loss.nodes().getLast().name(), "HOST:PORT")
                                .noting("spread the nodes over three machines or zones"));
    }
}
