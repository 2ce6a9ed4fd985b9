// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.clusterbus.transport.RareWarning;
import io.netty.channel.Channel;

/// Limits the buffers of all clients that have not authenticated or are in a TLS handshake, so that they cannot push other clients out of [ClientMemory].
///
/// A client that takes no more than a handshake or AUTH needs does not count. So it gets in even when strangers have filled the room.
///
/// Thread: owned by the node's loop.
final class StrangerRoom {
    private static final long FREE_BYTES = 8 * 1024;
    private static final long BYTES_MAX = 32L << 20;

    private final long limitBytes;
    private final RareWarning full = new RareWarning("client disconnected before authentication");
    private long usedBytes;

    /// @param clientBytes what the buffers of all clients may take
    StrangerRoom(long clientBytes) {
        limitBytes = Math.min(BYTES_MAX, clientBytes / 4);
    }

    /// Notes that a stranger's buffers have changed their size.
    ///
    /// @return false if it must be disconnected
    boolean resize(Channel stranger, long fromBytes, long toBytes) {
        long growth = counted(toBytes) - counted(fromBytes);
        usedBytes += growth;
        if (growth <= 0 || usedBytes <= limitBytes) {
            return true;
        }
        full.about(
                stranger.remoteAddress(),
                "such clients take more than " + limitBytes + " bytes together");
        return false;
    }

    private static long counted(long bytes) {
        return bytes > FREE_BYTES ? bytes : 0;
    }
}
