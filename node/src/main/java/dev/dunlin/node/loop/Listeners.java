// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import dev.dunlin.clusterbus.transport.AcceptPause;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.unix.UnixChannel;
import io.netty.channel.unix.UnixChannelOption;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Some ports, each open on all addresses of `bind`.
///
/// Thread: the node's owner opens and closes them; in between, their loop may change them.
public final class Listeners implements AutoCloseable {
    private final ServerBootstrap bootstrap;
    private final Consumer<Channel> prepare;
    private volatile Map<InetSocketAddress, Channel> channels = Map.of();

    /// Listens nowhere yet.
    ///
    /// @param prepare gets each socket before it listens
    public Listeners(ServerBootstrap bootstrap, Consumer<Channel> prepare) {
        this.bootstrap = bootstrap;
        this.prepare = prepare;
    }

    /// Opens one port; see [#listen].
    public static Listeners open(ServerBootstrap bootstrap, List<String> bind, int port)
            throws IOException {
        var listeners = new Listeners(bootstrap, _ -> {});
        listeners.listen(bind, List.of(port));
        return listeners;
    }

    /// Listens here and nowhere else from now on. Connections that were accepted before stay.
    ///
    /// @param bind in the form of the directive
    /// @throws IOException naming the address that could not be bound; then nothing has changed
    public void listen(List<String> bind, List<Integer> ports) throws IOException {
        Map<InetSocketAddress, Channel> next = new LinkedHashMap<>();
        try {
            for (InetAddress host : Addresses.toListenOn(bind)) {
                for (int port : ports) {
                    var address = new InetSocketAddress(host, port);
                    Channel open = channels.get(address);
                    next.put(address, open == null ? bind(address) : open);
                }
            }
        } catch (IOException e) {
            closeOthers(next, channels);
            throw e;
        }
        closeOthers(channels, next);
        channels = next;
    }

    /// On the loop both steps are complete when they return, unlike `ServerBootstrap.bind`.
    private Channel bind(InetSocketAddress address) throws IOException {
        String name = NetUtil.toSocketAddressString(address);
        ChannelFuture step =
                bootstrap
                        .handler(new AcceptPause("clients on " + name))
                        .register()
                        .awaitUninterruptibly();
        if (step.isSuccess()) {
            Channel channel = step.channel();
            prepare.accept(channel);
            // The new address may overlap an old one, as `*` does. The old socket stays until all
            // new ones are open, so they share the port for a moment.
            List<Channel> sharing = new ArrayList<>(channels.values());
            sharing.removeIf(old -> port(old) != address.getPort());
            if (!sharing.isEmpty()) {
                sharing.add(channel);
            }
            sharing.forEach(each -> sharePort(each, true));
            step = channel.bind(address).awaitUninterruptibly();
            sharing.forEach(each -> sharePort(each, false));
            if (step.isSuccess()) {
                return channel;
            }
            channel.close();
        }
        throw new IOException(
                "cannot listen on " + name + ": " + step.cause().getMessage(), step.cause());
    }

    private static void sharePort(Channel channel, boolean on) {
        channel.config()
                .setOption(
                        channel instanceof UnixChannel
                                ? UnixChannelOption.SO_REUSEPORT
                                : NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT),
                        on);
    }

    private static void closeOthers(
            Map<InetSocketAddress, Channel> all, Map<InetSocketAddress, Channel> kept) {
        all.forEach((address, channel) -> {
            if (!kept.containsKey(address)) {
                channel.close();
            }
        });
    }

    /// Prepares the sockets again, after a setting has changed.
    public void prepareAgain() {
        channels.values().forEach(prepare);
    }

    public boolean isEmpty() {
        return channels.isEmpty();
    }

    /// {@return the first port that was bound; the system chose it if 0 was asked for}
    public int port() {
        return port(channels.values().iterator().next());
    }

    private static int port(Channel channel) {
        return ((InetSocketAddress) channel.localAddress()).getPort();
    }

    @Override
    public void close() {
        channels.values().forEach(channel -> channel.close().awaitUninterruptibly());
    }
}
