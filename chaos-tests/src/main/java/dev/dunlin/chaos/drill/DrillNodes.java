// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.drill;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.NodeLine;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.nemesis.Clusterctl;
import dev.dunlin.chaos.run.RunContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// Gives the nodes of a drill their places and roles, kills the victims, and starts spare nodes.
///
/// Thread: the runner's.
final class DrillNodes {
    private static final Duration LOOK = Duration.ofMillis(100);

    private final RunContext run;
    private final Cluster cluster;
    private final Drill drill;

    /// The nodes that the cluster was formed with.
    private final List<ChaosNode> nodes;

    private int spares;

    DrillNodes(RunContext run, Drill drill) {
        this.run = run;
        this.cluster = run.cluster();
        this.drill = drill;
        nodes = cluster.nodes();
    }

    List<ChaosNode> victims() {
        return drill.victims().stream().map(nodes::get).toList();
    }

    /// A node forgets its place when it restarts.
    void place() {
        for (int index = 0; index < nodes.size(); index++) {
            cluster.awaitServing(nodes.get(index));
            place(nodes.get(index), drill.locationOf(index));
        }
    }

    /// Returns when the drill's primaries lead, all replicas are in sync, and the keepers of each lossless shard are in three zones.
    void arrange() {
        for (int index : drill.primaries()) {
            try (NodeProbe probe = cluster.probe(nodes.get(index))) {
                require(probe.node() + " does not become a primary", () -> takesOver(probe));
            }
        }
        if (drill.isLossless()) {
            require(
                    "the keepers do not spread over the zones",
                    () ->
                            drill.primaries().stream()
                                    .map(nodes::get)
                                    .allMatch(this::hasFinalKeepers));
        }
        cluster.awaitConverged(run.settleLimit())
                .ifPresent(problem -> {
                    throw new HarnessException(
                            "the cluster is not ready for the drill: " + problem);
                });
    }

    /// Kills all victims at once, so that no node notices the loss of one before the others are gone.
    void kill() {
        List<ChaosNode> victims = victims();
        cluster.onEachNode(node -> {
            if (victims.contains(node)) {
                node.kill();
            }
            return node;
        });
    }

    /// Starts a blank node on a new machine. {@return its address}
    String spare() {
        List<Integer> gone = drill.shardsWithoutSurvivor();
        ChaosNode node = cluster.addNode(gone.isEmpty() ? 0 : gone.get(spares % gone.size()));
        spares++;
        node.start();
        cluster.awaitServing(node);
        place(node, "zone-spare/machine-" + node.name());
        return Clusterctl.addressOf(node);
    }

    /// A stopped lossless shard may hold back the reply of CONFIG SET, but not that of INFO.
    private void place(ChaosNode node, String location) {
        try (NodeProbe probe = cluster.probe(node)) {
            require(
                    node + " does not accept its location",
                    () -> {
                        probe.invoke("CONFIG", "SET", "cluster-announce-location", location);
                        return probe.field("announced_location", "INFO", "cluster")
                                .filter(location::equals)
                                .isPresent();
                    });
        }
    }

    private boolean takesOver(NodeProbe probe) {
        BooleanSupplier leads = () -> probe.myself().filter(NodeLine::leads).isPresent();
        return leads.getAsBoolean()
                || (probe.invoke("CLUSTER", "FAILOVER").isOk()
                        && Cluster.await(run.nodeTimeouts(3), LOOK, leads));
    }

    private boolean hasFinalKeepers(ChaosNode primary) {
        try (NodeProbe probe = cluster.probe(primary)) {
            Map<String, String> status = probe.durability().fields();
            String ids = status.getOrDefault("durability_keepers", "");
            List<Integer> keepers =
                    IntStream.range(0, nodes.size())
                            .filter(index ->
                                    idOf(nodes.get(index)).filter(ids::contains).isPresent())
                            .boxed()
                            .toList();
            return status.getOrDefault("durability_next_keepers", "").isEmpty()
                    && keepers.stream().map(drill::zoneOf).distinct().count() == Drill.ZONES
                    && (drill.disaster() != Disaster.KEEPERS
                            || keepers.containsAll(drill.victims()));
        }
    }

    private Optional<String> idOf(ChaosNode node) {
        try (NodeProbe probe = cluster.probe(node)) {
            return probe.ask("CLUSTER", "MYID");
        }
    }

    private void require(String problem, BooleanSupplier condition) {
        if (!Cluster.await(run.settleLimit(), LOOK, condition)) {
            throw new HarnessException(problem);
        }
    }
}
