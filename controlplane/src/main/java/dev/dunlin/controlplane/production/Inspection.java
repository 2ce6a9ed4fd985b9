// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.production;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.ProbeResult;
import dev.dunlin.controlplane.health.Finding.Severity;
import dev.dunlin.controlplane.health.Remedy;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.NodeDetails;
import dev.dunlin.controlplane.nodeclient.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Collects the remarks of one item. A rule gets the nodes from here, and each node that cannot be judged leaves a
/// NOT_CHECKED. So a rule cannot pass for lack of facts.
///
/// Thread: the caller's.
final class Inspection {
    private static final int NODES_NAMED_MAX = 3;
    private static final int ALIKE_MAX = 20;

    private final ClusterSnapshot snapshot;
    private final Map<HostPort, NodeDetails> details;
    private final List<Remark> remarks = new ArrayList<>();

    /// A node that has answered.
    record Member(ClusterNode node, Map<String, String> info, NodeDetails details) {
        /// {@return a directive's value; empty if this server has no such directive}
        String setting(String name) {
            return details.config().fields().getOrDefault(name, new Reply.Nil()).string();
        }

        boolean has(String name, String value) {
            return setting(name).equals(value);
        }

        /// {@return a directive's value; -1 if it is no number}
        long number(String name) {
            return Info.number(Map.of(name, setting(name)), name, -1);
        }

        List<ProbeResult> probed(ProbeResult.Kind kind) {
            return details.probeResults().orElse(List.of()).stream()
                    .filter(result -> result.kind() == kind)
                    .toList();
        }

        boolean listensOn(String portDirective) {
            return !has(portDirective, "") && !has(portDirective, "0");
        }
    }

    Inspection(ClusterSnapshot snapshot, Map<HostPort, NodeDetails> details) {
        this.snapshot = snapshot;
        this.details = details;
    }

    ClusterSnapshot snapshot() {
        return snapshot;
    }

    /// {@return the nodes that have answered}
    List<Member> members() {
        var members = new ArrayList<Member>();
        var silent = new ArrayList<ClusterNode>();
        for (ClusterNode node : snapshot.topology().nodes()) {
            NodeDetails own =
                    snapshot.answerOf(node).isEmpty() ? null : details.get(node.address());
            if (own == null) {
                silent.add(node);
            } else {
                members.add(new Member(node, snapshot.infoOf(node), own));
            }
        }
        if (!silent.isEmpty()) {
            unknown(
                    names(silent),
                    "no answer",
                    Remedy.NONE.noting("repeat the check when all nodes answer"));
        }
        return members;
    }

    /// {@return the nodes that have shown their directives}
    List<Member> withSettings() {
        return showing(NodeDetails::config, "CONFIG GET", "+config|get");
    }

    /// {@return the nodes that have shown their users}
    List<Member> withUsers() {
        return showing(NodeDetails::acl, "ACL LIST", "+acl|list");
    }

    /// {@return those of the nodes that have run a probe}
    List<Member> withProbes(List<Member> members, String item) {
        Predicate<Member> lacks =
                member ->
                        member.details().probe() instanceof Reply.Failed(String text)
                                && text.startsWith("ERR unknown");
        those(members, lacks)
                .ifPresent(nodes ->
                        unknown(
                                nodes,
                                "Redis and Valkey have no STOREDCONFIG PROBE",
                                Remedy.NONE.noting("check this yourself, and add --skip " + item)));
        return showing(
                members.stream().filter(lacks.negate()).toList(),
                member -> member.details().probeResults().isPresent(),
                NodeDetails::probe,
                "STOREDCONFIG PROBE",
                "+storedconfig|probe");
    }

    private List<Member> showing(Function<NodeDetails, Reply> reply, String command, String right) {
        return showing(
                members(),
                member -> !reply.apply(member.details()).list().isEmpty(),
                reply,
                command,
                right);
    }

    private List<Member> showing(
            List<Member> members,
            Predicate<Member> shows,
            Function<NodeDetails, Reply> reply,
            String command,
            String right) {
        Predicate<Member> denies =
                member ->
                        reply.apply(member.details()) instanceof Reply.Failed(String text)
                                && text.startsWith("NOPERM");
        those(members, denies)
                .ifPresent(nodes ->
                        unknown(
                                nodes,
                                command + " is denied",
                                Remedy.NONE.noting(
                                        "give "
                                                + right
                                                + " to the user of the control plane,"
                                                + " or to that of --user")));
        those(members, shows.or(denies).negate())
                .ifPresent(nodes ->
                        unknown(
                                nodes,
                                command + " has failed",
                                Remedy.NONE.noting(
                                        "the command must not be renamed,"
                                                + " and the node's shard must be up")));
        return members.stream().filter(shows).toList();
    }

    /// {@return the object of a remark about the nodes that match; empty if none does}
    Optional<String> those(List<Member> members, Predicate<Member> wanted) {
        List<ClusterNode> nodes = members.stream().filter(wanted).map(Member::node).toList();
        return nodes.isEmpty() ? Optional.empty() : Optional.of(names(nodes));
    }

    private String names(List<ClusterNode> nodes) {
        if (nodes.size() > 1 && nodes.size() == snapshot.topology().nodes().size()) {
            return "all " + nodes.size() + " nodes";
        }
        return (nodes.size() == 1 ? "node " : "nodes ")
                + nodes.stream()
                        .map(ClusterNode::name)
                        .sorted()
                        .limit(NODES_NAMED_MAX)
                        .collect(Collectors.joining(", "))
                + (nodes.size() > NODES_NAMED_MAX
                        ? " and " + (nodes.size() - NODES_NAMED_MAX) + " more"
                        : "");
    }

    /// {@return whether the nodes announce the names of the chart's pods}
    boolean isInChart() {
        return snapshot.topology().nodes().stream()
                .map(node -> Objects.toString(node.hostname(), ""))
                .allMatch(name -> name.matches("[^.]+-shard-\\d+-\\d+\\.[^.]+\\.svc\\..+"));
    }

    /// {@return `plain`, or the `helm upgrade` that sets these values if the chart runs the nodes}
    Remedy orInChart(Remedy plain, String values, String note) {
        return isInChart()
                ? Remedy.of("helm upgrade RELEASE CHART --reset-then-reuse-values --set", values)
                        .noting(note)
                : plain;
    }

    /// {@return the remedy that gives all nodes a directive, written as `name=value`}
    Remedy setting(String directive) {
        return orInChart(
                Remedy.clusterctl("config set", directive), "cluster.config." + directive, "");
    }

    /// Fails the item if any of the nodes matches.
    void failIf(
            List<Member> members,
            Predicate<Member> wrong,
            String id,
            String evidence,
            Remedy remedy) {
        those(members, wrong).ifPresent(nodes -> fail(id, nodes, evidence, remedy));
    }

    /// Adds one remark for each distinct evidence, with the nodes that have it.
    void report(
            List<Member> members,
            Function<Member, Stream<String>> evidence,
            String id,
            Severity severity,
            Remedy remedy) {
        var nodes = new TreeMap<String, List<ClusterNode>>();
        for (Member member : members) {
            evidence.apply(member)
                    .distinct()
                    .forEach(text ->
                            nodes.computeIfAbsent(text, _ -> new ArrayList<>()).add(member.node()));
        }
        nodes.entrySet().stream()
                .limit(ALIKE_MAX)
                .forEach(each ->
                        add(
                                new Remark(
                                        id,
                                        severity,
                                        names(each.getValue()),
                                        each.getKey().replaceAll("\\p{Cc}", "?"),
                                        remedy)));
    }

    void fail(String id, String object, String evidence, Remedy remedy) {
        add(new Remark(id, Severity.WARN, object, evidence, remedy));
    }

    void unknown(String object, String evidence, Remedy remedy) {
        add(new Remark(Remark.NOT_CHECKED, Severity.WARN, object, evidence, remedy));
    }

    /// Points to a choice that is right for some applications. The item still passes.
    void note(String id, String object, String evidence, Remedy remedy) {
        add(new Remark(id, Severity.INFO, object, evidence, remedy));
    }

    void add(Remark remark) {
        remarks.add(remark);
    }

    List<Remark> remarks() {
        return remarks.stream().distinct().toList();
    }
}
