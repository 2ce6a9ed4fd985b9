// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pressure;

import static dev.dunlin.node.pressure.PressureRules.SHORT_BYTES_MAX;

import dev.dunlin.node.pressure.SimulatedClient.Habit;
import dev.dunlin.node.pressure.SimulatedClient.Plan;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/// Draws groups of simulated clients. Each client stays within the limits that the manual guarantees, but a group wants up to four
/// times the room.
///
/// @param roomBytes the least room that clients have in the run
record Workloads(Random random, long roomBytes) {
    static final int ENDLESS = Integer.MAX_VALUE;
    private static final int CLIENTS_MAX = 400;

    enum Group {
        READERS,
        ENDLESS_MEDIUM_READERS,
        POPS,
        SCRIPTS,
        CLAIMING_TRANSACTIONS,
        UPLOADS,
        ENDLESS_UPLOADS,
        TRANSACTIONS,
        PIPELINES,
        STUCK_READERS,
        STUCK_SENDERS,
        SLOW_SUBSCRIBERS;

        /// {@return whether its clients can fill the reserve, so that short scripts may wait}
        boolean mayUseReserve() {
            return switch (this) {
                case READERS, ENDLESS_MEDIUM_READERS, POPS, STUCK_READERS -> false;
                default -> true;
            };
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
                    case SCRIPTS, CLAIMING_TRANSACTIONS -> size(roomBytes / 8);
                    case UPLOADS, ENDLESS_UPLOADS, STUCK_SENDERS -> size(roomBytes / 3);
                    case TRANSACTIONS -> size(roomBytes / 5);
                    case PIPELINES, SLOW_SUBSCRIBERS -> size(roomBytes / 16);
                };
        int clients =
                Math.clamp((long) (random.nextDouble(0.5, 4) * roomBytes / bytes), 1, CLIENTS_MAX);
        // A client takes between 50 ms and 4 s.
        long bytesPerStep = bytes / between(5, 400);
        long startMs = random.nextBoolean() ? 0 : random.nextInt(3000);
        int rounds = random.nextInt(1, 3);
        boolean alike = random.nextBoolean();
        long shape = random.nextLong();
        List<Plan> plans = new ArrayList<>();
        for (int i = 0; i < clients; i++) {
            long own = alike ? bytes : random.nextLong(bytes / 2, bytes);
            plans.add(
                    new Plan(
                            group.name(),
                            habit(group),
                            round(group, own, alike ? shape : random.nextLong()),
                            group.name().startsWith("ENDLESS") ? ENDLESS : rounds,
                            startMs + random.nextInt(100),
                            bytesPerStep));
        }
        return plans;
    }

    private Habit habit(Group group) {
        return switch (group) {
            case PIPELINES, TRANSACTIONS ->
                    random.nextBoolean() ? Habit.SENDS_ALL_FIRST : Habit.READS_WHILE_SENDING;
            case SCRIPTS -> random.nextInt(4) == 0 ? Habit.READS_LATE : Habit.READS_WHILE_SENDING;
            case STUCK_READERS -> Habit.STOPS_READING;
            case STUCK_SENDERS -> Habit.STOPS_SENDING;
            case SLOW_SUBSCRIBERS -> Habit.FALLS_BEHIND;
            default -> Habit.READS_WHILE_SENDING;
        };
    }

    private List<Step> round(Group group, long bytes, long shape) {
        int parts = (int) between(1, 100);
        return switch (group) {
            case READERS, ENDLESS_MEDIUM_READERS, STUCK_READERS ->
                    List.of(
                            Step.replying(
                                    random.nextBoolean() ? Step.Kind.GET : Step.Kind.SCAN,
                                    bytes,
                                    0));
            case POPS -> Collections.nCopies(parts, Step.replying(Step.Kind.POP, bytes / parts, 0));
            case SCRIPTS -> List.of(Step.replying(Step.Kind.SCRIPT, bytes, shape));
            case CLAIMING_TRANSACTIONS -> transaction(parts, 100, bytes, shape);
            case UPLOADS, ENDLESS_UPLOADS, STUCK_SENDERS ->
                    List.of(
                            Step.sending(
                                    Step.Kind.SET,
                                    bytes,
                                    random.nextBoolean() ? bytes : bytes / parts));
            case TRANSACTIONS -> transaction(parts + 1, bytes / (parts + 1), 5L * parts, shape);
            case PIPELINES ->
                    Collections.nCopies(
                            100, new Step(Step.Kind.GET, bytes / 100, bytes / 100, bytes / 25, 0));
            case SLOW_SUBSCRIBERS -> List.of();
        };
    }

    private static List<Step> transaction(
            int commands, long commandBytes, long replyBytes, long shape) {
        var steps =
                new ArrayList<>(
                        Collections.nCopies(
                                commands,
                                Step.sending(Step.Kind.QUEUED, commandBytes, commandBytes)));
        steps.add(Step.replying(Step.Kind.EXEC, replyBytes, shape));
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
