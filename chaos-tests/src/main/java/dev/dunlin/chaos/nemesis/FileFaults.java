// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import static dev.dunlin.chaos.nemesis.NotInjectedException.require;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.cluster.ServerKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Faults that damage one file of one node, while another node is in sync. The shard must heal without an operator.
///
/// Thread: the fault's own.
final class FileFaults {
    /// How often a fault begins with a rewrite, and how often with a save. Otherwise the base would be empty, and there would be no dump.
    private static final double SNAPSHOT_PROBABILITY = 0.25;

    /// How often the node that starts first has lost only its last writes. Such a node is the most likely to be elected by mistake.
    private static final double TAIL_PROBABILITY = 0.6;

    /// What a node logs before it changes the in-sync set.
    private static final List<String> SET_CHANGES = List.of("dropping a member", "term won");

    private final FaultContext context;
    private final Cluster cluster;
    private final ChaosNode node;
    private final FileDamage damage;

    /// The length of the node's log before its second copy was confirmed.
    private final int logged;

    private boolean damaged;

    private FileFaults(FaultContext context, ChaosNode node, boolean tail) {
        this.context = context;
        this.node = node;
        cluster = context.cluster;
        writeSnapshot(tail);
        FileDamage chosen =
                tail
                        ? FileDamage.chooseTail(node.dataDir(), context.random)
                        : FileDamage.choose(node.dataDir(), context.random);
        // In an asynchronous cluster, deleting nodes.conf makes a new node, as in Redis.
        boolean losesId = chosen.deletes("nodes.conf") && !context.admin.isLossless();
        damage = losesId ? chosen.emptying() : chosen;
        logged = node.log().length();
    }

    static Fault restart(FaultContext context) {
        return prepare(context, context::victim, false, FileFaults::restartNode);
    }

    /// In asynchronous mode, a primary whose file only ends early does not wait for a replica that is down. So the victim is a replica there.
    static Fault restartShard(FaultContext context) {
        require(context.isDurable(), "it needs appendonly yes and appendfsync always");
        context.useAnyFreeShard();
        boolean tail = context.random.nextDouble() < TAIL_PROBABILITY;
        boolean anyMember = context.admin.isLossless();
        return prepare(
                context,
                anyMember ? context::victim : context::replica,
                tail,
                FileFaults::restartFirst);
    }

    static Fault running(FaultContext context) {
        return prepare(context, context::victim, false, FileFaults::damageRunning);
    }

    private static Fault prepare(
            FaultContext context,
            Supplier<ChaosNode> victim,
            boolean tail,
            Function<FileFaults, Fault> fault) {
        ServerKind kind = context.cluster.server().kind();
        require(
                kind != ServerKind.REDIS && kind != ServerKind.CONTROL,
                "this server does not repair its files");
        context.reserve(Reservations.DAMAGE);
        return context.destructive(
                victim, node -> fault.apply(new FileFaults(context, node, tail)));
    }

    private Fault restartNode() {
        context.holdForRestart();
        return fault(
                List.of(node),
                () -> {
                    node.kill();
                    damaged =
                            keptSecondCopy() && context.admin.isDispensable(node) && damage.apply();
                },
                () -> ProcessFaults.start(cluster, List.of(node)));
    }

    /// The nodes are paused before any is killed, the primary first. So none notices that another is gone, and all stay members.
    private Fault restartFirst() {
        context.holdFor(0);
        ChaosNode primary = context.primary();
        List<ChaosNode> members =
                Stream.concat(Stream.of(primary, node), cluster.members(context.shard).stream())
                        .distinct()
                        .toList();
        return fault(
                members,
                () -> {
                    members.stream().filter(ChaosNode::isRunning).forEach(ChaosNode::pause);
                    members.forEach(ChaosNode::kill);
                    damaged = keptSecondCopy() && damage.apply();
                    ProcessFaults.start(cluster, List.of(node));
                    Takeover.await(context, List.of(node));
                },
                () -> ProcessFaults.start(cluster, members));
    }

    private Fault damageRunning() {
        context.holdFor(0);
        return fault(List.of(node), () -> damaged = damage.apply(), this::awaitRepair);
    }

    /// The node gets two background checks. A restart then shows whether it has repaired its files.
    private void awaitRepair() {
        if (!damaged) {
            return;
        }
        Admin admin = context.admin;
        admin.await(
                node.name() + " does not check its files",
                () -> admin.invoke(node, "CONFIG", "SET", "file-check-interval", "1").isOk());
        long checks = awaitCounter("file_checks");
        admin.await(
                node.name() + " does not end its checks of files",
                () -> counter("file_checks").orElse(0L) >= checks + 2 && isIdle());
        admin.await(
                "no other node is in sync with " + node.name(), () -> admin.hasSecondCopy(node));
        node.kill();
        ProcessFaults.start(cluster, List.of(node));
        // Without save points, a node leaves a damaged dump as it is.
        if (awaitCounter("file_damages") > 0 && !damage.file().endsWith("dump.rdb")) {
            throw new NotHealedException("the background check has not repaired it: " + damage);
        }
    }

    private long awaitCounter(String name) {
        List<Long> values = new ArrayList<>();
        context.admin.await(
                node.name() + " does not report " + name,
                () -> counter(name).map(values::add).isPresent());
        return values.getFirst();
    }

    private Optional<Long> counter(String name) {
        try (NodeProbe probe = cluster.probe(node)) {
            return probe.field(name, "INFO", "persistence").map(Long::parseLong);
        }
    }

    private Fault fault(List<ChaosNode> nodes, Runnable inject, Runnable heal) {
        return new Fault(
                "file",
                String.join(",", Fault.names(nodes)),
                "on " + node.name() + ", " + damage,
                inject,
                () -> {
                    heal.run();
                    return damaged;
                });
    }

    /// Another fault can make the victim the only member just before it is killed, and the other nodes may not know that yet.
    private boolean keptSecondCopy() {
        String log = node.log();
        return SET_CHANGES.stream().allMatch(change -> log.indexOf(change, logged) < 0);
    }

    /// After a rewrite, the tail of the new increment would have no acknowledged write.
    private void writeSnapshot(boolean tail) {
        double choice = context.random.nextDouble();
        if (choice < 2 * SNAPSHOT_PROBABILITY && !tail) {
            context.admin.invoke(node, choice < SNAPSHOT_PROBABILITY ? "BGREWRITEAOF" : "BGSAVE");
        }
        require(
                Deadline.in(FaultContext.WAIT_MS).retry(this::isIdle),
                node.name() + " is writing a snapshot");
    }

    private boolean isIdle() {
        try (NodeProbe probe = cluster.probe(node)) {
            return probe.ask("INFO", "persistence")
                    .filter(info ->
                            Stream.of(
                                            "rdb_bgsave_in_progress:1",
                                            "aof_rewrite_in_progress:1",
                                            "aof_rewrite_scheduled:1")
                                    .noneMatch(info::contains))
                    .isPresent();
        }
    }
}
