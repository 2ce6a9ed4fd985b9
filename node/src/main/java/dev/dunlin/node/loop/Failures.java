// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps exceptions that escape a task from being swallowed. An event loop only logs them, or keeps
/// them in a future that is never read, and the save or sync that the task was part of would hang
/// forever. They go to the thread's handler instead; see [NodeLoop#onBroken].
public final class Failures {
    private static final Logger LOG = LoggerFactory.getLogger(Failures.class);

    private Failures() {}

    /// {@return whether the executor has taken the task} It refuses when the node is stopping.
    public static boolean offer(Executor executor, Runnable task) {
        try {
            executor.execute(task);
            return true;
        } catch (RejectedExecutionException stopping) {
            LOG.debug("the node is stopping", stopping);
            return false;
        }
    }

    /// Passes a result to the loop, or drops it when the loop has ended.
    public static void post(Executor loop, Runnable result, Runnable drop) {
        if (!offer(loop, reported(result))) {
            drop.run();
        }
    }

    /// {@return `task`, whose exceptions go to the handler of the thread that runs it}
    public static Runnable reported(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                report(e);
            }
        };
    }

    static void report(Throwable cause) {
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, cause);
    }
}
