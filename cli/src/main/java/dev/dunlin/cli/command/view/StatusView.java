// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.view;

import dev.dunlin.backup.ClusterTag;
import dev.dunlin.cli.base.ClusterLabel;
import dev.dunlin.cli.base.Terminal;
import dev.dunlin.cli.output.Health;
import dev.dunlin.cli.output.Table;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.ClusterStatus;
import dev.dunlin.controlplane.v1.Finding;
import dev.dunlin.controlplane.v1.Node;
import dev.dunlin.controlplane.v1.NodeRole;
import dev.dunlin.controlplane.v1.Workflow;
import java.util.List;
import java.util.stream.Stream;

/// The state of a cluster on one screen.
public final class StatusView {
    private static final int RANGES_MAX = 3;
    private static final int SLOTS = 16_384;

    private StatusView() {}

    public static String render(Terminal terminal, ClusterStatus status) {
        var text = new StringBuilder();
        var health = Health.of(status);
        long primaries =
                status.getNodesList().stream()
                        .filter(node -> node.getRole() == NodeRole.NODE_ROLE_PRIMARY)
                        .filter(node -> node.getSlotCount() > 0)
                        .count();
        text.append("CLUSTER  ")
                .append(terminal.style(style(health), health.name()))
                .append("   shards ")
                .append(primaries)
                .append("   nodes ")
                .append(status.getNodesCount())
                .append("   epoch ")
                .append(status.getCurrentEpoch())
                .append("   topology ")
                .append(status.getFingerprint())
                .append('\n');
        text.append(identity(ClusterLabel.tag(status.getCluster())));
        text.append("Slots    ")
                .append(status.getSlotsAssigned())
                .append('/')
                .append(SLOTS)
                .append(" owned   ")
                .append(status.getSlotsOk())
                .append(" served   ")
                .append(status.getOpenSlots())
                .append(" open\n");
        Health.loss(status.getFindingsList())
                .ifPresent(loss -> text.append("Data     lost; ").append(loss).append('\n'));
        var endpoints = status.getEndpoints();
        if (status.hasEndpoints()) {
            text.append("URLs     ")
                    .append(Words.printable(String.join("  ", endpoints.getUrlsList())))
                    .append('\n');
        }
        if (endpoints.getReplicaUrlsCount() > 0) {
            text.append("Reads    ")
                    .append(Words.printable(String.join("  ", endpoints.getReplicaUrlsList())))
                    .append('\n');
        }
        if (endpoints.getSentinelsCount() > 0) {
            text.append("Sentinel ")
                    .append(
                            Words.printable(
                                    String.join("  ", endpoints.getSentinelsList())
                                            + "   name "
                                            + endpoints.getSentinelPrimaryName()))
                    .append('\n');
        }
        text.append(standbyAndArchive(status));
        for (Workflow workflow : status.getRunningList()) {
            text.append("Work     ").append(WorkflowView.line(workflow)).append('\n');
        }
        if (!status.getUpkeep().isEmpty()) {
            text.append("Upkeep   ").append(status.getUpkeep()).append('\n');
        }
        text.append('\n').append(nodesWithin(terminal.columns(), status.getNodesList()).render());
        if (status.hasDurability()) {
            text.append('\n').append(DurabilityView.render(status));
        }
        if (status.getFindingsCount() > 0) {
            text.append('\n');
            text.append(findings(terminal, status.getFindingsList()));
        }
        return text.toString();
    }

    /// {@return a line for the name and one for the id, if the cluster has them}
    public static String identity(ClusterTag cluster) {
        return (cluster.name().isEmpty() ? "" : "Name     " + cluster.name() + "\n")
                + (cluster.isKnown() ? "Id       " + cluster.id() + "\n" : "");
    }

    private static String standbyAndArchive(ClusterStatus status) {
        var text = new StringBuilder();
        if (status.hasStandby()) {
            var standby = status.getStandby();
            text.append("Role     ")
                    .append(Words.printable(standby.getRole()))
                    .append("   generation ")
                    .append(standby.getGeneration())
                    .append(standby.hasLagSeconds() ? "   lag " + lag(standby.getLagSeconds()) : "")
                    .append('\n');
        }
        if (status.hasArchiveLagSeconds()) {
            text.append("Archive  lag at most ")
                    .append(lag(status.getArchiveLagSeconds()))
                    .append('\n');
        }
        return text.toString();
    }

    private static String lag(double seconds) {
        return Words.lag(Math.round(seconds * 1000));
    }

    private static Terminal.Style style(Health health) {
        return switch (health) {
            case HEALTHY -> Terminal.Style.GOOD;
            case DEGRADED -> Terminal.Style.WARN;
            case UNHEALTHY -> Terminal.Style.BAD;
        };
    }

    /// {@return as much of the table as fits into `columns`; 0 is no limit}
    private static Table nodesWithin(int columns, List<Node> nodes) {
        Table all = nodes(nodes, RANGES_MAX);
        Table few = nodes(nodes, 1);
        Table least = few.without("ID", "ROLE", "SLOTS");
        // Commands take a node's name as well as its id, replicas stand under their primary, and
        // COUNT says how many slots there are.
        return Stream.of(
                        all, all.without("ID"), few.without("ID"), few.without("ID", "ROLE"), least)
                .filter(table -> columns <= 0 || table.width() <= columns)
                .findFirst()
                .orElse(least.without("LIMIT", "EVICTED", "ZONE"));
    }

    private static Table nodes(List<Node> nodes, int rangesMax) {
        var table =
                new Table(
                        "NODE", "ROLE", "ID", "HEALTH", "COUNT", "SLOTS", "KEYS", "MEMORY", "LAG",
                        "LIMIT", "EVICTED", "ZONE");
        for (Node node : nodes) {
            boolean primary = node.getRole() == NodeRole.NODE_ROLE_PRIMARY;
            table.row(
                    (primary ? "" : "  ") + name(node),
                    Words.role(node.getRole()),
                    Words.shortId(node.getId()),
                    Words.health(node.getHealth())
                            + (node.getDrained() ? ", drained" : "")
                            + (node.getWarmingUp() ? ", warming up" : ""),
                    primary ? node.getSlotCount() : "-",
                    primary ? Words.rangesShort(node.getSlotsList(), rangesMax) : "",
                    node.hasKeys() ? node.getKeys() : "-",
                    node.hasUsedMemoryBytes() ? Words.bytes(node.getUsedMemoryBytes()) : "-",
                    lag(node),
                    limit(node),
                    node.hasEvictedKeys() ? node.getEvictedKeys() : "-",
                    node.getZone());
        }
        return nodes.stream().allMatch(node -> node.getZone().isEmpty())
                ? table.without("ZONE")
                : table;
    }

    /// {@return the first part of the name that the node announces, which is the name of its pod or
    /// machine, or else its address, or else the start of its id}
    public static String name(Node node) {
        String hostname = node.getHostname();
        if (hostname.isEmpty() && node.getHost().isEmpty()) {
            return Words.shortId(node.getId());
        }
        int dot = hostname.indexOf('.');
        return hostname.isEmpty()
                ? Words.address(node)
                : dot < 0 ? hostname : hostname.substring(0, dot);
    }

    private static String limit(Node node) {
        if (!node.hasMaxMemoryBytes()) {
            return "-";
        }
        return node.getMaxMemoryBytes() == 0 ? "none" : Words.bytes(node.getMaxMemoryBytes());
    }

    private static String lag(Node node) {
        if (!node.hasReplicationLinkUp()) {
            return "-";
        }
        if (!node.getReplicationLinkUp()) {
            return "link down";
        }
        return node.hasReplicationLagBytes() ? Words.bytes(node.getReplicationLagBytes()) : "?";
    }

    /// Findings that follow each other and have the same advice show it once, after the last of them.
    public static String findings(Terminal terminal, List<Finding> findings) {
        var text = new StringBuilder();
        for (int index = 0; index < findings.size(); index++) {
            Finding finding = findings.get(index);
            text.append(problem(terminal, finding));
            if (index + 1 == findings.size()
                    || !advice(findings.get(index + 1)).equals(advice(finding))) {
                text.append(advice(finding));
            }
        }
        return text.toString();
    }

    private static String advice(Finding finding) {
        return (finding.getNote().isEmpty()
                        ? ""
                        : "       " + Words.printable(finding.getNote()) + "\n")
                + (finding.getRemedy().isEmpty()
                        ? ""
                        : "       next: " + finding.getRemedy() + "\n");
    }

    private static String problem(Terminal terminal, Finding finding) {
        String severity =
                switch (finding.getSeverity()) {
                    case SEVERITY_ERROR -> terminal.style(Terminal.Style.BAD, "ERROR");
                    case SEVERITY_WARN -> terminal.style(Terminal.Style.WARN, "WARN ");
                    case SEVERITY_INFO, SEVERITY_UNSPECIFIED, UNRECOGNIZED -> "INFO ";
                };
        return severity
                + "  "
                + finding.getId()
                + "  "
                + Words.printable(finding.getObject() + ": " + finding.getEvidence())
                + "\n";
    }
}
