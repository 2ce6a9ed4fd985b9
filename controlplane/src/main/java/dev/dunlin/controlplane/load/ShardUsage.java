// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.load;

import dev.dunlin.base.cluster.ClusterNode;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The load of one primary during a window.
///
/// @param total of the whole process
/// @param slots only those that have keys or commands; null if the node does not count by slot
/// @param problem what could not be measured, and why; empty if everything was
public record ShardUsage(
        ClusterNode primary,
        Usage total,
        @Nullable Map<Integer, Usage> slots,
        List<HotKey> keys,
        String problem) {
    /// A key that takes much CPU time or many bytes.
    ///
    /// @param name one character for each byte
    /// @param cpu the share of one core; null if the key is hot only by its bytes
    /// @param bytes in and out, per second; null if the key is hot only by its CPU time
    public record HotKey(String name, @Nullable Double cpu, @Nullable Double bytes) {}
}
