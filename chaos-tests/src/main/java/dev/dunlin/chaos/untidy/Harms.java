// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.untidy;

import dev.dunlin.chaos.cluster.Capability;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.Link;
import dev.dunlin.chaos.cluster.Network;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.nemesis.Clusterctl;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Does to the nodes what the plan has drawn, and lets them return.
///
/// Thread: the drill's.
final class Harms {
    private static final String FILES = "appendonlydir";

    private final Cluster cluster;
    private final UntidyPlan plan;
    private final List<ChaosNode> nodes;
    private final Map<ChaosNode, Runnable> returns = new HashMap<>();

    Harms(Cluster cluster, UntidyPlan plan) {
        this.cluster = cluster;
        this.plan = plan;
        nodes = cluster.nodes();
    }

    List<String> addresses() {
        return nodes.stream().map(Clusterctl::addressOf).toList();
    }

    /// {@return the nodes that answer, with the spares}
    List<ChaosNode> present() {
        return cluster.nodes().stream().filter(node -> !returns.containsKey(node)).toList();
    }

    private UntidyPlan.Fate fateOf(ChaosNode node) {
        return plan.nodes().get(nodes.indexOf(node));
    }

    private Path oldFiles(ChaosNode node) {
        return cluster.target().scratchDir().resolve("stale-" + node.name());
    }

    /// Copies the files that stale nodes will get back.
    void keepOldFiles() throws IOException {
        for (ChaosNode node : nodes) {
            if (fateOf(node).harm() == UntidyPlan.Harm.STALE) {
                copy(node.dataDir().resolve(FILES), oldFiles(node));
            }
        }
    }

    /// All nodes are harmed at once, so that none notices the loss of one before the others are gone.
    void strike() throws IOException {
        cluster.onEachNode(this::stop)
                .forEach((node, undo) -> undo.ifPresent(back -> returns.put(node, back)));
        for (ChaosNode node : nodes) {
            UntidyPlan.Fate fate = fateOf(node);
            if (fate.harm() == UntidyPlan.Harm.DAMAGED) {
                damage(node.dataDir().resolve(FILES));
            } else if (fate.harm() == UntidyPlan.Harm.REINSTALLED) {
                empty(node.dataDir());
            } else if (fate.batches() < UntidyPlan.BATCHES) {
                delete(node.dataDir().resolve(FILES));
                Files.deleteIfExists(node.dataDir().resolve("dump.rdb"));
            }
            if (fate.harm() == UntidyPlan.Harm.STALE) {
                copy(oldFiles(node), node.dataDir().resolve(FILES));
            }
        }
    }

    /// {@return what lets it return}
    private Optional<Runnable> stop(ChaosNode node) {
        UntidyPlan.Harm harm = fateOf(node).harm();
        if (harm == UntidyPlan.Harm.NONE) {
            return Optional.empty();
        }
        if (harm == UntidyPlan.Harm.CUT_OFF
                && cluster.target().capabilities().contains(Capability.PARTITION)) {
            Network.Filter filter =
                    cluster.target()
                            .network()
                            .apply(linksTo(node), Network.Channel.ALL, new Network.Action.Drop(1));
            return Optional.of(filter::remove);
        }
        if (harm == UntidyPlan.Harm.CUT_OFF || harm == UntidyPlan.Harm.FROZEN) {
            node.pause();
            return Optional.of(node::resume);
        }
        node.kill();
        return Optional.of(node::start);
    }

    /// Nodes that are cut off still reach each other, and go on if they are a majority. One that has returned reaches both sides.
    private Set<Link> linksTo(ChaosNode node) {
        return Stream.concat(
                        nodes.stream()
                                .filter(other -> fateOf(other).harm() != UntidyPlan.Harm.CUT_OFF)
                                .map(ChaosNode::name),
                        Stream.of(Network.HOST, NodeProbe.GROUP))
                .flatMap(other ->
                        Stream.of(new Link(node.name(), other), new Link(other, node.name())))
                .collect(Collectors.toSet());
    }

    void letReturn(UntidyPlan.Return when) {
        for (ChaosNode node : nodes) {
            if (fateOf(node).back() == when && returns.containsKey(node)) {
                Objects.requireNonNull(returns.remove(node)).run();
            }
        }
    }

    /// Stops a node that is only cut off. It returns when it would have.
    void stopAt(String address) {
        ChaosNode node = nodes.get(addresses().indexOf(address));
        Runnable reconnect = returns.get(node);
        if (reconnect != null && node.isRunning()) {
            node.kill();
            reconnect.run();
            returns.put(node, node::start);
        }
    }

    /// Starts a blank node. {@return its address}
    String spare() {
        ChaosNode node = cluster.addNode(0);
        node.start();
        cluster.awaitServing(node);
        return Clusterctl.addressOf(node);
    }

    /// The times of the files stay, as with `cp -p`.
    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.toList()) {
                Files.copy(
                        file, to.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    /// Changes a value of the first batch, so that only a checksum shows it.
    private static void damage(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                String bytes = Files.readString(file, StandardCharsets.ISO_8859_1);
                if (bytes.contains(Batches.VALUE)) {
                    Files.writeString(
                            file,
                            bytes.replaceFirst(Batches.VALUE, "x".repeat(Batches.VALUE.length())),
                            StandardCharsets.ISO_8859_1);
                    return;
                }
            }
        }
        throw new HarnessException(directory + " has no value to damage");
    }

    private static void empty(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                delete(file);
            }
        }
    }

    private static void delete(Path file) throws IOException {
        if (Files.isDirectory(file)) {
            empty(file);
        }
        Files.delete(file);
    }
}
