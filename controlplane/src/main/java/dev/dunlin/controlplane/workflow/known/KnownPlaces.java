// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.known;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.file.AtomicFile;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.topology.LastPlace;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The address, zone, machine and shard in which each member last answered, kept across restarts.
///
/// A recovery must not depend on this file, so a failure to read or write it is only logged.
///
/// Thread: any.
final class KnownPlaces {
    private static final Logger LOG = LoggerFactory.getLogger(KnownPlaces.class);

    record Entry(NodeId id, LastPlace last) {}

    private final @Nullable Path file;
    private Map<NodeId, LastPlace> places = new TreeMap<>();

    /// Reads `file` when it exists; null keeps everything in memory only.
    KnownPlaces(@Nullable Path file) {
        this.file = file;
        try {
            if (file != null && Files.exists(file)) {
                for (Entry entry : JournalCodec.read(Files.readString(file), Entry[].class)) {
                    places.put(entry.id(), entry.last());
                }
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn(
                    "cannot read the nodes' last places file={} reason=\"{}\"",
                    file,
                    e.getMessage());
        }
    }

    synchronized boolean isEmpty() {
        return places.isEmpty();
    }

    /// {@return the members that have answered before}
    synchronized Set<NodeId> nodes() {
        return Set.copyOf(places.keySet());
    }

    /// {@return the snapshot with the last place of each member} Nodes that have left are forgotten.
    synchronized ClusterSnapshot learn(ClusterSnapshot snapshot) {
        var next = new TreeMap<NodeId, LastPlace>();
        for (ClusterNode node : snapshot.topology().nodes()) {
            LastPlace last = places.get(node.id());
            if (snapshot.answerOf(node).isPresent()) {
                next.put(
                        node.id(),
                        new LastPlace(
                                snapshot.placeOf(node),
                                slot(snapshot, node, last),
                                node.address()));
            } else if (last != null) {
                next.put(node.id(), last);
            }
        }
        // A node that is alone says nothing about the others.
        if (snapshot.topology().nodes().size() > 1 && !next.equals(places)) {
            places = next;
            save();
        }
        return new ClusterSnapshot(
                snapshot.topology(), snapshot.reports(), next, snapshot.emptyNodes());
    }

    /// Migrations take slots from the ends of a range. With a slot from the middle, they rarely change the file.
    private static int slot(ClusterSnapshot snapshot, ClusterNode node, @Nullable LastPlace last) {
        SlotSet slots =
                Optional.ofNullable(node.primary())
                        .flatMap(snapshot.topology()::node)
                        .orElse(node)
                        .slots();
        if (slots.isEmpty()) {
            return -1;
        }
        if (last != null && last.slot() >= 0 && slots.contains(last.slot())) {
            return last.slot();
        }
        SlotRange range = slots.ranges().getFirst();
        return (range.first() + range.last()) / 2;
    }

    private void save() {
        if (file == null) {
            return;
        }
        var entries =
                places.entrySet().stream()
                        .map(entry -> new Entry(entry.getKey(), entry.getValue()))
                        .toList();
        try {
            AtomicFile.replace(file, JournalCodec.write(entries).getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LOG.warn(
                    "cannot save the nodes' last places file={} reason=\"{}\"",
                    file,
                    e.getMessage());
        }
    }
}
