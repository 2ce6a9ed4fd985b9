// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

/// What a real node is doing. In a process with several nodes, the first of these that any has counts.
public enum Activity {
    /// Clients have used its data, now or earlier.
    SERVING,
    LOADING,
    /// It applies the writes of its primary.
    REPLICATING,
    IDLE
}
