// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import static dev.dunlin.node.pressure.PressureRules.SHORT_BYTES_MAX;

import dev.dunlin.node.client.SimulatedClient.Habit;
import dev.dunlin.node.client.SimulatedClient.Plan;
import dev.dunlin.node.client.Step.Kind;
import dev.dunlin.node.pressure.PressureRules;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/// Draws groups of simulated clients. Each client stays within the limits that the manual guarantees, except for OVERSIZED_SCRIPTS, but a
/// group wants up to four times the room.
///
/// @param roomBytes the least room that clients have in the run
record Workloads(Random random, long roomBytes) {
    static final int ENDLESS = Integer.MAX_VALUE;

    private static final int CLIENTS_MAX = 400;

    /// What clients are doing when they leave.
    private static final List<Group> LEAVING =
            List.of(
                    Group.READERS,
                    Group.POPS,
                    Group.UPLOADS,
                    Group.TRANSACTIONS,
                    Group.PIPELINES,
                    Group.BLOCKED_WORKERS);

    enum Group {
        READERS,
        ENDLESS_MEDIUM_READERS,
        POPS,
        SCRIPTS,
        /// Their replies exceed the reserve.
        OVERSIZED_SCRIPTS,
        CLAIMING_TRANSACTIONS,
        UPLOADS,
        ENDLESS_UPLOADS,
        TRANSACTIONS,
        PIPELINES,
        STUCK_READERS,
        STUCK_SENDERS,
        LEAVING_CLIENTS,
        BLOCKED_WORKERS,
        SUBSCRIBERS,
        SLOW_SUBSCRIBERS;

        /// {@return whether its clients can fill the reserve, so that short scripts may wait}
        boolean mayUseReserve() {
            return switch (this) {
                case READERS, ENDLESS_MEDIUM_READERS, POPS, STUCK_READERS, BLOCKED_WORKERS -> false;
                default -> true;
            };
        }

        /// {@return whether its clients can fill the room or hold writes, so that short writes may wait}
        boolean mayDelayWrites() {
            return this == OVERSIZED_SCRIPTS || this == SUBSCRIBERS || this == SLOW_SUBSCRIBERS;
        }
    }

    /// The other clients' requests take a little of the room.
    static long replyBytesMax(long roomBytes) {
        return PressureRules.replyBytesMax(roomBytes) - roomBytes / 64;
    }

    List<Plan> draw(Group group) {
        long bytes =
                switch (group) {
                    case READERS, POPS, STUCK_READERS -> size(replyBytesMax(roomBytes));
                    case ENDLESS_MEDIUM_READERS -> size(roomBytes / 64);
                    // RESP and the gaps in buffers count towards the reserve.
                    case SCRIPTS -> size(roomBytes / 8 - 100);
                    case CLAIMING_TRANSACTIONS -> size(roomBytes / 16);
                    case OVERSIZED_SCRIPTS -> random.nextLong(roomBytes / 8, roomBytes);
                    case UPLOADS, ENDLESS_UPLOADS, STUCK_SENDERS -> size(roomBytes / 3);
                    case TRANSACTIONS, LEAVING_CLIENTS -> size(roomBytes / 5);
                    case PIPELINES, BLOCKED_WORKERS -> size(roomBytes / 16);
                    case SUBSCRIBERS, SLOW_SUBSCRIBERS -> size(roomBytes / 64);
                };
        String subject = group.name() + random.nextInt();
        long startMs = random.nextBoolean() ? 0 : random.nextInt(3000);
        if (group == Group.SUBSCRIBERS || group == Group.SLOW_SUBSCRIBERS) {
            return withPublisher(group, subject, bytes, startMs);
        }
        int clients =
                Math.clamp((long) (random.nextDouble(0.5, 4) * roomBytes / bytes), 1, CLIENTS_MAX);
        boolean isEndless = group.name().startsWith("ENDLESS");
        // A client takes between 60 ms and 4 s. The node really copies the bytes, so an endless
        // one is slow.
        long bytesPerStep = bytes / between(isEndless ? 50 : 3, 200);
        int rounds = isEndless ? ENDLESS : random.nextInt(1, 3);
        boolean alike = random.nextBoolean();
        List<Plan> plans = new ArrayList<>();
        for (int i = 0; i < clients; i++) {
            long own = alike ? bytes : random.nextLong(bytes / 2, bytes);
            boolean isProducer = group == Group.BLOCKED_WORKERS && i % 2 == 1;
            plans.add(
                    new Plan(
                            group.name(),
                            habit(group),
                            isProducer
                                    ? List.of(Step.of(Kind.RPUSH, subject, 0))
                                    : round(group, own, alike ? subject : subject + i / 4),
                            rounds,
                            startMs + random.nextInt(100),
                            bytesPerStep));
        }
        return plans;
    }

    private List<Plan> withPublisher(Group group, String channel, long bytes, long startMs) {
        int subscribers = random.nextInt(1, 8);
        long messageBytes = bytes / subscribers;
        List<Step> subscribe = List.of(Step.of(Kind.SUBSCRIBE, channel, 0));
        Plan subscriber =
                group == Group.SUBSCRIBERS
                        ? new Plan("SUBSCRIBERS", Habit.LISTENS, subscribe, ENDLESS, 0, roomBytes)
                        : new Plan(
                                "SLOW_SUBSCRIBERS",
                                Habit.FALLS_BEHIND,
                                subscribe,
                                ENDLESS,
                                0,
                                messageBytes / 8);
        List<Plan> plans = new ArrayList<>(Collections.nCopies(subscribers, subscriber));
        Step message = Step.of(Kind.TELL, channel, 0).sending(1, messageBytes);
        plans.add(
                new Plan(
                        "a publisher",
                        Habit.READS_WHILE_SENDING,
                        Collections.nCopies(random.nextInt(50, 300), message),
                        1,
                        startMs,
                        messageBytes));
        return plans;
    }

    /// {@return many clients that begin a medium request at the same moment, as after a failover}
    List<Plan> crowd() {
        long bytes = between(16 << 10, 2L * SHORT_BYTES_MAX);
        List<Step> round = List.of(Step.of(Kind.POP, "key", 0).sending(1, bytes));
        long startMs = random.nextInt(3000);
        // A request that arrives whole is complete before its client has asked for room.
        long bytesPerStep = startMs % 2 == 0 ? bytes / 4 : 2 * bytes;
        return Collections.nCopies(
                random.nextInt(300, 700),
                new Plan("a crowd", Habit.READS_WHILE_SENDING, round, 1, startMs, bytesPerStep));
    }

    /// {@return a client whose scripts take so long that the others are served in between}
    Plan slowScripts() {
        Step script = Step.of(Kind.SCRIPT, "slow", 0).busyFor((int) between(2, 100));
        // The node may read more of this client while its script is running.
        Step next = Step.of(Kind.POP, "key", 0).sending(1, between(100, 100_000));
        return new Plan(
                "slow scripts",
                Habit.READS_WHILE_SENDING,
                List.of(script, next),
                random.nextInt(1, 4),
                random.nextBoolean() ? 0 : random.nextInt(3000),
                between(1000, 100_000));
    }

    private Habit habit(Group group) {
        return switch (group) {
            case PIPELINES, TRANSACTIONS ->
                    random.nextBoolean() ? Habit.SENDS_ALL_FIRST : Habit.READS_WHILE_SENDING;
            case SCRIPTS -> random.nextInt(4) == 0 ? Habit.READS_LATE : Habit.READS_WHILE_SENDING;
            case STUCK_READERS -> Habit.STOPS_READING;
            case STUCK_SENDERS -> Habit.STOPS_SENDING;
            case LEAVING_CLIENTS -> Habit.LEAVES;
            default -> Habit.READS_WHILE_SENDING;
        };
    }

    private List<Step> round(Group group, long bytes, String subject) {
        int parts = (int) between(1, 100);
        Step write = Step.of(Kind.POP, "key", 0);
        return switch (group) {
            case READERS, ENDLESS_MEDIUM_READERS, STUCK_READERS ->
                    List.of(Step.of(random.nextBoolean() ? Kind.READ : Kind.SCAN, "key", bytes));
            case POPS -> Collections.nCopies(parts, Step.of(Kind.POP, "key", bytes / parts));
            case SCRIPTS, OVERSIZED_SCRIPTS -> List.of(Step.of(Kind.SCRIPT, subject, bytes));
            case CLAIMING_TRANSACTIONS ->
                    transaction(parts, Step.of(Kind.POP, "key", bytes / parts));
            case UPLOADS, ENDLESS_UPLOADS, STUCK_SENDERS ->
                    List.of(
                            random.nextBoolean()
                                    ? write.sending(1, bytes)
                                    : write.sending(parts, bytes / parts));
            case TRANSACTIONS -> transaction(parts + 1, write.sending(1, bytes / (parts + 1)));
            case PIPELINES ->
                    Collections.nCopies(
                            100, Step.of(Kind.READ, "key", bytes / 25).sending(1, bytes / 100));
            case LEAVING_CLIENTS ->
                    round(LEAVING.get(random.nextInt(LEAVING.size())), bytes / 4, subject);
            case BLOCKED_WORKERS ->
                    List.of(Step.of(Kind.BLPOP, subject, 0), Step.of(Kind.READ, "key", bytes));
            case SUBSCRIBERS, SLOW_SUBSCRIBERS -> throw new IllegalArgumentException(group.name());
        };
    }

    private static List<Step> transaction(int commands, Step command) {
        List<Step> steps = new ArrayList<>(Collections.nCopies(commands, command));
        steps.addFirst(Step.of(Kind.MULTI, "", 0));
        steps.addLast(Step.of(Kind.EXEC, "", 0));
        return steps;
    }

    /// Every fourth size is the largest.
    private long size(long bytesMax) {
        return random.nextInt(4) == 0 ? bytesMax : between(2L * SHORT_BYTES_MAX, bytesMax);
    }

    /// Each order of magnitude is as likely.
    private long between(long min, long max) {
        return (long) (min * Math.pow((double) max / min, random.nextDouble()));
    }
}
