// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.load;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The load of one primary during a window.
///
/// @param total of the whole process
/// @param dataBytes the part of its memory that keys and values take; null if it did not say
/// @param users of the primary and of each replica that answers
/// @param slots only those that have keys or commands; null if the node does not count by slot
/// @param problem what could not be measured, and why; empty if everything was, apart from the users
public record ShardUsage(
        ClusterNode primary,
        Usage total,
        @Nullable Long dataBytes,
        Map<HostPort, Users> users,
        @Nullable Map<Integer, Usage> slots,
        List<HotKey> keys,
        String problem) {
    /// @param unavailable why the node has not reported its users; else empty
    public record Users(List<UserUsage> active, String unavailable) {}

    /// A key that takes much CPU time or many bytes.
    ///
    /// @param name one character for each byte
    /// @param cpu the share of one core; null if the key is hot only by its bytes
    /// @param bytes in and out, per second; null if the key is hot only by its CPU time
    public record HotKey(String name, @Nullable Double cpu, @Nullable Double bytes) {}
}
