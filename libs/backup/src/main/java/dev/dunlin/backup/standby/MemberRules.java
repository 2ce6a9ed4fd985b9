// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.standby;

import dev.dunlin.backup.feed.ClusterReport;
import dev.dunlin.backup.feed.NodeReport;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.Partner;
import java.util.List;

/// Decides which two clusters are the members of a pair (ADR 75). Pure.
///
/// Each member names the other by its id. The pair's own id proves nothing, because every copy of a data file has it.
final class MemberRules {
    private MemberRules() {}

    /// {@return the id on which all primaries agree; empty if there is none, as during an upgrade}
    static String idOf(ClusterReport cluster) {
        List<String> ids =
                cluster.owners().stream()
                        .map(shard -> shard.feed().member().clusterId())
                        .distinct()
                        .toList();
        return ids.size() == 1 ? ids.getFirst() : "";
    }

    static Partner partnerOf(ClusterReport cluster) {
        String pair = PairRules.roleOf(cluster).id();
        return cluster.owners().stream()
                .filter(shard -> shard.pairing().id().equals(pair))
                .map(MemberRules::partnerOf)
                .reduce(Partner.UNKNOWN, Partner::merge);
    }

    private static Partner partnerOf(NodeReport shard) {
        return shard.state().notes().partner();
    }

    /// {@return whether a cluster knows the other as its partner}
    static boolean names(ClusterReport cluster, ClusterReport other) {
        Partner partner = partnerOf(cluster);
        return partner.isKnown()
                && other.owners().stream()
                        .anyMatch(shard ->
                                shard.feed().member().clusterId().equals(partner.clusterId()));
    }

    /// {@return whether the other may be the partner of a cluster} Nodes of an earlier release cannot say who they are.
    static boolean admits(ClusterReport cluster, ClusterReport other) {
        return !partnerOf(cluster).isKnown()
                || names(cluster, other)
                || other.owners().stream().noneMatch(shard -> shard.feed().member().aware());
    }

    static boolean arePair(ClusterReport own, ClusterReport other) {
        Pairing mine = PairRules.roleOf(own);
        return mine.isInPair()
                && mine.id().equals(PairRules.roleOf(other).id())
                && admits(own, other)
                && admits(other, own);
    }
}
