// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.records;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.KnownCopy;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.model.AnnouncedSize;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.clusterbus.model.NodeView;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Which copies a node remembers and reports. Pure.
final class KnownCopyRules {
    /// A further one replaces the oldest of its kind.
    private static final int PLACES_MAX = 4;

    private static final int LOST_NODES_MAX = 64;

    /// `clusterctl check` connects to a lost node's address, which may be given to another machine some day.
    private static final long LOST_NODE_MS = 30L * 24 * 60 * 60 * 1000;

    private KnownCopyRules() {}

    /// {@return the copies with this one in place of an earlier one at its place}
    static List<KnownCopy> with(List<KnownCopy> copies, KnownCopy added) {
        Stream<KnownCopy> sameKind =
                copies.stream()
                        .filter(copy ->
                                copy.kind() == added.kind() && !copy.place().equals(added.place()))
                        .limit(
                                (added.kind() == KnownCopy.Kind.LOST_NODE
                                                ? LOST_NODES_MAX
                                                : PLACES_MAX)
                                        - 1);
        return Stream.concat(
                        Stream.concat(Stream.of(added.shortened()), sameKind),
                        copies.stream().filter(copy -> copy.kind() != added.kind()))
                .toList();
    }

    /// {@return the copies without the lost nodes at whose addresses a member runs} A lost node itself always counts as down.
    static List<KnownCopy> withoutRejoined(List<KnownCopy> stored, ClusterView view) {
        if (stored.stream().noneMatch(copy -> copy.kind() == KnownCopy.Kind.LOST_NODE)) {
            return stored;
        }
        Set<String> running =
                view.nodes().values().stream()
                        .filter(node ->
                                node.connected() && !node.isDown() && node.announcedMs() > 0)
                        .flatMap(node -> placeOf(node.address()).stream())
                        .collect(Collectors.toSet());
        return stored.stream()
                .filter(copy ->
                        copy.kind() != KnownCopy.Kind.LOST_NODE || !running.contains(copy.place()))
                .toList();
    }

    private static Optional<String> placeOf(NodeAddress address) {
        return address.ip().isEmpty() || address.port() == 0
                ? Optional.empty()
                : Optional.of(new HostPort(address.ip(), address.port()).toString());
    }

    /// {@return the stored copies, and the last size of each primary that has stopped serving}
    static List<KnownCopy> shown(List<KnownCopy> stored, ClusterView view, long unixMs) {
        return Stream.concat(
                        stored.stream()
                                .filter(copy ->
                                        copy.kind() != KnownCopy.Kind.LOST_NODE
                                                || unixMs - copy.timeMs() < LOST_NODE_MS),
                        view.nodes().values().stream()
                                .filter(KnownCopyRules::hasStoppedServing)
                                .flatMap(node ->
                                        of(
                                                KnownCopy.Kind.LAST_SERVED,
                                                node,
                                                node.slots(),
                                                view,
                                                unixMs)
                                                .stream()))
                .toList();
    }

    private static boolean hasStoppedServing(NodeView node) {
        AnnouncedSize size = node.size();
        return size != null
                && !node.slots().isEmpty()
                && (node.isDown() || size.heardMs() < node.announcedMs());
    }

    /// {@return empty if the node has no address}
    static Optional<KnownCopy> ofLostNode(NodeView node, ClusterView view, long unixMs) {
        SlotSet slots =
                view.nodes().values().stream()
                        .filter(other ->
                                other.id().equals(node.id())
                                        || other.id().equals(node.primary())
                                        || (node.shardId() != null
                                                && node.shardId().equals(other.shardId())))
                        .map(NodeView::slots)
                        .reduce(SlotSet.EMPTY, SlotSet::union);
        return of(KnownCopy.Kind.LOST_NODE, node, slots, view, unixMs);
    }

    /// A size from a node's earlier time as a primary says nothing about it as a replica.
    private static Optional<KnownCopy> of(
            KnownCopy.Kind kind, NodeView node, SlotSet slots, ClusterView view, long unixMs) {
        AnnouncedSize size = node.isPrimary() ? node.size() : null;
        long heardMs =
                size != null
                        ? size.heardMs()
                        : node.announcedMs() > 0 ? node.announcedMs() : view.asOfMs();
        // The size is still true when another node has taken the address, but no files are left
        // there.
        NodeAddress former = kind == KnownCopy.Kind.LAST_SERVED ? node.lostAddress() : null;
        return placeOf(former == null ? node.address() : former)
                .map(place ->
                        new KnownCopy(
                                kind,
                                place,
                                unixMs - (view.asOfMs() - heardMs),
                                List.of(
                                        new KnownCopy.Part(
                                                slots, size == null ? -1 : size.keys()))));
    }
}
