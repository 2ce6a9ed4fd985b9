// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.Voting;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Checks that the nodes agree on who votes, and that a cluster with one or two shards can elect a primary.
final class VoterChecks {
    static final Remedy LET_ALL_VOTE = Remedy.clusterctl("config set cluster-voters=all");
    private static final Remedy ADD_REPLICA = Remedy.clusterctl("add-node --replica");

    private VoterChecks() {}

    static List<Finding> run(ClusterSnapshot snapshot) {
        var voting = new Voting(snapshot);
        return voting.applies()
                ? Stream.concat(noFailover(voting).stream(), disagreement(voting).stream()).toList()
                : disagreement(voting).stream().toList();
    }

    private static Optional<Finding> noFailover(Voting voting) {
        ClusterSnapshot snapshot = voting.snapshot();
        List<ClusterNode> nodes = snapshot.topology().nodes();
        if (voting.allVote() && nodes.size() == 2) {
            return noFailover("both nodes vote, so the cluster stops if either fails", ADD_REPLICA);
        }
        if (nodes.stream().allMatch(ClusterNode::isPrimary)) {
            // SHARD_WITHOUT_REPLICA reports this.
            return Optional.empty();
        }
        if (!voting.allVote()) {
            return noFailover(
                    "only primaries vote, so no majority is left to replace one that fails",
                    nodes.size() < Voting.VOTERS_MIN
                            ? ADD_REPLICA.noting("afterwards, set cluster-voters to all")
                            : LET_ALL_VOTE);
        }
        List<String> hosts =
                nodes.stream()
                        .map(node -> snapshot.placeOf(node).host())
                        .distinct()
                        .sorted()
                        .toList();
        // The host of a node that does not answer is not known. SHARED_HOST is not reported for a
        // single host either.
        if (hosts.size() == 1
                || nodes.stream().anyMatch(node -> snapshot.answerOf(node).isEmpty())) {
            return Optional.empty();
        }
        return hosts.stream()
                .filter(host ->
                        voting.stopsWithout(node -> snapshot.placeOf(node).host().equals(host)))
                .findFirst()
                .flatMap(host ->
                        noFailover(
                                "no majority of the nodes is left if host " + host + " fails",
                                Remedy.clusterctl("replace-node NODE HOST:PORT")
                                        .noting("move one of its nodes to another host")));
    }

    private static Optional<Finding> noFailover(String evidence, Remedy remedy) {
        return Optional.of(
                new Finding(
                        Finding.Check.NO_AUTOMATIC_FAILOVER,
                        Finding.Severity.WARN,
                        "cluster",
                        evidence,
                        remedy));
    }

    private static Optional<Finding> disagreement(Voting voting) {
        if (voting.bySetting().size() < 2) {
            return Optional.empty();
        }
        String evidence =
                voting.bySetting().entrySet().stream()
                        .map(group ->
                                group.getKey()
                                        + " on "
                                        + String.join(
                                                ", ",
                                                group.getValue().stream()
                                                        .map(ClusterNode::name)
                                                        .sorted()
                                                        .toList()))
                        .collect(Collectors.joining("; "));
        return Optional.of(
                new Finding(
                        Finding.Check.VOTERS_DIFFER,
                        Finding.Severity.WARN,
                        "cluster",
                        "cluster-voters is " + evidence,
                        agreement(voting.snapshot())));
    }

    private static Remedy agreement(ClusterSnapshot snapshot) {
        List<ClusterNode> nodes = snapshot.topology().nodes();
        for (ClusterNode node : nodes) {
            if (Voting.lacksDirective(snapshot.infoOf(node))) {
                return Remedy.clusterctl("remove-node", node.name())
                        .noting(
                                "it does not vote as a replica; it can join again once cluster-voters is primaries");
            }
        }
        return Voting.suitsAll(new Voting(snapshot).owners().size(), nodes.size())
                ? LET_ALL_VOTE
                : Remedy.clusterctl("config set cluster-voters=primaries");
    }
}
