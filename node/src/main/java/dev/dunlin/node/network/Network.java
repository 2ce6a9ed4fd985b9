// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.network;

import dev.dunlin.node.config.NetworkDirectives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.Addresses;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.loop.Transport;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.ClientAuth;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Sets up each new connection of a node according to the current directives.
///
/// Thread: owned by the node's loop, unless a method says otherwise.
public final class Network {
    private final Transport transport;
    private final Settings settings;
    private final BooleanSupplier needsNoPassword;
    private final NodeTls tls;
    private final BusGuard bus;
    private volatile @Nullable InetAddress source;

    /// @param needsNoPassword whether the user `default` needs no password
    /// @param hasPassword whether any user needs one
    /// @throws IOException when certificates, secrets or the source address cannot be used
    public Network(
            NodeLoop loop,
            Transport transport,
            Settings settings,
            BooleanSupplier needsNoPassword,
            BooleanSupplier hasPassword,
            Executor background)
            throws IOException {
        this.transport = transport;
        this.settings = settings;
        this.needsNoPassword = needsNoPassword;
        this.tls = new NodeTls(loop, settings, background);
        this.bus = new BusGuard(loop, settings, tls, hasPassword, background);
        bus.tick(isProtected());
        source = sourceOf(settings);
        settings.onChange(this::changeSource, NetworkDirectives.BIND_SOURCE_ADDR);
    }

    static @Nullable InetAddress sourceOf(Settings settings) throws IOException {
        String name = settings.get(NetworkDirectives.BIND_SOURCE_ADDR);
        return name.isEmpty() ? null : Addresses.own("bind-source-addr", name);
    }

    private void changeSource() {
        try {
            source = sourceOf(settings);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /// Checks for renewed certificates and secrets when that is due.
    public void tick() {
        tls.tick();
        bus.tick(isProtected());
    }

    /// {@return whether only clients on this machine are served}
    public boolean isProtected() {
        return settings.get(NetworkDirectives.PROTECTED_MODE) && needsNoPassword.getAsBoolean();
    }

    /// Adds TLS to the connection of a client.
    public TlsHandler acceptTls(Channel channel) {
        return tls.acceptClient(
                channel,
                switch (settings.get(NetworkDirectives.TLS_AUTH_CLIENTS)) {
                    case "no" -> ClientAuth.NONE;
                    case "optional" -> ClientAuth.OPTIONAL;
                    default -> ClientAuth.REQUIRE;
                });
    }

    /// {@return a socket for a replica to reach its primary}
    public Channel toPrimary() {
        return outgoing(settings.get(NetworkDirectives.TLS_REPLICATION));
    }

    /// {@return a socket for sending keys, slots or a command to another node}
    public Channel toPeer() {
        return outgoing(settings.get(NetworkDirectives.TLS_CLUSTER));
    }

    /// {@return a socket for relaying a client to the primary} It has no TLS, because the client's own passes through it.
    public Channel forRelay() {
        return outgoing(false);
    }

    private Channel outgoing(boolean encrypted) {
        Channel channel = socketFrom(source);
        if (encrypted) {
            tls.connect(channel);
        }
        return channel;
    }

    Channel socketFrom(@Nullable InetAddress from) {
        Channel channel = transport.channelFactory().newChannel();
        transport.keepAlive(channel, settings.get(NetworkDirectives.TCP_KEEPALIVE));
        if (from != null) {
            channel.pipeline()
                    .addLast(
                            new ChannelOutboundHandlerAdapter() {
                                @Override
                                public void connect(
                                        ChannelHandlerContext context,
                                        SocketAddress peer,
                                        SocketAddress any,
                                        ChannelPromise promise) {
                                    context.connect(peer, new InetSocketAddress(from, 0), promise);
                                }
                            });
        }
        return channel;
    }

    /// {@return the fields of INFO about refused links and certificates}
    public Map<String, String> infoFields() {
        var fields = new LinkedHashMap<>(bus.infoFields());
        fields.putAll(tls.infoFields());
        return fields;
    }

    @Nullable TlsContexts tlsInUse() {
        return tls.current();
    }

    /// {@return what protects the links of the cluster bus; any thread}
    public BusGuard busGuard() {
        return bus;
    }

    /// {@return the address of `bind-source-addr`, or null; any thread}
    public @Nullable InetAddress source() {
        return source;
    }

    /// {@return the certificate that the node presents as a server, then the one that it presents
    /// as a client if it differs; any thread}
    public List<X509Certificate> certificates() {
        return tls.certificates();
    }
}
