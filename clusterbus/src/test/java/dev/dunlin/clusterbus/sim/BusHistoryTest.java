// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.dunlin.base.cluster.BusHistory;
import dev.dunlin.base.cluster.BusHistory.Absence;
import dev.dunlin.base.cluster.BusHistory.Outage;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What nodes remember of failures, read as a control plane reads it. Their clocks differ.
class BusHistoryTest {
    private static final long TOLERANCE_MS = 300;

    private static SimCluster start(long seed) {
        var cluster = SimCluster.start(seed, 3, 1);
        cluster.runFor(2_000 + Math.floorMod(seed, 997));
        return cluster;
    }

    private static BusHistory historyOf(SimNode node) {
        return BusHistory.of(node.view().history().fields(node.nowMs()), node.cluster().nowMs());
    }

    private static List<Outage> outagesAfter(long timeMs, SimCluster cluster) {
        return cluster.nodes().stream()
                .flatMap(node -> historyOf(node).outages().stream())
                .filter(outage -> outage.untilMs() > timeMs)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void givenAPrimary_whenItIsReplacedAndReturns_thenTheNewOneKnowsAllTimes(boolean frozen) {
        Seeds.forEachSeed(
                Repetition.of(5, 100),
                seed -> {
                    var cluster = start(seed);
                    SimNode old = cluster.requireServing(0);
                    long failedMs = cluster.nowMs();
                    if (frozen) {
                        cluster.freeze(old);
                    } else {
                        cluster.kill(old);
                    }
                    cluster.runUntil(() -> cluster.isServedByAnother(0, old), 60, SECONDS);
                    long servedMs = cluster.nowMs();
                    cluster.runFor(3_000);
                    long backMs = cluster.nowMs();
                    if (frozen) {
                        cluster.thaw(old);
                    } else {
                        cluster.restart(old);
                    }
                    cluster.runFor(5_000);

                    Absence absence =
                            assertThat(historyOf(cluster.requireServing(0)).absences())
                                    .singleElement()
                                    .actual();
                    assertThat(absence.node()).isEqualTo(old.id());
                    assertThat(absence.sinceMs()).isCloseTo(failedMs, within(TOLERANCE_MS));
                    assertThat(absence.failedMs()).isBetween(absence.sinceMs(), servedMs);
                    assertThat(absence.backMs()).isCloseTo(backMs, within(TOLERANCE_MS));
                    assertThat(outagesAfter(failedMs, cluster))
                            .hasSize(3)
                            .allSatisfy(outage -> {
                                assertThat(outage.cause()).isEqualTo(old.id());
                                assertThat(outage.slots()).isBetween(5461, 5462);
                                assertThat(outage.sinceMs())
                                        .isCloseTo(failedMs, within(TOLERANCE_MS));
                                assertThat(outage.untilMs())
                                        .isCloseTo(servedMs, within(TOLERANCE_MS));
                            });
                });
    }

    @Test
    void givenAReplica_whenItIsCutOffFrozenOrRestarted_thenNoNodeReportsAnOutage() {
        var cluster = start(1);
        long startMs = cluster.nowMs();
        SimNode replica = cluster.replicasOf(cluster.requireServing(0)).getFirst();

        cluster.isolate(replica);
        cluster.runFor(5_000);
        cluster.healAll();
        cluster.runFor(3_000);
        assertThat(historyOf(replica).absences()).hasSize(5).noneMatch(Absence::hasFailed);
        cluster.freeze(replica);
        cluster.runFor(5_000);
        cluster.thaw(replica);
        cluster.runFor(3_000);
        assertThat(historyOf(replica).absences()).hasSize(5);
        cluster.kill(replica);
        cluster.restart(replica);
        cluster.runFor(5_000);

        assertThat(outagesAfter(startMs, cluster)).isEmpty();
    }

    @Test
    void givenAllNodesAreKilled_whenTheyRestart_thenTheOwnersReportAnOutageSinceTheirStart() {
        var cluster = start(1);
        cluster.nodes().forEach(cluster::kill);
        cluster.runFor(20_000);
        long restartMs = cluster.nowMs();
        cluster.nodes().forEach(cluster::restart);
        cluster.runFor(10_000);

        assertThat(cluster.nodes()).allMatch(node -> historyOf(node).restarted());
        assertThat(cluster.nodes()).allMatch(node -> historyOf(node).absences().isEmpty());
        assertThat(outagesAfter(restartMs, cluster))
                .filteredOn(Outage::restart)
                .isNotEmpty()
                .allMatch(outage -> outage.sinceMs() == restartMs);
    }

    @Test
    void givenAReplicaThatRestartsAlone_whenItLeadsAtTheEnd_thenItReportsTheMissingSlots() {
        var cluster = start(1);
        SimNode old = cluster.requireServing(0);
        SimNode replica = cluster.replicasOf(old).getFirst();
        cluster.nodes().forEach(cluster::kill);
        cluster.restart(replica);
        cluster.runFor(3_000);
        replica.command(new ClusterCommand.Failover(ClusterCommand.FailoverMode.TAKEOVER));
        cluster.nodes().stream()
                .filter(node -> !node.equals(old) && !node.equals(replica))
                .forEach(cluster::restart);
        cluster.runFor(10_000);

        assertThat(historyOf(replica).outages())
                .singleElement()
                .satisfies(outage -> assertThat(outage.slots()).isGreaterThan(5461));
    }

    @Test
    void givenANodeThatKeepsFailing_whenItsPeerIsAsked_thenOnlyTheLatestAbsencesAreKept() {
        var cluster = SimCluster.start(1, 1, 1);
        cluster.runFor(2_000);
        for (int i = 0; i < 40; i++) {
            cluster.kill(cluster.node(1));
            cluster.runFor(400);
            cluster.restart(cluster.node(1));
            cluster.runFor(400);
        }

        assertThat(historyOf(cluster.node(0)).absences())
                .hasSize(32)
                .anyMatch(absence -> absence.backMs() >= cluster.nowMs() - 400);
    }
}
