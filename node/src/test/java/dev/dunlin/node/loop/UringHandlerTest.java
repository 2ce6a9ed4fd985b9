// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.IoHandler;
import io.netty.channel.nio.NioIoHandler;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class UringHandlerTest {
    @Test
    void givenALoop_whenItEnds_thenNettysHandlerPreparesOnlyOnce() throws Exception {
        assertThat(preparations(UringHandler::new)).isOne();
        assertThat(preparations(netty -> netty))
                .as("if Netty calls only once, delete UringHandler")
                .isGreaterThan(1);
    }

    private static int preparations(UnaryOperator<IoHandler> wrapper) throws InterruptedException {
        var calls = new AtomicInteger();
        var group =
                new SocketLoop.Group(
                        "handler-test",
                        executor ->
                                wrapper.apply(
                                        new ForwardingHandler(
                                                NioIoHandler.newFactory().newHandler(executor)) {
                                            @Override
                                            public void prepareToDestroy() {
                                                calls.incrementAndGet();
                                                super.prepareToDestroy();
                                            }
                                        }));
        // The first shutdown starts the thread, so its first turn already sees that the loop ends.
        group.shutdownGracefully(0, 60, TimeUnit.SECONDS).sync();
        return calls.get();
    }
}
