// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pressure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import dev.dunlin.node.pressure.SimulatedClient.Habit;
import dev.dunlin.node.pressure.SimulatedClient.Plan;
import dev.dunlin.node.pressure.SimulatedNode.Bug;
import dev.dunlin.node.pressure.Workloads.Group;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Groups of clients want several times the room. Memory stays bounded, everybody is served, short commands stay quick, no client
/// that makes progress is disconnected or refused, and no reply of a write is lost.
class PressureSimulationTest {
    private static final List<Group> GROUPS = List.of(Group.values());
    private static final long[] ROOM_BYTES = {16L << 20, 32L << 20, 100L << 20, 372L << 20};

    /// Some client that is not endless must run a command within this time, or a stuck one must go. It is enough for all
    /// others to have a turn.
    private static final long PROGRESS_MS_MAX = 200_000;

    /// One step to send, and one to read.
    private static final long QUICK_MS_MAX = 2 * SimulatedNode.STEP_MS;

    @Test
    void givenClientsThatWantMoreThanTheRoom_whenTheyWork_thenAllAreServedInTurn() {
        Seeds.forEachSeed(
                Repetition.of("pressure.seeds", 30, 2000), seed -> simulate(seed, Bug.NONE));
    }

    /// @param firstSeed saves the time of earlier seeds, which pass
    @ParameterizedTest
    @CsvSource({
        "SCRIPTS_DO_NOT_ASK,             10, a client that makes progress is disconnected",
        "UPLOADS_ASK_LATE,                3, a client that makes progress is disconnected",
        "TRANSACTIONS_DO_NOT_ASK,        19, a short write",
        "MEDIUM_REPLIES_ALWAYS_OVERTAKE,  3, a client starves"
    })
    void givenANodeThatBypassesTheQueue_whenSimulated_thenACheckFails(
            Bug bug, int firstSeed, String failure) {
        assertThatThrownBy(
                        () -> LongStream.range(firstSeed, 300).forEach(seed -> simulate(seed, bug)))
                .hasMessageContaining(failure);
    }

    private static void simulate(long seed, Bug bug) {
        // The first numbers of a Random are alike for neighbouring seeds.
        var random = new Random(new SplittableRandom(seed).nextLong());
        long leastRoomBytes = ROOM_BYTES[random.nextInt(ROOM_BYTES.length)];
        // Data grows into a part of the room, and the log borrows another for a while.
        long growingBytes = random.nextInt(3) == 0 ? leastRoomBytes / 4 : 0;
        boolean logBorrows = random.nextInt(3) == 0;
        var node = new SimulatedNode(leastRoomBytes + growingBytes, bug);
        var workloads = new Workloads(random, leastRoomBytes);
        List<Group> groups = new ArrayList<>();
        List<SimulatedClient> awaited = new ArrayList<>();
        for (int i = random.nextInt(1, 5); i > 0; i--) {
            groups.add(GROUPS.get(random.nextInt(GROUPS.size())));
            for (Plan plan : workloads.draw(groups.getLast())) {
                var client = new SimulatedClient(node, plan);
                if (plan.isHealthy() && plan.rounds() != Workloads.ENDLESS) {
                    awaited.add(client);
                }
            }
        }
        SimulatedClient writer = probe(node, Step.Kind.SET);
        SimulatedClient limiter = probe(node, Step.Kind.SCRIPT);

        node.slackBytes = random.nextBoolean() ? 0 : random.nextLong(leastRoomBytes);

        long progressMs = 0;
        while (!awaited.isEmpty() || node.nowMs() < 5_000) {
            node.roomBytes = Math.max(leastRoomBytes, node.roomBytes - growingBytes / 2000);
            borrow(node, logBorrows && node.nowMs() % 8_000 < 3_000);
            int connected = node.clients.size();
            node.step(random);
            progressMs = node.clients.size() < connected ? node.nowMs() : progressMs;
            for (SimulatedClient client : awaited) {
                progressMs = Math.max(progressMs, client.ranAtMs);
            }
            awaited.removeIf(SimulatedClient::isDone);
            if (node.nowMs() - progressMs > PROGRESS_MS_MAX) {
                fail("beside " + groups + ", a client starves: " + awaited.getFirst());
            }
        }

        if (!groups.contains(Group.SLOW_SUBSCRIBERS) && growingBytes == 0) {
            assertThat(writer.longestRoundMs)
                    .as("a short write beside " + groups)
                    .isLessThanOrEqualTo(QUICK_MS_MAX);
        }
        if (groups.stream().noneMatch(Group::mayUseReserve) && growingBytes == 0 && !logBorrows) {
            assertThat(limiter.longestRoundMs)
                    .as("a short script beside " + groups)
                    .isLessThanOrEqualTo(QUICK_MS_MAX);
        }
    }

    /// The log borrows only while a quarter of the room stays free.
    private static void borrow(SimulatedNode node, boolean lags) {
        long freeBytes = node.roomBytes - node.borrowedBytes - node.takenBytes;
        if (!lags) {
            node.borrowedBytes = 0;
        } else if (freeBytes > node.roomBytes / 4) {
            node.borrowedBytes += node.roomBytes / 1000;
        }
    }

    private static SimulatedClient probe(SimulatedNode node, Step.Kind kind) {
        List<Step> round = List.of(Step.replying(kind, 10, 0));
        return new SimulatedClient(
                node,
                new Plan(
                        "a short " + kind,
                        Habit.READS_WHILE_SENDING,
                        round,
                        Workloads.ENDLESS,
                        0,
                        1000));
    }
}
