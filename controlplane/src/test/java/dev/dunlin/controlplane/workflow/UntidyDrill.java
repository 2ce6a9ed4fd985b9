// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import dev.dunlin.base.cluster.DataLineage;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.KnownCopy;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.inventory.Copy;
import dev.dunlin.controlplane.inventory.Inventory;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Refused;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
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
import java.util.regex.Pattern;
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
        STALE,
        /// Its files have a wrong checksum. A primary would exit at its start, so it is [#EMPTY] instead.
        DAMAGED,
        /// An empty node with another id returns in its place.
        REINSTALLED
    }

    /// When a node answers again, compared with the recovery.
    enum Return {
        BEFORE,
        DURING,
        AFTER,
        NEVER
    }

    private static final Pattern DELETED = Pattern.compile("(keys|those) that were deleted");
    private static final List<Fate> RESTARTS =
            List.of(Fate.GONE, Fate.LOADING, Fate.EMPTY, Fate.STALE, Fate.STALE, Fate.DAMAGED);

    final DrillCluster cluster;
    final DrillOperator operator;
    final DrillAftermath aftermath;

    private final DrillBackups backups;
    private final Path directory;
    private final Random random;
    private final Map<FakeCluster.Node, Fate> fates = new LinkedHashMap<>();
    private final Map<FakeCluster.Node, Return> returns = new LinkedHashMap<>();

    /// The writes that were served before the disaster.
    private final Set<Integer> written = new TreeSet<>();

    /// The acknowledged writes that any copy has after the disaster.
    private final Set<Integer> left = new TreeSet<>();

    /// Whether a migration was interrupted. The offsets of one shard say nothing about another.
    private boolean migrated;

    UntidyDrill(Path directory, long seed, DrillCluster.Bug bug) throws IOException {
        this.directory = directory;
        random = new Random(new SplittableRandom(seed).nextLong());
        cluster = new DrillCluster(random.nextInt(4) == 0 ? 1 : 3, random.nextBoolean(), bug);
        operator = new DrillOperator(directory, cluster);
        backups = new DrillBackups(cluster, 1 + random.nextInt(2));
        aftermath = new DrillAftermath(cluster, operator, backups, random);
        // After a power cut, all nodes return at once, so the cluster often heals without an
        // operator.
        boolean powerCut = random.nextInt(3) == 0;
        for (FakeCluster.Node node : cluster.members) {
            if (powerCut) {
                fates.put(node, RESTARTS.get(random.nextInt(RESTARTS.size())));
                returns.put(node, Return.BEFORE);
                continue;
            }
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
        FakeCluster.Node present = cluster.members.get(random.nextInt(cluster.members.size()));
        returns.put(present, Return.BEFORE);
        fates.replace(present, Fate.REINSTALLED, Fate.DAMAGED);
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
        try {
            return play();
        } catch (Refused refused) {
            return List.of("check is refused: " + refused.text());
        }
    }

    private List<String> play() throws Exception {
        strike();
        operator.afterPlan = () -> resume(Return.DURING);
        operator.interruptAt = List.of(0, 0, -1, 1 + random.nextInt(200)).get(random.nextInt(4));
        if (random.nextInt(3) == 0) {
            new DrillDetour(cluster, operator).take(random);
        }
        boolean served = operator.attend();
        resume(Return.DURING);
        resume(Return.AFTER);
        cluster.endLoading();
        if (!served || !operator.attend()) {
            return List.of("the advice has not led to a cluster that serves");
        }
        operator.replaceNodes();
        judge();
        aftermath.play();
        return operator.wrong;
    }

    /// Backups are made regularly, so every node has heard of their place.
    private void strike() throws Exception {
        List<String> places =
                Stream.of(DrillCluster.BACKUP, DrillCluster.ARCHIVE)
                        .filter(_ -> random.nextBoolean())
                        .toList();
        long roundMs = random.nextBoolean() ? 20_000 : 60_000;
        cluster.write(roundMs);
        places.forEach(this::back);
        cluster.write(roundMs);
        Map<FakeCluster.Node, Runnable> oldFiles = new HashMap<>();
        cluster.members.forEach(node -> oldFiles.put(node, presentFiles(node)));
        Runnable someSave =
                () ->
                        oldFiles.replaceAll(
                                (node, old) -> random.nextInt(4) == 0 ? presentFiles(node) : old);
        cluster.write(roundMs);
        places.stream().filter(_ -> random.nextBoolean()).forEach(this::back);
        someSave.run();
        cluster.write(roundMs);
        someSave.run();
        if (random.nextInt(3) == 0) {
            interruptWorkflow();
        }
        if (places.contains(DrillCluster.ARCHIVE)) {
            cluster.archive(DrillCluster.ARCHIVE);
        }
        if (random.nextBoolean()) {
            // Otherwise the control plane may never have seen the cluster.
            var _ = operator.check();
        }
        written.addAll(cluster.served());
        fates.forEach((node, fate) -> {
            if (fate != Fate.WELL) {
                cluster.stop(node, fate != Fate.CUT_OFF && fate != Fate.FROZEN);
            }
            cluster.disk(node).loading = fate == Fate.LOADING;
            cluster.disk(node).damaged = fate == Fate.DAMAGED && !node.isPrimary();
            if (fate == Fate.STALE) {
                Objects.requireNonNull(oldFiles.get(node)).run();
            } else if (fate == Fate.EMPTY
                    || fate == Fate.DAMAGED
                    || fate == Fate.REINSTALLED
                    || (fate == Fate.GONE && returns.get(node) == Return.NEVER)) {
                cluster.putBack(
                        node,
                        Set.of(),
                        DataLineage.UNKNOWN,
                        0,
                        Map.copyOf(cluster.disk(node).known));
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

    private void back(String place) {
        if (place.equals(DrillCluster.BACKUP)) {
            backups.run();
        } else {
            cluster.back(place);
        }
    }

    /// {@return what puts the node's present files back}
    private Runnable presentFiles(FakeCluster.Node node) {
        DrillCluster.Disk disk = cluster.disk(node);
        Set<Integer> writes = Set.copyOf(disk.writes);
        Map<String, KnownCopy> known = Map.copyOf(disk.known);
        long timeMs = disk.timeMs;
        DataLineage lineage = disk.lineage;
        return () ->
                cluster.putBack(
                        node,
                        writes,
                        lineage,
                        timeMs,
                        random.nextBoolean() ? known : Map.copyOf(disk.known));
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
            migrated = plan.slotsToMove() > 0;
            client.crashAfter(1 + random.nextInt(10));
            harness.runUnchecked(plan);
        }
        cluster.settle();
    }

    private void resume(Return when) {
        List<FakeCluster.Node> nodes =
                cluster.members.stream().filter(node -> returns.get(node) == when).toList();
        for (FakeCluster.Node node : nodes) {
            if (fates.get(node) == Fate.REINSTALLED) {
                cluster.reinstall(node);
            } else {
                cluster.disk(node).runs = true;
            }
        }
        cluster.settle();
    }

    private void judge() throws Exception {
        List<String> wrong = operator.wrong;
        Set<Integer> served = cluster.served();
        Set<Integer> missing = new TreeSet<>(left);
        missing.removeAll(served);
        followAdviceOnCopies(served, wrong);
        cluster.settle();
        DrillOperator.Verdict last = operator.check();
        Inventory inventory = last.inventory();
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
            if (!served.containsAll(DrillWrites.in(copy.writes(), operator.recovered))) {
                wrong.add("a recovery has chosen older data than " + place);
            }
        });
        if (DrillWrites.in(written, operator.recovered.minus(operator.warned)).stream()
                .anyMatch(write -> DrillWrites.changesAKey(write) && !served.contains(write))) {
            wrong.add("a deleted key or an older value is back, and no plan has warned of it");
        }
        operator.events
                .latest(cluster.promotions::deniesALoss, 1)
                .forEach(event -> wrong.add("an event denies a loss: " + event.text()));
        cluster.exited.forEach(node -> wrong.add(node + " was promoted with damaged files"));
        if (cluster.members.stream()
                .anyMatch(node ->
                        last.findings().stream()
                                .anyMatch(finding -> finding.object().equals("node " + node.id)))) {
            wrong.add("the advice has not replaced a reinstalled member");
        }
    }

    /// Deletes the copies that `check` calls needless, and works out what each advised merge would add.
    private void followAdviceOnCopies(Set<Integer> served, List<String> wrong) throws Exception {
        for (Finding finding : operator.check().findings()) {
            List<String> words = finding.remedy().arguments();
            if (!words.contains("set-aside")) {
                continue;
            }
            operator.log.add(finding.evidence() + ": " + finding.remedy().line());
            DrillCluster.Disk disk = cluster.diskAt(words.get(3));
            String name = words.get(4);
            if (words.contains("delete")) {
                disk.setAside.keySet().removeIf(copy -> copy.name().equals(name));
                continue;
            }
            Set<Integer> writes =
                    name.startsWith("--") ? disk.writes : disk.setAside(name).getValue();
            if (Collections.disjoint(DrillWrites.keys(writes), DrillWrites.deletedKeys(served))) {
                continue;
            }
            if (served.containsAll(writes) && !migrated) {
                wrong.add("an advised merge brings back only deleted keys");
            } else if (!DELETED.matcher(finding.evidence() + finding.remedy().note()).find()) {
                wrong.add("an advised merge brings back deleted keys without a warning");
            }
        }
    }

    private Set<Integer> writesOf(Copy copy) {
        return switch (copy.kind()) {
            case LAST_SIZE, STANDBY -> Set.of();
            case BACKUP, ARCHIVE ->
                    Objects.requireNonNull(cluster.stored.get(copy.place())).writes();
            // A member without an address has no files either.
            case NODE, LOST_NODE ->
                    HostPort.parse(copy.place()) == null
                            ? Set.of()
                            : cluster.diskAt(copy.place()).writes;
            case SET_ASIDE -> cluster.diskAt(copy.place()).setAside(copy.name()).getValue();
        };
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
