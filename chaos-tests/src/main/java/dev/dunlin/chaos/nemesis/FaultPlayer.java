// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Plays a schedule. Each fault runs on a virtual thread of its own: it is prepared, injected, held and healed.
public final class FaultPlayer {
    /// How long heals may go on after the end of the schedule.
    private static final long HEAL_MS = 60_000;

    private final Nemesis nemesis;
    private final Admin admin;
    private final List<String> busyTags;
    private final Deadline end;
    private final Reservations reservations = new Reservations();
    private final Queue<String> problems = new ConcurrentLinkedQueue<>();
    private final AtomicReference<@Nullable RuntimeException> error = new AtomicReference<>();

    private FaultPlayer(
            Cluster cluster,
            Operator operator,
            Nemesis nemesis,
            List<String> busyTags,
            Duration length) {
        this.nemesis = nemesis;
        this.busyTags = busyTags;
        this.end = Deadline.in(length.toMillis());
        this.admin = new Admin(cluster, operator, end.plus(HEAL_MS));
    }

    /// Returns when `length` is over and all faults are healed.
    ///
    /// @param busyTags the hash tags, with braces, of the slots with traffic, which migrations prefer
    /// @return the faults that could not be healed, each with the reason
    public static List<String> play(
            Cluster cluster,
            Operator operator,
            Nemesis nemesis,
            List<ScheduledFault> faults,
            List<String> busyTags,
            Duration length) {
        return new FaultPlayer(cluster, operator, nemesis, busyTags, length).playAll(faults);
    }

    private List<String> playAll(List<ScheduledFault> faults) {
        Deadline start = Deadline.in(0);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (ScheduledFault fault :
                    faults.stream()
                            .sorted(Comparator.comparingLong(ScheduledFault::atMs))
                            .toList()) {
                Deadline.sleep(Math.min(start.plus(fault.atMs()).remainingMs(), end.remainingMs()));
                if (error.get() != null || end.remainingMs() == 0) {
                    break;
                }
                threads.execute(() -> playOne(fault));
            }
        }
        RuntimeException first = error.get();
        if (first != null) {
            throw first;
        }
        Deadline.sleep(end.remainingMs());
        admin.forgetAgain();
        return List.copyOf(problems);
    }

    private void playOne(ScheduledFault scheduled) {
        var context = new FaultContext(admin, nemesis, reservations, scheduled, busyTags, end);
        String subject = "-";
        try {
            Fault fault = prepare(scheduled, context);
            subject = fault.subject();
            nemesis.inject(fault);
            context.hold();
            nemesis.heal(fault);
            context.release();
        } catch (NotInjectedException recorded) {
            context.release();
        } catch (NotHealedException e) {
            // The reservations stay, because the shard may have only one copy of its data.
            problems.add(scheduled + " on " + subject + " was not healed: " + e.getMessage());
        } catch (RuntimeException e) {
            error.compareAndSet(
                    null,
                    new HarnessException(scheduled + " on " + subject + ": " + e.getMessage(), e));
        }
    }

    private Fault prepare(ScheduledFault scheduled, FaultContext context) {
        try {
            return FaultTypes.single(scheduled.name())
                    .prepare()
                    .apply(context)
                    .named(scheduled.name());
        } catch (NotInjectedException e) {
            nemesis.skip(scheduled.name(), String.valueOf(e.getMessage()));
            throw e;
        }
    }
}
