// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/// Shrinks a failing schedule by delta debugging (ddmin). Each attempt is a real run, so short schedules are tried first. Pure.
public final class Shrinker {
    private static final long IDLE_MAX_MS = 3000;

    private final Predicate<List<ScheduledFault>> fails;
    private final BooleanSupplier outOfTime;
    private final Set<List<ScheduledFault>> tried = new HashSet<>();
    private List<ScheduledFault> smallest;
    private boolean reproduced;
    private boolean stopped;

    private Shrinker(
            List<ScheduledFault> faults,
            Predicate<List<ScheduledFault>> fails,
            BooleanSupplier outOfTime) {
        this.smallest = faults;
        this.fails = fails;
        this.outOfTime = outOfTime;
    }

    /// The outcome of shrinking.
    ///
    /// @param faults the smallest schedule that failed
    /// @param minimal whether it failed in an attempt, and no attempt without one of its faults did
    /// @param attempts how many schedules were run
    public record Result(List<ScheduledFault> faults, boolean minimal, int attempts) {}

    /// Shrinks a schedule that led to a violation at `violationAtMs`. `outOfTime` is asked before each attempt.
    public static Result shrink(
            List<ScheduledFault> faults,
            long violationAtMs,
            Predicate<List<ScheduledFault>> fails,
            BooleanSupplier outOfTime) {
        List<ScheduledFault> earlier =
                faults.stream()
                        .filter(fault -> fault.atMs() <= violationAtMs)
                        .sorted(Comparator.comparingLong(ScheduledFault::atMs))
                        .toList();
        return new Shrinker(earlier, fails, outOfTime).run();
    }

    private Result run() {
        int size = smallest.size();
        for (int suffix : new int[] {1, 2, 4, size}) {
            if (suffix <= size && attempt(smallest.subList(size - suffix, size))) {
                minimize();
                break;
            }
        }
        return new Result(
                reproduced ? closeGaps(smallest) : smallest, reproduced && !stopped, tried.size());
    }

    /// Removes one part after the other, and halves the parts when none can go.
    private void minimize() {
        int parts = 2;
        while (smallest.size() > 1 && !stopped) {
            parts = Math.min(parts, smallest.size());
            if (removeOnePart(parts)) {
                parts = Math.max(2, parts - 1);
            } else if (parts == smallest.size()) {
                return;
            } else {
                parts *= 2;
            }
        }
    }

    private boolean removeOnePart(int parts) {
        int size = smallest.size();
        for (int part = 0; part < parts; part++) {
            List<ScheduledFault> rest = new ArrayList<>(smallest);
            rest.subList(size * part / parts, size * (part + 1) / parts).clear();
            if (attempt(rest)) {
                return true;
            }
        }
        return false;
    }

    private boolean attempt(List<ScheduledFault> faults) {
        List<ScheduledFault> schedule = closeGaps(faults);
        if (tried.contains(schedule)) {
            return false;
        }
        stopped = stopped || outOfTime.getAsBoolean();
        if (stopped) {
            return false;
        }
        tried.add(schedule);
        if (!fails.test(schedule)) {
            return false;
        }
        smallest = faults;
        reproduced = true;
        return true;
    }

    /// Shortens the times in which no fault is active. Faults that overlap keep their distance.
    private static List<ScheduledFault> closeGaps(List<ScheduledFault> faults) {
        List<ScheduledFault> moved = new ArrayList<>();
        long latestStartMs = RandomFaults.FIRST_MS;
        long shiftMs = 0;
        for (ScheduledFault fault : faults) {
            shiftMs = Math.max(shiftMs, fault.atMs() - latestStartMs);
            moved.add(
                    new ScheduledFault(
                            fault.name(),
                            fault.atMs() - shiftMs,
                            fault.durationMs(),
                            fault.seed()));
            latestStartMs = Math.max(latestStartMs, moved.getLast().endMs() + IDLE_MAX_MS);
        }
        return List.copyOf(moved);
    }
}
