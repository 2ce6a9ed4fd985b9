// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import dev.dunlin.node.command.link.CloseReason;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.loop.NodeLoop;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The two connections that a Redis opens to import slots from this node (ADR 21).
///
/// Redis applies the snapshot connection first, and the main connection after SNAPSHOT-EOF. It does not reply to commands, so a request
/// counts as answered when the socket has taken it.
///
/// Thread: the node's loop.
final class RedisTargetLink implements MigrationLink {
    private final NodeLoop loop;
    private final Client main;
    private @Nullable Client snapshot;
    private TargetLink.@Nullable Listener listener;
    private boolean snapshotEnded;

    /// The answer to give at the next acknowledgement; 0 when none is awaited.
    private long epochMax;

    private boolean closed;

    RedisTargetLink(NodeLoop loop, Client main) {
        this.loop = loop;
        this.main = main;
    }

    /// The migration's turn has come.
    void open(TargetLink.Listener newListener) {
        listener = newListener;
        if (snapshot != null) {
            tell(TargetLink.Listener::connected);
        }
    }

    /// {@return whether `client` is now the snapshot connection}
    boolean attach(Client client) {
        if (snapshot != null || client == main) {
            return false;
        }
        snapshot = client;
        tell(TargetLink.Listener::connected);
        return true;
    }

    /// {@return whether the migration cannot go on without `client`}
    boolean needs(Client client) {
        return client == main || (client == snapshot && !snapshotEnded);
    }

    void beginSnapshot() {
        send(Unpooled.copiedBuffer("+SLOTSSNAPSHOT\r\n", US_ASCII), 0);
    }

    /// Answered with `newEpochMax` when the target has applied the whole snapshot.
    void endSnapshot(long newEpochMax) {
        requireNonNull(snapshot).link().stream(marker("SNAPSHOT-EOF"), () -> {});
        snapshotEnded = true;
        epochMax = newEpochMax;
    }

    void acknowledged(Client client) {
        long answer = epochMax;
        if (client == main && answer != 0) {
            epochMax = 0;
            tell(heard -> heard.answered(answer));
        }
    }

    /// Lets the target take the slots. The answer comes over the cluster bus.
    void endStream() {
        main.link().stream(marker("STREAM-EOF"), () -> {});
    }

    private static ByteBuf marker(String name) {
        return KeyBatch.request(List.of("CLUSTER", "SYNCSLOTS", name));
    }

    @Override
    public void send(ByteBuf request, int replies) {
        Client client = snapshotEnded ? main : requireNonNull(snapshot);
        client.link().stream(request, () -> tell(heard -> heard.answered(0)));
    }

    /// The listener runs in a turn of its own, because a command may be running now.
    private void tell(Consumer<TargetLink.Listener> news) {
        TargetLink.Listener heard = listener;
        if (heard != null) {
            loop.submitNextTurn(() -> {
                if (!closed) {
                    loop.turn();
                    news.accept(heard);
                }
            });
        }
    }

    @Override
    public void close() {
        closed = true;
        loop.submit(() -> main.link().close(CloseReason.MIGRATION_ENDED));
        if (snapshot != null) {
            Client second = snapshot;
            loop.submit(() -> second.link().close(CloseReason.MIGRATION_ENDED));
        }
    }
}
