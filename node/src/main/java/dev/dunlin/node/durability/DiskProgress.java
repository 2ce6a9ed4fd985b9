// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.durability;

/// How much of the replication log has reached the append-only file.
///
/// Thread: called on the node's loop.
public interface DiskProgress {
    /// {@return whether writes are being appended to a file} The other methods are called only while this is true.
    boolean isAppending();

    /// {@return whether the log up to `offset` is as durable as `appendfsync` promises}
    boolean isDurable(long offset);

    /// {@return whether the file cannot be written or synced at the moment}
    boolean isFailing();
}
