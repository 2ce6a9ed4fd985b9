// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.node.command.services.MigrateRequest;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Future;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Connections over which keys were sent, kept open for a while: a resharding tool sends a few keys
/// at a time to the same node.
///
/// Thread: owned by the node's loop.
final class IdleLinks {
    /// As in Redis.
    private static final int KEPT_SECONDS = 10;

    private static final int LINKS_MAX = 64;

    /// Without a handler, the event loop would log a connection that breaks.
    @ChannelHandler.Sharable
    private static final class Closing extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }
    }

    private static final Closing CLOSING = new Closing();

    private record Idle(Channel link, Future<?> end) {}

    private final Map<MigrateRequest.Session, Idle> idle = new HashMap<>();

    /// Keeps a connection on which no reply is outstanding, or closes it if there is one for the same use.
    void keep(MigrateRequest.Session session, Channel link) {
        if (idle.size() >= LINKS_MAX || idle.containsKey(session)) {
            link.close();
            return;
        }
        var end = link.eventLoop().schedule(() -> drop(session), KEPT_SECONDS, TimeUnit.SECONDS);
        link.pipeline().addLast(CLOSING);
        idle.put(session, new Idle(link, end));
    }

    int size() {
        return idle.size();
    }

    private void drop(MigrateRequest.Session session) {
        Idle old = idle.remove(session);
        if (old != null) {
            old.link.close();
        }
    }

    /// {@return an open connection for this use, which belongs to the caller from now on}
    @Nullable Channel take(MigrateRequest.Session session) {
        Idle found = idle.remove(session);
        if (found == null) {
            return null;
        }
        found.end.cancel(false);
        if (!found.link.isActive()) {
            return null;
        }
        found.link.pipeline().remove(CLOSING);
        return found.link;
    }
}
