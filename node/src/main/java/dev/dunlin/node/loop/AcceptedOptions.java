// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import dev.dunlin.clusterbus.transport.BusTransport;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.channel.unix.UnixChannel;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives accepted connections TCP_NODELAY and keepalive.
///
/// Linux copies both from the listening socket, which saves five system calls for each connection. Not every system does, so the first
/// connection is checked.
///
/// Thread: owned by the event loop.
public final class AcceptedOptions {
    private static final Logger LOG = LoggerFactory.getLogger(AcceptedOptions.class);

    // Netty has these options only for connections, so they are given by the numbers of Linux.
    private static final int SOL_SOCKET = 1;
    private static final int SOL_TCP = 6;
    private static final ChannelOption<Integer> NO_DELAY =
            new IntegerUnixChannelOption("TCP_NODELAY", SOL_TCP, 1);
    private static final ChannelOption<Integer> KEEPS_ALIVE =
            new IntegerUnixChannelOption("SO_KEEPALIVE", SOL_SOCKET, 9);
    private static final BusTransport.KeepAlive KEEP_ALIVE =
            new BusTransport.KeepAlive(
                    new IntegerUnixChannelOption("TCP_KEEPIDLE", SOL_TCP, 4),
                    new IntegerUnixChannelOption("TCP_KEEPINTVL", SOL_TCP, 5),
                    new IntegerUnixChannelOption("TCP_KEEPCNT", SOL_TCP, 6));

    private enum Inheritance {
        UNKNOWN,
        WORKS,
        FAILS
    }

    private final Transport transport;
    private final IntSupplier keepAliveSeconds;
    private Inheritance inheritance = Inheritance.UNKNOWN;

    /// @param keepAliveSeconds see [Transport#keepAlive]
    public AcceptedOptions(Transport transport, IntSupplier keepAliveSeconds) {
        this.transport = transport;
        this.keepAliveSeconds = keepAliveSeconds;
    }

    /// Called before a socket listens, and whenever the keepalive time changes.
    public void prepare(Channel listener) {
        if (!(listener instanceof UnixChannel)) {
            return;
        }
        int seconds = keepAliveSeconds.getAsInt();
        if (inheritance == Inheritance.WORKS) {
            inheritance = Inheritance.UNKNOWN;
        }
        try {
            listener.config().setOption(NO_DELAY, 1);
            if (seconds > 0) {
                KEEP_ALIVE.set(listener, seconds);
            }
            listener.config().setOption(KEEPS_ALIVE, seconds > 0 ? 1 : 0);
        } catch (ChannelException e) {
            LOG.debug("cannot set options on a listening socket", e);
            inheritance = Inheritance.FAILS;
        }
    }

    public void accepted(Channel connection) {
        if (inheritance == Inheritance.WORKS) {
            return;
        }
        int seconds = keepAliveSeconds.getAsInt();
        var config = connection.config();
        if (inheritance == Inheritance.UNKNOWN
                && connection instanceof UnixChannel
                && config.getOption(ChannelOption.TCP_NODELAY)
                && (seconds == 0 || config.getOption(ChannelOption.SO_KEEPALIVE))) {
            inheritance = Inheritance.WORKS;
            return;
        }
        inheritance = Inheritance.FAILS;
        config.setOption(ChannelOption.TCP_NODELAY, true);
        transport.keepAlive(connection, seconds);
    }
}
