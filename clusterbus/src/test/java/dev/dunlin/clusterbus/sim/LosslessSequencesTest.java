// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.engine.CommitTracker;
import dev.dunlin.clusterbus.engine.VoterSet;
import dev.dunlin.clusterbus.model.ShardRecord;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// One sequence of faults each, in a lossless cluster of three shards. Node 0 is the primary of slot 0 and node 3 its replica; node 1 is
/// another primary and node 4 its replica. [LosslessInvariant] is checked all the time.
class LosslessSequencesTest {
    private static final int SEEDS = Repetition.of(2, 30);

    private static SimCluster start(long seed) {
        var cluster = LosslessScenarios.start(seed, 3, 1, SimCluster.config(), true, 1);
        write(cluster);
        return cluster;
    }

    /// Runs `sequence` in a new cluster for each seed.
    private static void forEachCluster(Consumer<SimCluster> sequence) {
        Seeds.forEachSeed(SEEDS, seed -> sequence.accept(start(seed)));
    }

    /// Waits until further writes of slot 0 are acknowledged.
    private static void write(SimCluster cluster) {
        int before = cluster.lossless.acknowledgedWrites(0);
        cluster.runUntil(() -> cluster.lossless.acknowledgedWrites(0) > before + 1, 30, SECONDS);
    }

    private static void assertHeals(SimCluster cluster) {
        cluster.runUntilAllAgree(30, SECONDS);
        write(cluster);
    }

    private static void assertDown(SimCluster cluster, long ms) {
        for (long passed = 0; passed < ms; passed += 100) {
            cluster.runFor(100);
            assertThat(cluster.serving(0)).isNull();
        }
    }

    @Test
    void givenAPrimary_whenItRestartsAtOnceWithoutItsFilesOrAsABlankNode_thenItsReplicaServes() {
        Seeds.forEachSeed(
                SEEDS,
                seed -> {
                    var cluster = start(seed);
                    cluster.kill(cluster.node(0));
                    cluster.node(0).host.loseFiles();
                    if (seed % 2 == 0) {
                        cluster.restart(cluster.node(0));
                    } else {
                        cluster.addBlankAt(cluster.node(0));
                    }
                    cluster.runUntil(() -> cluster.serving(0) == cluster.node(3), 2, SECONDS);
                    write(cluster);
                });
    }

    @Test
    void
            givenADroppedReplica_whenEveryOtherShardFailsOverAndThePrimaryDies_thenTheShardWaitsForIt() {
        Seeds.forEachSeed(
                SEEDS,
                seed -> {
                    var cluster = start(seed);
                    cluster.isolate(cluster.node(3));
                    write(cluster);
                    for (int other = 1; other <= 2 && seed % 2 == 0; other++) {
                        SimNode replica = cluster.node(other + 3);
                        cluster.kill(cluster.node(other));
                        cluster.runUntil(replica::serves, 10, SECONDS);
                        cluster.restart(cluster.node(other));
                        cluster.runFor(3_000);
                    }
                    cluster.kill(cluster.node(0));
                    cluster.healAll();

                    assertDown(cluster, 5_000);

                    cluster.restart(cluster.node(0));
                    assertHeals(cluster);
                });
    }

    @Test
    void givenAReplicaThatWasDown_whenANodeItNeverKnewHasTakenOver_thenItFollowsThatNode() {
        forEachCluster(cluster -> {
            SimNode primary = cluster.node(0);
            SimNode away = cluster.node(3);
            cluster.kill(away);
            SimNode added = cluster.addUnknownNode();
            added.host.files = SimHost.Files.AOF;
            cluster.meet(added, primary);
            cluster.runFor(3_000);
            added.command(new ClusterCommand.Replicate(primary.id().value(), true));
            cluster.runFor(3_000);
            cluster.kill(primary);
            cluster.runUntil(added::serves, 30, SECONDS);

            cluster.restart(away);

            cluster.runUntil(() -> added.id().equals(away.view().me().primary()), 30, SECONDS);
        });
    }

    @Test
    void givenANodeThatWasDownWhileAShardWasEmptied_whenThatShardIsGone_thenItCanForgetIt() {
        forEachCluster(cluster -> {
            SimNode home = cluster.node(0);
            SimNode away = cluster.node(4);
            SimNode leaving = cluster.addUnknownNode();
            leaving.host.files = SimHost.Files.AOF;
            cluster.meet(leaving, home);
            cluster.runFor(5_000);
            leaving.command(new ClusterCommand.SetDurability(true, 1));
            cluster.runFor(3_000);
            cluster.lossless.switchedOn(requireNonNull(leaving.shard()));
            migrate(cluster, home, leaving);

            cluster.kill(away);
            migrate(cluster, leaving, home);
            cluster.nodes()
                    .forEach(node ->
                            node.command(new ClusterCommand.ReleaseNode(leaving.id().value())));
            cluster.runFor(3_000);
            cluster.kill(leaving);
            cluster.restart(away);
            cluster.runFor(10_000);

            assertThat(away.command(new ClusterCommand.Forget(leaving.id().value())))
                    .isEqualTo(CommandResult.OK);
        });
    }

    private static void migrate(SimCluster cluster, SimNode source, SimNode target) {
        assertThat(LosslessMigration.begin(cluster, 0, source, target)).isTrue();
        cluster.runUntil(() -> cluster.serving(0) == target, 10, SECONDS);
        cluster.runFor(3_000);
    }

    @Test
    void givenAPrimaryThatStepsDownAfterAPowerCut_whenItsReplicaDies_thenItServesAgain() {
        forEachCluster(cluster -> {
            SimNode primary = cluster.node(0);
            SimNode replica = cluster.node(3);
            cutPowerWhileReplicaIsAhead(cluster, primary, replica);
            cluster.runUntil(() -> isFailed(cluster.node(1), primary), 5, SECONDS);

            cluster.kill(replica);

            cluster.runUntil(primary::serves, 30, SECONDS);
            write(cluster);
        });
    }

    private static void cutPowerWhileReplicaIsAhead(
            SimCluster cluster, SimNode primary, SimNode replica) {
        for (int attempt = 0; attempt < 200; attempt++) {
            cluster.runFor(attempt);
            cluster.powerOff(primary);
            cluster.powerOff(replica);
            cluster.restart(primary);
            cluster.restart(replica);
            if (replica.host.data.offset() > primary.host.data.offset()) {
                return;
            }
            write(cluster);
            cluster.runFor(1_000);
        }
        throw cluster.failure("the replica was never ahead");
    }

    private static boolean isFailed(SimNode observer, SimNode node) {
        return requireNonNull(observer.view().node(node.id())).flags().isFailed();
    }

    @Test
    void givenACandidate_whenItFreezesAtAnyStepOfItsElection_thenLaterWritesAreKept() {
        Seeds.forEachSeed(
                Repetition.of(8, 80),
                seed -> {
                    var cluster = start(seed);
                    SimNode candidate = cluster.node(3);
                    candidate.command(
                            new ClusterCommand.Failover(ClusterCommand.FailoverMode.FORCE));
                    cluster.runFor(seed * 3 % 32);
                    cluster.freeze(candidate);
                    cluster.runFor(6_000);
                    cluster.thaw(candidate);
                    assertHeals(cluster);
                });
    }

    @Test
    void
            givenAMigration_whenEitherSideDiesAtAnyStepWithItsReplicaCutOff_thenOneShardHasAllWrites() {
        Seeds.forEachSeed(
                Repetition.of(10, 160),
                seed -> {
                    var cluster = start(seed);
                    SimNode victim = cluster.node((int) seed % 2);
                    assertThat(
                                    LosslessMigration.begin(
                                            cluster, 0, cluster.node(0), cluster.node(1)))
                            .isTrue();
                    cluster.runFor(seed * 11 % 120);
                    cluster.replicasOf(victim).forEach(cluster::isolate);
                    cluster.runFor(seed % 3 * 10);
                    cluster.powerOff(victim);
                    cluster.runFor(2_000);
                    cluster.healAll();
                    cluster.runFor(3_000);
                    cluster.restart(victim);
                    assertHeals(cluster);
                });
    }

    @Test
    void givenAPowerCutOfAllNodes_whenTheyStartInAnyOrder_thenEveryShardServesAgain() {
        Seeds.forEachSeed(
                Repetition.of(4, 120),
                seed -> {
                    var cluster = start(seed);
                    var nodes = new ArrayList<>(cluster.nodes());
                    nodes.forEach(cluster::powerOff);
                    var random = new SplittableRandom(seed);
                    while (!nodes.isEmpty()) {
                        cluster.restart(nodes.remove(random.nextInt(nodes.size())));
                        cluster.runFor(random.nextInt(2_000));
                    }
                    assertHeals(cluster);
                });
    }

    @Test
    void givenTwoRequiredCopies_whenTheReplicaDiesAndThenThePrimarysDisk_thenTheReplicaLeads() {
        Seeds.forEachSeed(
                SEEDS,
                seed -> {
                    var cluster = LosslessScenarios.start(seed, 3, 1, SimCluster.config(), true, 2);
                    write(cluster);
                    cluster.kill(cluster.node(3));
                    cluster.runFor(3_000);
                    cluster.powerOff(cluster.node(0));
                    cluster.restart(cluster.node(3));

                    cluster.runUntil(cluster.node(3)::serves, 10, SECONDS);

                    cluster.node(0).host.loseFiles();
                    cluster.restart(cluster.node(0));
                    assertHeals(cluster);
                });
    }

    @ParameterizedTest
    @CsvSource({"3, 1, true, 1", "3, 1, false, 1", "1, 2, true, 1", "1, 2, true, 2"})
    void givenAPrimary_whenItsDiskIsStuck_thenAMemberTakesOverWithinTwoNodeTimeouts(
            int shards, int replicas, boolean syncsAlways, int copiesMin) {
        var config = SimCluster.config(10, shards == 1 ? VoterSet.ALL : VoterSet.PRIMARIES);
        Seeds.forEachSeed(
                SEEDS,
                seed -> {
                    var cluster =
                            LosslessScenarios.start(
                                    seed, shards, replicas, config, syncsAlways, copiesMin);
                    SimNode old = cluster.node(0);
                    write(cluster);

                    old.host.inSync.diskIsStuck = true;

                    cluster.runUntil(
                            () -> cluster.serving(0) != null && cluster.serving(0) != old,
                            2,
                            SECONDS);
                    assertHeals(cluster);
                });
    }

    @Test
    void givenTwoRequiredCopiesAndTwoMembers_whenThePrimarysDiskIsStuck_thenItKeepsItsTerm() {
        var cluster = LosslessScenarios.start(1, 3, 1, SimCluster.config(), true, 2);
        SimInSync primary = cluster.node(0).host.inSync;
        primary.diskIsStuck = true;

        cluster.runFor(5_000);

        assertThat(primary.tracker.stall()).isEqualTo(CommitTracker.Stall.DISK);
        assertThat(cluster.serving(0)).isSameAs(cluster.node(0));
        primary.diskIsStuck = false;
        write(cluster);
    }

    @Test
    void givenAPrimaryThatStepsDownForItsDisk_whenItsReplicaDies_thenItServesAgain() {
        forEachCluster(cluster -> {
            SimNode primary = cluster.node(0);
            primary.host.inSync.diskIsStuck = true;
            cluster.runUntil(() -> !primary.serves(), 2, SECONDS);
            cluster.kill(cluster.node(3));
            primary.host.inSync.diskIsStuck = false;

            cluster.runUntil(primary::serves, 10, SECONDS);
            write(cluster);
        });
    }

    @Test
    void givenANodeWithASlotAndAHigherEpoch_whenItJoins_thenNoNodeRedirectsToItAndItYields() {
        int slot = 77;
        forEachCluster(cluster -> {
            List<SimNode> members = List.copyOf(cluster.nodes());
            NodeId owner = cluster.node(0).id();
            SimNode added = cluster.addUnknownNode();
            cluster.invariants.dispute(SlotSet.of(slot), added);
            added.command(new ClusterCommand.SetConfigEpoch(100));
            added.command(new ClusterCommand.AddSlots(List.of(new SlotRange(slot, slot))));

            cluster.meet(added, cluster.node(1));

            assertThat(added.view().isMine(slot)).isTrue();
            cluster.runUntil(
                    () -> {
                        for (SimNode member : members) {
                            assertThat(member.view().owners().owner(slot)).isEqualTo(owner);
                        }
                        return owner.equals(added.view().owners().owner(slot));
                    },
                    10,
                    SECONDS);
            assertHeals(cluster);
        });
    }

    @Test
    void givenAReplicaWithAHigherEpochOfItsOwn_whenItIsReset_thenItsPrimaryGoesOnServing() {
        forEachCluster(cluster -> {
            SimNode primary = cluster.node(0);
            SimNode added = cluster.addUnknownNode();
            added.host.files = SimHost.Files.AOF;
            added.command(new ClusterCommand.SetConfigEpoch(100));
            cluster.meet(added, primary);
            cluster.runFor(3_000);
            added.command(new ClusterCommand.Replicate(primary.id().value(), true));
            cluster.runFor(3_000);
            cluster.nodes()
                    .forEach(node ->
                            node.command(new ClusterCommand.ReleaseNode(added.id().value())));
            cluster.runFor(3_000);

            assertThat(added.command(new ClusterCommand.Reset(false, false)))
                    .isEqualTo(CommandResult.OK);
            cluster.runFor(3_000);

            assertThat(cluster.serving(0)).isSameAs(primary);
            write(cluster);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5})
    void givenAReleasedReplica_whenEachNodeForgetsItAsSoonAsItMay_thenItCanBeReset(int leaving) {
        forEachCluster(cluster -> {
            SimNode gone = cluster.node(leaving);
            String id = gone.id().value();
            List<SimNode> others =
                    cluster.nodes().stream().filter(node -> node.index != leaving).toList();
            others.forEach(node -> node.command(new ClusterCommand.ReleaseNode(id)));
            for (int ms = 0;
                    ms < 5_000
                            && others.stream()
                                    .anyMatch(node -> node.view().node(gone.id()) != null);
                    ms++) {
                others.forEach(node -> node.command(new ClusterCommand.Forget(id)));
                cluster.runFor(1);
            }

            assertThat(gone.command(new ClusterCommand.Reset(false, false)))
                    .isEqualTo(CommandResult.OK);
        });
    }

    @Test
    void givenANewNode_whenItIsToldToTakeALosslessSlot_thenItRefuses() {
        var cluster = start(1);
        SimNode owner = cluster.node(0);
        SimNode added = cluster.addUnknownNode();
        cluster.meet(added, owner);
        cluster.runFor(3_000);
        List<SlotRange> first = List.of(new SlotRange(0, 0));

        assertThat(added.command(new ClusterCommand.SetSlotNode(0, owner.id().value(), 0)))
                .isEqualTo(CommandResult.OK);
        added.command(new ClusterCommand.DelSlots(first));
        for (ClusterCommand command :
                List.of(
                        new ClusterCommand.AddSlots(first),
                        new ClusterCommand.SetSlotImporting(0, owner.id().value()),
                        new ClusterCommand.SetSlotNode(0, added.id().value(), 0))) {
            assertThat(String.valueOf(added.command(command))).contains("CLUSTER MIGRATESLOTS");
        }
    }

    @Test
    void givenAForgottenPrimary_whenItStarts_thenItNeverServes() {
        var cluster = start(1);
        SimNode old = cluster.node(0);
        cluster.kill(old);
        cluster.runFor(5_000);
        old.retired = true;
        for (SimNode node : cluster.nodes().subList(1, 6)) {
            assertThat(node.command(new ClusterCommand.Forget(old.id().value())))
                    .isEqualTo(CommandResult.OK);
        }

        cluster.restart(old);

        for (int i = 0; i < 100; i++) {
            cluster.runFor(100);
            assertThat(old.serves()).isFalse();
        }
    }

    @Test
    void givenMemoryStrength_whenAllMembersCrash_thenTheShardStaysDownUntilTheLossIsAccepted() {
        var cluster = LosslessScenarios.start(1, 3, 1, SimCluster.config(), false, 1);
        write(cluster);
        List<SimNode> shard = List.of(cluster.node(0), cluster.node(3));
        shard.forEach(cluster::powerOff);
        shard.forEach(cluster::restart);

        assertDown(cluster, 5_000);

        cluster.lossless.givenUp(Objects.requireNonNull(cluster.node(3).view().inSync().record()));
        assertThat(cluster.node(3).command(new ClusterCommand.AcceptLoss()))
                .isEqualTo(CommandResult.OK);
        assertHeals(cluster);
        assertThat(
                        Objects.requireNonNull(cluster.node(0).view().inSync().record())
                                .lossesAccepted())
                .isEqualTo(1);
    }

    @Test
    void givenAShardWithoutAnyNode_whenTheLossIsAcceptedOnABlankNode_thenItServesTheSlots() {
        var cluster = start(1);
        ShardRecord record = Objects.requireNonNull(cluster.node(0).view().inSync().record());
        cluster.powerOff(cluster.node(0));
        cluster.powerOff(cluster.node(3));
        SimNode blank = cluster.addUnknownNode();
        cluster.meet(blank, cluster.node(1));
        cluster.runFor(5_000);
        assertThat(blank.command(new ClusterCommand.Replicate(record.primary().value(), true)))
                .isEqualTo(CommandResult.OK);
        blank.command(new ClusterCommand.Failover(ClusterCommand.FailoverMode.FORCE));
        assertDown(cluster, 3_000);

        cluster.lossless.givenUp(record);
        assertThat(blank.command(new ClusterCommand.AcceptLoss())).isEqualTo(CommandResult.OK);

        write(cluster);
        assertThat(blank.slots()).isEqualTo(record.slots());
    }

    @Test
    void givenAKilledPrimary_whenItsReplicaTakesOver_thenWritesAreCommittedInAboutALease() {
        forEachCluster(cluster -> {
            cluster.kill(cluster.node(0));
            cluster.runUntil(
                    () -> cluster.node(3).host.inSync.tracker.committed() >= 0, 550, MILLISECONDS);
        });
    }
}
