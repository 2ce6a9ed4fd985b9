// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import dev.dunlin.backup.run.Parallel;
import dev.dunlin.testkit.Await;
import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/// Keeps clients busy until it is closed.
final class Writer implements Closeable {
    private final AtomicInteger rounds = new AtomicInteger();
    private final Future<?> running;
    private volatile boolean closed;

    /// @param round is given its number
    Writer(Parallel.Task<Integer, String> round) throws Exception {
        var thread = Executors.newSingleThreadExecutor();
        running =
                thread.submit(() -> {
                    while (!closed) {
                        round.run(rounds.get());
                        rounds.incrementAndGet();
                    }
                    return rounds;
                });
        thread.shutdown();
        awaitMore();
    }

    /// {@return how many rounds have been acknowledged}
    int rounds() {
        return rounds.get();
    }

    void awaitMore() throws Exception {
        int goal = rounds() + 100;
        Await.until(
                "more writes", TestServers.DEADLINE_MS, () -> rounds() >= goal || running.isDone());
    }

    @Override
    public void close() throws IOException {
        closed = true;
        Parallel.result(running);
    }
}
