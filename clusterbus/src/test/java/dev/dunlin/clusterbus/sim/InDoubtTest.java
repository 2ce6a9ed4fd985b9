// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.VoterSet;
import dev.dunlin.clusterbus.model.InSyncView;
import dev.dunlin.clusterbus.sim.SimInSync.Decided;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// A primary that stays alive answers exactly those of its waiting writes that survive. [LosslessInvariant] checks in every run that it
/// answers no others.
class InDoubtTest {
    private static final int SEEDS = Repetition.of("sim.seeds", 2, 100);
    private static final int SLOT = 0;
    private static final long TIMEOUT_MS = SimCluster.config().nodeTimeoutMs();

    private static void simulate(Consumer<SimCluster> story) {
        Seeds.forEachSeed(SEEDS, seed -> simulate(seed, story));
    }

    /// Three shards for an even seed, and otherwise one, in which all nodes vote.
    private static void simulate(long seed, Consumer<SimCluster> story) {
        boolean one = seed % 2 == 1;
        var config = SimCluster.config(10, one ? VoterSet.ALL : VoterSet.PRIMARIES);
        var cluster = LosslessScenarios.start(seed, one ? 1 : 3, 2, config, true, 1);
        cluster.node(0).host.busySlot = SLOT;
        story.accept(cluster);
    }

    /// Makes writes that the replicas have but cannot acknowledge, then some that they lack, and freezes the primary.
    private static SimNode freezeWithWaitingWrites(SimCluster cluster, boolean lastAreLost) {
        SimNode old = cluster.requireServing(SLOT);
        List<SimNode> replicas = cluster.replicasOf(old);
        replicas.forEach(replica -> replica.host.inSync.diskIsStuck = true);
        write(cluster, old);
        cluster.runUntil(
                () -> replicas.stream().anyMatch(has -> has.offset() == old.offset()), 1, SECONDS);
        if (lastAreLost) {
            replicas.forEach(replica -> replica.host.linkCut = true);
            write(cluster, old);
        }
        cluster.freeze(old);
        for (SimNode replica : replicas) {
            replica.host.inSync.diskIsStuck = false;
            replica.host.linkCut = false;
        }
        return old;
    }

    private static void write(SimCluster cluster, SimNode primary) {
        long before = primary.offset();
        cluster.runUntil(() -> primary.offset() > before, 1, SECONDS);
    }

    private static SimNode awaitNewPrimary(SimCluster cluster, SimNode old) {
        cluster.runUntil(() -> cluster.isServedByAnother(SLOT, old), 20, SECONDS);
        return cluster.requireServing(SLOT);
    }

    /// {@return whether each write that was in doubt has been answered, in their order}
    private static List<Boolean> checkAnswers(SimCluster cluster, SimNode old) {
        cluster.runUntil(() -> !old.host.inSync.hasWaitingWrites(), 10, SECONDS);
        cluster.runUntilAllAgree(30, SECONDS);
        List<Decided> writes =
                old.host.inSync.decided.stream().filter(each -> each.reply().isOfWrite()).toList();
        for (Decided write : writes) {
            int slot = write.reply().slot();
            Write now = cluster.requireServing(slot).host.data.of(slot);
            assertThat(write.isSent())
                    .as("a write is answered if it has survived")
                    .isEqualTo(now.contains(write.reply().history()));
        }
        return writes.stream().map(Decided::isSent).toList();
    }

    @Test
    void givenAFrozenPrimary_whenTheNewOneHasAllItsWrites_thenAllAreAnswered() {
        simulate(cluster -> {
            SimNode old = freezeWithWaitingWrites(cluster, false);
            awaitNewPrimary(cluster, old);
            cluster.runFor(5 * TIMEOUT_MS);

            cluster.thaw(old);

            assertThat(checkAnswers(cluster, old)).contains(true);
        });
    }

    @Test
    void givenAFrozenPrimary_whenItsLastWritesAreUndone_thenTheEarlierOnesAreAnswered() {
        simulate(cluster -> {
            SimNode old = freezeWithWaitingWrites(cluster, true);
            awaitNewPrimary(cluster, old);

            cluster.thaw(old);

            assertThat(checkAnswers(cluster, old)).startsWith(true).endsWith(false);
        });
    }

    @Test
    void givenAFrozenPrimary_whenTheNewOneIsReplacedToo_thenTheWritesThatSurviveAreAnswered() {
        simulate(cluster -> {
            SimNode old = freezeWithWaitingWrites(cluster, true);
            SimNode second = awaitNewPrimary(cluster, old);
            cluster.runFor(TIMEOUT_MS);
            cluster.replicasOf(second).stream()
                    .filter(replica -> !replica.frozen())
                    .forEach(replica ->
                            replica.command(
                                    new ClusterCommand.Failover(
                                            ClusterCommand.FailoverMode.COORDINATED)));
            cluster.runUntil(() -> cluster.isServedByAnother(SLOT, second), 20, SECONDS);

            cluster.thaw(old);

            assertThat(checkAnswers(cluster, old)).startsWith(true).endsWith(false);
        });
    }

    @Test
    void givenANewPrimaryWithAllWrites_whenItDiesBeforeItCommits_thenTheLostOnesAreNotAnswered() {
        // With other seeds, the old primary is elected again and nothing is lost.
        simulate(
                1,
                cluster -> {
                    SimNode old = cluster.requireServing(SLOT);
                    SimNode ahead = cluster.replicasOf(old).getFirst();
                    SimNode behind = cluster.replicasOf(old).getLast();
                    behind.host.linkCut = true;
                    ahead.host.inSync.diskIsStuck = true;
                    write(cluster, old);
                    cluster.runUntil(() -> ahead.offset() > behind.offset(), 1, SECONDS);
                    cluster.freeze(old);
                    cluster.runUntil(() -> ahead.view().isPrimary(), 20, SECONDS);
                    cluster.thaw(old);
                    cluster.runFor(TIMEOUT_MS * 3 / 10);

                    cluster.kill(ahead);
                    behind.host.linkCut = false;
                    ahead.host.inSync.diskIsStuck = false;
                    cluster.runUntil(() -> behind.view().isPrimary(), 20, SECONDS);
                    cluster.restart(ahead);

                    assertThat(checkAnswers(cluster, old)).contains(false);
                });
    }

    @Test
    void givenAWholeClusterApart_whenItComesBack_thenThePrimaryStaysAndAnswersAll() {
        simulate(cluster -> {
            SimNode primary = cluster.requireServing(SLOT);
            long term = leadership(primary).term();
            cluster.nodes().forEach(cluster::isolate);
            write(cluster, primary);
            cluster.runUntil(primary.host.inSync::hasRepliesInDoubt, 10, SECONDS);
            cluster.runFor(TIMEOUT_MS / 4);

            cluster.healAll();

            assertThat(checkAnswers(cluster, primary)).containsOnly(true);
            assertThat(leadership(primary).term()).isEqualTo(term);
        });
    }

    @Test
    void
            givenAnIsolatedPrimary_whenItLearnsNothing_thenItGivesUpAfterANodeTimeoutAndKeepsItsTerm() {
        simulate(cluster -> {
            SimNode primary = cluster.requireServing(SLOT);
            cluster.isolate(primary);
            write(cluster, primary);
            cluster.runUntil(primary.host.inSync::hasRepliesInDoubt, 10, SECONDS);

            cluster.runFor(TIMEOUT_MS * 9 / 10);
            assertThat(primary.host.inSync.hasRepliesInDoubt()).isTrue();
            cluster.runFor(TIMEOUT_MS / 10 + primary.config.tickIntervalMs());

            assertThat(primary.host.inSync.decided).isNotEmpty().noneMatch(Decided::isSent);
            cluster.runFor(3 * TIMEOUT_MS);
            assertThat(primary.view().inSync().leadership()).isNotNull();
        });
    }

    @Test
    void givenAPrimaryThatHearsNobody_whenAMemberCanTakeOver_thenItIsReplaced() {
        simulate(cluster -> {
            SimNode old = cluster.requireServing(SLOT);

            cluster.network.deaf.set(old.index);

            cluster.runUntil(
                    () -> cluster.isServedByAnother(SLOT, old), 4 * TIMEOUT_MS / 1000, SECONDS);
            assertThat(old.view().inSync().leadership()).isNull();
            cluster.healAll();
            cluster.runUntilAllAgree(30, SECONDS);
            assertThat(old.view().isPrimary()).isFalse();
        });
    }

    @Test
    void givenAPrimaryThatHearsNobody_whenNoMemberRuns_thenItKeepsItsTerm() {
        simulate(cluster -> {
            SimNode primary = cluster.requireServing(SLOT);
            long term = leadership(primary).term();
            cluster.network.deaf.set(primary.index);
            cluster.replicasOf(primary).forEach(cluster::kill);

            cluster.runFor(5 * TIMEOUT_MS);

            assertThat(leadership(primary).term()).isEqualTo(term);
        });
    }

    private static InSyncView.Leadership leadership(SimNode primary) {
        return Objects.requireNonNull(primary.view().inSync().leadership());
    }
}
