// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The primaries of a cluster, as they have last answered.
///
/// @param primaries one for each shard, in the order of their slots; those without slots come last
/// @param problem why some node does not answer, or null
public record PrimaryReports(List<NodeReport> primaries, @Nullable BackupException problem) {
    /// {@return the report without former primaries that do not know yet that they were replaced}
    public static PrimaryReports of(
            Collection<NodeReport> nodes, @Nullable BackupException problem) {
        List<NodeReport> primaries = new ArrayList<>();
        Comparator<NodeReport> likeliest =
                Comparator.<NodeReport, Boolean>comparing(node -> !node.feed().serves())
                        .thenComparing(Comparator.comparingLong(NodeReport::askedNs).reversed());
        for (NodeReport node :
                nodes.stream().filter(each -> each.feed().primary()).sorted(likeliest).toList()) {
            if (primaries.stream().noneMatch(other -> replaces(other, node))) {
                primaries.add(node);
            }
        }
        primaries.sort(
                Comparator.comparingInt(node ->
                        node.feed().slots().isEmpty() ? Slot.COUNT : node.feed().slots().next(0)));
        return new PrimaryReports(primaries, problem);
    }

    private static boolean replaces(NodeReport likelier, NodeReport node) {
        return (node.state().isOn() && node.state().id().equals(likelier.state().id()))
                || (!node.feed().serves()
                        && likelier.feed().slots().intersects(node.feed().slots()));
    }

    /// {@return the primaries with slots}
    public List<NodeReport> owners() {
        return primaries.stream().filter(node -> !node.feed().slots().isEmpty()).toList();
    }

    public List<HostPort> addresses() {
        return owners().stream().map(NodeReport::address).toList();
    }

    /// {@return whether each slot has exactly one primary that serves it}
    public boolean isWhole() {
        List<SlotSet> served =
                owners().stream()
                        .filter(node -> node.feed().serves())
                        .map(node -> node.feed().slots())
                        .toList();
        return served.stream().mapToInt(SlotSet::count).sum() == Slot.COUNT
                && served.stream().reduce(SlotSet.EMPTY, SlotSet::union).equals(SlotSet.ALL);
    }

    /// {@return the primary of each feed that is on}
    public Map<String, NodeReport> feeds() {
        return primaries.stream()
                .filter(node -> node.state().isOn())
                .collect(Collectors.toMap(node -> node.state().id(), node -> node));
    }

    /// {@return the rules that continue where this standby has stopped}
    public FeedRules rules() throws BackupException {
        List<Cursor> cursors = new ArrayList<>();
        for (NodeReport shard : owners()) {
            cursors.addAll(shard.cursors());
        }
        return new FeedRules(cursors);
    }

    /// {@return why it is not whole}
    public BackupException notWhole() {
        if (problem != null) {
            return problem;
        }
        return Servers.unsettled(
                primaries.isEmpty()
                        ? "no primary has answered yet"
                        : "some slots have no primary that serves them");
    }
}
