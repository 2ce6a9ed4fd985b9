// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.test;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/// Waits for nodes, but not for ever.
final class Waits {
    static final int PATIENCE_MS = 60_000;
    private static final int POLL_MS = 10;

    private Waits() {}

    /// Returns when `missing` names nothing any more.
    static void whileMissing(Supplier<Optional<String>> missing) {
        long startNs = System.nanoTime();
        for (Optional<String> what = missing.get(); what.isPresent(); what = missing.get()) {
            if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs) > PATIENCE_MS) {
                throw gaveUp(what.get());
            }
            try {
                Thread.sleep(POLL_MS);
            } catch (InterruptedException e) {
                throw interrupted(what.get(), e);
            }
        }
    }

    /// @param problem what to say if there is no result
    static <T> T result(CompletableFuture<T> future, String problem) {
        try {
            return future.get(PATIENCE_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IllegalStateException(problem + ": " + e.getMessage(), e.getCause());
        } catch (TimeoutException e) {
            throw gaveUp(problem);
        } catch (InterruptedException e) {
            throw interrupted(problem, e);
        }
    }

    private static IllegalStateException gaveUp(String problem) {
        return new IllegalStateException("after " + PATIENCE_MS / 1000 + " s, " + problem);
    }

    private static IllegalStateException interrupted(String problem, InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new IllegalStateException("interrupted while " + problem, cause);
    }
}
