// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.ClusterCommand.FailoverMode;
import dev.dunlin.clusterbus.engine.EngineConfig;
import dev.dunlin.clusterbus.model.ClusterHealth;
import dev.dunlin.testkit.Seeds;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// One sequence of faults each, in a cluster of three shards. Node 0 is the primary of slot 0 and node 3 its replica; node 1 is another
/// primary and node 4 its replica. [DataInvariant] is checked all the time.
class DataLossTest {
    private static final int SEEDS = 10;

    private static SimCluster start(long seed, SimHost.Files files) {
        return start(seed, files, SimCluster.config());
    }

    private static SimCluster start(long seed, SimHost.Files files, EngineConfig config) {
        var cluster = SimCluster.start(seed, 3, 1, config);
        cluster.nodes().forEach(node -> node.host.files = files);
        cluster.runUntil(() -> cluster.node(3).host.data.of(0).count > 1, 30, SECONDS);
        assertThat(cluster.data.safeWrites()).isPositive();
        return cluster;
    }

    /// Lets all nodes agree, and checks that slot 0 has every write of `history`.
    private static void assertKept(SimCluster cluster, Write history) {
        cluster.runUntilAllAgree(30, SECONDS);
        cluster.runFor(1_000);
        assertThat(history.count).isPositive();
        assertThat(Objects.requireNonNull(cluster.serving(0)).host.data.of(0).contains(history))
                .isTrue();
    }

    @Test
    void givenAPrimaryWithoutFiles_whenItRestartsWithinItsLease_thenItsReplicaServesAtOnce() {
        Seeds.forEachSeed(
                SEEDS,
                seed -> {
                    var cluster =
                            start(
                                    seed,
                                    SimHost.Files.NONE,
                                    SimCluster.config().withNodeTimeoutMs(5_000));
                    cluster.runFor(10_000);
                    cluster.kill(cluster.node(0));
                    cluster.node(0).host.loseFiles();
                    Write replicated = cluster.node(3).host.data.of(0);

                    cluster.restart(cluster.node(0));

                    cluster.runUntil(() -> cluster.serving(0) == cluster.node(3), 1, SECONDS);
                    assertKept(cluster, replicated);
                });
    }

    @Test
    void givenAFrozenReplica_whenItsPrimaryRestartsWithoutFiles_thenTheShardIsDownUntilItThaws() {
        Seeds.forEachSeed(
                SEEDS,
                seed -> {
                    var cluster = start(seed, SimHost.Files.NONE);
                    cluster.freeze(cluster.node(3));
                    cluster.kill(cluster.node(0));
                    cluster.node(0).host.loseFiles();

                    cluster.restart(cluster.node(0));
                    cluster.runFor(8_000);

                    assertThat(cluster.node(0).view().health().reason())
                            .isEqualTo(ClusterHealth.Reason.RECOVERING);
                    assertThat(cluster.node(1).view().health().slotsFail())
                            .isEqualTo(cluster.node(0).slots().count());
                    Write replicated = cluster.node(3).host.data.of(0);
                    cluster.thaw(cluster.node(3));
                    assertKept(cluster, replicated);
                });
    }

    @Test
    void givenAReplicaThatIsGone_whenItsPrimaryRestarts_thenItServesAfterABoundedWait() {
        var cluster = start(1, SimHost.Files.AOF);
        SimNode primary = cluster.node(0);
        cluster.kill(cluster.node(3));
        cluster.kill(primary);
        cluster.restart(primary);
        cluster.runUntil(primary::serves, 2_100, MILLISECONDS);

        cluster.powerOff(cluster.node(3));
        cluster.kill(primary);
        cluster.restart(primary);
        cluster.runUntil(primary::serves, 10_100, MILLISECONDS);

        cluster.kill(primary);
        cluster.restart(primary);
        primary.command(new ClusterCommand.Forget(cluster.node(3).id().value()));
        cluster.runUntil(primary::serves, 2_100, MILLISECONDS);
    }

    @Test
    void givenAShardThatRestarts_whenTheReplicaHasTheNewerFile_thenThatFileWins() {
        Seeds.forEachSeed(
                SEEDS,
                seed -> {
                    var cluster = start(seed, SimHost.Files.NONE);
                    cluster.node(0).host.saveNow();
                    cluster.runFor(3_000);
                    cluster.node(3).host.saveNow();
                    Write saved = cluster.node(3).host.data.of(0);
                    cluster.kill(cluster.node(0));
                    cluster.kill(cluster.node(3));

                    cluster.restart(cluster.node(0));
                    cluster.runFor(seed * 80);
                    cluster.restart(cluster.node(3));

                    assertKept(cluster, saved);
                });
    }

    @Test
    void givenAFormerPrimaryWithAHigherOffset_whenTheNewPrimaryRestarts_thenTheLaterHistoryWins() {
        Seeds.forEachSeed(
                SEEDS,
                seed -> {
                    var cluster = start(seed, SimHost.Files.AOF);
                    SimNode former = cluster.node(0);
                    SimNode newPrimary = cluster.node(3);
                    newPrimary.host.linkCut = true;
                    cluster.runFor(12_000);
                    cluster.kill(former);
                    cluster.runFor(4_000);
                    newPrimary.host.linkCut = false;
                    Write written = newPrimary.host.data.of(0);
                    cluster.kill(newPrimary);
                    assertThat(former.offset()).isGreaterThan(newPrimary.offset());

                    cluster.restart(former);
                    cluster.restart(newPrimary);

                    assertKept(cluster, written);
                });
    }

    @Test
    void
            givenAnIsolatedFormerPrimary_whenTheNewPrimaryMigratesASlotAndRestartsEmpty_thenItTakesOver() {
        Seeds.forEachSeed(
                SEEDS,
                seed -> {
                    var cluster = start(seed, SimHost.Files.NONE);
                    SimNode newPrimary = cluster.node(3);
                    Write replicated = newPrimary.host.data.of(0);
                    cluster.isolate(cluster.node(0));
                    cluster.runUntil(newPrimary::serves, 5, SECONDS);
                    SlotMigration.begin(
                            cluster, DataSet.SLOTS.get(1), newPrimary, cluster.node(1), 100);
                    cluster.runFor(3_000);
                    assertThat(cluster.serving(DataSet.SLOTS.get(1))).isSameAs(cluster.node(1));
                    cluster.kill(newPrimary);
                    newPrimary.host.loseFiles();

                    cluster.healAll();
                    cluster.restart(newPrimary);

                    assertKept(cluster, replicated);
                });
    }

    @Test
    void givenABlankNodeAtAPrimarysAddress_whenItAnswers_thenTheReplicaTakesOverInAboutALease() {
        Seeds.forEachSeed(
                SEEDS,
                seed -> {
                    var cluster = start(seed, SimHost.Files.NONE);
                    cluster.kill(cluster.node(0));

                    cluster.addBlankAt(cluster.node(0));

                    cluster.runUntil(
                            () -> cluster.serving(0) == cluster.node(3), 700, MILLISECONDS);
                });
    }

    @Test
    void givenAReplicaThatMissedTheFailure_whenABlankNodeHasThePrimarysAddress_thenItTakesOver() {
        Seeds.forEachSeed(
                SEEDS,
                seed -> {
                    var cluster = start(seed, SimHost.Files.NONE);
                    Write replicated = cluster.node(3).host.data.of(0);
                    cluster.isolate(cluster.node(3));
                    cluster.kill(cluster.node(0));
                    cluster.runFor(3_000);
                    cluster.addBlankAt(cluster.node(0));
                    cluster.runFor(3_000);

                    cluster.healAll();

                    cluster.runUntil(() -> cluster.serving(0) == cluster.node(3), 10, SECONDS);
                    assertThat(cluster.node(3).host.data.of(0).contains(replicated)).isTrue();
                });
    }

    @Test
    void givenAForgottenPrimary_whenItStartsAndCannotHearTheNewPrimary_thenItNeverServes() {
        Seeds.forEachSeed(
                SEEDS,
                seed -> {
                    var cluster = start(seed, SimHost.Files.AOF);
                    SimNode old = cluster.node(0);
                    cluster.kill(old);
                    cluster.runFor(2_000);
                    old.retired = true;
                    cluster.nodes()
                            .forEach(node ->
                                    node.command(new ClusterCommand.Forget(old.id().value())));
                    cluster.cutOneWay(cluster.node(3), old);

                    cluster.restart(old);
                    cluster.runFor(15_000);

                    assertThat(old.serves()).isFalse();
                    assertThat(cluster.serving(0)).isSameAs(cluster.node(3));
                });
    }

    @Test
    void givenACandidate_whenItFreezesOrDiesAtAnyStepOfAManualFailover_thenLaterWritesAreKept() {
        Seeds.forEachSeed(
                40,
                seed -> {
                    var cluster = start(seed, SimHost.Files.AOF);
                    SimNode candidate = cluster.node(3);
                    candidate.command(new ClusterCommand.Failover(FailoverMode.COORDINATED));
                    cluster.runFor(seed / 2);
                    if (seed % 2 == 0) {
                        cluster.freeze(candidate);
                    } else {
                        cluster.powerOff(candidate);
                    }
                    cluster.runFor(12_000);
                    Write written = cluster.node(0).host.data.of(0);

                    if (candidate.running()) {
                        cluster.thaw(candidate);
                    } else {
                        cluster.restart(candidate);
                    }

                    cluster.runFor(5_000);
                    assertKept(cluster, written);
                });
    }

    @Test
    void givenAReplicaWithFilesOfItsFormerShard_whenItRestartsAndAnyAgeMayStand_thenItDoesNot() {
        Seeds.forEachSeed(
                SEEDS,
                seed -> {
                    var cluster = start(seed, SimHost.Files.AOF, SimCluster.config(0));
                    SimNode moved = cluster.node(4);
                    cluster.kill(cluster.node(3));
                    moved.host.linkCut = true;
                    moved.command(new ClusterCommand.Replicate(cluster.node(0).id().value(), true));
                    cluster.runFor(500);
                    Write written = cluster.node(0).host.data.of(0);
                    cluster.kill(cluster.node(0));
                    cluster.kill(moved);

                    cluster.restart(moved);
                    cluster.runFor(10_000);

                    assertThat(moved.view().isPrimary()).isFalse();
                    moved.host.linkCut = false;
                    cluster.restart(cluster.node(0));
                    assertKept(cluster, written);
                });
    }

    @Test
    void givenATargetWhoseReplicaIsDisconnected_whenASlotIsMigratedToIt_thenTheSourceKeepsIt() {
        var cluster = start(1, SimHost.Files.NONE);
        cluster.node(4).host.linkCut = true;
        cluster.runFor(100);

        SlotMigration.begin(cluster, 0, cluster.node(0), cluster.node(1), 100);
        cluster.runFor(3_000);
        cluster.kill(cluster.node(1));
        cluster.runFor(3_000);

        assertThat(cluster.serving(0)).isSameAs(cluster.node(0));
    }

    @Test
    void givenADumpOlderThanAMigration_whenItsNodeRestarts_thenTheOldKeysGoAndNoSlotIsOpened() {
        var cluster = SimCluster.start(1, 3, 0);
        SimNode source = cluster.node(0);
        source.host.files = SimHost.Files.NONE;
        cluster.runFor(3_000);
        source.host.saveNow();
        assertThat(source.host.data.of(0).count).isPositive();
        SlotMigration.begin(cluster, 0, source, cluster.node(1), 100);
        cluster.runFor(3_000);
        cluster.kill(source);

        cluster.restart(source);
        cluster.runFor(3_000);

        assertThat(source.host.data.of(0).count).isZero();
        assertThat(source.view().importing()).isEmpty();
        assertThat(cluster.serving(0)).isSameAs(cluster.node(1));
    }
}
