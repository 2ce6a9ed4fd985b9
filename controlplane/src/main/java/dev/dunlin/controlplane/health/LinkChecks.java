// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import dev.dunlin.base.cluster.BusProtection;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.LinkRefusal;
import dev.dunlin.controlplane.health.Finding.Check;
import dev.dunlin.controlplane.health.Finding.Severity;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reports bus links that are refused between two members that both run, and a bus that refuses nobody.
final class LinkChecks {
    private record Refused(ClusterNode to, LinkRefusal.Reason reason) {}

    private LinkChecks() {}

    /// Nodes with the same evidence share a finding.
    static List<Finding> run(ClusterSnapshot snapshot) {
        record Evidence(LinkRefusal.Reason reason, List<HostPort> peers) {}
        var callers = new LinkedHashMap<Evidence, List<HostPort>>();
        for (ClusterNode node : snapshot.topology().nodes()) {
            refused(snapshot, node)
                    .collect(
                            Collectors.groupingBy(
                                    Refused::reason,
                                    TreeMap::new,
                                    Collectors.mapping(
                                            link -> link.to().address(), Collectors.toList())))
                    .forEach((reason, peers) ->
                            callers.computeIfAbsent(
                                            new Evidence(reason, peers), _ -> new ArrayList<>())
                                    .add(node.address()));
        }
        var findings = new ArrayList<Finding>();
        callers.forEach((evidence, nodes) ->
                findings.add(
                        new Finding(
                                Check.BUS_LINK_REFUSED,
                                Severity.ERROR,
                                (nodes.size() == 1 ? "node " : "nodes ")
                                        + ConfigurationChecks.names(nodes),
                                "bus links to "
                                        + ConfigurationChecks.names(evidence.peers())
                                        + " fail: "
                                        + evidence.reason().text(),
                                Remedy.NONE.noting(evidence.reason().advice()))));
        return findings;
    }

    /// A cluster with a member that cannot be given a secret is left to the checklist, because no command would help.
    static List<Finding> missingSecret(ClusterSnapshot snapshot) {
        List<HostPort> open =
                snapshot.answering(node -> {
                    Map<String, String> info = snapshot.infoOf(node);
                    return BusProtection.hasPassword(info)
                            && (BusProtection.NONE.isShownIn(info)
                                    || BusProtection.LOOPBACK.isShownIn(info));
                });
        if (open.isEmpty()
                || snapshot.isOfNoCluster()
                || !snapshot.answering(node -> BusProtection.of(snapshot.infoOf(node)).isEmpty())
                        .isEmpty()) {
            return List.of();
        }
        return List.of(
                new Finding(
                        Check.NO_BUS_SECRET,
                        Severity.WARN,
                        (open.size() == 1 ? "node " : "nodes ") + ConfigurationChecks.names(open),
                        "the cluster bus has neither a secret nor TLS, so a node without the password can join and take the slots",
                        Remedy.ADD_BUS_SECRET));
    }

    /// {@return what helps a node that runs, but whose links are refused} A restart or a removal would not.
    static Optional<Remedy> remedy(ClusterSnapshot snapshot, ClusterNode node) {
        return refused(snapshot, node)
                .findFirst()
                .map(link ->
                        Remedy.NONE.noting(
                                node.name()
                                        + " runs, but its bus links are refused: "
                                        + link.reason().advice()));
    }

    private static Stream<Refused> refused(ClusterSnapshot snapshot, ClusterNode node) {
        return LinkRefusal.lasting(snapshot.infoOf(node)).stream()
                .flatMap(refusal ->
                        snapshot.topology().nodes().stream()
                                .filter(peer -> hasRefused(snapshot, peer, refusal))
                                .map(peer -> new Refused(peer, refusal.reason())));
    }

    /// A refusal from before the peer's start says nothing about it.
    private static boolean hasRefused(
            ClusterSnapshot snapshot, ClusterNode peer, LinkRefusal refusal) {
        return peer.address() != null
                && peer.address().host().equals(refusal.peer().host())
                && peer.busPort() == refusal.peer().port()
                && snapshot.answerOf(peer).isPresent()
                && refusal.ageMs() / 1000
                        < Info.number(snapshot.infoOf(peer), "uptime_in_seconds", 0);
    }
}
