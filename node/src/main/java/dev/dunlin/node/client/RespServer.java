// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.node.command.KeyspaceStats;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.Listeners;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.loop.ReceiveBuffers;
import dev.dunlin.node.loop.Transport;
import dev.dunlin.node.observe.ProcessStats;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Listens for clients and gives each a [ClientConnection] on the node's loop.
///
/// Thread: the node's owner calls `bind` and `close`; connections are accepted on the loop.
public final class RespServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RespServer.class);

    /// Most bytes that one read takes. A batch of pipelined commands fits, and one connection cannot starve the others.
    private static final int READ_BYTES = 16 * 1024;

    private static final byte[] TOO_MANY_CLIENTS =
            "-ERR max number of clients reached\r\n"
                    .getBytes(java.nio.charset.StandardCharsets.UTF_8);

    private final NodeLoop loop;
    private final Transport transport;
    private final Settings settings;
    private final ClientRegistry registry;
    private final CommandProcessor processor;
    private final KeyspaceStats stats;
    private final FileHandles handles;
    private @Nullable Listeners listeners;

    public RespServer(
            NodeLoop loop,
            Transport transport,
            Settings settings,
            ClientRegistry registry,
            CommandProcessor processor,
            KeyspaceStats stats) {
        this.loop = loop;
        this.transport = transport;
        this.settings = settings;
        this.registry = registry;
        this.processor = processor;
        this.stats = stats;
        this.handles =
                new FileHandles(ProcessStats.fileHandlesMax(), ProcessStats.fileHandlesOpen());
    }

    /// Opens the port on all addresses of `bind`. Clients can connect at once, so everything that they need must be ready before.
    ///
    /// @throws IOException naming the address that could not be bound, or when there are too few file handles
    public void bind() throws IOException {
        limitClients();
        var bootstrap =
                new ServerBootstrap()
                        .group(loop.eventLoop(), loop.eventLoop())
                        .channel(transport.serverChannel())
                        .option(ChannelOption.SO_BACKLOG, settings.get(Directives.TCP_BACKLOG))
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childOption(ChannelOption.SO_KEEPALIVE, true)
                        // A client may close its sending side right
                        // after its requests; they are still answered.
                        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                        .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                        .childOption(
                                ChannelOption.RECVBUF_ALLOCATOR, new ReceiveBuffers(READ_BYTES))
                        .childOption(
                                ChannelOption.WRITE_BUFFER_WATER_MARK,
                                new WriteBufferWaterMark(1 << 20, 4 << 20))
                        .childHandler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        accept(channel);
                                    }
                                });
        listeners =
                Listeners.open(
                        bootstrap, settings.get(Directives.BIND), settings.get(Directives.PORT));
    }

    /// Lowers `maxclients` to what the file handles allow.
    private void limitClients() throws IOException {
        int most = handles.clientsMax();
        if (most < 1) {
            throw new IOException(
                    "the current 'ulimit -n' of "
                            + handles.limit()
                            + " is not enough; it must be at least "
                            + handles.limitMin());
        }
        int wanted = settings.get(Directives.MAX_CLIENTS);
        if (wanted > most) {
            LOG.warn(
                    "maxclients has been reduced to compensate for low ulimit maxclients={} wanted={} open_files_max={}",
                    most,
                    wanted,
                    handles.limit());
            settings.set(Directives.MAX_CLIENTS, most);
        }
        settings.onChange(
                () -> {
                    if (settings.get(Directives.MAX_CLIENTS) > most) {
                        throw new IllegalArgumentException(
                                "The operating system is not able to handle the specified number of"
                                        + " clients, try with "
                                        + most);
                    }
                },
                Directives.MAX_CLIENTS);
    }

    private boolean isFull(Channel channel) {
        // The limit is read each time, because CONFIG SET can change it.
        return registry.size() >= settings.get(Directives.MAX_CLIENTS)
                || (channel instanceof UnixChannel unix && !handles.allows(unix.fd().intValue()));
    }

    private void accept(Channel channel) {
        if (registry.isClosed()) {
            channel.close();
            return;
        }
        if (isFull(channel)) {
            stats.connectionsRejected++;
            channel.writeAndFlush(io.netty.buffer.Unpooled.wrappedBuffer(TOO_MANY_CLIENTS))
                    .addListener(io.netty.channel.ChannelFutureListener.CLOSE);
            return;
        }
        stats.connectionsReceived++;
        loop.turn();
        var connection = new ClientConnection(registry, processor, channel, loop.nowMs());
        registry.add(connection.client());
        channel.pipeline().addLast(connection);
    }

    /// {@return the port that was bound; the system has chosen it if the configured port is 0}
    public int port() {
        return Objects.requireNonNull(listeners).port();
    }

    @Override
    public void close() {
        if (listeners != null) {
            listeners.close();
        }
    }
}
