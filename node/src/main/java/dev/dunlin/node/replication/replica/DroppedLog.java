// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.replica;

/// The end of this node's log that a full sync has dropped after a failover, because the new primary had not received it.
///
/// @param number how often that has happened since the start
/// @param bytes of the latest such end
public record DroppedLog(long number, long bytes, long steadyMs) {
    static final DroppedLog NEVER = new DroppedLog(0, 0, 0);

    /// {@return the state after a full sync that has dropped so many bytes}
    DroppedLog after(long droppedBytes, long nowMs) {
        return droppedBytes > 0 ? new DroppedLog(number + 1, droppedBytes, nowMs) : this;
    }
}
