// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.persistence.Snapshots;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Lets a test reach the data of a node in its process.
public final class NodeAccess {
    private NodeAccess() {}

    /// {@return whether a snapshot is open or reserved} One that was abandoned shows in no field of INFO.
    public static boolean hasSnapshot(Node node) {
        return onLoop(node, _ -> !node.parts().snapshots.mayOpen(Snapshots.Use.SAVE));
    }

    /// {@return how often the node has asked a connection to send its replies}
    public static long sendAttempts(Node node) {
        return onLoop(node, _ -> node.parts().connections.replies().sendAttempts());
    }

    /// Runs `task` on the node's loop, between two commands, and waits for its result.
    public static <T> T onLoop(Node node, Function<CommandContext, T> task) {
        return CompletableFuture.supplyAsync(() -> task.apply(node.parts().context), node::offer)
                .orTimeout(60, TimeUnit.SECONDS)
                .join();
    }
}
