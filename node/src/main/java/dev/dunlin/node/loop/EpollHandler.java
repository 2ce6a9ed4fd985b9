// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollIoOps;

/// Netty's handler for epoll, but a socket that waits for no event stays in the epoll set.
///
/// Netty 4.2.18 removes such a socket and never adds it again, so its next read, or a write that has to wait, fails with ENOENT. A connection
/// gets there when its peer has closed the sending side.
///
/// It also puts [DirectReceive] before each connection.
///
/// Thread: the event loop's; any thread may call [#wakeup].
final class EpollHandler extends ForwardingHandler {
    private final DirectReceive.LoopBuffer buffer = new DirectReceive.LoopBuffer();

    private EpollHandler(IoHandler netty) {
        super(netty);
    }

    static IoHandlerFactory newFactory() {
        IoHandlerFactory handlers = EpollIoHandler.newFactory();
        return executor -> new EpollHandler(handlers.newHandler(executor));
    }

    @Override
    public IoRegistration register(IoHandle handle) throws Exception {
        return new Registration(super.register(DirectReceive.around(handle, buffer)));
    }

    private static final class Registration implements IoRegistration {
        private final IoRegistration netty;
        private boolean added;

        Registration(IoRegistration netty) {
            this.netty = netty;
        }

        @Override
        public long submit(IoOps events) {
            boolean none = EpollIoOps.NONE.equals(events);
            added |= !none;
            // Edge-triggered, a hang-up is reported once and not in every turn.
            return netty.submit(none && added ? EpollIoOps.EPOLLET : events);
        }

        @Override
        @SuppressWarnings("TypeParameterUnusedInFormals") // As Netty declares it.
        public <T> T attachment() {
            return netty.attachment();
        }

        @Override
        public boolean isValid() {
            return netty.isValid();
        }

        @Override
        public boolean cancel() {
            return netty.cancel();
        }
    }
}
