// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pressure;

import dev.dunlin.node.pressure.Demand.Kind;
import dev.dunlin.node.pressure.MemoryQueue.Obstacle;
import dev.dunlin.node.pressure.MemoryStallRules.Relief;
import dev.dunlin.node.pressure.QueuePlace.Turn;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One pass through the [MemoryQueue]. It names one client at a time, because what that client takes decides about the next.
///
/// First come the clients that have room, by rank. Then come those that [MemoryStallRules] let go beyond their mark.
///
/// Thread: owned by the node's loop.
public final class Round {
    /// After so many bytes for waiting clients, the node serves its sockets.
    private static final long TURN_BYTES = 4 << 20;

    private final MemoryQueue queue;
    private final MemoryStallRules stalls;
    private final Meter meter;
    private final Blocked blocked = new Blocked();
    private final long takenBytesMax;

    /// The rest of the queue, and then the rest of `relief`.
    private Iterator<QueuePlace> places;

    /// Null until the end of the queue.
    private @Nullable Relief relief;

    /// The client that was named last.
    private @Nullable QueuePlace named;

    Round(MemoryQueue queue, MemoryStallRules stalls, Meter meter, List<QueuePlace> waiting) {
        this.queue = queue;
        this.stalls = stalls;
        this.meter = meter;
        this.places = waiting.iterator();
        this.takenBytesMax = waiting.isEmpty() ? 0 : meter.rules(0, 0).takenBytes() + TURN_BYTES;
    }

    /// {@return the client that should now try again what it has waited for; null at the end} Its turn lasts until the next call.
    public @Nullable Holder next() {
        if (named != null) {
            named.turnEnded();
            if (relief == null) {
                noteIfWaiting(named, meter.rules(0, 0));
            }
        }
        while (relief == null && places.hasNext()) {
            QueuePlace place = places.next();
            PressureRules rules = meter.rules(0, 0);
            if (isDue(place, rules) && (named == null || rules.takenBytes() <= takenBytesMax)) {
                return name(place, Turn.USUAL);
            }
            noteIfWaiting(place, rules);
        }
        if (relief == null) {
            relief = stalls.resolve(blocked, meter);
            places = relief.places().iterator();
        }
        while (places.hasNext()) {
            QueuePlace place = places.next();
            if (place.demand() != null
                    && meter.rules(0, 0).takenBytes() <= relief.takenBytesMax()) {
                return name(place, relief.turn());
            }
        }
        return null;
    }

    /// {@return the clients that go on waiting} Complete at the end of the round.
    public Blocked blocked() {
        return blocked;
    }

    private Holder name(QueuePlace place, Turn turn) {
        named = place;
        place.turnBegan(turn);
        return place.holder();
    }

    private boolean isDue(QueuePlace place, PressureRules rules) {
        Demand demand = place.demand();
        return (place.hasBacklog()
                        && (place.holder().unreadBytes() <= meter.unaskedBytes()
                                || queue.admitsBacklog(place.backlogBytes(), rules)))
                || (demand != null && queue.obstacle(place, demand, rules) == null);
    }

    private void noteIfWaiting(QueuePlace place, PressureRules rules) {
        Demand demand = place.demand();
        if (demand != null) {
            Obstacle obstacle = queue.obstacle(place, demand, rules);
            queue.meet(place, obstacle != null ? obstacle : nextObstacle(demand, rules));
            if (obstacle != null) {
                blocked.add(place, obstacle);
            }
        }
    }

    /// {@return where a client that has room stands until the next round, so that no later one takes that room}
    private static Obstacle nextObstacle(Demand demand, PressureRules rules) {
        if (demand.isQuick()) {
            return demand.kind() == Kind.SHORT ? Obstacle.NO_ROOM_AT_ALL : Obstacle.RESERVE_IN_USE;
        }
        return rules.isMedium(demand.sizeBytes())
                ? Obstacle.NO_ROOM_FOR_MEDIUM
                : Obstacle.NO_ROOM_FOR_LONG;
    }
}
