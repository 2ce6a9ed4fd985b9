// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.node.command.link.PortKind;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The way by which a client has come.
///
/// @param unixSocket null for TCP
/// @param peer the client's address; for a relayed connection it is not the socket's
/// @param descriptor -1 if the transport does not expose it
record ClientOrigin(
        PortKind port,
        boolean usesTls,
        @Nullable Path unixSocket,
        @Nullable SocketAddress peer,
        Supplier<@Nullable SocketAddress> local,
        int descriptor) {

    String peerAddress() {
        return unixSocket == null ? text(peer) : unixSocket + ":0";
    }

    String localAddress() {
        return unixSocket == null ? text(local.get()) : unixSocket + ":0";
    }

    /// {@return `127.0.0.1:6379` or `[::1]:6379`}
    private static String text(@Nullable SocketAddress address) {
        return address instanceof InetSocketAddress inet
                ? NetUtil.toSocketAddressString(inet)
                : "?:0";
    }
}
