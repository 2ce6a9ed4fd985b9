// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.node.command.link.PortKind;
import dev.dunlin.node.network.TlsHandler;
import io.netty.channel.Channel;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The way by which a client has come.
///
/// @param tls null for a plain connection
/// @param unixSocket null for TCP
/// @param peer the client's address; for a relayed connection it is not the channel's
record ClientSocket(
        Channel channel,
        @Nullable TlsHandler tls,
        @Nullable Path unixSocket,
        PortKind port,
        @Nullable SocketAddress peer) {
    String peerAddress() {
        return unixSocket == null ? text(peer) : unixSocket + ":0";
    }

    String localAddress() {
        return unixSocket == null ? text(channel.localAddress()) : unixSocket + ":0";
    }

    /// {@return `127.0.0.1:6379` or `[::1]:6379`}
    private static String text(@Nullable SocketAddress address) {
        return address instanceof InetSocketAddress inet
                ? NetUtil.toSocketAddressString(inet)
                : "?:0";
    }

    boolean isInHandshake() {
        return tls != null && !tls.isEstablished();
    }

    /// {@return the memory for what was received but cannot be decrypted yet}
    long encryptedBytes() {
        return tls == null ? 0 : tls.heldBytes();
    }
}
