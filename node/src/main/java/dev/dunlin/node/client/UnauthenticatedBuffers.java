// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.clusterbus.transport.RareWarning;
import dev.dunlin.node.command.link.CloseReason;
import java.util.LinkedHashMap;
import java.util.Map;

/// Limits the buffers of all clients that have not authenticated or are in a TLS handshake, so that they cannot push other clients out of [ClientMemory].
///
/// Over the limit, the oldest such client is disconnected. A real client is counted only for a moment, so it still gets in.
///
/// Thread: owned by the node's loop.
final class UnauthenticatedBuffers {

    private static final long BYTES_MAX = 32L << 20;

    private final long limitBytes;
    private final RareWarning full = new RareWarning("client disconnected before authentication");
    private final LinkedHashMap<ClientConnection, Long> holders = new LinkedHashMap<>();
    private long usedBytes;

    /// @param clientBytes what the buffers of all clients may take
    UnauthenticatedBuffers(long clientBytes) {
        limitBytes = Math.min(BYTES_MAX, clientBytes / 4);
    }

    /// Notes what the buffers of a client take now; 0 if it is gone, or has authenticated.
    void hold(ClientConnection connection, long bytes) {
        Long before = bytes == 0 ? holders.remove(connection) : holders.put(connection, bytes);
        usedBytes += bytes - (before == null ? 0 : before);
        while (usedBytes > limitBytes) {
            Map.Entry<ClientConnection, Long> oldest = holders.pollFirstEntry();
            usedBytes -= oldest.getValue();
            // Its AUTH may have run since it was counted.
            if (oldest.getKey().isUnauthenticated()) {
                full.about(
                        oldest.getKey().peerAddress(),
                        "unauthenticated clients use more than " + limitBytes + " bytes together");
                oldest.getKey().close(CloseReason.UNAUTHENTICATED);
            }
        }
    }
}
