// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import dev.dunlin.base.cluster.Hosts;
import dev.dunlin.base.names.HostNames;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelPromise;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Opens every outgoing connection of the node's loop, because Netty itself would look a host name up on that loop.
///
/// Thread: the node's loop.
public final class Dialer {
    private Dialer() {}

    /// Starts to connect. A name is looked up each time, which may take as long as the bootstrap's connect timeout.
    public static ChannelFuture connect(Bootstrap bootstrap, String host, int port) {
        return connect(bootstrap, host, port, HostNames.SYSTEM);
    }

    static ChannelFuture connect(Bootstrap bootstrap, String host, int port, HostNames names) {
        if (Hosts.isNumeric(host)) {
            return bootstrap.connect(host, port);
        }
        ChannelFuture registered = bootstrap.register();
        if (registered.cause() != null) {
            return registered;
        }
        Channel channel = registered.channel();
        ChannelPromise connected =
                channel.newPromise().addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        var _ =
                names.lookUp(host)
                        .orTimeout(
                                channel.config().getConnectTimeoutMillis(), TimeUnit.MILLISECONDS)
                        .thenApply(found -> new InetSocketAddress(found.getFirst(), port))
                        .whenComplete((address, failure) -> {
                            Runnable next =
                                    failure == null
                                            ? () -> channel.connect(address, connected)
                                            : () -> connected.tryFailure(explained(host, failure));
                            Failures.offer(channel.eventLoop(), Failures.reported(next));
                        });
        return connected;
    }

    private static UnknownHostException explained(String host, Throwable failure) {
        boolean isLate = failure.getCause() instanceof TimeoutException;
        return new UnknownHostException(
                (isLate ? "DNS does not answer for " : "unknown host ") + host);
    }
}
