// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import static dev.dunlin.node.memory.SimulatedMemory.UNUSED_BYTES_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import dev.dunlin.node.client.SimulatedClient.Habit;
import dev.dunlin.node.client.SimulatedClient.Plan;
import dev.dunlin.node.client.SimulatedLog.Mode;
import dev.dunlin.node.client.SimulatedNode.Bug;
import dev.dunlin.node.client.Workloads.Group;
import dev.dunlin.node.memory.SimulatedMemory;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Groups of clients want several times the room, while commits hang, the lease expires and scripts take long. Memory stays bounded,
/// everybody is served, short commands stay quick, no client that makes progress is disconnected or refused, no reply of a write is lost,
/// and none leaves too early.
class ConnectionSimulationTest {
    private static final List<Group> GROUPS = List.of(Group.values());
    private static final long MIB = 1 << 20;

    /// Some client that is not endless must get a reply within this time, or a stuck one must go. It is enough for all
    /// others to have a turn.
    private static final long PROGRESS_MS_MAX = 200_000;

    @Test
    void givenClientsThatWantMoreThanTheRoom_whenTheyWork_thenAllAreServedInTurn() {
        Seeds.forEachSeed(
                Repetition.of("connection.seeds", 10, 1000), seed -> simulate(seed, Bug.NONE));
    }

    /// @param firstSeed saves the time of earlier seeds, which pass
    @ParameterizedTest
    @CsvSource({
        "SCRIPTS_DO_NOT_ASK, 14, the process exceeds its memory limit",
        "REPLIES_SKIP_COMMIT, 2, a reply leaves before its commit"
    })
    void givenAPlantedBug_whenSimulated_thenACheckFails(Bug bug, int firstSeed, String failure) {
        assertThatThrownBy(
                        () -> LongStream.range(firstSeed, 300).forEach(seed -> simulate(seed, bug)))
                .hasMessageContaining(failure);
    }

    @Test
    void givenWaitingReplies_whenThePrimaryIsReplaced_thenExactlyThoseThatSurviveAreSent() {
        Seeds.forEachSeed(
                Repetition.of("connection.seeds", 20, 1000),
                seed -> FailoverRun.simulate(seed, Bug.NONE));
    }

    @ParameterizedTest
    @CsvSource({
        "REPLIES_IGNORE_FORK, a reply leaves before its commit",
        "OUTCOME_IS_IGNORED, a reply that is known is not sent",
        "DOUBT_NEVER_ENDS, replies are held for too long"
    })
    void givenAPlantedBug_whenThePrimaryIsReplaced_thenACheckFails(Bug bug, String failure) {
        assertThatThrownBy(() ->
                        LongStream.range(0, 50).forEach(seed -> FailoverRun.simulate(seed, bug)))
                .hasMessageContaining(failure);
    }

    @Test
    void givenHeldWrites_whenACrowdSendsWholeRequests_thenAllWaitTheirTurn() {
        long roomBytes = 16 * MIB;
        var memory = new SimulatedMemory(roomBytes, 0, 0);
        var log = new SimulatedLog(Mode.LOSSLESS);
        List<Step> round = List.of(Step.of(Step.Kind.POP, "key", 0).sending(1, 60_000));
        var plan = new Plan("a writer", Habit.READS_WHILE_SENDING, round, 1, 100, MIB);
        try (var node =
                new SimulatedNode(
                        new Random(1), memory, SimulatedMemory.shares(roomBytes), log, Bug.NONE)) {
            List<SimulatedClient> crowd =
                    Stream.generate(() -> new SimulatedClient(node, plan)).limit(1000).toList();

            while (node.nowMs() < 5_000) {
                log.hasLease = node.nowMs() > 1_000;
                node.step();
            }

            assertThat(crowd).allMatch(SimulatedClient::isDone);
        }
    }

    @Test
    void givenClientsThatCloseTheirSendingSide_whenTheyMustWaitForMemory_thenAllAreAnswered() {
        long roomBytes = 16 * MIB;
        var memory = new SimulatedMemory(roomBytes, 0, 0);
        var log = new SimulatedLog(Mode.LOSSLESS);
        List<Step> round = Collections.nCopies(3, Step.of(Step.Kind.READ, "key", MIB));
        var plan = new Plan("a reader", Habit.READS_WHILE_SENDING, round, 1, 100, MIB / 4);
        try (var node =
                new SimulatedNode(
                        new Random(1), memory, SimulatedMemory.shares(roomBytes), log, Bug.NONE)) {
            List<SimulatedClient> crowd =
                    Stream.generate(() -> new SimulatedClient(node, plan)).limit(40).toList();
            crowd.forEach(client -> client.endsInput = true);

            while (node.nowMs() < 20_000) {
                node.step();
            }

            assertThat(crowd).allMatch(SimulatedClient::isGone);
        }
    }

    /// What happens to the node during a run.
    ///
    /// @param growingBytes data grows into this part of the room
    /// @param hangMs for how long the disk and the replicas hang in every 10 s
    /// @param leaseGapMs the same for the lease
    private record Events(
            long growingBytes,
            boolean logBorrows,
            boolean slowScripts,
            boolean crowd,
            long hangMs,
            long leaseGapMs) {
        static Events draw(Random random, long roomBytes) {
            return new Events(
                    random.nextInt(3) == 0 ? roomBytes / 4 : 0,
                    random.nextInt(3) == 0,
                    random.nextInt(3) == 0,
                    random.nextInt(3) == 0,
                    random.nextInt(4) == 0 ? random.nextInt(7000) : 0,
                    random.nextInt(6) == 0 ? random.nextInt(2000) : 0);
        }

        /// Writes wait for a commit, the lease and a slow script, and when data grows into memory that readers hold.
        boolean mayDelayWrites() {
            return growingBytes > 0 || slowScripts || hangMs > 0 || leaseGapMs > 0;
        }

        void apply(SimulatedNode node, long leastRoomBytes) {
            SimulatedMemory memory = node.memory;
            long nowMs = node.nowMs();
            memory.dataBytes =
                    Math.min(
                            SimulatedMemory.ROOM_BYTES_MAX - leastRoomBytes,
                            memory.dataBytes + growingBytes / 1000);
            if (!logBorrows || nowMs % 8_000 >= 3_000) {
                memory.logBytes = 0;
            } else if (memory.account.canLend()) {
                memory.logBytes += leastRoomBytes / 500;
            }
            node.log.hangs = (nowMs + 9_500) % 10_000 < hangMs;
            node.log.hasLease = (nowMs + 9_000) % 10_000 >= leaseGapMs;
        }
    }

    static void simulate(long seed, Bug bug) {
        // The first numbers of a Random are alike for neighbouring seeds.
        var random = new Random(new SplittableRandom(seed).nextLong());
        // The node really copies all bytes, so a large room is rare.
        long roomBytes = (random.nextInt(20) == 0 ? 72 : random.nextInt(3) == 0 ? 32 : 16) * MIB;
        Events events = Events.draw(random, roomBytes);
        var memory =
                new SimulatedMemory(
                        roomBytes + events.growingBytes,
                        random.nextInt(4) == 0 ? 0 : random.nextLong(UNUSED_BYTES_MAX),
                        random.nextBoolean() ? 0 : random.nextDouble(0.1));
        var log =
                new SimulatedLog(
                        seed % 2 == 0
                                ? Mode.LOSSLESS
                                : random.nextInt(2) == 0 ? Mode.ASYNC : Mode.SYNCED);
        try (var node =
                new SimulatedNode(random, memory, SimulatedMemory.shares(roomBytes), log, bug)) {
            run(node, new Workloads(random, roomBytes), events);
            node.checkCleanUp();
        }
    }

    private static void run(SimulatedNode node, Workloads workloads, Events events) {
        List<Group> groups = new ArrayList<>();
        List<Plan> plans = new ArrayList<>();
        for (int i = workloads.random().nextInt(1, 5); i > 0; i--) {
            groups.add(GROUPS.get(workloads.random().nextInt(GROUPS.size())));
            plans.addAll(workloads.draw(groups.getLast()));
        }
        if (events.slowScripts) {
            plans.add(workloads.slowScripts());
        }
        if (events.crowd) {
            plans.addAll(workloads.crowd());
        }
        List<SimulatedClient> awaited = new ArrayList<>();
        for (Plan plan : plans) {
            var client = new SimulatedClient(node, plan);
            if (plan.isHealthy() && plan.rounds() != Workloads.ENDLESS) {
                awaited.add(client);
            }
        }
        SimulatedClient writer = probe(node, Step.Kind.POP);
        SimulatedClient limiter = probe(node, Step.Kind.SCRIPT);

        long progressMs = 0;
        while (!awaited.isEmpty() || node.nowMs() < 5_000) {
            events.apply(node, workloads.roomBytes());
            int connected = node.parts.registry.count();
            node.step();
            progressMs = node.parts.registry.count() < connected ? node.nowMs() : progressMs;
            for (SimulatedClient client : awaited) {
                progressMs = Math.max(progressMs, client.repliedAtMs);
            }
            awaited.removeIf(SimulatedClient::isDone);
            if (node.nowMs() - progressMs > PROGRESS_MS_MAX) {
                fail("beside " + groups + ", a client starves: " + awaited.getFirst());
            }
        }

        // The client reads its reply in the step after it has sent the command. A sync or a commit
        // takes two more; see SimulatedLog.step.
        long quickMsMax = (node.log.mode == Mode.ASYNC ? 1L : 3L) * SimulatedNode.STEP_MS;
        if (!events.mayDelayWrites() && groups.stream().noneMatch(Group::mayDelayWrites)) {
            assertThat(writer.longestRoundMs)
                    .as("a short write beside " + groups)
                    .isLessThanOrEqualTo(quickMsMax);
        }
        // Scripts wait while the reserve is in use. The log can shrink the room after it was given
        // out, and the first bytes of a crowd count towards the reserve.
        if (!events.mayDelayWrites()
                && !events.logBorrows
                && !events.crowd
                && groups.stream().noneMatch(Group::mayUseReserve)) {
            assertThat(limiter.longestRoundMs)
                    .as("a short script beside " + groups)
                    .isLessThanOrEqualTo(quickMsMax);
        }
    }

    private static SimulatedClient probe(SimulatedNode node, Step.Kind kind) {
        return new SimulatedClient(
                node,
                new Plan(
                        "a short " + kind,
                        Habit.READS_WHILE_SENDING,
                        List.of(Step.of(kind, "probe", 0)),
                        Workloads.ENDLESS,
                        0,
                        1000));
    }
}
