// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.engine.EngineConfig;
import dev.dunlin.clusterbus.engine.VoterSet;
import dev.dunlin.clusterbus.model.ClusterHealth;
import dev.dunlin.clusterbus.model.Location;
import dev.dunlin.clusterbus.model.ShardRecord;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Nodes that are lost for good, in both modes. [LosslessInvariant] checks all the time that no acknowledged write is missing.
class DisasterTest {
    private static final int SEEDS = Repetition.of(1, 10);

    private static SimCluster start(
            long seed, int shards, VoterSet voters, boolean lossless, boolean syncsAlways) {
        EngineConfig config = SimCluster.config(10, voters);
        int replicas = shards == 1 ? 2 : 1;
        SimCluster cluster =
                lossless
                        ? LosslessScenarios.start(seed, shards, replicas, config, syncsAlways, 1)
                        : SimCluster.start(seed, shards, replicas, config);
        cluster.nodes().forEach(node -> node.host.files = SimHost.Files.AOF);
        cluster.runFor(2_000);
        return cluster;
    }

    /// Waits until every slot has got another write, which in lossless mode is acknowledged. {@return the data of each slot then}
    private static List<Write> write(SimCluster cluster) {
        cluster.runUntilAllAgree(30, SECONDS);
        List<Integer> before = DataSet.SLOTS.stream().map(slot -> count(cluster, slot)).toList();
        cluster.runUntil(
                () ->
                        IntStream.range(0, before.size())
                                .allMatch(
                                        i -> count(cluster, DataSet.SLOTS.get(i)) > before.get(i)),
                60,
                SECONDS);
        return dataOf(cluster);
    }

    private static int count(SimCluster cluster, int slot) {
        SimNode server = cluster.serving(slot);
        return cluster.lossless.isOn
                ? cluster.lossless.acknowledgedWrites(slot)
                : server == null ? 0 : server.host.data.of(slot).count;
    }

    private static List<Write> dataOf(SimCluster cluster) {
        return DataSet.SLOTS.stream()
                .map(slot -> requireNonNull(cluster.serving(slot)).host.data.of(slot))
                .toList();
    }

    /// @param zones whether a place is a zone with a machine for each node, or one machine
    @ParameterizedTest
    @CsvSource({
        "3, false, false",
        "3, true, false",
        "3, false, true",
        "3, true, true",
        "1, false, false",
        "1, true, false",
        "1, true, true"
    })
    void givenAnyPlacementThatFailoversReach_whenAMachineOrZoneIsLost_thenTheClusterHealsByItself(
            int shards, boolean lossless, boolean zones) {
        int placements = shards == 1 ? 3 : 8;
        Seeds.forEachSeed(
                SEEDS,
                seed -> {
                    for (int variant = 0; variant < 3 * placements; variant++) {
                        SimCluster cluster = start(seed, shards, VoterSet.ALL, lossless, true);
                        place(cluster, shards, zones, variant / 3);

                        losePlace(cluster, variant % 3);

                        write(cluster);
                    }
                });
    }

    /// All four survivors must suspect the primary, so the slowest replica decides.
    @Test
    void givenAllNodesVote_whenAMachineIsLost_thenAReplicaServesSoonAfterTheNodeTimeout() {
        Seeds.forEachSeed(
                Repetition.of(10, 200),
                seed -> {
                    SimCluster cluster = start(seed, 3, VoterSet.ALL, false, true);
                    EngineConfig config = cluster.node(0).config;
                    cluster.runFor(seed % 10 * config.nodeTimeoutMs() / 10);
                    long lostMs = cluster.nowMs();

                    powerOff(cluster, 0);
                    cluster.runUntil(() -> cluster.node(3).serves(), 60, SECONDS);

                    assertThat(cluster.nowMs() - lostMs).isLessThan(config.nodeTimeoutMs() * 5 / 4);
                });
    }

    @Test
    void givenOnlyPrimariesVote_whenTheMachineWithTwoOfThemIsLost_thenNoSlotIsServed() {
        SimCluster cluster = start(1, 3, VoterSet.PRIMARIES, false, true);
        place(cluster, 3, false, 1);

        losePlace(cluster, 1);

        cluster.runFor(10_000);
        assertThat(DataSet.SLOTS).allMatch(slot -> cluster.serving(slot) == null);
    }

    /// Each of three places has the first primary of one shard, and the replica of another. With one shard, it has one node.
    private static int placeOf(SimNode node) {
        return (node.index + node.index / 3) % 3;
    }

    /// @param placement has a digit for each shard, which says which of its nodes leads it
    private static void place(SimCluster cluster, int shards, boolean zones, int placement) {
        for (SimNode node : cluster.nodes()) {
            node.locate(
                    zones
                            ? Location.of("z" + placeOf(node), "m" + node.index)
                            : Location.of("", "m" + placeOf(node)));
        }
        int size = cluster.nodes().size() / shards;
        for (int shard = 0, digits = placement; shard < shards; shard++, digits /= size) {
            SimNode leader = cluster.node(shard + shards * (digits % size));
            if (!leader.serves()) {
                leader.command(
                        new ClusterCommand.Failover(ClusterCommand.FailoverMode.COORDINATED));
                cluster.runUntil(leader::serves, 10, SECONDS);
            }
        }
        cluster.runFor(3_000);
    }

    private static void losePlace(SimCluster cluster, int place) {
        powerOff(cluster, place);
        cluster.runFor(3_000);
    }

    private static void powerOff(SimCluster cluster, int place) {
        cluster.nodes().stream().filter(node -> placeOf(node) == place).forEach(cluster::powerOff);
    }

    @ParameterizedTest
    @CsvSource({
        "3, PRIMARIES, false",
        "3, PRIMARIES, true",
        "3, ALL, false",
        "3, ALL, true",
        "1, ALL, false",
        "1, ALL, true"
    })
    void givenAnySubsetOfNodesIsLost_whenRecovered_thenAllSlotsAreServedAndTheLostNodesStayOut(
            int shards, VoterSet voters, boolean lossless) {
        Seeds.forEachSeed(
                SEEDS,
                seed -> {
                    for (int subset = 1; subset < (shards == 1 ? 7 : 63); subset++) {
                        loseAndRecover(start(seed, shards, voters, lossless, true), subset, false);
                    }
                });
    }

    /// With `everysec`, a crash ends a membership. The processes lose nothing here, so the newest copy has every write.
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void givenAllOtherNodesHaveCrashedToo_whenRecovered_thenNothingIsLost(int shards) {
        Seeds.forEachSeed(
                SEEDS,
                seed -> {
                    for (int subset = 0; subset < 7; subset++) {
                        loseAndRecover(
                                start(seed, shards, VoterSet.ALL, true, false), subset, true);
                    }
                });
    }

    /// A primary is cut off for up to three node timeouts, so its replica may be at any step of an election when the keepers are lost.
    @Test
    void givenACutOffPrimary_whenItsKeepersAreLostAndReplaced_thenNoWriteIsLost() {
        Seeds.forEachSeed(
                Repetition.of(30, 1000),
                seed -> {
                    SimCluster cluster = start(seed, 3, VoterSet.ALL, true, true);
                    var random = new SplittableRandom(seed);
                    Map<ShardId, SlotSet> shards = slotsByShard(cluster);
                    SimNode primary = cluster.node(0);
                    long timeoutMs = primary.config.nodeTimeoutMs();
                    write(cluster);
                    List<SimNode> lost =
                            cluster.nodes().stream()
                                    .filter(node -> recordOf(primary).hasKeeper(node.id()))
                                    .limit(2)
                                    .toList();
                    cluster.isolate(primary);
                    cluster.runFor(random.nextLong(3 * timeoutMs));
                    lost.forEach(cluster::powerOff);
                    cluster.runFor(random.nextLong(timeoutMs));
                    cluster.healAll();
                    cluster.runFor(3 * timeoutMs);

                    new Rescuer(cluster, lost).recover(shards);

                    write(cluster);
                });
    }

    private static Map<ShardId, SlotSet> slotsByShard(SimCluster cluster) {
        Map<ShardId, SlotSet> shards = new TreeMap<>();
        cluster.nodes().stream()
                .filter(SimNode::serves)
                .forEach(node -> shards.put(node.shard(), node.slots()));
        return shards;
    }

    private static ShardRecord recordOf(SimNode node) {
        return requireNonNull(node.view().inSync().record());
    }

    /// A loss is counted if all members are lost, or if one is and no majority of the keepers can say that the others are in sync.
    private static void assertLossesCounted(
            SimCluster cluster, ShardRecord before, List<SimNode> lost) {
        long members = lost.stream().filter(node -> before.hasMember(node.id())).count();
        long keepers = lost.stream().filter(node -> before.hasKeeper(node.id())).count();
        ShardRecord after = recordOf(cluster.requireServing(before.slots().next(0)));
        boolean mayHaveLost = members == before.members().size() || (members > 0 && keepers > 1);
        if ((after.lossesAccepted() > 0) != mayHaveLost) {
            throw cluster.failure("wrong count of losses: " + before + " became " + after);
        }
        if (members == 0) {
            assertThat(after.members()).containsExactlyInAnyOrderElementsOf(before.members());
        }
    }

    /// @param subset a bit for each node that is lost
    private static void loseAndRecover(SimCluster cluster, int subset, boolean othersCrash) {
        cluster.trace.say(cluster.clock, "--", "--- subset " + Integer.toBinaryString(subset));
        Map<ShardId, SlotSet> shards = slotsByShard(cluster);
        List<SimNode> lost =
                cluster.nodes().stream().filter(node -> (subset >> node.index & 1) == 1).toList();
        List<ShardRecord> records =
                cluster.nodes().stream()
                        .filter(node -> cluster.lossless.isOn && !othersCrash && node.serves())
                        .map(DisasterTest::recordOf)
                        .toList();
        lost.forEach(cluster::powerOff);
        if (othersCrash) {
            List<SimNode> others =
                    cluster.nodes().stream().filter(node -> !lost.contains(node)).toList();
            others.forEach(cluster::kill);
            others.forEach(cluster::restart);
        }
        cluster.runFor(5_000);

        new Rescuer(cluster, lost).recover(shards);

        List<Write> recovered = write(cluster);
        records.forEach(before -> assertLossesCounted(cluster, before, lost));
        lost.forEach(cluster::restart);
        long untilMs = cluster.nowMs() + 5_000;
        cluster.runUntil(
                () -> cluster.nowMs() > untilMs || lost.stream().anyMatch(SimNode::serves),
                10,
                SECONDS);
        if (!lost.stream()
                .allMatch(node -> node.view().health().reason() == ClusterHealth.Reason.LOST)) {
            throw cluster.failure("a lost node is back");
        }
        lost.forEach(cluster::kill);
        List<Write> later = write(cluster);
        for (int i = 0; i < later.size(); i++) {
            assertThat(later.get(i).contains(recovered.get(i))).isTrue();
        }
        for (SimNode node : cluster.nodes()) {
            if (node.running()
                    && lost.stream().anyMatch(gone -> node.view().node(gone.id()) != null)) {
                throw cluster.failure("n" + node.index + " still lists a lost node");
            }
        }
    }

    @Test
    void
            givenANodeThatWasToldOfItsLoss_whenItRestartsAloneAndIsThenReset_thenItCanJoinAsANewNode() {
        SimCluster cluster = start(1, 3, VoterSet.ALL, true, true);
        SimNode node = cluster.node(3);
        assertThat(cluster.node(0).command(new ClusterCommand.DeclareLost(node.id().value())))
                .isNotEqualTo(CommandResult.OK);
        loseAndRecover(cluster, 1 << 3, false);
        cluster.isolate(node);
        cluster.restart(node);
        cluster.runFor(3_000);
        assertThat(node.view().health().reason()).isEqualTo(ClusterHealth.Reason.LOST);
        cluster.healAll();

        assertThat(node.command(new ClusterCommand.Reset(true, false))).isEqualTo(CommandResult.OK);
        node.command(
                new ClusterCommand.Meet(cluster.node(0).ip, SimCluster.PORT, SimCluster.BUS_PORT));

        write(cluster);
    }
}
