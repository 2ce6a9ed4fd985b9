// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.known;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.Hosts;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.file.AtomicFile;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The nodes and hosts that are drained, kept across restarts.
///
/// Thread: any.
public final class Cordons {
    /// @param target a host, or the id of a node
    /// @param primaries the nodes there that were primaries before it was drained
    public record Cordon(String target, List<NodeId> primaries) {
        boolean covers(ClusterSnapshot snapshot, ClusterNode node) {
            return node.id().value().equals(target) || isOnHost(snapshot, node, target);
        }
    }

    private final Path file;
    private List<Cordon> all;

    public Cordons(Path file) throws IOException {
        this.file = file;
        all =
                Files.exists(file)
                        ? List.of(JournalCodec.read(Files.readString(file), Cordon[].class))
                        : List.of();
    }

    /// {@return whether the node names this machine, or has this host in its address}
    public static boolean isOnHost(ClusterSnapshot snapshot, ClusterNode node, String host) {
        return snapshot.placeOf(node).host().equals(host)
                || (node.address() != null && node.address().host().equals(Hosts.canonical(host)));
    }

    public synchronized Optional<Cordon> find(String target) {
        return all.stream()
                .filter(cordon -> Hosts.canonical(cordon.target()).equals(Hosts.canonical(target)))
                .findFirst();
    }

    public synchronized List<Cordon> all() {
        return all;
    }

    /// {@return the members that are drained}
    public synchronized Set<NodeId> drained(ClusterSnapshot snapshot) {
        return snapshot.topology().nodes().stream()
                .filter(node -> all.stream().anyMatch(cordon -> cordon.covers(snapshot, node)))
                .map(ClusterNode::id)
                .collect(Collectors.toSet());
    }

    /// Adds a target. If it is drained already, it keeps its former primaries as well.
    public synchronized void add(String target, List<NodeId> primaries) throws IOException {
        var former = new TreeSet<>(primaries);
        find(target).ifPresent(known -> former.addAll(known.primaries()));
        save(
                Stream.concat(others(target), Stream.of(new Cordon(target, List.copyOf(former))))
                        .toList());
    }

    public synchronized void remove(String target) throws IOException {
        save(others(target).toList());
    }

    private Stream<Cordon> others(String target) {
        return all.stream().filter(cordon -> !cordon.target().equals(target));
    }

    private void save(List<Cordon> changed) throws IOException {
        AtomicFile.replace(file, JournalCodec.write(changed).getBytes(UTF_8));
        all = changed;
    }
}
