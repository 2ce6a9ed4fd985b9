// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

/// Keeps exceptions that escape a task from being swallowed. An event loop only logs them, or keeps
/// them in a future that is never read, and the save or sync that the task was part of would hang
/// forever. They go to the thread's handler instead; see [NodeLoop#onBroken].
public final class Failures {
    private Failures() {}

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
