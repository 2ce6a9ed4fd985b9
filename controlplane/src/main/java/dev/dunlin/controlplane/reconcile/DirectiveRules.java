// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.reconcile;

import dev.dunlin.base.config.Declaration;
import dev.dunlin.controlplane.nodeclient.DirectiveSource;
import dev.dunlin.controlplane.topology.Durability;
import dev.dunlin.controlplane.workflow.DurabilityDeclaration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Keeps `appendonly` and `appendfsync` in the stored configuration while lossless mode is wanted, and declares the choice of a mode.
///
/// A stored value wins over the platform's. So a value that the reconciler has stored follows one that the nodes are given,
/// and is removed when async mode is wanted. A value that an operator has stored stays.
final class DirectiveRules {
    /// What the rules see.
    ///
    /// @param nodes each directive as every member reports it; without the directives that a member does not report
    /// @param ownVersions the versions of the stored configuration that the reconciler has made
    /// @param machines on how many the members run
    /// @param declared null unless every member shows its declarations
    record Facts(
            Map<String, List<DirectiveSource>> nodes,
            Set<Long> ownVersions,
            long machines,
            @Nullable Set<Declaration> declared) {
        static final Facts NONE = new Facts(Map.of(), Set.of(), 0, null);

        /// {@return the directive on every member; empty unless all report it from the same version}
        List<DirectiveSource> settled(String name) {
            List<DirectiveSource> all = nodes.getOrDefault(name, List.of());
            return all.stream().allMatch(node -> node.version() == all.getFirst().version())
                    ? all
                    : List.of();
        }

        boolean isOurs(DirectiveSource source) {
            return source.stored() != null && ownVersions.contains(source.version());
        }
    }

    private DirectiveRules() {}

    /// Decides for a cluster that has the wanted durability, and whose nodes run with their newest settings.
    static @Nullable Decision decide(@Nullable Durability wanted, Facts facts) {

        var set = new TreeMap<String, String>();
        var removed = new ArrayList<String>();
        for (String name : List.of(DirectiveSource.APPEND_FSYNC, DirectiveSource.APPEND_ONLY)) {
            List<DirectiveSource> nodes = facts.settled(name);
            if (nodes.isEmpty()) {
                continue;
            }
            DirectiveSource first = nodes.getFirst();
            boolean isOurs = facts.isOurs(first);
            if (wanted != null && !wanted.lossless()) {
                if (isOurs) {
                    removed.add(name);
                }
            } else if (first.stored() == null) {
                // Otherwise somebody has changed it on the running nodes, and `check` reports that.
                if (wanted != null
                        && nodes.stream().allMatch(first::equals)
                        && first.now().equals(first.own())) {
                    set.put(name, first.own());
                }
            } else if (isOurs
                    && name.equals(DirectiveSource.APPEND_FSYNC)
                    && !first.own().equals(first.stored())
                    && nodes.stream()
                            .allMatch(node -> node.given() && node.own().equals(first.own()))) {
                set.put(name, first.own());
            }
        }
        if (!set.isEmpty()) {
            return new Decision.StoreDirectives(set);
        }
        if (!removed.isEmpty()) {
            return new Decision.RemoveDirectives(removed);
        }
        Map<Declaration, Boolean> due =
                wanted == null || facts.declared() == null
                        ? Map.of()
                        : DurabilityDeclaration.due(wanted, facts.declared());
        return due.isEmpty() ? null : new Decision.Declare(due);
    }
}
