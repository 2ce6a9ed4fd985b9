// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.known;

import dev.dunlin.base.cluster.ClusterIdentity;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.discovery.Candidate;
import dev.dunlin.base.discovery.KnownCluster;
import dev.dunlin.base.discovery.Leads;
import dev.dunlin.base.discovery.MemberFiles;
import dev.dunlin.base.discovery.SearchRules;
import dev.dunlin.controlplane.configuration.NodeConfiguration;
import dev.dunlin.controlplane.inventory.Inventory;
import dev.dunlin.controlplane.nodeclient.ClusterReader;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.Round;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Where the cluster's nodes are, kept across restarts in [MemberFiles]. [SearchRules] picks the node to read the cluster from.
///
/// Addresses learned from the cluster itself come before the seeds given at start, because seeds
/// may have left the cluster since. But see [#preferSeeds].
///
/// Thread: any.
public final class KnownNodes {
    private static final int NODES_MAX = 10_000;

    private final @Nullable MemberFiles files;
    private final ClusterReader reader;
    private final ClusterReader promptReader;
    private final KnownPlaces places;
    private final KnownIdentity cluster;
    private List<HostPort> learned;
    private final LinkedHashSet<HostPort> seeds;

    /// The nodes that gave no answer for the last snapshot. If their machines are gone, asking them takes seconds each.
    private Set<HostPort> silent = Set.of();

    /// Whether the next snapshot must be that of the seeds' cluster.
    private volatile boolean seedsDecide;

    private volatile Leads leads = Leads.NONE;

    /// Whether a snapshot was of the cluster that [#leads] names.
    private volatile boolean confirmed;

    private volatile @Nullable ClusterIdentity lastSeen;

    /// Reads the files in `directory` that exist; null keeps everything in memory only.
    public KnownNodes(@Nullable Path directory, Collection<HostPort> seeds, ClusterReader reader)
            throws IOException {
        this.files = directory == null ? null : new MemberFiles(directory);
        this.reader = reader;
        this.promptReader = reader.prompt();
        this.places = new KnownPlaces(directory == null ? null : directory.resolve("places"));
        this.cluster = new KnownIdentity(files);
        this.seeds = new LinkedHashSet<>(seeds);
        this.learned = files == null ? List.of() : files.addresses();
    }

    /// Lets the seeds decide which cluster is meant. The file may be from an earlier cluster at their addresses, and its other addresses may
    /// belong to a third one by now.
    ///
    /// @param more if it names a cluster, only that one is read, once it has been found
    public void preferSeeds(Leads more) {
        leads = more;
        seedsDecide = true;
    }

    /// The seeds are to form a new cluster, so the file must not lead to one that they have left.
    public synchronized void expectNewCluster() {
        if (seedsDecide) {
            learned = List.of();
            leads = Leads.NONE;
        }
    }

    private synchronized List<HostPort> seeds() {
        return List.copyOf(seeds);
    }

    private ClusterSnapshot read(ClusterReader reader) throws NodeException {
        return reader.read(rules ->
                leads.clusterId().isEmpty() && !seedsDecide
                        ? rules.again(known(), seeds())
                        : searchAsCommand(rules));
    }

    private Optional<Candidate> searchAsCommand(SearchRules rules) {
        String id = leads.clusterId();
        var recalled = new AtomicBoolean();
        Supplier<KnownCluster> remembered =
                () -> {
                    recalled.set(true);
                    return recall();
                };
        Optional<Candidate> found =
                rules.first(confirmed ? addresses() : seeds(), id, remembered)
                        .map(node -> rules.unlessOutdated(node, seeds(), remembered));
        if (found.isPresent()) {
            confirmed = !id.isEmpty();
        } else if (!confirmed) {
            // The caller compares the ids, and tells the user what the seeds lead to.
            found = rules.first(seeds(), "", () -> KnownCluster.NONE);
        }
        return found.map(node -> {
            if (node.isCurrent() && !known().includes(node)) {
                forgetCluster();
            }
            return seedsDecide ? leads.conclude(rules, node, seeds(), recalled.get()) : node;
        });
    }

    /// Without a context, its own files are the better lead, because their node ids also identify a cluster of Redis.
    private KnownCluster recall() {
        if (!leads.mayReplaceSeeds()) {
            return KnownCluster.NONE;
        }
        return leads.clusterId().isEmpty() ? known() : leads.recall();
    }

    private KnownCluster known() {
        ClusterIdentity identity = cluster.identity();
        return new KnownCluster(identity == null ? "" : identity.id(), places.nodes(), addresses());
    }

    private synchronized void forgetCluster() {
        remember(List.of());
        cluster.set(null);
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
        return snapshot(reader.without(lost));
    }

    /// Same as [#snapshot()], but a hung node does not delay it; see [ClusterReader#prompt].
    public ClusterSnapshot promptSnapshot() throws NodeException {
        return snapshot(promptReader);
    }

    private ClusterSnapshot snapshot(ClusterReader reader) throws NodeException {
        ClusterSnapshot snapshot = read(reader);
        List<HostPort> members = snapshot.isOfNoCluster() ? lastMembers() : List.of();
        if (!members.isEmpty()) {
            // The cluster is gone only if no member can return with its files.
            reader.requireAnswers(members, snapshot.topology().nodes().getFirst().name());
            // One may have started since the first read.
            snapshot = read(reader);
        }
        Optional<ClusterIdentity> identity = snapshot.identity();
        identity.ifPresent(cluster::set);
        lastSeen = identity.orElse(null);
        learn(snapshot);
        return reader.withEmptyNodes(places.learn(snapshot));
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
        if (files == null) {
            return;
        }
        try {
            files.saveAddresses(addresses);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot save the addresses in " + files.directory(), e);
        }
    }
}
