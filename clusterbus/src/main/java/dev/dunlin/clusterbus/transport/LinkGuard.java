// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.transport;

import dev.dunlin.clusterbus.model.ClusterView;
import io.netty.channel.Channel;
import java.net.SocketAddress;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Decides who may be at the other end of a link. Thread: called on the bus loop.
@FunctionalInterface
public interface LinkGuard {
    /// Accepts every peer.
    LinkGuard NONE = (channel, inbound) -> {};

    /// Adds handlers to the empty pipeline of a new link. They must let no frame pass in either
    /// direction before they trust the peer.
    ///
    /// @param inbound whether the peer has opened the connection
    void protect(Channel channel, boolean inbound);

    /// {@return whether a connection from this address is accepted at all}
    default boolean admits(SocketAddress peer) {
        return true;
    }

    /// Called once, before the bus listens.
    ///
    /// @param view gives the newest view on any thread; null until the bus has published one
    default void attach(Supplier<@Nullable ClusterView> view) {}
}
