// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.ClusterCommand.FailoverMode;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.engine.EngineConfig;
import dev.dunlin.clusterbus.engine.VoterSet;
import dev.dunlin.clusterbus.model.NodeView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Runs that follow from a seed: a cluster, a series of faults and commands, then a quiet phase, in which all nodes must come to agree.
final class Scenarios {
    private static final int FAULTS_MAX = 12;
    private static final int NODES_MAX = 18;

    private final SimCluster cluster;
    private final SplittableRandom random;
    private final int shards;

    Scenarios(SimCluster cluster, SplittableRandom random, int shards) {
        this.cluster = cluster;
        this.random = random;
        this.shards = shards;
    }

    /// Everything mixed, for 20 to 60 seconds of virtual time, then the liveness phase.
    ///
    /// {@return the trace hash}
    static long mixed(long seed) {
        return run(seed, false);
    }

    /// The same with operators who decide against the rules (FORCE, TAKEOVER): two nodes may serve the slots of that shard for a while,
    /// but all else holds, and the cluster comes to agree.
    ///
    /// {@return the trace hash}
    static long withOperators(long seed) {
        return run(seed, true);
    }

    /// Nothing fails but whole shards, whose nodes come back in any order, with clocks that were set meanwhile.
    ///
    /// {@return the trace hash}
    static long lostShards(long seed) {
        var random = new SplittableRandom(seed * 31 + 11);
        EngineConfig config =
                SimCluster.config(random.nextBoolean() ? 0 : 10)
                        .withNodeTimeoutMs(500 + random.nextInt(3000));
        var cluster = SimCluster.start(seed, 3, 1 + random.nextInt(3), config);
        cluster.invariants.networkIsGood = true;
        var scenario = new Scenarios(cluster, random, 3);
        for (int i = 0; i < 3; i++) {
            cluster.runFor(random.nextInt(4_000));
            scenario.setClock(scenario.any());
            scenario.loseShard();
        }
        scenario.peace();
        return cluster.traceHash();
    }

    /// Clocks are set, and processes start that go by them. Nobody may notice until a node dies, and then the verdict must come as
    /// quickly as ever.
    ///
    /// {@return the trace hash}
    static long clocksAreSet(long seed) {
        var random = new SplittableRandom(seed * 31 + 13);
        var cluster = SimCluster.start(seed, 3, 1 + random.nextInt(2));
        var scenario = new Scenarios(cluster, random, 3);
        List<SimNode> primaries = cluster.nodes().subList(0, 3);
        for (int i = 0; i < 10; i++) {
            scenario.setClock(scenario.any());
            SimNode node = scenario.any();
            if (node.view().isPrimary()) {
                cluster.runFor(random.nextInt(500));
            } else {
                scenario.dieBriefly(node);
            }
            for (SimNode primary : primaries) {
                if (!primary.serves()) {
                    throw cluster.failure("n" + primary.index + " stopped because of a clock");
                }
            }
        }
        cluster.runFor(2_000);
        SimNode replica = cluster.node(3 + random.nextInt(cluster.nodes().size() - 3));
        cluster.powerOff(replica);
        cluster.runUntil(
                () ->
                        primaries.stream()
                                .map(primary -> primary.view().node(replica.id()))
                                .allMatch(seen -> seen != null && seen.flags().isFailed()),
                2_500,
                TimeUnit.MILLISECONDS);
        cluster.restart(replica);
        cluster.runUntilAllAgree(10, TimeUnit.SECONDS);
        cluster.runFor(1_000);
        SimNode old = primaries.get(random.nextInt(3));
        int slot = old.slots().next(0);
        cluster.powerOff(old);
        cluster.runUntil(() -> cluster.serving(slot) != null, 1_500, TimeUnit.MILLISECONDS);
        scenario.peace();
        return cluster.traceHash();
    }

    private static long run(long seed, boolean operators) {
        var random = new SplittableRandom(seed * 31 + 7);
        int shards = 3 + random.nextInt(3);
        int replicas = 1 + random.nextInt(2);
        return run(seed, random, shards, replicas, VoterSet.PRIMARIES, operators);
    }

    /// The faults of [#mixed] where all nodes vote: mostly one shard with three nodes, sometimes more replicas or shards.
    ///
    /// {@return the trace hash}
    static long allVote(long seed) {
        var random = new SplittableRandom(seed * 31 + 19);
        int shards = random.nextInt(5) == 0 ? 2 + random.nextInt(2) : 1;
        int replicas = random.nextInt(4) == 0 ? 3 + random.nextInt(2) : 2;
        return run(seed, random, shards, replicas, VoterSet.ALL, false);
    }

    private static long run(
            long seed,
            SplittableRandom random,
            int shards,
            int replicas,
            VoterSet voters,
            boolean operators) {
        EngineConfig config =
                SimCluster.config(random.nextInt(5) == 0 ? 0 : 10, voters)
                        .withNodeTimeoutMs(
                                random.nextBoolean() ? 1000 : 500 + random.nextInt(3000));
        var cluster = SimCluster.start(seed, shards, replicas, config);
        disturbNetwork(cluster, random);
        var scenario = new Scenarios(cluster, random, shards);

        int faults = 2 + random.nextInt(FAULTS_MAX);
        for (int i = 0; i < faults; i++) {
            scenario.fault(operators);
            cluster.runFor(random.nextInt(4_000));
            cluster.invariants.settleDisputes();
        }
        scenario.peace();
        return cluster.traceHash();
    }

    /// Some runs have connections that break, and some have slow messages.
    static void disturbNetwork(SimCluster cluster, SplittableRandom random) {
        if (random.nextInt(3) == 0) {
            cluster.breakConnections(random.nextInt(2_000));
        }
        if (random.nextInt(4) == 0) {
            cluster.delayMessages(1_000, 1_000 + random.nextInt(30_000));
        }
    }

    SimNode any() {
        List<SimNode> members = cluster.members();
        return members.get(random.nextInt(members.size()));
    }

    int anySlot() {
        return DataSet.SLOTS.get(random.nextInt(DataSet.SLOTS.size()));
    }

    private void fault(boolean operators) {
        SimNode node = any();
        switch (random.nextInt(operators ? 30 : 28)) {
            case 0, 1 -> {
                if (node.running() && dead() <= shards / 2) {
                    cluster.kill(node);
                }
            }
            case 2 -> {
                if (node.running() && dead() <= shards / 2) {
                    cluster.powerOff(node);
                }
            }
            case 3 -> {
                if (node.running() && dead() <= shards / 2) {
                    cluster.killMidStep(node, random.nextInt(6));
                }
            }
            case 4 -> restartAll();
            case 5 -> {
                if (node.running() && !node.frozen()) {
                    cluster.freeze(node);
                    cluster.runFor(random.nextInt(6_000));
                    if (node.running()) {
                        cluster.thaw(node);
                    }
                }
            }
            case 6 -> cluster.isolate(node);
            case 7 -> cutLinks();
            case 8 -> partition();
            case 9 -> cluster.healAll();
            case 10 -> node.command(new ClusterCommand.Failover(FailoverMode.COORDINATED));
            case 11 -> migrateKeys();
            case 12 -> addReplica();
            case 13 -> forget(node);
            case 14 -> cluster.runFor(random.nextInt(3_000));
            case 15, 16 -> setClock(node);
            case 17 -> dieBriefly(node);
            case 18 -> loseShard();
            case 19, 20 -> migrateSlot();
            case 21 -> node.host.linkCut = !node.host.linkCut;
            case 22 -> restartAtOnce(node);
            case 23 -> freezeCandidate(node);
            case 24 -> replaceByBlank(node);
            case 25 -> restartForgotten();
            case 26 -> moveReplica(node);
            case 27 -> KeyMigration.fix(cluster);
            case 28 -> node.command(new ClusterCommand.Failover(FailoverMode.FORCE));
            default -> node.command(new ClusterCommand.Failover(FailoverMode.TAKEOVER));
        }
    }

    void restartAll() {
        for (SimNode node : cluster.members()) {
            if (!node.running()) {
                cluster.restart(node);
            }
        }
    }

    void cutLinks() {
        for (int i = 0; i < 4; i++) {
            SimNode from = any();
            SimNode to = any();
            if (from != to) {
                cluster.cutOneWay(from, to);
            }
        }
    }

    /// The wall clock jumps by seconds, minutes or up to an hour, either way.
    private void setClock(SimNode node) {
        long scaleMs = TimeUnit.HOURS.toMillis(1) / (long) Math.pow(60, random.nextInt(3));
        cluster.stepClock(node, random.nextLong(-scaleMs, scaleMs + 1));
    }

    /// A process dies and is back before the others give it up.
    void dieBriefly(SimNode node) {
        if (!node.running()) {
            return;
        }
        cluster.kill(node);
        cluster.runFor(random.nextLong(node.config.nodeTimeoutMs()));
        cluster.restart(node);
    }

    /// A process is restarted as a service manager does it, now and then without its data files.
    private void restartAtOnce(SimNode node) {
        if (node.running()) {
            cluster.kill(node);
            if (random.nextInt(3) == 0) {
                node.host.loseFiles();
            }
            cluster.runFor(random.nextLong(node.config.leaseMs()));
            cluster.restart(node);
        }
    }

    /// CLUSTER FAILOVER, and the replica freezes at some step of it, often for longer than the primary pauses.
    void freezeCandidate(SimNode node) {
        if (node.command(new ClusterCommand.Failover(FailoverMode.COORDINATED))
                instanceof CommandResult.Ok) {
            cluster.runFor(random.nextInt(20));
            cluster.freeze(node);
            cluster.runFor(3_000 + random.nextInt(8_000));
            cluster.thaw(node);
        }
    }

    /// A node dies, and one without files starts at its address. A primary is replaced like this only while a replica can take over.
    private void replaceByBlank(SimNode node) {
        boolean primary = node.view().isPrimary();
        if (cluster.nodes().size() > NODES_MAX
                || (primary && (!isCalm(node) || !leavesMajority(node)))) {
            return;
        }
        cluster.kill(node);
        cluster.runFor(random.nextLong(node.config.leaseMs()));
        SimNode blank = cluster.addBlankAt(node);
        blank.retired = true;
        int slot = node.slots().next(0);
        if (primary && slot >= 0) {
            cluster.runUntil(
                    () -> cluster.serving(slot) != null,
                    10 * node.config.nodeTimeoutMs(),
                    TimeUnit.MILLISECONDS);
        }
        node.retired = true;
        node.addressTaken = true;
        cluster.data.copyLost();
    }

    /// {@return whether a majority is left without `primary`, where all nodes vote} A retired node votes until it is forgotten.
    private boolean leavesMajority(SimNode primary) {
        List<SimNode> others =
                cluster.nodes().stream().filter(node -> node != primary && !node.retired).toList();
        return primary.config.voterSet() != VoterSet.ALL
                || others.stream().allMatch(node -> 2 * others.size() > node.view().nodes().size());
    }

    /// {@return whether nothing is broken or about to break, and `primary` has a replica that is in sync}
    private boolean isCalm(SimNode primary) {
        List<SimNode> members = cluster.members();
        return members.stream()
                        .allMatch(node ->
                                node.effectsUntilCrash < 0
                                        && members.stream()
                                                .allMatch(other -> cluster.canTalk(node, other)))
                && cluster.replicasOf(primary).stream()
                        .anyMatch(replica -> !replica.retired && replica.host.isFedBy(primary))
                && cluster.allAgree();
    }

    /// A replica is told to follow another primary. Half of the time that shard dies before the first sync.
    private void moveReplica(SimNode node) {
        SimNode primary = cluster.serving(anySlot());
        if (primary != null
                && cluster.nodes().stream()
                        .anyMatch(own -> own.serves() && node.host.isFedBy(own))) {
            node.command(new ClusterCommand.Replicate(primary.id().value(), true));
            if (random.nextBoolean()) {
                loseShard(primary);
            }
        }
    }

    /// All nodes of a shard die, and start again one after the other, in any order. Others may die or take over in between.
    void loseShard() {
        SimNode primary = cluster.serving(random.nextInt(Slot.COUNT));
        if (primary != null) {
            loseShard(primary);
        }
    }

    private void loseShard(SimNode primary) {
        List<SimNode> shard = new ArrayList<>(cluster.replicasOf(primary));
        shard.add(primary);
        inAnyOrder(
                shard,
                node -> {
                    if (node.running()) {
                        if (random.nextInt(3) == 0) {
                            cluster.powerOff(node);
                        } else {
                            cluster.kill(node);
                        }
                    }
                });
        inAnyOrder(
                shard,
                node -> {
                    if (!node.running() && !node.retired) {
                        cluster.restart(node);
                    }
                });
    }

    /// Half of the time at once, otherwise with gaps in which the others may or may not notice.
    void inAnyOrder(List<SimNode> nodes, Consumer<SimNode> action) {
        boolean atOnce = random.nextBoolean();
        var left = new ArrayList<SimNode>(nodes);
        while (!left.isEmpty()) {
            action.accept(left.remove(random.nextInt(left.size())));
            if (!atOnce) {
                cluster.runFor(random.nextInt(3_000));
            }
        }
    }

    private long dead() {
        return cluster.nodes().stream().filter(node -> !node.running() && !node.retired).count();
    }

    private void migrateKeys() {
        int slot = anySlot();
        SimNode source = cluster.serving(slot);
        SimNode target = cluster.serving(anySlot());
        if (source != null
                && target != null
                && SlotMigration.mayBegin(cluster, slot, source, target)) {
            KeyMigration.run(cluster, slot, source, target, random.nextInt(4) != 0);
        }
    }

    /// Often one of the two nodes fails at about the moment of the switch, or its shard soon after.
    private void migrateSlot() {
        int slot = anySlot();
        SimNode source = cluster.serving(slot);
        SimNode target = cluster.serving(anySlot());
        if (source == null
                || target == null
                || !SlotMigration.mayBegin(cluster, slot, source, target)) {
            return;
        }
        long copyMs = random.nextInt(200);
        SlotMigration.begin(cluster, slot, source, target, copyMs);
        cluster.runFor(copyMs + random.nextInt(100));
        SimNode victim = random.nextBoolean() ? source : target;
        switch (random.nextInt(6)) {
            case 0 -> cluster.isolate(victim);
            case 1 -> restartAtOnce(victim);
            case 2 -> dieBriefly(victim);
            case 3 -> {
                cluster.runFor(random.nextInt(3_000));
                loseShard(victim);
            }
            default -> {}
        }
    }

    void addReplica() {
        if (cluster.nodes().size() > NODES_MAX) {
            return;
        }
        SimNode contact = any();
        SimNode primary = cluster.serving(random.nextInt(Slot.COUNT));
        SimNode added = cluster.addUnknownNode();
        cluster.meet(added, contact);
        cluster.runFor(1_500);
        if (primary != null) {
            added.command(new ClusterCommand.Replicate(primary.id().value(), true));
        }
    }

    /// `node` dies. It is forgotten if it is a replica or has been replaced by then, and may be started again by mistake.
    private void forget(SimNode node) {
        if (cluster.nodes().stream().allMatch(other -> other == node || other.retired)) {
            return;
        }
        cluster.kill(node);
        cluster.runFor(3 * node.config.nodeTimeoutMs());
        if (isReplaced(node)) {
            node.retired = true;
            forgetRetired();
            if (random.nextBoolean()) {
                restartForgotten();
            }
        }
    }

    private boolean isReplaced(SimNode dead) {
        return cluster.nodes().stream()
                .filter(node -> node != dead && !node.retired)
                .allMatch(node -> {
                    NodeView seen = node.view().node(dead.id());
                    return seen == null
                            || (seen.slots().isEmpty()
                                    && !dead.id().equals(node.view().me().primary()));
                });
    }

    /// A forgotten node is started from its old directory, and cannot hear the nodes of its shard.
    void restartForgotten() {
        for (SimNode forgotten : cluster.nodes()) {
            if (forgotten.retired && !forgotten.running() && !forgotten.addressTaken) {
                for (SimNode other : cluster.nodes()) {
                    if (other != forgotten && Objects.equals(other.shard(), forgotten.shard())) {
                        cluster.cutOneWay(other, forgotten);
                    }
                }
                cluster.restart(forgotten);
                cluster.runFor(random.nextInt(8_000));
                cluster.kill(forgotten);
            }
        }
    }

    void forgetRetired() {
        for (SimNode retired : cluster.nodes()) {
            for (SimNode node : cluster.nodes()) {
                if (retired.retired && node.running() && node.view().node(retired.id()) != null) {
                    node.command(new ClusterCommand.Forget(retired.id().value()));
                }
            }
        }
    }

    /// What an operator does after the faults: introduces nodes that do not know each other, forgets retired
    /// ones, ends unfinished slot moves.
    private void tidyUp() {
        introduce();
        cluster.runFor(3_000);
        forgetRetired();
        KeyMigration.fix(cluster);
        cluster.runFor(3_000);
        DataSet.SLOTS.stream().filter(cluster.invariants.disputed::contains).forEach(this::adopt);
    }

    void introduce() {
        SimNode first = null;
        for (SimNode node : cluster.nodes()) {
            if (node.running()) {
                first = first == null ? node : first;
                if (first.view().node(node.id()) == null || node.view().node(first.id()) == null) {
                    cluster.meet(node, first);
                }
            }
        }
    }

    /// `redis-cli --cluster fix` for a slot nobody claims: one node takes it.
    private void adopt(int slot) {
        SimNode candidate = null;
        for (SimNode node : cluster.nodes()) {
            if (node.running() && node.view().isPrimary()) {
                if (node.view().isMine(slot)) {
                    return;
                }
                candidate = candidate == null && !node.slots().isEmpty() ? node : candidate;
            }
        }
        if (candidate != null) {
            var range = List.of(new SlotRange(slot, slot));
            candidate.command(new ClusterCommand.DelSlots(range));
            candidate.command(new ClusterCommand.AddSlots(range));
            candidate.command(new ClusterCommand.BumpEpoch());
        }
    }

    void partition() {
        List<SimNode> left = new ArrayList<>();
        List<SimNode> right = new ArrayList<>();
        for (SimNode node : cluster.nodes()) {
            (random.nextInt(3) == 0 ? left : right).add(node);
        }
        boolean oneWay = random.nextInt(3) == 0;
        for (SimNode one : left) {
            for (SimNode other : right) {
                cluster.cutOneWay(one, other);
                if (!oneWay) {
                    cluster.cutOneWay(other, one);
                }
            }
        }
    }

    void endFaults() {
        cluster.healAll();
        cluster.breakConnections(0);
        for (SimNode node : cluster.nodes()) {
            node.host.linkCut = false;
            node.pauseDisk(false);
            node.effectsUntilCrash = -1;
            if (node.retired) {
                cluster.kill(node);
            } else if (!node.running()) {
                cluster.restart(node);
            } else if (node.frozen()) {
                cluster.thaw(node);
            }
        }
    }

    private void peace() {
        endFaults();
        tidyUp();
        cluster.runUntilAllAgree(60, TimeUnit.SECONDS);
        cluster.invariants.settleDisputes();
        cluster.runFor(2_000);
        cluster.runUntilAllAgree(1, TimeUnit.SECONDS);
        for (int slot = 0; slot < Slot.COUNT; slot += 1000) {
            cluster.requireServing(slot);
        }
    }
}
