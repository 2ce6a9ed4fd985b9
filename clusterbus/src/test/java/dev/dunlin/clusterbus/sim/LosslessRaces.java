// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.model.Location;
import dev.dunlin.clusterbus.model.ShardRecord;
import dev.dunlin.clusterbus.wire.KeeperMessage.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Faults that hit the shard of node 0 in the middle of one step of lossless mode. Random faults rarely do: votes, leases and the
/// spreading of records hide most of what the record must prevent by itself. The seed chooses the race and its timing.
final class LosslessRaces {
    private static final int SHARDS = 5;

    private static final List<Consumer<LosslessRaces>> RACES =
            List.of(
                    LosslessRaces::dieWhileDropping,
                    LosslessRaces::dieWhileJoining,
                    LosslessRaces::standWithoutFiles,
                    LosslessRaces::standDuringFullSync,
                    LosslessRaces::dieAfterPromises,
                    LosslessRaces::dropBetweenPromiseAndRecord,
                    LosslessRaces::dieWithUncommittedTail,
                    LosslessRaces::dieWithTheInformedKeepers,
                    LosslessRaces::goOnAlone,
                    LosslessRaces::dieWhileChangingKeepers,
                    LosslessRaces::migrateWithoutNews,
                    LosslessRaces::takeOverUnnoticed,
                    LosslessRaces::releaseTheSecondCopy,
                    LosslessRaces::loseBothWithAStuckDisk,
                    LosslessRaces::joinAndTakeSlot);

    /// After this many seeds, every race has run.
    static final int COUNT = RACES.size();

    private final SimCluster cluster;
    private final SplittableRandom random;
    private final SimNode primary;
    private final SimNode replica;
    private final long leaseMs;

    private LosslessRaces(SimCluster cluster, SplittableRandom random) {
        this.cluster = cluster;
        this.random = random;
        this.primary = cluster.node(0);
        this.replica = cluster.node(SHARDS);
        this.leaseMs = primary.config.leaseMs();
    }

    static void run(long seed) {
        var random = new SplittableRandom(seed * 31 + 19);
        var cluster = LosslessScenarios.start(seed, SHARDS, 1, SimCluster.config(), true, 1);
        cluster.nodes().forEach(node -> node.host.busySlot = 0);

        for (SimNode node : cluster.nodes()) {
            node.locate(new Location(node.index == 0 ? 1 : 2 + node.index % 2, 0));
        }
        cluster.runFor(1_000 + random.nextInt(100));
        RACES.get(Math.floorMod(seed, COUNT)).accept(new LosslessRaces(cluster, random));
        new LosslessScenarios(cluster, random, SHARDS, true, 1).peace();
    }

    /// The record without the replica reaches no other keeper.
    private void dieWhileDropping() {
        cluster.network.losesRecords = (from, _, _) -> from == primary;
        dropReplica();
        cluster.powerOff(primary);
        healAndWait();
    }

    /// The replica falls behind again while it joins.
    private void dieWhileJoining() {
        replica.host.linkCut = true;
        runAtMost(1_000, () -> !recordOf(primary).hasMember(replica.id()));
        cluster.runFor(30);
        replica.host.linkCut = false;
        cluster.runFor(80 + random.nextInt(40));
        replica.host.linkCut = true;
        runAtMost(leaseMs, () -> recordOf(primary).hasMember(replica.id()));
        cluster.runFor(20 + random.nextInt(40));
        cluster.powerOff(primary);
        healAndWait();
    }

    private void standWithoutFiles() {
        cluster.powerOff(primary);
        cluster.powerOff(replica);
        replica.host.loseFiles();
        cluster.restart(replica);
        healAndWait();
    }

    /// A former primary has an uncommitted tail, and is told to take over while its data is being replaced.
    private void standDuringFullSync() {
        replica.host.linkCut = true;
        cluster.runFor(50 + random.nextInt(100));
        force(replica);
        runAtMost(1_000, () -> replica.view().isPrimary());
        cluster.runFor(20);
        cluster.network.losesRecords = (from, _, _) -> from == replica;
        runAtMost(2_000, () -> !primary.host.hasData());
        force(primary);
        cluster.runFor(1_000);
    }

    /// The candidate gets its promises, but its record reaches nobody.
    private void dieAfterPromises() {
        cluster.network.losesRecords = (from, _, kind) -> from == replica && kind != Kind.PREPARE;
        cluster.kill(primary);
        cluster.runFor(1_000 + random.nextInt(500));
        cluster.powerOff(replica);
        cluster.restart(primary);
        healAndWait();
    }

    /// The primary's drop reaches the keepers after the replica's request for promises, and before the replica's record.
    private void dropBetweenPromiseAndRecord() {
        cluster.network.losesRecords =
                (from, _, kind) -> from == primary || (from == replica && kind != Kind.PREPARE);
        dropReplica();
        force(replica);
        cluster.runFor(30 + random.nextInt(30));
        cluster.network.losesRecords =
                (from, to, kind) ->
                        (from == replica && kind != Kind.PREPARE)
                                || (from == primary && to == replica);
        cluster.runFor(110 + random.nextInt(50));
        cluster.network.losesRecords = (from, _, _) -> from == primary;
        cluster.runFor(1_000);
    }

    /// The new primary has writes that the old one has lost in a power cut. It dies before it has dropped the old one.
    private void dieWithUncommittedTail() {
        runAtMost(2_000, () -> replica.host.syncedOffset() > primary.host.syncedOffset());
        cluster.powerOff(primary);
        force(replica);
        runAtMost(1_000, replica::serves);
        cluster.runFor(100 + random.nextInt(100));
        cluster.powerOff(replica);
        cluster.restart(primary);
        healAndWait();
    }

    /// Only two keepers have the record without the replica.
    private void dieWithTheInformedKeepers() {
        var informed = new ArrayList<>(otherKeepers());
        informed.remove(random.nextInt(informed.size()));
        informed.add(primary);
        cluster.network.losesRecords =
                (from, to, _) -> informed.contains(from) && !informed.contains(to);
        dropReplica();
        informed.stream().filter(node -> node != primary).forEach(cluster::powerOff);
        // Their replicas take over, so that the voters keep a majority.
        cluster.runFor(3_000);
        cluster.powerOff(primary);
        healAndWait();
    }

    /// With `appendfsync everysec`, the primary goes on without its replica.
    private void goOnAlone() {
        primary.host.inSync.syncsAlways = false;
        dropReplica();
        cluster.runFor(500);
        primary.host.inSync.syncsAlways = true;
    }

    /// The old keepers and the replica hear nothing of the new keepers.
    private void dieWhileChangingKeepers() {
        List<SimNode> old = otherKeepers();
        Predicate<SimNode> uninformed = node -> node == replica || old.contains(node);
        cluster.network.losesRecords =
                (from, to, _) -> uninformed.test(from) != uninformed.test(to);
        old.forEach(keeper -> primary.command(new ClusterCommand.ReleaseNode(keeper.id().value())));
        cluster.runFor(300 + random.nextInt(300));
        dropReplica();
        cluster.powerOff(primary);
        cluster.runFor(3_000);
    }

    /// The source does not hear for a while that the target has taken the slot.
    private void migrateWithoutNews() {
        SimNode target = cluster.node(1);
        LosslessMigration.begin(cluster, 0, primary, target);
        runAtMost(1_000, () -> !recordOf(primary).slots().contains(0));
        cluster.network.losesRecords = (from, to, _) -> from == target && to == primary;
        cluster.runFor(1_000);
    }

    /// The replica is told to take over, and the primary hears of that only after its lease has ended.
    private void takeOverUnnoticed() {
        cluster.isolate(primary);
        force(replica);
        cluster.runFor(leaseMs + random.nextInt(500));
        healAndWait();
    }

    /// With `min-copies 2`, a write waits for the replica when an operator releases that replica.
    private void releaseTheSecondCopy() {
        primary.command(new ClusterCommand.SetDurability(true, 2));
        cluster.runFor(100);
        dropReplica();
        primary.command(new ClusterCommand.ReleaseNode(replica.id().value()));
        cluster.runFor(500);
        // The restart ends the release.
        cluster.kill(primary);
    }

    /// The disk of one member is stuck. Both lose power before anything is decided, and that member returns first.
    private void loseBothWithAStuckDisk() {
        SimNode stuck = random.nextBoolean() ? primary : replica;
        stuck.host.inSync.diskIsStuck = true;
        cluster.runFor(100 + random.nextInt(100));
        cluster.powerOff(primary);
        cluster.powerOff(replica);
        stuck.host.inSync.diskIsStuck = false;
        cluster.restart(stuck);
        healAndWait();
    }

    private void joinAndTakeSlot() {
        new LosslessScenarios(cluster, random, SHARDS, true, 1).joinAndTakeSlot();
    }

    /// Cuts the replication link for long enough that the primary tries to drop the replica, and goes on writing if it can.
    private void dropReplica() {
        replica.host.linkCut = true;
        cluster.runFor(leaseMs + 100 + random.nextInt(200));
    }

    private static void force(SimNode node) {
        node.command(new ClusterCommand.Failover(ClusterCommand.FailoverMode.FORCE));
    }

    private static ShardRecord recordOf(SimNode node) {
        return Objects.requireNonNull(node.view().inSync().record());
    }

    private List<SimNode> otherKeepers() {
        return cluster.nodes().stream()
                .filter(node -> node != primary && recordOf(primary).hasKeeper(node.id()))
                .toList();
    }

    /// Leaves time for an election, before the dead nodes return.
    private void healAndWait() {
        cluster.healAll();
        replica.host.linkCut = false;
        cluster.runFor(5_000);
    }

    /// The condition may hold only if a rule is broken, so it is no failure if it does not.
    private void runAtMost(long ms, BooleanSupplier condition) {
        for (long passed = 0; passed < ms && !condition.getAsBoolean(); passed++) {
            cluster.runFor(1);
        }
    }
}
