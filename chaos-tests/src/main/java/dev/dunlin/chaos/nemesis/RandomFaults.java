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

    /// Two faults in five are pairs.
    private static final List<Boolean> PAIRS = List.of(false, true, false, true, false);

    private RandomFaults() {}

    /// The order of some types, round after round.
    private static final class Turns {
        private final List<FaultType> types;
        private final SplittableRandom random;
        private final Deque<FaultType> order = new ArrayDeque<>();
        private int round;

        Turns(List<FaultType> types, SplittableRandom random) {
            this.types = types;
            this.random = random;
        }

        boolean isEmpty() {
            return types.isEmpty();
        }

        FaultType next() {
            while (order.isEmpty()) {
                order.addAll(round(types, round++, random));
            }
            return order.remove();
        }
    }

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
        var pairs = new Turns(types.stream().filter(FaultType::isPair).toList(), random);
        var singles = new Turns(types.stream().filter(type -> !type.isPair()).toList(), random);
        long atMs = FIRST_MS;
        while (!types.isEmpty() && atMs <= length.toMillis() - QUIET_END_MS) {
            boolean isPair =
                    singles.isEmpty()
                            || (!pairs.isEmpty() && PAIRS.get(faults.size() % PAIRS.size()));
            FaultType type = (isPair ? pairs : singles).next();
            long durationMs =
                    Math.min(
                            (long) random.nextDouble(shortestMs, longestMs),
                            length.toMillis() - atMs);
            faults.add(new ScheduledFault(type.name(), atMs, durationMs, random.nextInt(100_000)));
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
    /// Each pair counts as a group.
    private static List<FaultType> round(
            List<FaultType> types, int round, SplittableRandom random) {
        List<FaultType> shuffled = new ArrayList<>(new LinkedHashSet<>(types));
        shuffled.removeIf(type -> type.isCostly() && round % COSTLY_ROUNDS != 0);
        Collections.shuffle(shuffled, random);
        Map<String, Deque<FaultType>> byGroup = new LinkedHashMap<>();
        shuffled.forEach(type ->
                byGroup.computeIfAbsent(
                                type.isPair() ? type.name() : type.group(), _ -> new ArrayDeque<>())
                        .add(type));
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
