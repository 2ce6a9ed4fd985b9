// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.client.SimulatedClient.Habit;
import dev.dunlin.node.client.SimulatedClient.Plan;
import dev.dunlin.node.client.SimulatedLog.Mode;
import dev.dunlin.node.client.SimulatedNode.Bug;
import dev.dunlin.node.client.Step.Kind;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.memory.SimulatedMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/// A lossless primary is replaced while pipelines, transactions, blocked pops and messages wait for their commit. The fork lies anywhere
/// among them, and the node learns it at once, in steps, or never.
final class FailoverRun {
    private static final long ROOM_BYTES = 16 << 20;
    private static final List<Kind> PIPELINED =
            List.of(Kind.POP, Kind.POP, Kind.READ, Kind.SCAN, Kind.SCRIPT);

    private final Random random;
    private final SimulatedNode node;
    private final SimulatedLog log;

    private FailoverRun(Random random, SimulatedNode node) {
        this.random = random;
        this.node = node;
        this.log = node.log;
    }

    static void simulate(long seed, Bug bug) {
        var random = new Random(new SplittableRandom(seed).nextLong());
        try (var node =
                new SimulatedNode(
                        random,
                        new SimulatedMemory(ROOM_BYTES, 0, 0),
                        SimulatedMemory.shares(ROOM_BYTES),
                        new SimulatedLog(Mode.LOSSLESS),
                        bug)) {
            new FailoverRun(random, node).run();
            node.checkCleanUp();
        }
    }

    private void run() {
        connectClients();
        runFor(random.nextInt(100, 300));
        log.hangs = true;
        runFor(random.nextInt(60, 300));
        long fork = random.nextLong(log.committedOffset(), log.offset() + 1);

        log.loseTerm();
        long endMs = node.nowMs() + SimulatedNode.NODE_TIMEOUT_MS;
        runFor(300);
        if (random.nextBoolean()) {
            log.announce(fork, random.nextLong(log.committedOffset(), fork + 1));
            runFor(300);
        }
        if (random.nextInt(3) != 0) {
            log.announce(fork, fork + random.nextInt(100));
            endMs = node.nowMs();
        }
        runFor(endMs - node.nowMs() + 2 * NodeLoop.TICK_MS);

        assertThat(node.parts.replies.held().count()).as("replies are held for too long").isZero();
        runFor(1500);
        node.watched.forEach(this::checkAnswers);
    }

    private void checkAnswers(SimulatedClient client) {
        if (!client.unanswered.isEmpty()) {
            assertThat(client.unanswered.iterator().next().offset())
                    .as("a reply that is known is not sent: %s", client)
                    .isGreaterThan(log.committedOffset());
            assertThat(client.isGone()).as("closed before an unknown reply: %s", client).isTrue();
        }
    }

    private void runFor(long ms) {
        for (long endMs = node.nowMs() + ms; node.nowMs() < endMs; ) {
            node.step();
        }
    }

    private void connectClients() {
        for (int i = random.nextInt(1, 12); i > 0; i--) {
            node.watched.add(connect("a pipeline", Habit.READS_WHILE_SENDING, pipeline()));
        }
        Step pop = Step.of(Kind.POP, "key", 0);
        connect("a transaction", Step.of(Kind.MULTI, "", 0), pop, pop, Step.of(Kind.EXEC, "", 0));
        connect("a worker", Step.of(Kind.BLPOP, "jobs", 0));
        connect("a producer", Step.of(Kind.RPUSH, "jobs", 0));
        connect("a publisher", Step.of(Kind.TELL, "news", 0).sending(1, 100));
        connect("a subscriber", Habit.LISTENS, List.of(Step.of(Kind.SUBSCRIBE, "news", 0)));
    }

    private List<Step> pipeline() {
        int replyBytesMax = random.nextInt(4) == 0 ? 60_000 : 100;
        List<Step> round = new ArrayList<>();
        for (int i = random.nextInt(1, 80); i > 0; i--) {
            Kind kind = PIPELINED.get(random.nextInt(PIPELINED.size()));
            round.add(Step.of(kind, "key", random.nextInt(replyBytesMax)));
        }
        return round;
    }

    private void connect(String name, Step... round) {
        connect(name, Habit.READS_WHILE_SENDING, List.of(round));
    }

    private SimulatedClient connect(String name, Habit habit, List<Step> round) {
        long bytesPerStep = random.nextBoolean() ? 100_000 : 1 << 20;
        return new SimulatedClient(
                node, new Plan(name, habit, round, Workloads.ENDLESS, 0, bytesPerStep));
    }
}
