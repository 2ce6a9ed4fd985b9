// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import dev.dunlin.base.cluster.Hosts;
import dev.dunlin.base.names.AddressTrial;
import dev.dunlin.base.names.HostNames;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Opens every outgoing connection of the node's loop, because Netty itself would look a host name up on that loop.
///
/// Thread: the node's loop.
public final class Dialer {
    private Dialer() {}

    /// Starts to connect. A name is looked up each time, which may take as long as the bootstrap's connect timeout. So may
    /// finding out which of several addresses accepts connections.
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
                        .whenComplete((found, failure) -> {
                            Runnable next =
                                    failure == null
                                            ? () -> connect(bootstrap, found, port, connected)
                                            : () -> connected.tryFailure(explained(host, failure));
                            Failures.offer(channel.eventLoop(), Failures.reported(next));
                        });
        return connected;
    }

    private static void connect(
            Bootstrap bootstrap, List<InetAddress> found, int port, ChannelPromise connected) {
        Channel channel = connected.channel();
        if (found.size() == 1) {
            channel.connect(new InetSocketAddress(found.getFirst(), port), connected);
        } else {
            var trial = new AddressTrial(found, channel.config().getConnectTimeoutMillis());
            probe(bootstrap, trial, port, connected);
        }
    }

    /// A channel can try only one address, and the caller has its channel already. So other channels find the address for it.
    private static void probe(
            Bootstrap bootstrap, AddressTrial trial, int port, ChannelPromise connected) {
        if (!connected.channel().isOpen()) {
            connected.tryFailure(new ClosedChannelException());
            return;
        }
        if (!trial.hasNext()) {
            connected.tryFailure(trial.failure());
            return;
        }
        var address = new InetSocketAddress(trial.next(), port);
        ChannelFuture probe =
                bootstrap
                        .clone()
                        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, trial.timeoutMs())
                        .handler(new ChannelInboundHandlerAdapter())
                        .connect(address);
        probe.addListener(_ -> {
            if (probe.isSuccess()) {
                // Without its handlers, it starts no TLS handshake that would count as failed.
                ChannelPipeline pipeline = probe.channel().pipeline();
                while (pipeline.last() != null) {
                    pipeline.removeLast();
                }
                pipeline.close();
                connected.channel().connect(address, connected);
            } else {
                trial.failed(probe.cause());
                probe(bootstrap, trial, port, connected);
            }
        });
    }

    private static UnknownHostException explained(String host, Throwable failure) {
        boolean isLate = failure instanceof TimeoutException;
        return new UnknownHostException(
                (isLate ? "DNS does not answer for " : "unknown host ") + host);
    }
}
