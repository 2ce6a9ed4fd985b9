// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.uring.IoUringIoHandler;

/// Netty's handler for io_uring, but it prepares for its end only once.
///
/// The event loop of Netty 4.2.21 calls [#prepareToDestroy] again before it ends. A read of the eventfd can then
/// outlive the ring, and the kernel writes into freed memory of the C heap.
///
/// Thread: the event loop's; any thread may call [#wakeup].
final class UringHandler extends ForwardingHandler {
    private boolean prepared;

    UringHandler(IoHandler netty) {
        super(netty);
    }

    static IoHandlerFactory newFactory() {
        IoHandlerFactory handlers = IoUringIoHandler.newFactory();
        return executor -> new UringHandler(handlers.newHandler(executor));
    }

    @Override
    public void prepareToDestroy() {
        if (!prepared) {
            prepared = true;
            super.prepareToDestroy();
        }
    }
}
