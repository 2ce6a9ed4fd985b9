// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.pod;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Waiting, and work in parallel. A scenario's timeout ends these waits with an interrupt.
public final class Waits {
    private static final Duration POLL = Duration.ofMillis(20);

    /// Something to do.
    public interface Action {
        void run() throws IOException, InterruptedException;
    }

    /// Something to do for each of several numbers.
    public interface NumberedAction {
        void run(int number) throws IOException, InterruptedException;
    }

    /// Something to wait for.
    public interface Condition {
        boolean holds() throws IOException, InterruptedException;
    }

    private Waits() {}

    /// Waits for a condition. An [IOException] counts as "not yet".
    ///
    /// @throws InterruptedException with what was awaited, and the last error
    public static void until(String what, Condition condition) throws InterruptedException {
        String lastError = "";
        long startNanos = System.nanoTime();
        try {
            while (true) {
                try {
                    if (condition.holds()) {
                        return;
                    }
                    lastError = "";
                } catch (IOException notYet) {
                    lastError = " (" + notYet.getMessage() + ")";
                }
                // Polls cost the node CPU time. This pause adds at most 2% to a long wait.
                Thread.sleep(
                        Duration.ofNanos(
                                Math.max(POLL.toNanos(), (System.nanoTime() - startNanos) / 50)));
            }
        } catch (InterruptedException _) {
            throw new InterruptedException("waiting until " + what + lastError);
        }
    }

    /// Repeats an action until it succeeds.
    ///
    /// @throws IOException its last failure, after `limit`
    public static void retry(Duration limit, Action action)
            throws IOException, InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        while (true) {
            try {
                action.run();
                return;
            } catch (IOException e) {
                if (System.nanoTime() - deadline > 0) {
                    throw e;
                }
            }
            pause();
        }
    }

    /// Runs an action in a virtual thread, and interrupts it after `limit`.
    ///
    /// @throws IOException its failure, or that it took too long
    public static void within(Duration limit, Action action)
            throws IOException, InterruptedException {
        var task =
                new FutureTask<>(() -> {
                    action.run();
                    return true;
                });
        Thread thread = Thread.startVirtualThread(task);
        try {
            task.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e);
        } catch (TimeoutException e) {
            throw new IOException("not finished after " + limit.toSeconds() + " s", e);
        } finally {
            thread.interrupt();
            thread.join();
        }
    }

    /// Sleeps for the time between two polls.
    public static void pause() throws InterruptedException {
        Thread.sleep(POLL);
    }

    /// Runs an action for the numbers below `count`, each in a thread of its own. The first failure interrupts the others.
    public static void inParallel(int count, NumberedAction action)
            throws IOException, InterruptedException {
        var threads = Executors.newVirtualThreadPerTaskExecutor();
        try {
            var finished = new ExecutorCompletionService<Integer>(threads);
            for (int i = 0; i < count; i++) {
                int number = i;
                var _ =
                        finished.submit(() -> {
                            action.run(number);
                            return number;
                        });
            }
            for (int i = 0; i < count; i++) {
                finished.take().get();
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e);
        } finally {
            threads.shutdownNow();
        }
    }
}
