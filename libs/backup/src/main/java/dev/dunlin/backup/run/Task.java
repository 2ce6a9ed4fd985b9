// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.run;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;

/// Work in a virtual thread. Closing interrupts it, and waits for its end.
///
/// Thread: one owner.
public final class Task<T> implements Closeable {
    private final FutureTask<T> result;
    private final Thread thread;

    public Task(Callable<T> work) {
        result = new FutureTask<>(work);
        thread = Thread.ofVirtual().start(result);
    }

    public boolean isDone() {
        return result.isDone();
    }

    /// Waits for the end. {@return what the work has returned} Throws what it has thrown.
    public T result() throws IOException {
        return Parallel.result(result);
    }

    @Override
    public void close() {
        boolean interrupted = false;
        while (thread.isAlive()) {
            // Again and again, because the work may take one interrupt for the failure of a socket.
            thread.interrupt();
            try {
                boolean _ = thread.join(Duration.ofMillis(100));
            } catch (InterruptedException _) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
