// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.nemesis.NotHealedException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/// Waits for threads of the harness.
final class Tasks {
    private Tasks() {}

    /// Waits for a task, and throws what it has thrown.
    static void resultOf(Future<?> task) {
        try {
            task.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof NotHealedException late
                    ? late
                    : new HarnessException(String.valueOf(e.getCause()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HarnessException("interrupted", e);
        }
    }
}
