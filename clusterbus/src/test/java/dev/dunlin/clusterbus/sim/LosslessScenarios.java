// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.engine.EngineConfig;
import dev.dunlin.clusterbus.engine.HostStatus;
import dev.dunlin.clusterbus.engine.VoterSet;
import dev.dunlin.clusterbus.model.InSyncView;
import dev.dunlin.clusterbus.model.Location;
import dev.dunlin.clusterbus.model.ShardRecord;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Runs in lossless mode that follow from a seed. Faults overlap freely. When they end, the cluster must heal without an operator,
/// unless every member of an in-sync set has lost its data, or a shard that was switched to async mode has only restarted replicas left.
final class LosslessScenarios {
    private static final int FAULTS_MAX = 16;

    private final SimCluster cluster;
    private final SplittableRandom random;
    private final Scenarios faults;
    private final boolean syncsAlways;
    private final int copiesMin;

    LosslessScenarios(
            SimCluster cluster,
            SplittableRandom random,
            int shards,
            boolean syncsAlways,
            int copiesMin) {
        this.cluster = cluster;
        this.random = random;
        this.faults = new Scenarios(cluster, random, shards);
        this.syncsAlways = syncsAlways;
        this.copiesMin = copiesMin;
    }

    /// {@return a lossless cluster whose in-sync sets are complete}
    static SimCluster start(
            long seed,
            int shards,
            int replicas,
            EngineConfig config,
            boolean syncsAlways,
            int copiesMin) {
        var cluster = SimCluster.start(seed, shards, replicas, config);
        cluster.lossless.isOn = true;
        cluster.nodes().forEach(node -> configure(node, syncsAlways));
        switchOn(cluster, copiesMin);
        return cluster;
    }

    private static void configure(SimNode node, boolean syncsAlways) {
        node.host.files = SimHost.Files.AOF;
        node.host.inSync.syncsAlways = syncsAlways;
    }

    /// {@return the trace hash}
    static long mixed(long seed) {
        var random = new SplittableRandom(seed * 31 + 17);
        return run(seed, random, 3 + random.nextInt(2), VoterSet.PRIMARIES);
    }

    /// The same faults in one shard whose nodes all vote.
    ///
    /// {@return the trace hash}
    static long oneShard(long seed) {
        return run(seed, new SplittableRandom(seed * 31 + 23), 1, VoterSet.ALL);
    }

    private static long run(long seed, SplittableRandom random, int shards, VoterSet voters) {
        boolean syncsAlways = random.nextInt(4) != 0;
        int copiesMin = random.nextInt(3) == 0 ? 2 : 1;
        EngineConfig config =
                SimCluster.config(random.nextInt(5) == 0 ? 0 : 10, voters)
                        .withNodeTimeoutMs(
                                random.nextBoolean() ? 1000 : 500 + random.nextInt(2000));
        int replicas = (shards == 1 ? 2 : 1) + random.nextInt(2);
        var cluster = start(seed, shards, replicas, config, syncsAlways, copiesMin);
        Scenarios.disturbNetwork(cluster, random);
        var scenario = new LosslessScenarios(cluster, random, shards, syncsAlways, copiesMin);
        for (int left = 2 + random.nextInt(FAULTS_MAX); left > 0; left--) {
            scenario.fault();
            cluster.runFor(random.nextInt(random.nextBoolean() ? 300 : 3_000));
            cluster.invariants.settleDisputes();
        }
        scenario.peace();
        return cluster.traceHash();
    }

    /// Two fifths of all directions between two nodes lose their messages about records.
    private void loseRecords() {
        long salt = random.nextLong();
        cluster.trace.say(cluster.clock, "--", "--- records get lost");
        cluster.network.losesRecords =
                (from, to, _) ->
                        new SplittableRandom(salt + from.index * 64L + to.index).nextInt(5) < 2;
    }

    private void fault() {
        SimNode node = faults.any();
        switch (random.nextInt(39)) {
            case 0, 1 -> cluster.kill(node);
            case 2 -> cluster.powerOff(node);
            case 3 -> cluster.killMidStep(node, random.nextInt(30));
            case 4, 5 -> faults.restartAll();
            case 6 -> freeze(node);
            case 7 -> cluster.isolate(node);
            case 8 -> faults.cutLinks();
            case 9 -> faults.partition();
            case 10, 11 -> heal();
            case 12 ->
                    node.command(
                            new ClusterCommand.Failover(ClusterCommand.FailoverMode.COORDINATED));
            case 13 -> node.command(new ClusterCommand.Failover(ClusterCommand.FailoverMode.FORCE));
            case 14 -> faults.freezeCandidate(node);
            case 15 -> faults.dieBriefly(node);
            case 16 -> faults.loseShard();
            case 17 -> cutAllPower();
            case 18, 19, 20 -> migrate();
            case 21 -> node.host.linkCut = !node.host.linkCut;
            case 22 -> loseFiles(node);
            case 23 -> destroy(node);
            case 24 -> addReplica();
            case 25 -> faults.restartForgotten();
            case 26 -> shutDown(node);
            case 27 -> release(node);
            case 28 -> switchOffAndOn(node);
            case 29 -> loseRecords();
            case 30 -> relocate();
            case 31, 32 -> stickDisk(node);
            case 33 -> joinAndTakeSlot();
            case 34 -> stutter(node);
            case 35, 36 -> node.pauseDisk(true);
            case 37 -> pauseAllDisks();
            default -> dieAfterDropping(node);
        }
    }

    private void stutter(SimNode node) {
        long stoppedMs = 1 + random.nextLong(2 * node.config.lagMs());
        for (int left = random.nextInt(12); left > 0 && node.running(); left--) {
            cluster.freeze(node);
            cluster.runFor(stoppedMs);
            cluster.thaw(node);
            cluster.runFor(random.nextInt(150));
        }
    }

    /// Half of the time, a node fails during the pause.
    private void pauseAllDisks() {
        cluster.nodes().forEach(node -> node.pauseDisk(true));
        cluster.runFor(random.nextInt(3_000));
        if (random.nextBoolean()) {
            hit(faults.any());
        }
        faults.inAnyOrder(cluster.members(), node -> node.pauseDisk(false));
    }

    /// All shards may then change their keepers at once.
    private void relocate() {
        cluster.nodes()
                .forEach(node -> node.locate(new Location(random.nextInt(4), random.nextInt(5))));
    }

    /// Half of the time, a replica fails at about the time when the primary gives up its term.
    private void stickDisk(SimNode node) {
        cluster.trace.say(cluster.clock, "n" + node.index, "--- disk is stuck");
        node.host.inSync.diskIsStuck = true;
        List<SimNode> replicas = cluster.replicasOf(node);
        if (!replicas.isEmpty() && random.nextBoolean()) {
            long stuckMs = node.config.leaseMs() * 3 / (syncsAlways ? 1 : 4);
            cluster.runFor(stuckMs + random.nextInt(150));
            hit(replicas.getFirst());
        }
    }

    /// A new node is told to take a slot: as soon as it knows the owner, or when it could serve.
    void joinAndTakeSlot() {
        int slot = faults.anySlot();
        SimNode owner = cluster.serving(slot);
        if (owner == null || !cluster.lossless.isPromised(owner)) {
            return;
        }
        SimNode added = cluster.addUnknownNode();
        configure(added, syncsAlways);
        cluster.meet(added, owner);
        for (int ms = 0; ms < 2_000 && added.view().ownerOf(slot) == null; ms++) {
            cluster.runFor(1);
        }
        if (added.view().ownerOf(slot) != null) {
            cluster.runFor(random.nextInt(4) == 0 ? 0 : added.config.writableDelayMs() + 500);
            added.command(new ClusterCommand.SetSlotImporting(slot, owner.id().value()));
            added.command(new ClusterCommand.SetSlotNode(slot, added.id().value(), 0));
        }
    }

    private void heal() {
        cluster.healAll();
        for (SimNode node : cluster.nodes()) {
            node.host.linkCut = false;
            node.pauseDisk(false);
        }
    }

    private void freeze(SimNode node) {
        if (node.running()) {
            cluster.freeze(node);
            cluster.runFor(random.nextInt(4_000));
            cluster.thaw(node);
        }
    }

    private void cutAllPower() {
        List<SimNode> members = cluster.members();
        members.forEach(cluster::powerOff);
        faults.inAnyOrder(members, cluster::restart);
    }

    /// The replicas of `primary` fall behind, and it dies at about the time when it drops them, or when they join again.
    private void dieAfterDropping(SimNode primary) {
        List<SimNode> replicas = cluster.replicasOf(primary);
        replicas.forEach(replica -> replica.host.linkCut = true);
        cluster.runFor(primary.config.leaseMs() * 3 / 4 + random.nextInt(150));
        replicas.forEach(replica -> replica.host.linkCut = false);
        cluster.runFor(random.nextBoolean() ? 0 : random.nextInt(600));
        hit(primary);
    }

    /// Often one of the two primaries, or a replica of it, fails at some step of the migration.
    private void migrate() {
        int slot = faults.anySlot();
        SimNode source = cluster.serving(slot);
        SimNode target = faults.any();
        target = target.view().isPrimary() ? target : cluster.serving(faults.anySlot());
        if (source != null
                && target != null
                && LosslessMigration.begin(cluster, slot, source, target)) {
            SimNode victim = random.nextBoolean() ? source : target;
            cluster.runFor(random.nextInt(120));
            if (random.nextInt(4) == 0) {
                cluster.replicasOf(victim).forEach(cluster::isolate);
            }
            if (random.nextInt(4) != 0) {
                hit(victim);
            }
        }
    }

    private void hit(SimNode node) {
        switch (random.nextInt(5)) {
            case 0 -> cluster.isolate(node);
            case 1 -> cluster.powerOff(node);
            case 2 -> cluster.killMidStep(node, random.nextInt(12));
            case 3 -> freeze(node);
            default -> faults.dieBriefly(node);
        }
    }

    private void shutDown(SimNode node) {
        if (node.running()) {
            node.host.inSync.shutDown();
            faults.dieBriefly(node);
        }
    }

    private void loseFiles(SimNode node) {
        if (node.running()) {
            cluster.kill(node);
            node.host.loseFiles();
            cluster.runFor(random.nextLong(node.config.leaseMs()));
            cluster.restart(node);
        }
    }

    /// A node loses its whole disk, and a blank one starts at its address. Shards that it kept must have both other keepers left.
    private void destroy(SimNode node) {
        if (cluster.nodes().stream().anyMatch(other -> other.retired)
                || cluster.replicasOf(node).isEmpty() == node.view().isPrimary()) {
            return;
        }
        cluster.kill(node);
        node.retired = true;
        node.addressTaken = random.nextBoolean();
        if (node.addressTaken) {
            node.host.loseFiles();
            cluster.addBlankAt(node).retired = true;
        }
    }

    private void addReplica() {
        int known = cluster.nodes().size();
        faults.addReplica();
        cluster.nodes().stream().skip(known).forEach(node -> configure(node, syncsAlways));
    }

    /// An operator prepares to remove a node, and changes their mind.
    private void release(SimNode node) {
        for (SimNode primary : cluster.nodes()) {
            primary.command(new ClusterCommand.ReleaseNode(node.id().value()));
        }
    }

    private void switchOffAndOn(SimNode primary) {
        ShardRecord record = primary.view().inSync().record();
        if (record == null
                || !primary.serves()
                || !primary.isIdle()
                || !record.transfers().isEmpty()
                || !primary.host.inUse.isEmpty()) {
            return;
        }
        cluster.lossless.switchedOff(record);
        primary.command(new ClusterCommand.SetDurability(false, 1));
        cluster.runFor(random.nextInt(random.nextBoolean() ? 20 : 1_000));
        primary.command(new ClusterCommand.SetDurability(true, copiesMin));
        cluster.runFor(random.nextInt(100));
        hit(random.nextBoolean() ? primary : faults.any());
    }

    /// Ends all faults, and waits until the cluster has healed.
    void peace() {
        faults.endFaults();
        cluster.runFor(3_000);
        faults.introduce();
        for (int round = 0; round < 20 && !(servesAll() && cluster.allAgree()); round++) {
            acceptLosses();
            cluster.nodes().stream().filter(node -> node.retired).forEach(this::takeOverIfAsync);
            cluster.runFor(3_000);
        }
        cluster.runUntilAllAgree(1, TimeUnit.SECONDS);
        removeRetired();
        switchOn(cluster, copiesMin);
        cluster.runUntilAllAgree(30, TimeUnit.SECONDS);
        cluster.runUntil(this::servesAll, 1, TimeUnit.SECONDS);
    }

    private boolean servesAll() {
        return DataSet.SLOTS.stream().allMatch(slot -> cluster.serving(slot) != null);
    }

    /// The operator acts only for a shard of which no member has its data any more. That includes a shard that was being switched
    /// off: its replicas refuse TAKEOVER, and name ACCEPT-LOSS.
    private void acceptLosses() {
        for (SimNode node : cluster.nodes()) {
            ShardRecord record = node.view().inSync().record();
            if (node.running()
                    && record != null
                    && isLost(record)
                    && node.command(new ClusterCommand.AcceptLoss()) instanceof CommandResult.Ok) {
                cluster.trace.say(cluster.clock, "n" + node.index, "--- loss accepted");
                cluster.lossless.givenUp(record);
                cluster.runFor(1_000);
            }
        }
    }

    /// In async mode a restarted replica is never elected. The operator does what docs/operate/maintenance.md says.
    private void takeOverIfAsync(SimNode gone) {
        List<SimNode> replicas = cluster.replicasOf(gone);
        if (replicas.stream().allMatch(LosslessScenarios::isRestartedAsyncReplica)) {
            replicas.stream()
                    .max(Comparator.comparingLong(node -> node.host.status().offset()))
                    .ifPresent(node ->
                            node.command(
                                    new ClusterCommand.Failover(
                                            ClusterCommand.FailoverMode.TAKEOVER)));
        }
    }

    private static boolean isRestartedAsyncReplica(SimNode node) {
        return node.view().inSync().record() == null
                && node.host.status().link() == HostStatus.Link.NEVER_SYNCED;
    }

    private boolean isLost(ShardRecord record) {
        for (SimNode node : cluster.nodes()) {
            ShardRecord theirs = node.view().inSync().record();
            boolean knowsMore =
                    theirs != null
                            && theirs.shard().equals(record.shard())
                            && theirs.isNewerThan(record);
            if (node.running()
                    && (knowsMore || record.members().stream().anyMatch(node.host.inSync::is))) {
                return false;
            }
        }
        return true;
    }

    private void removeRetired() {
        if (cluster.members().size() < ShardRecord.KEEPERS) {
            addReplica();
        }
        for (SimNode node : cluster.nodes()) {
            if (node.retired) {
                release(node);
            }
        }
        cluster.runFor(3_000);
        faults.forgetRetired();
    }

    /// Makes every shard lossless, and waits until its set and its keepers are complete.
    static void switchOn(SimCluster cluster, int copiesMin) {
        String missing = null;
        for (int round = 0; round < 300; round++) {
            missing = null;
            for (SimNode node : cluster.nodes()) {
                if (node.running()
                        && node.view().isPrimary()
                        && !node.view().me().slots().isEmpty()) {
                    String problem = problemOf(cluster, node, copiesMin);
                    missing = problem == null ? missing : "n" + node.index + ": " + problem;
                }
            }
            if (missing == null) {
                return;
            }
            cluster.runFor(300);
        }
        throw cluster.failure("lossless mode is not complete: " + missing);
    }

    private static @Nullable String problemOf(SimCluster cluster, SimNode primary, int copiesMin) {
        InSyncView view = primary.view().inSync();
        InSyncView.Leadership leadership = view.leadership();
        if (view.record() == null) {
            return "asynchronous: "
                    + primary.command(new ClusterCommand.SetDurability(true, copiesMin));
        }
        if (leadership == null
                || !leadership.written().lossless()
                || !leadership.written().equals(view.record())) {
            return "no term, or a change is under way";
        }
        ShardRecord record = leadership.written();
        cluster.lossless.switchedOn(record.shard());
        for (SimNode replica : cluster.replicasOf(primary)) {
            if (record.members().stream().noneMatch(replica.host.inSync::is)) {
                return "n" + replica.index + " is not a member";
            }
        }
        boolean keepersRun =
                record.keepers().stream()
                        .map(cluster::byId)
                        .allMatch(keeper -> keeper != null && keeper.running());
        return keepersRun && record.transfers().isEmpty() ? null : "unfinished: " + record;
    }
}
