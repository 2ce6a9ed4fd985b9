// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.run;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Runs a task for several shards in parallel.
public final class Parallel {
    /// The work for one item.
    @FunctionalInterface
    public interface Task<T, R> {
        R run(T item) throws IOException;
    }

    private Parallel() {}

    /// {@return the results, in the order of the items}
    ///
    /// The first failure interrupts the other tasks, and is thrown when all have ended. The threads
    /// are virtual, because only those can be interrupted while they wait for a socket.
    public static <T, R> List<R> map(List<T> items, int atOnce, Task<T, R> task)
            throws IOException {
        try (var threads = Executors.newFixedThreadPool(atOnce, Thread.ofVirtual().factory())) {
            var finished = new ExecutorCompletionService<R>(threads);
            List<Future<R>> results =
                    items.stream().map(item -> finished.submit(() -> task.run(item))).toList();
            try {
                for (int i = 0; i < items.size(); i++) {
                    result(finished.take());
                }
                return results.stream().map(Future::resultNow).toList();
            } catch (InterruptedException _) {
                throw interrupted();
            } finally {
                threads.shutdownNow();
            }
        }
    }

    /// {@return what a task has returned} Throws what it has thrown.
    public static <R> R result(Future<R> task) throws IOException {
        try {
            return task.get();
        } catch (InterruptedException _) {
            throw interrupted();
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case IOException failure -> throw failure;
                case UncheckedIOException failure -> throw failure.getCause();
                case Error error -> throw error;
                case null, default -> throw new IllegalStateException(e.getCause());
            }
        }
    }

    /// Lets other tasks run, and throws if this one was interrupted. Virtual threads are not
    /// preempted, so a shard that always has data would starve the others until their servers give
    /// up.
    @SuppressWarnings("ThreadPriorityCheck")
    public static void giveWay() throws InterruptedIOException {
        if (Thread.interrupted()) {
            throw interrupted();
        }
        Thread.yield();
    }

    /// Waits between two polls.
    public static void pause(Duration time) throws InterruptedIOException {
        try {
            Thread.sleep(time);
        } catch (InterruptedException _) {
            throw interrupted();
        }
    }

    /// {@return the exception that takes the place of an interrupt} The flag stays clear, so that
    /// the thread can still clean up.
    public static InterruptedIOException interrupted() {
        return new InterruptedIOException("interrupted");
    }
}
