// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.transport;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Waits for a moment when a listening socket could not accept a connection, most likely because
/// the process is out of file descriptors.
///
/// The connection stays in the kernel's queue, so without the pause the next attempt would fail at
/// once, and the loop would do nothing else. Netty's own pause writes a log line for each attempt.
///
/// Thread: one for each listening socket, on its loop.
public final class AcceptPause extends ChannelDuplexHandler {
    private static final Logger LOG = LoggerFactory.getLogger(AcceptPause.class);

    static final long PAUSE_MS = 200;
    private static final long LOG_PAUSE_MS = 10_000;

    private final String what;
    private boolean pausing;
    private long failures;
    private long attemptsToLog;

    /// @param what the name of the socket in the log
    public AcceptPause(String what) {
        this.what = what;
    }

    @Override
    public void read(ChannelHandlerContext context) {
        if (!pausing) {
            context.read();
        }
    }

    /// The cause is not passed on, because no other handler can act on it.
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        failures++;
        if (pausing) {
            return;
        }
        pausing = true;
        context.channel().config().setAutoRead(false);
        if (attemptsToLog-- <= 0) {
            attemptsToLog = LOG_PAUSE_MS / PAUSE_MS - 1;
            LOG.warn("cannot accept {} failures={} cause={}", what, failures, cause.toString());
        }
        context.executor().schedule(() -> resume(context), PAUSE_MS, TimeUnit.MILLISECONDS);
    }

    private void resume(ChannelHandlerContext context) {
        pausing = false;
        // This also asks for the next connection.
        context.channel().config().setAutoRead(true);
    }
}
