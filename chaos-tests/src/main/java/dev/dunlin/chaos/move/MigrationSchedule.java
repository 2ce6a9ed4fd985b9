// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.move;

import static java.util.Objects.requireNonNull;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.Network;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.cluster.Tool;
import dev.dunlin.chaos.nemesis.Fault;
import dev.dunlin.chaos.nemesis.Grudge;
import dev.dunlin.chaos.nemesis.NetworkFaults;
import dev.dunlin.chaos.nemesis.NotHealedException;
import dev.dunlin.chaos.nemesis.ProcessFaults;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Evidence;
import dev.dunlin.chaos.run.Experiment;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunContext;
import dev.dunlin.chaos.run.Schedule;
import dev.dunlin.chaos.run.Workload;
import dev.dunlin.chaos.traffic.Pace;
import dev.dunlin.chaos.traffic.Workers;
import dev.dunlin.chaos.workload.Workloads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Migrates slots while clients write, injects a [MigrationFault], heals it, and waits until the cluster has settled by itself.
///
/// The source halts at the step (DEBUG HALT-SLOT-MIGRATIONS) and continues at about the moment of the fault. So the fault comes
/// before, in or just after that step.
public final class MigrationSchedule implements Schedule {
    private static final String CLUSTERCTL = "clusterctl";
    private static final String HALT = "HALT-SLOT-MIGRATIONS";
    private static final int WRITES_AROUND = 10;
    private static final double STEPS_PER_SECOND = 60;

    /// Longer than a node waits for a silent peer (`repl-timeout`).
    private static final Duration SETTLING = Duration.ofSeconds(90);

    private final MigrationFault cell;
    private final Duration outage;
    private final MigrationData data;
    private final Map<ChaosNode, AdminClient> clients = new HashMap<>();
    private @Nullable Tool clusterctl;
    private String problem = "";
    private boolean migrated;

    private MigrationSchedule(MigrationFault cell, Duration outage, MigrationData data) {
        this.cell = cell;
        this.outage = outage;
        this.data = data;
    }

    /// @param outage how long a pause or a partition lasts
    /// @param maxmemory whether the nodes have a memory limit, and evict keys
    public static Experiment experiment(MigrationFault cell, Duration outage, boolean maxmemory) {
        var data = new MigrationData(maxmemory);
        List<String> tags = new ArrayList<>(MigrationData.STAYING);
        IntStream.of(0, MigrationData.SLOTS / 2, MigrationData.SLOTS - 1)
                .forEach(slot -> tags.add(MigrationData.TAGS.get(slot)));
        List<Workload> workloads = new ArrayList<>(List.of(data));
        workloads.addAll(Workloads.mix(Workloads.named("list-append"), tags, STEPS_PER_SECOND));
        return new Experiment(
                cell.name(),
                "A fault hits a slot migration in the state " + cell.step().word + ".",
                workloads,
                new MigrationSchedule(cell, outage, data));
    }

    public static ClusterSettings settings(
            long nodeTimeoutMs, boolean maxmemory, boolean syncAlways) {
        return new ClusterSettings(
                3,
                1,
                nodeTimeoutMs,
                Map.of(
                        "appendonly",
                        "yes",
                        "appendfsync",
                        syncAlways ? "always" : "everysec",
                        "cluster-slot-migration-log-max-len",
                        "2",
                        "maxmemory-policy",
                        "volatile-lru",
                        "maxmemory",
                        Integer.toString(maxmemory ? MigrationData.MAXMEMORY_BYTES : 0)));
    }

    @Override
    public void play(RunContext run) {
        Cluster cluster = run.cluster();
        cluster.nodes().forEach(node -> clients.put(node, new AdminClient(cluster, node)));
        try {
            MigrationShards before =
                    settle(cluster)
                            .orElseThrow(
                                    () -> new HarnessException("before the migration: " + problem));
            require(data.awaitAppends(WRITES_AROUND, SETTLING), "no writes before the migration");
            migrateWithFault(run, before);
            if (clusterctl != null) {
                clusterctl.await(SETTLING);
            }
            if (settle(cluster).isEmpty()) {
                return;
            }
            if (!data.awaitAppends(WRITES_AROUND, SETTLING)) {
                problem = "no writes after the heal";
                return;
            }
            run.traffic().stopAll();
            settle(cluster)
                    .ifPresent(after -> {
                        migrated = !before.owner().members().contains(after.owner().primary());
                        data.readFrom(after.owner().primary());
                    });
        } catch (NotHealedException e) {
            problem = String.valueOf(e.getMessage());
        } finally {
            if (clusterctl != null) {
                clusterctl.close();
            }
            clients.values().forEach(AdminClient::close);
        }
    }

    @Override
    public List<Claim> judge(Evidence evidence) {
        evidence.measures().put(Measure.MIGRATED, migrated ? 1.0 : 0);
        return List.of(
                Claim.safety(
                        evidence.kind(),
                        "C14",
                        "one node serves the slots, and no migration is left running",
                        problem.isEmpty(),
                        problem.isEmpty() ? "held" : problem,
                        List.of()));
    }

    private void migrateWithFault(RunContext run, MigrationShards shards) {
        AdminClient source = shards.owner().primary();
        Fault fault;
        try (var helper = new Workers();
                NodeProbe probe = run.cluster().probe(source.node())) {
            var halt =
                    Fault.alwaysEffective(
                            "halt-migration",
                            source.node().name(),
                            cell.step().word,
                            () -> source.call("DEBUG", HALT, cell.step().word),
                            () -> probe.invoke("DEBUG", HALT, "off"));
            run.nemesis().inject(halt);
            migrateUntilStep(run, source, shards.other());
            fault =
                    switch (cell.victim()) {
                        case SOURCE -> faultOf(run, source.node());
                        case TARGET -> faultOf(run, shards.other().primary().node());
                        case SOURCE_HEIR -> faultOf(run, promote(shards.owner().replica()));
                        case TARGET_HEIR -> faultOf(run, promote(shards.other().replica()));
                        case STARTER -> faultOf(run, requireNonNull(clusterctl));
                    };
            // Setting packet filters takes longer than sending a signal.
            Duration lead =
                    Duration.ofNanos(
                            run.random()
                                    .nextLong(
                                            cell.kind() == MigrationFault.Kind.PARTITION
                                                    ? 60_000_000
                                                    : 5_000_000));
            probe.invoke("PING");
            helper.start(
                    "continue",
                    _ -> {
                        Cluster.pass(lead);
                        run.nemesis().heal(halt);
                    });
            Cluster.pass(Duration.ofNanos(run.random().nextLong(8_000_000)));
            run.nemesis().inject(fault);
            // Half of the killed nodes stay down until their replica can have taken over.
            Cluster.pass(
                    cell.kind() == MigrationFault.Kind.KILL
                            ? run.nodeTimeouts(run.random().nextInt(2))
                            : outage);
            run.nemesis().heal(fault);
            helper.stopAll();
        }
        // Connections to a node that was killed are broken.
        clients.values().forEach(AdminClient::close);
        source.call("DEBUG", HALT, "off");
    }

    private void migrateUntilStep(RunContext run, AdminClient source, MigrationShards.Shard other) {
        AdminClient target = other.primary();
        String earlier = source.latestMove("name");
        if (cell.victim() == MigrationFault.Victim.STARTER) {
            // clusterctl refuses a target that is full, so the limit is lifted until the migration
            // has begun.
            other.members().forEach(node -> node.call("CONFIG", "SET", "maxmemory", "0"));
            // In a new directory, because the journal of a killed clusterctl would stop the next
            // one.
            Path state =
                    run.cluster().target().scratchDir().resolve(run.plan().dir().getFileName());
            clusterctl =
                    run.cluster()
                            .target()
                            .startTool(
                                    run.plan().dir().resolve("clusterctl.log").toAbsolutePath(),
                                    List.of(
                                            "env",
                                            "XDG_STATE_HOME=" + state,
                                            run.plan()
                                                    .server()
                                                    .executable()
                                                    .resolveSibling(CLUSTERCTL)
                                                    .toString(),
                                            "reshard",
                                            "--seed",
                                            source.address(),
                                            "--to",
                                            target.id(),
                                            "--slots",
                                            "0-" + (MigrationData.SLOTS - 1),
                                            "--yes"));
        } else {
            source.migrateSlots(MigrationData.SLOTS, target);
        }
        require(
                Cluster.await(SETTLING, () -> !source.latestMove("name").equals(earlier)),
                "the migration does not begin");
        if (clusterctl != null) {
            String limit = requireNonNull(run.plan().settings().directives().get("maxmemory"));
            other.members().forEach(node -> node.call("CONFIG", "SET", "maxmemory", limit));
        }
        // A migration that halts while clients wait gives up soon, and a busy machine may poll too
        // late.
        require(
                Cluster.await(
                        SETTLING,
                        () -> {
                            String state = source.latestMove("state");
                            return state.equals(cell.step().word) || AdminClient.hasEnded(state);
                        }),
                "the migration does not reach its step");
    }

    private static ChaosNode promote(AdminClient replica) {
        replica.call("CLUSTER", "FAILOVER");
        require(
                Cluster.await(AdminClient.TIMEOUT, replica::isPrimary),
                "the replica does not take over");
        return replica.node();
    }

    private Fault faultOf(RunContext run, ChaosNode node) {
        return switch (cell.kind()) {
            case KILL -> ProcessFaults.kill(run.cluster(), node);
            case PAUSE -> ProcessFaults.pause(node);
            case PARTITION -> isolate(run.cluster(), node.name(), node.name());
        };
    }

    private Fault faultOf(RunContext run, Tool tool) {
        return switch (cell.kind()) {
            case KILL -> new Fault("kill", CLUSTERCTL, "SIGKILL", tool::close, () -> true);
            case PAUSE ->
                    Fault.alwaysEffective(
                            "pause",
                            CLUSTERCTL,
                            "SIGSTOP",
                            () -> tool.signal("STOP"),
                            () -> tool.signal("CONT"));
            case PARTITION -> isolate(run.cluster(), CLUSTERCTL, Network.HOST);
        };
    }

    private static Fault isolate(Cluster cluster, String subject, String party) {
        return NetworkFaults.cut(
                cluster,
                "partition",
                subject,
                Grudge.isolate(
                        List.of(party), cluster.nodes().stream().map(ChaosNode::name).toList()));
    }

    /// {@return the roles once the cluster has settled by itself; if it does not, `problem` says why}
    private Optional<MigrationShards> settle(Cluster cluster) {
        long deadlineNs = System.nanoTime() + SETTLING.toNanos();
        for (var pace = new Pace(4); ; pace.await()) {
            problem =
                    cluster.nodes().stream()
                            .filter(node -> !node.isRunning())
                            .map(node -> node.name() + " has ended")
                            .findFirst()
                            .or(() -> cluster.awaitConverged(Duration.ZERO))
                            .orElse("");
            if (problem.isEmpty()) {
                Optional<MigrationShards> shards = MigrationShards.find(cluster, clients);
                problem =
                        shards.map(found -> found.leftover().orElse(""))
                                .orElse("not exactly one node serves the slots");
                if (problem.isEmpty()) {
                    return shards;
                }
            }
            if (System.nanoTime() > deadlineNs) {
                return Optional.empty();
            }
        }
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new HarnessException(otherwise);
        }
    }
}
