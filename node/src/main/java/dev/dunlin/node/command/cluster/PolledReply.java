// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.cluster;

import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.link.ClientWait;
import dev.dunlin.node.command.services.NodeServices;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.loop.Timer;
import dev.dunlin.node.resp.ReplyWriter;
import org.jspecify.annotations.Nullable;

/// The reply to a rare command that waits for other nodes. It is asked for again and again until it is there.
///
/// Thread: the node's loop.
final class PolledReply implements ClientWait {
    private static final long PAUSE_MS_MAX = 50;

    /// Until when it is asked for more often than that, the pause is this part of the time so far.
    private static final int PAUSE_PART = 8;

    /// One look at whether the command has ended.
    @FunctionalInterface
    interface Poll {
        /// {@return the reply, or null to go on waiting}
        @Nullable CommandResult after(long waitedMs);
    }

    private final NodeServices services;
    private final Client client;
    private final Poll poll;
    private final long startMs;
    private @Nullable Timer timer;

    private PolledReply(CommandContext ctx, Poll poll) {
        this.services = ctx.services();
        this.client = ctx.client();
        this.poll = poll;
        this.startMs = services.steadyMs();
    }

    /// The client must be one that [may block][CommandContext#mayBlock].
    static void send(CommandContext ctx, ReplyWriter reply, Poll poll) {
        CommandResult result = poll.after(0);
        if (result != null) {
            ClusterCommands.reply(result, reply);
        } else {
            var wait = new PolledReply(ctx, poll);
            ctx.client().block(wait);
            wait.pause(0);
        }
    }

    private void pause(long waitedMs) {
        timer = services.after(Math.clamp(waitedMs / PAUSE_PART, 1, PAUSE_MS_MAX), this::look);
    }

    private void look() {
        long waitedMs = services.steadyMs() - startMs;
        CommandResult result = poll.after(waitedMs);
        if (result == null) {
            pause(waitedMs);
        } else {
            client.link().endWait(reply -> ClusterCommands.reply(result, reply));
        }
    }

    @Override
    public Kind kind() {
        return Kind.COMMAND;
    }

    @Override
    public void cancel() {
        if (timer != null) {
            timer.cancel();
        }
    }
}
