// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.state;

import dev.dunlin.clusterbus.engine.Effect;
import dev.dunlin.clusterbus.engine.LinkId;
import dev.dunlin.clusterbus.wire.BusMessage;
import dev.dunlin.clusterbus.wire.FailoverAuthAck;
import dev.dunlin.clusterbus.wire.FailoverAuthRequest;
import dev.dunlin.clusterbus.wire.KeeperMessage;
import dev.dunlin.clusterbus.wire.LightPublish;
import dev.dunlin.clusterbus.wire.Pong;
import dev.dunlin.clusterbus.wire.Publish;
import dev.dunlin.clusterbus.wire.PublishBody;
import dev.dunlin.clusterbus.wire.PublishShard;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/// The messages that wait for a save of nodes.conf. All others overtake them.
///
/// An answer is paired with its ping by its position on the link. So the heartbeats of a link keep their order, and the link is closed if
/// one of them is dropped.
///
/// Memory: at most [#BYTES_MAX] after each tick.
public final class HeldMessages {
    private static final long BYTES_MAX = 32L << 20;

    /// About the heap that a message takes without the text of a published one.
    private static final int MESSAGE_BYTES = 1024;

    private record Held(Effect.Send send, Link link, long save, long sinceMs, long bytes) {}

    private final Saves saves;
    private final ArrayDeque<Held> held = new ArrayDeque<>();
    private long bytes;

    HeldMessages(Saves saves) {
        this.saves = saves;
    }

    /// {@return whether `send` must wait} If so, [#release] returns it later.
    boolean holds(Effect.Send send, Link link, long nowMs) {
        long save = Math.max(saves.lastBinding(), saveFor(send.message(), link));
        if (saves.hasEnded(save)) {
            return false;
        }
        long size = MESSAGE_BYTES + (isRepeated(send.message()) ? 0 : textBytes(send.message()));
        held.add(new Held(send, link, save, nowMs, size));
        bytes += size;
        return true;
    }

    private long saveFor(BusMessage message, Link link) {
        if (message instanceof Pong answer) {
            if (link.node != null && !answer.gossip().holdsFailed(link.node.id())) {
                link.answersAfterSave = Math.max(link.answersAfterSave, link.node.header.epochSave);
            }
            return link.answersAfterSave;
        }
        boolean promises =
                message instanceof FailoverAuthAck
                        || message instanceof FailoverAuthRequest
                        || message instanceof KeeperMessage;
        return promises ? saves.lastPromise() : 0;
    }

    @SuppressWarnings("ReferenceEquality") // A broadcast sends one object on all links.
    private boolean isRepeated(BusMessage message) {
        return !held.isEmpty() && held.getLast().send.message() == message;
    }

    private static long textBytes(BusMessage message) {
        PublishBody body =
                switch (message) {
                    case LightPublish light -> light.body();
                    case Publish publish -> publish.body();
                    case PublishShard publish -> publish.body();
                    default -> null;
                };
        return body == null ? 0 : (long) body.channel().length() + body.payload().length();
    }

    /// Moves the messages whose save has ended to `effects`.
    void release(List<Effect> effects) {
        for (Iterator<Held> each = held.iterator(); each.hasNext(); ) {
            Held next = each.next();
            if (saves.hasEnded(next.save)) {
                each.remove();
                bytes -= next.bytes;
                effects.add(next.send);
            }
        }
    }

    /// Drops the messages that have waited since before `beforeMs`, and the oldest ones if there are too many.
    ///
    /// @return the links that must be closed
    public List<LinkId> expire(long beforeMs) {
        var broken = new ArrayList<LinkId>();
        while (!held.isEmpty() && (held.getFirst().sinceMs < beforeMs || bytes > BYTES_MAX)) {
            Held oldest = held.removeFirst();
            bytes -= oldest.bytes;
            if (oldest.send.message() instanceof BusMessage.Heartbeat) {
                broken.add(oldest.link.id);
            }
        }
        return broken;
    }

    /// {@return the waiting messages, the oldest first}
    public List<Effect.Send> all() {
        return held.stream().map(Held::send).toList();
    }
}
