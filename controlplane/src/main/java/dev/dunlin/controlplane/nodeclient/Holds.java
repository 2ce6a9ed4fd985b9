// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.SlotHold;
import dev.dunlin.base.cluster.SlotSet;
import java.util.List;

/// Which slots wait for a backup, according to all nodes that answer (ADR 58).
///
/// Pure.
public record Holds(ClusterSnapshot snapshot) {
    /// {@return the hold that counts} It has no slots once any node has released it.
    public SlotHold newest() {
        return snapshot.topology().nodes().stream()
                .map(this::at)
                .reduce(SlotHold.NONE, (one, other) -> other.isNewerThan(one) ? other : one);
    }

    /// {@return whether `clusterctl restore` has made the hold that counts, and not `clusterctl recover`}
    public boolean areOfRestore() {
        SlotHold newest = newest();
        return snapshot.topology().nodes().stream()
                .anyMatch(node ->
                        at(node).equals(newest) && SlotHold.isOfRestore(snapshot.infoOf(node)));
    }

    public SlotHold at(ClusterNode node) {
        return SlotHold.of(snapshot.infoOf(node));
    }

    /// {@return the slots whose owners hold them, so that clients get LOADING}
    public SlotSet refused() {
        return snapshot.topology().primaries().stream()
                .map(owner -> at(owner).slots().intersect(owner.slots()))
                .reduce(SlotSet.EMPTY, SlotSet::union);
    }

    /// {@return the nodes that still hold slots, because they have missed the release}
    public List<ClusterNode> unreleased() {
        boolean released = newest().slots().isEmpty();
        return snapshot.topology().nodes().stream()
                .filter(node -> released && !at(node).slots().isEmpty())
                .toList();
    }

    /// {@return the nodes that answer and can hold slots}
    public List<ClusterNode> able() {
        return snapshot.topology().nodes().stream()
                .filter(node -> snapshot.infoOf(node).containsKey(SlotHold.SERIAL_FIELD))
                .toList();
    }
}
