// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.io.ByteArrayOutputStream;
import java.util.Random;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "Linux")
class DirectReceiveTest {
    private final LinkedBlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();
    private volatile boolean borrows = true;
    private volatile Runnable afterRead = () -> {};
    @AutoClose private SocketPair pair;

    @BeforeEach
    void connect() throws Exception {
        pair = new SocketPair(Transport.EPOLL);
        pair.onLoop(() -> {
            var handler = new Handler();
            pair.channel.pipeline().addLast(handler);
            DirectReceive.start(pair.channel, handler);
            return true;
        });
    }

    @Test
    void givenAReceiver_whenItMustKeepBytes_thenOnlyThoseComeThroughThePipeline() throws Exception {
        pair.peer.getOutputStream().write(1);
        assertThat(next()).isEqualTo("direct");
        borrows = false;
        pair.peer.getOutputStream().write(2);
        assertThat(next()).isEqualTo("pipeline");
        assertThat(received.toByteArray()).containsExactly(1, 2);
    }

    @Test
    void givenReadingPausesAndChangesItsWay_whenMuchArrives_thenAllBytesPrecedeTheEnd()
            throws Exception {
        var random = new Random(1);
        byte[] sent = new byte[4 << 20];
        random.nextBytes(sent);
        afterRead =
                () -> {
                    borrows = random.nextInt(4) > 0;
                    if (random.nextBoolean()) {
                        pair.channel.config().setAutoRead(false);
                        NextTurn.run(
                                pair.channel.eventLoop(),
                                () -> pair.channel.config().setAutoRead(true));
                    }
                };

        pair.peer.getOutputStream().write(sent);
        pair.peer.shutdownOutput();

        for (String event = next(); !event.equals("end"); event = next()) {
            assertThat(event).isIn("direct", "pipeline");
        }
        assertThat(received.toByteArray()).isEqualTo(sent);
    }

    @Test
    void givenAReceiverThatFails_whenBytesArrive_thenItsHandlerGetsTheException() throws Exception {
        afterRead =
                () -> {
                    throw new IllegalStateException("broken");
                };

        pair.peer.getOutputStream().write(1);

        assertThat(next()).isEqualTo("direct");
        assertThat(next()).isEqualTo("broken");
    }

    private String next() throws InterruptedException {
        return String.valueOf(events.poll(SocketPair.WAIT_SECONDS, TimeUnit.SECONDS));
    }

    private final class Handler extends ChannelInboundHandlerAdapter
            implements DirectReceive.Receiver {
        @Override
        public boolean borrowsBytes() {
            return borrows;
        }

        @Override
        public void onReceived(ByteBuf bytes) {
            take(bytes, "direct");
        }

        @Override
        public void onReadComplete() {}

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            take((ByteBuf) message, "pipeline");
            ((ByteBuf) message).release();
        }

        private void take(ByteBuf bytes, String way) {
            received.writeBytes(ByteBufUtil.getBytes(bytes));
            events.add(way);
            afterRead.run();
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event == ChannelInputShutdownEvent.INSTANCE) {
                events.add("end");
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            events.add(String.valueOf(cause.getMessage()));
        }
    }
}
