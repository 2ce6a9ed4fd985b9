// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.node.command.link.CloseReason;
import dev.dunlin.node.command.link.NoLink;
import dev.dunlin.node.replication.Replication;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.Optional;

/// The link to the primary, which is a client of this node as in Redis: CLIENT LIST shows it, and CLIENT KILL makes the node connect
/// again.
///
/// Thread: called on the node's loop.
final class PrimaryLink extends NoLink {
    private final Replication replication;

    PrimaryLink(Replication replication) {
        this.replication = replication;
    }

    @Override
    public String peerAddress() {
        return text(replication.asReplica().linkPeer());
    }

    @Override
    public String localAddress() {
        return text(replication.asReplica().linkSource());
    }

    private static String text(Optional<InetSocketAddress> address) {
        return address.map(NetUtil::toSocketAddressString).orElse("?:0");
    }

    @Override
    public void close(CloseReason reason) {
        replication.asReplica().dropLink();
    }
}
