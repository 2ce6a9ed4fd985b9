// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.node.command.access.AccessControl;
import dev.dunlin.node.command.link.CloseReason;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.stats.KeyspaceStats;
import dev.dunlin.node.loop.TurnLoop;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts the traffic of all connections, and logs why one is closed.
///
/// Thread: owned by the node's loop.
final class ClientAccounting {
    private static final Logger LOG = LoggerFactory.getLogger(ClientAccounting.class);

    private final TurnLoop loop;
    private final KeyspaceStats stats;
    private final ClientMemory memory;
    private final AccessControl access;

    ClientAccounting(
            TurnLoop loop, KeyspaceStats stats, ClientMemory memory, AccessControl access) {
        this.access = access;
        this.loop = loop;
        this.stats = stats;
        this.memory = memory;
    }

    void received(Client client, int bytes) {
        access.statsOf(client).countReceived(bytes);
        stats.reads++;
        stats.bytesReceived += bytes;
        // They may stay, as queued commands do.
        memory.grew(bytes);
    }

    void sent(Client client, long bytes) {
        access.statsOf(client).countSent(bytes);
        streamed(bytes);
    }

    /// The replication stream counts for no user.
    void streamed(long bytes) {
        stats.writes++;
        stats.bytesSent += bytes;
        memory.grew(bytes);
    }

    void inputOverrun(Client client, long bytesMax) {
        stats.inputOverruns++;
        LOG.warn(
                "client closed reason=query_buffer_limit id={} addr={} limit_bytes={}",
                client.id(),
                client.link().peerAddress(),
                bytesMax);
    }

    void outputOverrun(Client client, long pendingBytes) {
        stats.outputOverruns++;
        LOG.warn(
                "client closed reason=output_buffer_limit id={} addr={} pending_bytes={}",
                client.id(),
                client.link().peerAddress(),
                pendingBytes);
    }

    void lastRepliesUnread(Client client) {
        LOG.info(
                "connection closed before its last replies were read, because the client reads nothing id={} address={}",
                client.id(),
                client.link().peerAddress());
    }

    void fault(Client client, Throwable cause) {
        if (loop.endsNode(cause)) {
            return;
        }
        if (cause instanceof OutOfMemoryError) {
            // This client may have asked for little.
            memory.ranOut();
        }
        LOG.error(
                "client closed reason=internal_error id={} addr={}",
                client.id(),
                client.link().peerAddress(),
                cause);
    }

    void closed(Client client, CloseReason reason) {
        if (LOG.isDebugEnabled()) {
            LOG.debug(
                    "connection ended reason={} id={} addr={}",
                    reason.name().toLowerCase(Locale.ROOT),
                    client.id(),
                    client.link().peerAddress());
        }
    }
}
