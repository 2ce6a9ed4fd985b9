// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Needs;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.socket.nio.NioChannelOption;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import jdk.net.ExtendedSocketOptions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class AcceptedOptionsTest {
    @ParameterizedTest
    @EnumSource(names = {"EPOLL", "NIO"})
    void givenChangesOfTheKeepaliveTime_whenClientsConnect_thenEachHasTheCurrentOptions(
            Transport transport) throws Exception {
        Needs.linux();
        ChannelOption<Integer> idle =
                transport == Transport.NIO
                        ? NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE)
                        : EpollChannelOption.TCP_KEEPIDLE;
        var seconds = new AtomicInteger(300);
        var options = new AcceptedOptions(transport, seconds::get);
        var found = new LinkedBlockingQueue<String>();
        EventLoopGroup loop = transport.singleThread("accepted-options");
        var bootstrap =
                new ServerBootstrap()
                        .group(loop)
                        .channel(transport.serverChannel())
                        .childHandler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        options.accepted(channel);
                                        var config = channel.config();
                                        boolean probes =
                                                config.getOption(ChannelOption.SO_KEEPALIVE);
                                        found.add(
                                                config.getOption(ChannelOption.TCP_NODELAY)
                                                        + " "
                                                        + (probes ? config.getOption(idle) : 0));
                                        channel.close();
                                    }
                                });
        try (var listeners = new Listeners(bootstrap, options::prepare)) {
            listeners.listen(List.of("127.0.0.1"), List.of(0));
            for (int wanted : new int[] {300, 50, 0, 70}) {
                if (seconds.getAndSet(wanted) != wanted) {
                    loop.submit(listeners::prepareAgain).sync();
                }
                for (int i = 0; i < 2; i++) {
                    try (var _ = new Socket(InetAddress.getLoopbackAddress(), listeners.port())) {
                        assertThat(found.poll(1, TimeUnit.MINUTES)).isEqualTo("true " + wanted);
                    }
                }
            }
        } finally {
            loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        }
    }
}
