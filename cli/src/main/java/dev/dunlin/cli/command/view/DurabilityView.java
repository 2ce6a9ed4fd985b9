// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.view;

import dev.dunlin.cli.output.Table;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.ClusterDurability;
import dev.dunlin.controlplane.v1.ClusterStatus;
import dev.dunlin.controlplane.v1.InSyncSet;
import dev.dunlin.controlplane.v1.Node;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// The durability of a cluster as text for people.
public final class DurabilityView {
    private DurabilityView() {}

    public static String render(ClusterStatus status) {
        return status.hasDurability()
                ? render(status.getDurability(), status.getNodesList())
                : "DURABILITY  async: a failover can lose acknowledged writes\n";
    }

    /// Nodes that are not in `nodes` are shown by their ids.
    public static String render(ClusterDurability durability, List<Node> nodes) {
        var table = new Table("SHARD", "MODE", "STRENGTH", "MIN", "IN SYNC", "KEEPERS", "COMMIT");
        var notes = new StringBuilder();
        for (InSyncSet shard : durability.getShardsList()) {
            String name = name(shard.getPrimaryId(), nodes);
            boolean lossless = shard.getMinCopies() > 0;
            table.row(
                    name,
                    shard.getMode(),
                    lossless ? shard.getStrength() : "-",
                    lossless ? shard.getMinCopies() : "-",
                    names(shard.getMemberIdsList(), nodes),
                    names(shard.getKeeperIdsList(), nodes),
                    shard.hasCommitP99Microseconds()
                            ? String.format(
                                    Locale.ROOT,
                                    "%.2f ms",
                                    shard.getCommitP99Microseconds() / 1000.0)
                            : "-");
            if (!shard.getWaitsFor().isEmpty()) {
                notes.append(
                        "The shard of %s is stopped. It waits for %s.\n"
                                .formatted(name, shard.getWaitsFor()));
            }
            if (shard.getLossesAccepted() > 0) {
                notes.append(
                        "The shard of %s was started by accept-data-loss %s.\n"
                                .formatted(name, Words.count(shard.getLossesAccepted(), "time")));
            }
        }
        return "DURABILITY  " + durability.getMode() + "\n" + table.render() + notes;
    }

    private static String names(List<String> ids, List<Node> nodes) {
        return ids.isEmpty()
                ? "-"
                : ids.stream().map(id -> name(id, nodes)).collect(Collectors.joining(","));
    }

    private static String name(String id, List<Node> nodes) {
        return nodes.stream()
                .filter(node -> node.getId().equals(id))
                .findFirst()
                .map(StatusView::name)
                .orElse(Words.shortId(id));
    }
}
