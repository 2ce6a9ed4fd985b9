// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Stops the loop of a node in this process until the test ends the freeze. Unlike DEBUG SLEEP, it cannot end too early.
public final class Freeze implements AutoCloseable {
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /// Returns when the loop has stopped.
    public Freeze(Node node) throws Exception {
        var begun = new CompletableFuture<Void>();
        node.offer(() -> {
            begun.complete(null);
            ended.join();
        });
        begun.get(60, TimeUnit.SECONDS);
    }

    public void end() {
        ended.complete(null);
    }

    @Override
    public void close() {
        end();
    }
}
