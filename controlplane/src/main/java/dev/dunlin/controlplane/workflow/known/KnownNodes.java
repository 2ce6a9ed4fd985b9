// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.known;

import dev.dunlin.base.cluster.ClusterIdentity;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.file.AtomicFile;
import dev.dunlin.controlplane.configuration.NodeConfiguration;
import dev.dunlin.controlplane.inventory.Inventory;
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
/// may have left the cluster since. But see [#preferSeeds]. A learned address may belong to another cluster by now, and
/// then it is passed over.
///
/// Thread: any.
public final class KnownNodes {
    private static final int NODES_MAX = 10_000;

    private final @Nullable Path file;
    private final ClusterReader reader;
    private final KnownPlaces places;
    private final KnownCluster cluster;
    private List<HostPort> learned;
    private final LinkedHashSet<HostPort> seeds;

    /// The nodes that gave no answer for the last snapshot. If their machines are gone, asking them takes seconds each.
    private Set<HostPort> silent = Set.of();

    /// Whether the next snapshot must be that of the seeds' cluster.
    private volatile boolean seedsDecide;

    private volatile @Nullable ClusterIdentity lastSeen;

    /// Reads `file` when it exists; null keeps everything in memory only.
    public KnownNodes(@Nullable Path file, Collection<HostPort> seeds, ClusterReader reader)
            throws IOException {
        this.file = file;
        this.reader = reader;
        this.places = new KnownPlaces(file == null ? null : file.resolveSibling("places"));
        this.cluster = new KnownCluster(file == null ? null : file.resolveSibling("cluster"));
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

    /// The file counts only if the seeds are down or blank, and only if it leads to the cluster in which they were last seen.
    private ClusterSnapshot readFromSeeds(ClusterReader reader) throws NodeException {
        var others = new ArrayList<>(addresses());
        others.removeAll(seeds());
        ClusterSnapshot ofSeeds;
        try {
            ofSeeds = reader.read(seeds());
        } catch (NodeException e) {
            return findKnownCluster(others).orElseThrow(() -> e);
        }
        if (ofSeeds.isOfNoCluster()) {
            return findKnownCluster(others).orElse(ofSeeds);
        }
        if (!isKnownCluster(ofSeeds)) {
            forgetCluster();
        }
        return ofSeeds;
    }

    private synchronized void forgetCluster() {
        remember(List.of());
        cluster.set(null);
    }

    /// Another cluster is accepted only if the known one is gone, and then only through a seed, or if it has nodes of the known one. The
    /// same nodes get a new id after a rollback and a second upgrade.
    private ClusterSnapshot readFromAny(ClusterReader reader) throws NodeException {
        List<HostPort> addresses = addresses();
        ClusterSnapshot found = reader.read(addresses);
        Optional<ClusterIdentity> other = found.otherThan(cluster.identity());
        if (other.isEmpty()) {
            return found;
        }
        Optional<ClusterSnapshot> known = findKnownCluster(addresses);
        if (known.isPresent() || places.knowsAnyOf(found)) {
            return known.orElse(found);
        }
        if (seeds().isEmpty()) {
            throw new NodeException(
                    found.answering(_ -> true).getFirst(),
                    NodeException.Reason.UNREACHABLE,
                    "it belongs to another cluster now, " + other.get().label());
        }
        return reader.read(seeds());
    }

    private Optional<ClusterSnapshot> findKnownCluster(List<HostPort> addresses) {
        var left = new ArrayList<>(addresses);
        try {
            while (!left.isEmpty()) {
                ClusterSnapshot found = reader.read(left);
                if (isKnownCluster(found)) {
                    return Optional.of(found);
                }
                // The reader returns a node that is alone only if all that answer are, or if it has
                // survived them.
                if ((found.topology().nodes().size() == 1 && !found.isOfOnlySurvivor())
                        || !left.removeIf(address -> found.answered(address).isPresent())) {
                    break;
                }
            }
        } catch (NodeException _) {
            // The caller reports what the seeds have answered.
        }
        return Optional.empty();
    }

    /// Node ids decide only without an identity, because a node keeps its id through CLUSTER RESET SOFT.
    private boolean isKnownCluster(ClusterSnapshot snapshot) {
        ClusterIdentity known = cluster.identity();
        Optional<ClusterIdentity> found = snapshot.identity();
        return (known != null && found.isPresent())
                ? known.isSameCluster(found.get())
                : places.knowsAnyOf(snapshot);
    }

    /// {@return the identity in the last snapshot; null if it had none}
    public @Nullable ClusterIdentity lastSeen() {
        return lastSeen;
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
        return snapshotWithout(Set.of());
    }

    /// Same, but these members are not asked, because they were declared lost.
    public ClusterSnapshot snapshotWithout(Set<NodeId> lost) throws NodeException {
        ClusterSnapshot snapshot = read(reader.without(lost));
        List<HostPort> members = snapshot.isOfNoCluster() ? lastMembers() : List.of();
        if (!members.isEmpty()) {
            // The cluster is gone only if no member can return with its files.
            reader.requireAnswers(members, snapshot.topology().nodes().getFirst().name());
            // One may have started since the first read.
            snapshot = read(reader.without(lost));
        }
        Optional<ClusterIdentity> identity = snapshot.identity();
        identity.ifPresent(cluster::set);
        lastSeen = identity.orElse(null);
        learn(snapshot);
        return reader.withEmptyNodes(places.learn(snapshot));
    }

    private ClusterSnapshot read(ClusterReader reader) throws NodeException {
        return seedsDecide ? readFromSeeds(reader) : readFromAny(reader);
    }

    /// {@return the addresses of the cluster that was last seen; none if there never was one}
    private synchronized List<HostPort> lastMembers() {
        return places.isEmpty() ? List.of() : learned;
    }

    /// {@return the copies of the cluster's data} It asks the nodes that were declared lost, which takes seconds if their machines are gone.
    public Inventory inventory(ClusterSnapshot snapshot) {
        return new Inventory(
                snapshot, reader.formerMembers(new Inventory(snapshot).lostAddresses()));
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
    /// nothing about the others, unless a recovery has declared them lost.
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
        if (addresses.size() > 1 || snapshot.isOfOnlySurvivor()) {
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
