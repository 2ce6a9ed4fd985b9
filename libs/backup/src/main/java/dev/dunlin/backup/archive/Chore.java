// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Notices;
import dev.dunlin.backup.run.Task;
import dev.dunlin.base.service.Problem;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/// Recurring work in the background. A failure is retried with growing pauses. A lasting one is a finding.
///
/// Thread: the follower's.
final class Chore<T> implements Closeable {
    private static final Duration PASSING_PAUSE = Duration.ofSeconds(2);
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(15);
    private static final int DOUBLINGS_MAX = 5;

    /// Failures that go on for so long are a finding.
    private static final Duration LASTING = Duration.ofSeconds(40);

    private final String name;
    private final String activity;
    private final Notices notices;
    private @Nullable Task<T> task;
    private OptionalLong beganNs = OptionalLong.empty();
    private OptionalLong failingNs = OptionalLong.empty();
    private long freeNs = System.nanoTime();
    private int doublings;

    /// @param name of its finding
    /// @param activity the subject of a sentence
    Chore(String name, String activity, Notices notices) {
        this.name = name;
        this.activity = activity;
        this.notices = notices;
    }

    boolean isRunning() {
        return task != null;
    }

    /// {@return whether it neither runs nor pauses}
    boolean isFree() {
        return task == null && System.nanoTime() - freeNs >= 0;
    }

    /// {@return whether it is free, and no successful run has begun within this time}
    boolean isDue(Duration period) {
        return isFree()
                && (beganNs.isEmpty()
                        || System.nanoTime() - beganNs.getAsLong() >= period.toNanos());
    }

    void begin(Callable<T> work) {
        beganNs = OptionalLong.of(System.nanoTime());
        task = new Task<>(work);
    }

    void pause(Duration time) {
        freeNs = System.nanoTime() + time.toNanos();
    }

    /// {@return the result of a run that has succeeded, once}
    Optional<T> poll() {
        Task<T> ended = task;
        if (ended == null || !ended.isDone()) {
            return Optional.empty();
        }
        task = null;
        try (ended) {
            T result = ended.result();
            doublings = 0;
            failingNs = OptionalLong.empty();
            notices.clear(name);
            return Optional.of(result);
        } catch (IOException e) {
            onFailure(BackupException.of(e));
            return Optional.empty();
        }
    }

    private void onFailure(BackupException failure) {
        beganNs = OptionalLong.empty();
        long sinceNs = failingNs.orElseGet(System::nanoTime);
        failingNs = OptionalLong.of(sinceNs);
        if (System.nanoTime() - sinceNs >= LASTING.toNanos()) {
            notices.raise(
                    name,
                    Problem.Kind.ERROR,
                    activity + " fails: " + failure.getMessage(),
                    failure.advice());
        } else {
            notices.warn(failure);
        }
        if (failure.mayPass()) {
            pause(PASSING_PAUSE);
        } else {
            pause(FIRST_PAUSE.multipliedBy(1L << doublings));
            doublings = Math.min(doublings + 1, DOUBLINGS_MAX);
        }
    }

    @Override
    public void close() {
        if (task != null) {
            task.close();
        }
        notices.withdraw(name);
    }
}
