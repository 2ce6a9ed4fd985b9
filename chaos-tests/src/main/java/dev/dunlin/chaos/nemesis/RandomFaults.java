// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/// Plans a schedule of overlapping faults from a seed. Pure.
public final class RandomFaults {
    static final long FIRST_MS = 1500;
    private static final long QUIET_END_MS = 3000;
    private static final long MEAN_GAP_MAX_MS = 5000;
    private static final long DURATION_MAX_MS = 8000;
    private static final double BURST_PROBABILITY = 0.25;
    private static final int COSTLY_ROUNDS = 3;

    private RandomFaults() {}

    /// {@return the mean time between the starts of two faults, unless the user sets it}
    public static long defaultGapMs(long nodeTimeoutMs) {
        return Math.min(nodeTimeoutMs * 5 / 2, MEAN_GAP_MAX_MS);
    }

    /// {@return faults of these types in the order of their start; all end within `length`}
    public static List<ScheduledFault> plan(
            List<FaultType> types, Duration length, long nodeTimeoutMs, long meanGapMs, long seed) {
        var random = new SplittableRandom(seed);

        double longestMs = Math.min(5.0 * nodeTimeoutMs, DURATION_MAX_MS);
        double shortestMs = Math.min(0.3 * nodeTimeoutMs, longestMs / 2);
        List<ScheduledFault> faults = new ArrayList<>();
        Deque<FaultType> order = new ArrayDeque<>();
        int round = 0;
        long atMs = FIRST_MS;
        while (!types.isEmpty() && atMs <= length.toMillis() - QUIET_END_MS) {
            while (order.isEmpty()) {
                order.addAll(round(types, round++, random));
            }
            long durationMs =
                    Math.min(
                            (long) random.nextDouble(shortestMs, longestMs),
                            length.toMillis() - atMs);
            faults.add(
                    new ScheduledFault(
                            order.remove().name(), atMs, durationMs, random.nextInt(100_000)));
            // The two kinds of gap average to the mean gap.
            double factor =
                    random.nextDouble() < BURST_PROBABILITY
                            ? random.nextDouble(0.2)
                            : random.nextDouble(0.4, 2.2);
            atMs += 1 + (long) (factor * meanGapMs);
        }
        return faults;
    }

    /// The groups take turns. Round 0 has every type once. A later round has one type of every group.
    private static List<FaultType> round(
            List<FaultType> types, int round, SplittableRandom random) {
        List<FaultType> shuffled = new ArrayList<>(new LinkedHashSet<>(types));
        shuffled.removeIf(type -> type.isCostly() && round % COSTLY_ROUNDS != 0);
        Collections.shuffle(shuffled, random);
        Map<String, Deque<FaultType>> byGroup = new LinkedHashMap<>();
        shuffled.forEach(
                type -> byGroup.computeIfAbsent(type.group(), _ -> new ArrayDeque<>()).add(type));
        List<Deque<FaultType>> groups = new ArrayList<>(byGroup.values());
        List<FaultType> order = new ArrayList<>();
        do {
            Collections.shuffle(groups, random);
            groups.forEach(group -> order.add(group.remove()));
            groups.removeIf(Deque::isEmpty);
        } while (round == 0 && !groups.isEmpty());
        return order;
    }
}
