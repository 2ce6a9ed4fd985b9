// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import dev.dunlin.base.Digests;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The nodes of a cluster, their roles and their slots, as one node or all of them together report
/// it.
///
/// @param nodes in order of their ids
public record Topology(List<ClusterNode> nodes) {
    /// Nothing known yet.
    public static final Topology EMPTY = new Topology(List.of());

    private static final int PREFIX_LENGTH_MIN = 4;

    /// Copies and sorts the list.
    public Topology {
        var sorted = new ArrayList<>(nodes);
        sorted.sort(Comparator.comparing(ClusterNode::id));
        nodes = List.copyOf(sorted);
    }

    /// {@return the node with this id}
    public Optional<ClusterNode> node(NodeId id) {
        int low = 0;
        int high = nodes.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (nodes.get(middle).id().compareTo(id) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low < nodes.size() && nodes.get(low).id().equals(id)
                ? Optional.of(nodes.get(low))
                : Optional.empty();
    }

    /// {@return the node with this address}
    public Optional<ClusterNode> nodeAt(HostPort address) {
        return nodes.stream().filter(node -> address.equals(node.address())).findFirst();
    }

    /// {@return the node that `name` means. That can be its address, the name it announces or the
    /// first part of that, its id or at least the first four characters of it}
    ///
    /// Empty when there is none, or more than one.
    public Optional<ClusterNode> find(String name) {
        HostPort address = HostPort.parse(name);
        if (address != null) {
            return nodeAt(address);
        }
        var named = nodes.stream().filter(node -> node.isCalled(name)).toList();
        if (named.size() == 1) {
            return Optional.of(named.getFirst());
        }
        if (name.length() < PREFIX_LENGTH_MIN) {
            return Optional.empty();
        }
        var found = nodes.stream().filter(node -> node.id().value().startsWith(name)).toList();
        return found.size() == 1 ? Optional.of(found.getFirst()) : Optional.empty();
    }

    /// {@return the primaries in order of their first slot, those without slots last, by id}
    public List<ClusterNode> primaries() {
        return nodes.stream()
                .filter(ClusterNode::isPrimary)
                .sorted(
                        Comparator.comparingInt((ClusterNode node) ->
                                        node.slots().isEmpty() ? Slot.COUNT : node.slots().next(0))
                                .thenComparing(ClusterNode::id))
                .toList();
    }

    /// {@return the replicas of this primary, by id}
    public List<ClusterNode> replicasOf(NodeId primary) {
        return nodes.stream().filter(node -> primary.equals(node.primary())).toList();
    }

    /// {@return this primary, and then its replicas}
    public List<ClusterNode> shardOf(ClusterNode primary) {
        return Stream.concat(Stream.of(primary), replicasOf(primary.id()).stream()).toList();
    }

    /// {@return the node that owns the slot}
    public Optional<ClusterNode> ownerOf(int slot) {
        return nodes.stream().filter(node -> node.slots().contains(slot)).findFirst();
    }

    /// {@return whether `holder` imports a slot that its owner is not migrating to it} Its keys of
    /// that slot are stale: it has loaded them from old files, or the owner has served the slot
    /// without them since.
    ///
    /// Both nodes must have answered, because only a node itself reports its open slots.
    public boolean isLeftOver(ClusterNode holder, OpenSlot open) {
        return open instanceof OpenSlot.Importing
                && ownerOf(open.slot())
                        .filter(owner -> !owner.id().equals(holder.id()))
                        .filter(owner -> !holder.id().equals(destination(owner, open.slot())))
                        .isPresent();
    }

    /// {@return the primary that a slot ends up with: the one of the shard that its owner migrates
    /// it to, or else the owner}
    public NodeId destination(ClusterNode owner, int slot) {
        for (OpenSlot open : owner.openSlots()) {
            if (open instanceof OpenSlot.Migrating(int marked, NodeId peer) && marked == slot) {
                return node(peer)
                        .map(node -> node.primary() == null ? peer : node.primary())
                        .orElse(owner.id());
            }
        }
        return owner.id();
    }

    /// {@return the slots that have an owner}
    public SlotSet assigned() {
        var assigned = SlotSet.builder();
        nodes.forEach(node -> assigned.addAll(node.slots()));
        return assigned.build();
    }

    /// {@return a short hash of this topology: ids, addresses, roles and slots, but not health or
    /// epochs}
    public String fingerprint() {
        var text = new StringBuilder();
        for (ClusterNode node : nodes) {
            if (node.flags().isHandshake()) {
                continue;
            }
            text.append(node.id())
                    .append(' ')
                    .append(node.name())
                    .append(' ')
                    .append(node.primary() == null ? "primary" : node.primary())
                    .append(' ')
                    .append(node.slots())
                    .append('\n');
        }
        return Digests.shortHex(text.toString().getBytes(StandardCharsets.UTF_8));
    }
}
