// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.failover;

import dev.dunlin.clusterbus.engine.HostStatus;
import dev.dunlin.clusterbus.engine.state.Node;

/// Whether a replica that began with data of unknown age has caught up with its primary.
///
/// After a restart, a partial sync brings the link up at once, but the data is still as old as the
/// node's files. It counts as fresh only when it has reached the offset that the primary announced
/// when the link came up. A full sync brings fresh data by itself.
final class CatchUp {
    private static final long NONE = -1;

    private boolean behind;
    private long upSinceMs = NONE;
    private long targetOffset = Long.MAX_VALUE;

    /// Takes note of the state of replication. Called in every step of a replica.
    void observe(HostStatus status, Node primary, long nodeTimeoutMs) {
        if (status.link() == HostStatus.Link.UP) {
            behind = behind && !hasCaughtUp(status, primary, nodeTimeoutMs);
            return;
        }
        if (status.link() != HostStatus.Link.DOWN) {
            behind = status.link() == HostStatus.Link.NEVER_SYNCED;
        } else if (primary.header.offsetReceivedMs != 0
                && status.offset() >= primary.header.offset) {
            // The link may have been up only between two steps.
            behind = false;
        }
        upSinceMs = NONE;
        targetOffset = Long.MAX_VALUE;
    }

    boolean isBehind() {
        return behind;
    }

    private boolean hasCaughtUp(HostStatus status, Node primary, long nodeTimeoutMs) {
        if (primary.header.offsetReceivedMs == 0) {
            // The bus has not heard from the primary. A stream that has flowed for a node timeout
            // counts instead.
            upSinceMs = upSinceMs == NONE ? status.sinceMs() : upSinceMs;
            return status.sinceMs() - upSinceMs >= nodeTimeoutMs;
        }
        targetOffset = Math.min(targetOffset, primary.header.offset);
        return status.offset() >= targetOffset;
    }
}
