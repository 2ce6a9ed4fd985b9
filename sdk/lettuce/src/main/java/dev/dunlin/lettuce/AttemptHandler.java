// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lettuce;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisCommandTimeoutException;
import io.lettuce.core.protocol.CommandHandler;
import io.lettuce.core.protocol.Endpoint;
import io.lettuce.core.protocol.RedisCommand;
import io.lettuce.core.resource.ClientResources;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.flush.FlushConsolidationHandler;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.TimeUnit;

/// Lettuce's handler of one channel. It gives an [Attempt] all of its replies, and closes the channel when the node is silent, because a lost machine
/// does not close it.
///
/// Thread: the channel's.
final class AttemptHandler extends CommandHandler {
    private static final int WRITES_PER_FLUSH = 256;

    private final long silenceMs;
    private Object watchPeriod = new Object();
    private long silentSinceNs;
    private boolean checking;
    private boolean insideTransaction;

    AttemptHandler(
            ClientOptions options, ClientResources resources, Endpoint endpoint, Duration silence) {
        super(options, resources, endpoint);
        silenceMs = silence.toMillis();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        // The sender writes attempts one by one, even those of a batch.
        context.pipeline()
                .addBefore(
                        context.name(),
                        null,
                        new FlushConsolidationHandler(WRITES_PER_FLUSH, true));
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise)
            throws Exception {
        if (getStack().isEmpty()) {
            silentSinceNs = System.nanoTime();
        }
        Attempt<?, ?> attempt = Attempt.in(message);
        if (attempt != null) {
            if (attempt.prepareFor(watchPeriod)) {
                watchPeriod = new Object();
            }
            if (!checking) {
                checkSilenceIn(context, silenceMs);
            }
        }
        super.write(context, message, promise);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        silentSinceNs = System.nanoTime();
        super.channelRead(context, message);
        if (insideTransaction) {
            context.close();
        }
    }

    @Override
    protected boolean canComplete(RedisCommand<?, ?, ?> command) {
        Attempt<?, ?> attempt = Attempt.in(command);
        if (attempt == null) {
            return true;
        }
        boolean complete = attempt.tookLastReply();
        insideTransaction = complete && attempt.leavesTransactionOpen();
        return complete;
    }

    /// A node that is still inside MULTI answers the later commands with QUEUED, which Lettuce would take for a null.
    @Override
    protected boolean canDecode(ByteBuf buffer) {
        return !insideTransaction && super.canDecode(buffer);
    }

    private void checkSilenceIn(ChannelHandlerContext context, long delayMs) {
        checking = true;
        context.executor().schedule(() -> checkSilence(context), delayMs, TimeUnit.MILLISECONDS);
    }

    private void checkSilence(ChannelHandlerContext context) {
        checking = false;
        if (getStack().isEmpty() || !context.channel().isActive()) {
            return;
        }
        Attempt<?, ?> oldest = Attempt.in(getStack().peek());
        double leftMs =
                silenceMs
                        + (oldest == null ? 0 : oldest.blockingMs())
                        - (System.nanoTime() - silentSinceNs) / 1e6;
        if (leftMs > 0) {
            checkSilenceIn(context, (long) Math.min(leftMs + 1, (double) silenceMs));
            return;
        }
        var timeout =
                new RedisCommandTimeoutException(
                        "No reply from %s for %d ms"
                                .formatted(context.channel().remoteAddress(), silenceMs));
        Collection<RedisCommand<?, ?, ?>> unanswered = drainQueue();
        context.close();
        unanswered.forEach(command -> command.completeExceptionally(timeout));
    }
}
