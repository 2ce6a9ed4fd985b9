// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.nio.NioIoHandler;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class NettyShutdownTest {
    /// With io_uring, a second call lets a read of the eventfd outlive the ring. The kernel then writes into freed memory.
    @Test
    void givenALoop_whenItEnds_thenNettysHandlerPreparesOnlyOnce() throws Exception {
        var calls = new AtomicInteger();
        var group =
                new SocketLoop.Group(
                        "handler-test",
                        executor ->
                                new ForwardingHandler(
                                        NioIoHandler.newFactory().newHandler(executor)) {
                                    @Override
                                    public void prepareToDestroy() {
                                        calls.incrementAndGet();
                                        super.prepareToDestroy();
                                    }
                                });

        // The first shutdown starts the thread, so its first turn already sees that the loop ends.
        group.shutdownGracefully(0, 60, TimeUnit.SECONDS).sync();

        assertThat(calls).hasValue(1);
    }
}
