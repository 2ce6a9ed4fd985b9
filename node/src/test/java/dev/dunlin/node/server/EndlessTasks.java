// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/// Keeps a loop busy with one task after the other, until the test ends that. Netty polls the sockets only after 64 tasks, which is
/// after 32 s here.
public final class EndlessTasks implements AutoCloseable {
    private static final int TASK_MS = 500;

    private final Executor loop;
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    /// @param loop begins a turn for each task
    public EndlessTasks(Executor loop) {
        this.loop = loop;
        loop.execute(this::work);
    }

    private void work() {
        if (!ended.copy().completeOnTimeout(false, TASK_MS, TimeUnit.MILLISECONDS).join()) {
            loop.execute(this::work);
        }
    }

    @Override
    public void close() {
        ended.complete(true);
    }
}
