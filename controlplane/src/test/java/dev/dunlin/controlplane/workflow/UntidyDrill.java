// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.KnownCopy;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.inventory.Copy;
import dev.dunlin.controlplane.inventory.Inventory;
import dev.dunlin.controlplane.workflow.plan.Plan;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// One disaster in a [DrillCluster], drawn from a seed, and the checker of its outcome.
public final class UntidyDrill {
    enum Fate {
        WELL,
        /// Its machine is off. If it never returns, its files are gone too.
        GONE,
        CUT_OFF,
        FROZEN,
        LOADING,
        EMPTY,
        STALE
    }

    /// When a node answers again, compared with the recovery.
    enum Return {
        BEFORE,
        DURING,
        AFTER,
        NEVER
    }

    final DrillCluster cluster;
    final DrillOperator operator;

    private final Path directory;
    private final Random random;
    private final Map<FakeCluster.Node, Fate> fates = new LinkedHashMap<>();
    private final Map<FakeCluster.Node, Return> returns = new LinkedHashMap<>();

    /// The acknowledged writes that any copy has after the disaster.
    private final Set<Integer> left = new TreeSet<>();

    UntidyDrill(Path directory, long seed, DrillCluster.Bug bug) {
        this.directory = directory;
        random = new Random(new SplittableRandom(seed).nextLong());
        cluster = new DrillCluster(random.nextInt(4) == 0 ? 1 : 3, random.nextBoolean(), bug);
        operator = new DrillOperator(directory, cluster);
        for (FakeCluster.Node node : cluster.members) {
            Fate fate =
                    random.nextInt(7) == 0
                            ? Fate.WELL
                            : Fate.values()[1 + random.nextInt(Fate.values().length - 1)];
            fates.put(node, fate);
            returns.put(
                    node,
                    fate == Fate.WELL
                            ? Return.BEFORE
                            : Return.values()[random.nextInt(Return.values().length)]);
        }
        // Without any node, there is no cluster to recover.
        returns.put(cluster.members.get(random.nextInt(cluster.members.size())), Return.BEFORE);
    }

    /// Plays a drill, and shows its nodes before the disaster and before each `check`.
    public static void show(Path directory, long seed, Consumer<FakeCluster> viewer)
            throws Exception {
        var drill = new UntidyDrill(directory, seed, DrillCluster.Bug.NONE);
        drill.operator.beforeCheck = () -> viewer.accept(drill.cluster.fake);
        viewer.accept(drill.cluster.fake);
        var _ = drill.run();
    }

    /// {@return what is wrong; empty if nothing is}
    List<String> run() throws Exception {
        strike();
        operator.afterPlan = () -> resume(Return.DURING);
        operator.interruptAt = List.of(0, 0, -1, 1 + random.nextInt(200)).get(random.nextInt(4));
        boolean served = operator.attend();
        resume(Return.DURING);
        resume(Return.AFTER);
        cluster.endLoading();
        return served && operator.attend()
                ? judge()
                : List.of("the advice has not led to a cluster that serves");
    }

    /// Backups are made regularly, so every node has heard of their place.
    private void strike() throws Exception {
        List<String> places =
                Stream.of(DrillCluster.BACKUP, DrillCluster.ARCHIVE)
                        .filter(_ -> random.nextBoolean())
                        .toList();
        cluster.write();
        places.forEach(cluster::back);
        cluster.write();
        Map<FakeCluster.Node, Runnable> oldFiles = new HashMap<>();
        for (FakeCluster.Node node : cluster.members) {
            DrillCluster.Disk disk = cluster.disk(node);
            Set<Integer> writes = Set.copyOf(disk.writes);
            Map<String, KnownCopy> known = Map.copyOf(disk.known);
            long timeMs = disk.timeMs;
            oldFiles.put(node, () -> cluster.putBack(node, writes, timeMs, known));
        }
        cluster.write();
        places.stream().filter(_ -> random.nextBoolean()).forEach(cluster::back);
        cluster.write();
        if (random.nextInt(3) == 0) {
            interruptWorkflow();
        }
        if (places.contains(DrillCluster.ARCHIVE)) {
            cluster.archive(DrillCluster.ARCHIVE);
        }
        fates.forEach((node, fate) -> {
            if (fate != Fate.WELL) {
                cluster.stop(node, fate != Fate.CUT_OFF && fate != Fate.FROZEN);
            }
            cluster.disk(node).loading = fate == Fate.LOADING;
            if (fate == Fate.STALE) {
                Objects.requireNonNull(oldFiles.get(node)).run();
            } else if (fate == Fate.EMPTY
                    || (fate == Fate.GONE && returns.get(node) == Return.NEVER)) {
                cluster.putBack(node, Set.of(), 0, Map.copyOf(cluster.disk(node).known));
            }
        });
        List<FakeCluster.Node> cutOff =
                cluster.members.stream().filter(node -> fates.get(node) == Fate.CUT_OFF).toList();
        if (2 * cutOff.size() > cluster.members.size()) {
            cluster.writeBehindTheCut(cutOff);
        }
        cluster.members.forEach(node -> left.addAll(cluster.disk(node).writes));
        cluster.stored.values().forEach(copy -> left.addAll(copy.writes()));
        resume(Return.BEFORE);
    }

    /// Leaves a failover or a migration unfinished in the journal.
    private void interruptWorkflow() throws Exception {
        var client = new FakeNodeClient(cluster.fake);
        try (var harness = new Harness(directory, cluster.fake, client)) {
            List<String> nodes =
                    cluster.members.stream().map(node -> node.address.toString()).toList();
            Plan plan =
                    nodes.size() > 3 && random.nextBoolean()
                            ? harness.changes.reshard(
                                    List.of(nodes.get(0)), nodes.get(1), 0, SlotSet.parse("0-2000"))
                            : harness.changes.failover(nodes.getLast(), false);
            client.crashAfter(1 + random.nextInt(10));
            harness.runUnchecked(plan);
        }
        cluster.settle();
    }

    private void resume(Return when) {
        List<FakeCluster.Node> nodes =
                cluster.members.stream().filter(node -> returns.get(node) == when).toList();
        nodes.forEach(node -> cluster.disk(node).runs = true);
        cluster.settle();
    }

    private List<String> judge() throws Exception {
        List<String> wrong = new ArrayList<>();
        Set<Integer> served = cluster.served();
        Set<Integer> missing = new TreeSet<>(left);
        missing.removeAll(served);
        Inventory inventory = operator.check().inventory();
        Stream.of(
                        inventory.shards().stream().flatMap(shard -> shard.all().stream()),
                        inventory.lostNodes().stream(),
                        inventory.setAside().stream())
                .flatMap(copies -> copies)
                .forEach(copy -> missing.removeAll(writesOf(copy)));
        if (!missing.isEmpty()) {
            wrong.add("these writes are neither served nor in a copy that check names: " + missing);
        }
        cluster.stored.forEach((place, copy) -> {
            if (!served.containsAll(DrillCluster.in(copy.writes(), operator.recovered))) {
                wrong.add("a recovery has chosen older data than " + place);
            }
        });
        return wrong;
    }

    private Set<Integer> writesOf(Copy copy) {
        return switch (copy.kind()) {
            case LAST_SIZE, STANDBY -> Set.of();
            case BACKUP, ARCHIVE ->
                    Objects.requireNonNull(cluster.stored.get(copy.place())).writes();
            case NODE, LOST_NODE -> diskAt(copy).writes;
            case SET_ASIDE ->
                    diskAt(copy).setAside.entrySet().stream()
                            .filter(kept -> kept.getKey().name().equals(copy.name()))
                            .findFirst()
                            .orElseThrow()
                            .getValue();
        };
    }

    private DrillCluster.Disk diskAt(Copy copy) {
        return cluster.disk(cluster.fake.at(Objects.requireNonNull(HostPort.parse(copy.place()))));
    }

    @Override
    public String toString() {
        return cluster.members.stream()
                        .map(node ->
                                node.address.host()
                                        + " "
                                        + fates.get(node)
                                        + " "
                                        + returns.get(node))
                        .collect(
                                Collectors.joining(
                                        ", ",
                                        cluster.members.getFirst().record().lossless
                                                ? "lossless: "
                                                : "async: ",
                                        "; "))
                + cluster.stored.keySet()
                + "\n"
                + String.join("\n", operator.log);
    }
}
