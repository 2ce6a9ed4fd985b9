// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;

/// A process that clusterctl started, with enough data to find it again and not to mistake another
/// one for it.
///
/// @param name unique in its cluster; also the name of its directory
/// @param port the first port it listens on
/// @param ports how many ports in a row, for a process that hosts several nodes
/// @param pid 0 while it is not running
/// @param startMs when the process with this pid started, Unix time in milliseconds
/// @param startTicks the same in the system's ticks since it booted; 0 where the system does not
///     tell, and in older files
@JsonIgnoreProperties(ignoreUnknown = true)
public record ManagedProcess(
        String name, Kind kind, int port, int ports, long pid, long startMs, long startTicks) {
    /// What the process runs.
    public enum Kind {
        NODE,
        CONTROL_PLANE
    }

    ManagedProcess running(long newPid, long newStartMs, long newStartTicks) {
        return new ManagedProcess(name, kind, port, ports, newPid, newStartMs, newStartTicks);
    }

    ManagedProcess stopped() {
        return new ManagedProcess(name, kind, port, ports, 0, 0, 0);
    }
}
