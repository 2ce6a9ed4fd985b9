// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.console;

import dev.dunlin.base.cluster.Hosts;
import dev.dunlin.base.secrets.TlsMaterial;
import dev.dunlin.controlplane.grpc.PendingConnections;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.codec.http.HttpContentCompressor;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The console's port. It shares the thread, the limit of connections and the certificates with the gRPC port.
///
/// Thread: any.
public final class ConsoleServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleServer.class);

    /// A body is stored before its caller is known, so the limit is far below that of gRPC.
    private static final int BODY_BYTES_MAX = 64 * 1024;

    private final Channel listener;

    /// Begins to serve. Throws [IOException] when the address cannot be used.
    ///
    /// @param tls null without TLS
    public ConsoleServer(
            ConsoleOptions options,
            PendingConnections connections,
            @Nullable Supplier<TlsMaterial> tls,
            JsonGateway gateway)
            throws IOException {
        var rules = new RequestRules(options.hosts(), tls != null);
        ConsoleTls engines = tls == null ? null : new ConsoleTls(tls);
        var bound =
                connections
                        .bootstrap()
                        .childHandler(
                                new ChannelInitializer<Channel>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        if (engines != null) {
                                            channel.pipeline()
                                                    .addLast(new SslHandler(engines.newEngine()));
                                        }
                                        channel.pipeline()
                                                .addLast(
                                                        new IdleStateHandler(
                                                                0,
                                                                ConsoleConnection.IDLE_SECONDS,
                                                                0),
                                                        new HttpServerCodec(),
                                                        new HttpServerKeepAliveHandler(),
                                                        new HttpContentCompressor(),
                                                        new HttpObjectAggregator(BODY_BYTES_MAX),
                                                        new ConsoleConnection(rules, gateway));
                                    }
                                })
                        .bind(options.listen())
                        .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(
                    "--console-listen " + options.listen() + " cannot be used", bound.cause());
        }
        listener = bound.channel();
        LOG.info(
                "console served host={} port={} tls={}",
                Hosts.canonical(options.listen().getHostString()),
                port(),
                tls != null);
    }

    public int port() {
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    /// Stops accepting. Open connections end when [PendingConnections] is closed.
    @Override
    public void close() {
        var _ = listener.close().awaitUninterruptibly();
    }
}
