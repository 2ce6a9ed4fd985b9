// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.names.HostNames;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DialerTest {
    private static final int LONG_MS = 60_000;

    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final CompletableFuture<List<InetAddress>> slowAnswer = new CompletableFuture<>();
    private final HostNames names =
            new HostNames(
                    name ->
                            switch (name) {
                                case "slow.example" -> slowAnswer.join();
                                case "quick.example" -> List.of(InetAddress.getLoopbackAddress());
                                case "two.example" ->
                                        List.of(
                                                InetAddress.ofLiteral("::1"),
                                                InetAddress.ofLiteral("127.0.0.1"));
                                default -> throw new UnknownHostException(name);
                            },
                    2);

    @AfterEach
    void stop() {
        slowAnswer.cancel(false);
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private ChannelFuture dial(String host, int port, int timeoutMs) throws Exception {
        var bootstrap =
                new Bootstrap()
                        .group(loop)
                        .channel(NioSocketChannel.class)
                        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, timeoutMs)
                        .handler(new ChannelInboundHandlerAdapter());
        return loop.submit(() -> Dialer.connect(bootstrap, host, port, names)).get();
    }

    @Test
    void givenAServerOnOnlyTheSecondAddress_whenItsNameIsDialed_thenItConnects() throws Exception {
        try (var server = new ServerSocket(0, 9, InetAddress.ofLiteral("127.0.0.1"))) {
            ChannelFuture connected = dial("two.example", server.getLocalPort(), LONG_MS).await();

            assertThat(connected.cause()).isNull();
            assertThat(connected.channel().remoteAddress())
                    .isEqualTo(server.getLocalSocketAddress());
        }
    }

    @Test
    void givenANameThatHangs_whenItIsRetried_thenOthersConnectAndTheLateAnswerIsUsed()
            throws Exception {
        try (var server = new ServerSocket(0, 9, InetAddress.getLoopbackAddress())) {
            int port = server.getLocalPort();
            ChannelFuture late = dial("slow.example", port, 10).await();
            assertThat(late.cause()).hasMessage("DNS does not answer for slow.example");
            late.channel().closeFuture().await();

            ChannelFuture retry = dial("slow.example", port, LONG_MS);
            assertThat(dial("quick.example", port, LONG_MS).await().cause()).isNull();
            assertThat(dial("none.example", port, LONG_MS).await().cause())
                    .hasMessage("unknown host none.example");

            slowAnswer.complete(List.of(InetAddress.getLoopbackAddress()));
            assertThat(retry.await().cause()).isNull();
        }
    }
}
