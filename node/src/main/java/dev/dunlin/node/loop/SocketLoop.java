// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;

/// An event loop that can look after its sockets in the middle of a task, for tasks that take long.
///
/// Its thread has a large stack, because scripts may call functions 20,000 levels deep. Only what is used of it takes memory.
final class SocketLoop extends SingleThreadIoEventLoop {
    private static final long STACK_BYTES = 64L << 20;

    private long turns;

    private SocketLoop(Group group, Executor executor, IoHandlerFactory handlers) {
        super(group, executor, handlers);
    }

    @Override
    public ChannelFuture register(Channel channel) {
        SocketBuffers.limitIfAccepted(channel);
        return super.register(channel);
    }

    @Override
    protected int runIo() {
        turns++;
        try {
            return super.runIo();
        } catch (RuntimeException | Error e) {
            // This ends the node, which needs its loop to close its files.
            Failures.report(e);
            return 0;
        }
    }

    /// {@return how often the loop has looked at its sockets; on its thread}
    long turns() {
        return turns;
    }

    /// Handles what is ready on the sockets, and runs no task. Only a task may call this: while sockets are being handled, their handler
    /// cannot be called again.
    void serveSockets() {
        // With a task in the queue, the handler does not wait for the sockets.
        execute(() -> {});
        runIo();
    }

    /// A group of one such loop.
    static final class Group extends MultiThreadIoEventLoopGroup {
        Group(String threadName, IoHandlerFactory handlers) {
            super(1, threads(threadName), handlers);
        }

        private static ThreadFactory threads(String name) {
            return new DefaultThreadFactory(name) {
                @Override
                protected Thread newThread(Runnable task, String threadName) {
                    return new FastThreadLocalThread(threadGroup, task, threadName, STACK_BYTES);
                }
            };
        }

        @Override
        protected IoEventLoop newChild(
                Executor executor, IoHandlerFactory handlers, Object... ignored) {
            return new SocketLoop(this, executor, handlers);
        }
    }
}
