// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.journal;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.file.AtomicFile;
import dev.dunlin.controlplane.configuration.NodeConfiguration;
import dev.dunlin.controlplane.nodeclient.ClusterReader;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.Round;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Where the cluster's nodes are, kept across restarts: a file with one address a line, replaced as
/// a whole.
///
/// Addresses learned from the cluster itself come before the seeds given at start, because seeds
/// may have left the cluster since. But see [#preferSeeds].
///
/// Thread: any.
public final class KnownNodes {
    private static final int NODES_MAX = 10_000;

    private final @Nullable Path file;
    private final ClusterReader reader;
    private final KnownPlaces places;
    private List<HostPort> learned;
    private final LinkedHashSet<HostPort> seeds;

    /// The nodes that gave no answer for the last snapshot. If their machines are gone, asking them takes seconds each.
    private Set<HostPort> silent = Set.of();

    /// Whether the next snapshot must be that of the seeds' cluster.
    private volatile boolean seedsDecide;

    /// Reads `file` when it exists; null keeps everything in memory only.
    public KnownNodes(@Nullable Path file, Collection<HostPort> seeds, ClusterReader reader)
            throws IOException {
        this.file = file;
        this.reader = reader;
        this.places = new KnownPlaces(file == null ? null : file.resolveSibling("places"));
        this.seeds = new LinkedHashSet<>(seeds);
        this.learned = file != null && Files.exists(file) ? load(file) : List.of();
    }

    private static List<HostPort> load(Path file) throws IOException {
        try (var lines = Files.lines(file, StandardCharsets.UTF_8)) {
            return lines.limit(NODES_MAX)
                    .map(HostPort::parse)
                    .filter(Objects::nonNull)
                    .map(Objects::requireNonNull)
                    .toList();
        }
    }

    /// Lets the seeds decide which cluster is meant. The file may be from an earlier cluster at their addresses, and its other addresses may
    /// belong to a third one by now.
    public void preferSeeds() {
        seedsDecide = true;
    }

    /// The seeds are to form a new cluster, so the file must not lead to one that they have left.
    public synchronized void expectNewCluster() {
        if (seedsDecide) {
            learned = List.of();
        }
    }

    private synchronized List<HostPort> seeds() {
        return List.copyOf(seeds);
    }

    /// The file counts only if the seeds are down or blank, and only if it leads to nodes that have answered before.
    private ClusterSnapshot readFromSeeds() throws NodeException {
        ClusterSnapshot ofSeeds;
        try {
            ofSeeds = reader.read(seeds());
        } catch (NodeException e) {
            return readRemembered().orElseThrow(() -> e);
        }
        boolean blank =
                ofSeeds.topology().nodes().size() == 1 && ofSeeds.topology().assigned().isEmpty();
        return blank ? readRemembered().orElse(ofSeeds) : ofSeeds;
    }

    private Optional<ClusterSnapshot> readRemembered() {
        var others = new ArrayList<>(addresses());
        others.removeAll(seeds());
        try {
            return others.isEmpty()
                    ? Optional.empty()
                    : Optional.of(reader.read(others)).filter(places::knowsAnyOf);
        } catch (NodeException _) {
            // The caller reports what the seeds have answered.
            return Optional.empty();
        }
    }

    /// {@return every address worth asking, the best first}
    public synchronized List<HostPort> addresses() {
        var all = new LinkedHashSet<>(learned);
        all.addAll(seeds);
        return all.stream().sorted(Comparator.comparing(silent::contains)).toList();
    }

    /// Adds nodes that are about to join the cluster.
    public synchronized void addSeeds(Collection<HostPort> addresses) {
        seeds.addAll(addresses);
        var all = new LinkedHashSet<>(learned);
        all.addAll(addresses);
        remember(List.copyOf(all));
    }

    /// {@return the cluster as it is now}
    ///
    /// Throws [NodeException] when no known node answers.
    public ClusterSnapshot snapshot() throws NodeException {
        var snapshot = seedsDecide ? readFromSeeds() : reader.read(addresses());
        learn(snapshot);
        return places.learn(snapshot);
    }

    /// {@return what asks many nodes at once}
    public Round round() {
        return reader.round();
    }

    /// {@return the configuration of each of these nodes that answers}
    public Map<HostPort, NodeConfiguration> configurations(Collection<HostPort> nodes) {
        return reader.configurations(nodes);
    }

    /// Remembers the addresses of all members, unless there is only one: a node that is alone says
    /// nothing about the others.
    private synchronized void learn(ClusterSnapshot snapshot) {
        var addresses = new ArrayList<HostPort>();
        for (ClusterNode node : snapshot.topology().nodes()) {
            if (node.address() != null) {
                addresses.add(node.address());
            }
        }
        silent =
                addresses.stream()
                        .filter(address -> snapshot.silence(address).isPresent())
                        .collect(Collectors.toSet());
        if (addresses.size() > 1) {
            remember(addresses.stream().sorted().toList());
            seedsDecide = false;
        }
    }

    private void remember(List<HostPort> addresses) {
        if (addresses.equals(learned) || addresses.size() > NODES_MAX) {
            return;
        }
        learned = addresses;
        if (file == null) {
            return;
        }
        var text = new StringBuilder();
        addresses.forEach(address -> text.append(address).append('\n'));
        try {
            AtomicFile.replace(file, text.toString().getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot save " + file, e);
        }
    }
}
