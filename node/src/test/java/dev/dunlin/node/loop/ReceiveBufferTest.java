// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Needs;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ReceiveBufferTest {
    static Stream<Transport> nativeTransports() {
        return TransportTest.available().stream().filter(transport -> transport != Transport.NIO);
    }

    /// {@return the last number of a kernel setting}
    private static int setting(String name) throws IOException {
        String line = Files.readAllLines(Path.of("/proc/sys/net", name)).getFirst();
        return Integer.parseInt(line.replaceFirst(".*\\s", ""));
    }

    /// Only the machine's root can lower `rmem_max`, so this asks for a size above it.
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("nativeTransports")
    void givenAShareAboveTheKernelsCap_whenASocketIsLimited_thenItGetsThatShareAndStillReadsAByte(
            Transport transport) throws Exception {
        Needs.linux();
        int bytes = (int) Math.min(3L * setting("core/rmem_max"), setting("ipv4/tcp_rmem"));
        try (var pair = new SocketPair(transport)) {
            var socket = (SocketChannel) pair.channel;
            var read = new CountDownLatch(1);
            // A handler that another thread adds misses what the loop reads meanwhile.
            pair.onLoop(() ->
                    socket.pipeline()
                            .addLast(
                                    new ChannelInboundHandlerAdapter() {
                                        @Override
                                        public void channelRead(
                                                ChannelHandlerContext ctx, Object message) {
                                            ReferenceCountUtil.release(message);
                                            read.countDown();
                                        }
                                    }));

            SocketBuffers.limit(socket, bytes);

            // Linux 6.6 to 6.9 expect twice the overhead.
            assertThat((long) socket.config().getReceiveBufferSize())
                    .isBetween(bytes - 1L, 2L * bytes);
            assertThat(socket.config().getOption(new IntegerUnixChannelOption("lock", 1, 72)))
                    .as("SO_BUF_LOCK, without which autotuning lifts the limit")
                    .isEqualTo(2);
            pair.peer.getOutputStream().write(1);
            assertThat(read.await(SocketPair.WAIT_SECONDS, TimeUnit.SECONDS)).isTrue();
        }
    }
}
