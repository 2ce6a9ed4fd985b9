// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pressure;

import dev.dunlin.base.Invariant;
import dev.dunlin.node.pressure.Demand.Kind;
import dev.dunlin.node.pressure.QueuePlace.Answer;
import dev.dunlin.node.pressure.QueuePlace.Turn;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The one queue of clients that wait for memory.
///
/// Clients are served in the order in which they first asked, as far as [PressureRules] have room. Smaller demands may overtake, but
/// only within the limit of [Overtakers], so nobody starves. [MemoryStallRules] decide who goes on when nobody is freeing memory.
///
/// Thread: owned by the node's loop.
public final class MemoryQueue {
    /// After so many bytes for waiting clients, the node serves its sockets.
    private static final long TURN_BYTES = 4 << 20;

    /// What keeps a demand waiting. Later demands that would meet the same obstacle wait behind it.
    enum Obstacle {
        NO_ROOM_AT_ALL,
        RESERVE_IN_USE,
        NO_ROOM_FOR_MEDIUM,
        NO_ROOM_FOR_LONG,
        OTHER_INPUT
    }

    private final Meter meter;
    private final Runnable onChange;
    private final TreeMap<Long, QueuePlace> waiting = new TreeMap<>();

    /// For each obstacle, the lowest ticket that has met it since [#serve] last began.
    private final Map<Obstacle, Long> firstTickets = new EnumMap<>(Obstacle.class);

    private final UnfinishedInput inputs = new UnfinishedInput();
    private final Overtakers overtakers = new Overtakers();
    private final ReplySizes sizes = new ReplySizes();
    private final MemoryStallRules stalls = new MemoryStallRules(overtakers);
    private long lastNumber;
    private long recentReplyBytes;

    /// @param onChange asks for a call of [#serve] soon; it must not make that call itself
    public MemoryQueue(Meter meter, Runnable onChange) {
        this.meter = meter;
        this.onChange = onChange;
    }

    public QueuePlace join(Holder holder) {
        return new QueuePlace(++lastNumber, holder, this, meter);
    }

    public int size() {
        return waiting.size();
    }

    public boolean isEmpty() {
        return waiting.isEmpty();
    }

    /// {@return whether any script or transaction is known to have long replies}
    public boolean expectsLongReplies() {
        return !sizes.isEmpty();
    }

    /// {@return the clients that wait until they have read their own replies}
    public List<QueuePlace> withBacklog() {
        return waiting.values().stream().filter(place -> place.backlogBytes > 0).toList();
    }

    Answer ask(QueuePlace place, Demand demand, PressureRules rules) {
        Obstacle obstacle = obstacle(place, demand, rules);
        boolean inOrder = !isBehind(place, Obstacle.NO_ROOM_FOR_LONG);
        if (obstacle == null
                || (place.turn != Turn.USUAL && stalls.fitsBeyondMark(place, demand, rules))) {
            if (demand.kind() == Kind.INPUT) {
                inOrder &= !meetsOtherInput(place, demand, rules);
                takeTicket(place);
                inputs.set(place, demand.inputBytes());
                place.needsNoInput();
            }
            if (!demand.isQuick() && (inOrder || obstacle != null)) {
                overtakers.remove(place);
            } else if (!demand.isQuick()) {
                overtakers.add(place, demand.sizeBytes());
            }
            return Answer.GO;
        }
        if (place.turn == Turn.LAST) {
            return Answer.REFUSE;
        }
        if (demand.kind() != Kind.INPUT) {
            place.backlogBytes = 0;
        }
        enter(place, demand);
        meet(place, obstacle);
        return Answer.WAIT;
    }

    private @Nullable Obstacle obstacle(QueuePlace place, Demand demand, PressureRules rules) {
        long bytes = demand.expectedBytes();
        boolean behindLong = isBehind(place, Obstacle.NO_ROOM_FOR_LONG);
        boolean behindMedium = isBehind(place, Obstacle.NO_ROOM_FOR_MEDIUM);
        if (demand.kind() == Kind.SHORT) {
            boolean admits =
                    bytes <= meter.unaskedBytes()
                            ? rules.admitsShort(bytes)
                            : rules.admitsShortOfMany(bytes);
            return admits ? null : Obstacle.NO_ROOM_AT_ALL;
        }
        if (demand.kind() == Kind.RESERVE) {
            boolean mayOvertake =
                    !(behindLong || behindMedium)
                            || overtakers.bytesBeside(place) <= rules.reserveBytes();
            return rules.hasReserve(bytes)
                            && mayOvertake
                            && !isBehind(place, Obstacle.RESERVE_IN_USE)
                    ? null
                    : Obstacle.RESERVE_IN_USE;
        }
        boolean meetsInput = demand.kind() == Kind.INPUT && meetsOtherInput(place, demand, rules);
        boolean inOrder = !behindLong && !meetsInput;
        if (rules.isMedium(demand.sizeBytes())) {
            boolean mayOvertake =
                    !stalls.awaitsOvertakers()
                            && overtakers.bytesBeside(place) + demand.sizeBytes()
                                    <= rules.overtakingBytesMax();
            if (rules.admitsMedium(bytes) && !behindMedium && (inOrder || mayOvertake)) {
                return null;
            }
            return meetsInput ? Obstacle.OTHER_INPUT : Obstacle.NO_ROOM_FOR_MEDIUM;
        }
        boolean hasRoom =
                rules.admitsLong(bytes)
                        || (rules.isAlone(place.inputBytes) && rules.hasReserve(demand.bytes()));
        if (inOrder && hasRoom) {
            return null;
        }
        return meetsInput ? Obstacle.OTHER_INPUT : Obstacle.NO_ROOM_FOR_LONG;
    }

    private boolean meetsOtherInput(QueuePlace place, Demand demand, PressureRules rules) {
        return !inputs.isLargest(place)
                && (isBehind(place, Obstacle.OTHER_INPUT)
                        || !inputs.admits(place, demand.inputBytes(), rules));
    }

    private boolean isBehind(QueuePlace place, Obstacle obstacle) {
        Long first = firstTickets.get(obstacle);
        return first != null && (place.ticket == 0 || first < place.ticket);
    }

    /// {@return whether no earlier client lacks room for a long or medium demand}
    boolean isFirst(QueuePlace place) {
        return !isBehind(place, Obstacle.NO_ROOM_FOR_LONG)
                && !isBehind(place, Obstacle.NO_ROOM_FOR_MEDIUM);
    }

    private boolean anyMeets(Obstacle obstacle) {
        return firstTickets.containsKey(obstacle);
    }

    private void meet(QueuePlace place, Obstacle obstacle) {
        firstTickets.merge(obstacle, place.ticket, Math::min);
    }

    private boolean anyLacksRoom() {
        return anyMeets(Obstacle.NO_ROOM_FOR_LONG) || anyMeets(Obstacle.NO_ROOM_FOR_MEDIUM);
    }

    /// {@return whether a client with unread replies may add so many}
    boolean admitsBacklog(long bytes, PressureRules rules) {
        return !rules.isShort(bytes) && !anyLacksRoom();
    }

    private void takeTicket(QueuePlace place) {
        if (place.ticket == 0) {
            place.ticket = ++lastNumber;
        }
    }

    void enter(QueuePlace place, @Nullable Demand demand) {
        takeTicket(place);
        place.demand = demand;
        Invariant.check(place.isWaiting(), "a client in the queue waits for something");
        if (waiting.put(place.ticket, place) == null) {
            place.waitsSinceMs = meter.nowMs();
            onChange.run();
        }
    }

    void remove(QueuePlace place) {
        place.demand = null;
        place.backlogBytes = 0;
        if (!waiting.isEmpty() && waiting.remove(place.ticket) != null) {
            onChange.run();
        }
    }

    void inputShrank(QueuePlace place, long bytes) {
        inputs.set(place, bytes);
        mayHaveRoom();
    }

    void left(QueuePlace place) {
        overtakers.remove(place);
        inputShrank(place, 0);
    }

    /// Called when a client has freed memory.
    public void mayHaveRoom() {
        if (!waiting.isEmpty()) {
            onChange.run();
        }
    }

    ReplySizes sizes() {
        return sizes;
    }

    long recentReplyBytes() {
        return recentReplyBytes;
    }

    void admittedReply(long bytes, PressureRules rules) {
        recentReplyBytes = rules.isMedium(bytes) ? recentReplyBytes : bytes;
    }

    void repliedLong(QueuePlace place, long shape, long bytes) {
        boolean wasAdmitted = sizes.expectedBytes(shape) >= bytes;
        sizes.note(shape, bytes, meter.nowMs());
        if (!wasAdmitted && anyLacksRoom()) {
            overtakers.add(place, bytes);
        }
    }

    /// Called at each tick, before [#serve].
    public void forgetOld() {
        inputs.forgetIdle();
        sizes.forgetOld(meter.nowMs());
    }

    /// Resumes the clients that have room now.
    ///
    /// @return those that go on waiting for memory
    public Blocked serve() {
        firstTickets.clear();
        var blocked = new Blocked();
        if (waiting.isEmpty()) {
            overtakers.clear();
            stalls.ended();
            return blocked;
        }
        overtakers.measure(meter.unaskedBytes());
        long takenBytesMax = meter.rules(0, 0).takenBytes() + TURN_BYTES;
        boolean hasResumed = false;
        for (QueuePlace place : List.copyOf(waiting.values())) {
            PressureRules rules = meter.rules(0, 0);
            if (isDue(place, rules) && (!hasResumed || rules.takenBytes() <= takenBytesMax)) {
                resume(place, Turn.USUAL);
                hasResumed = true;
                rules = meter.rules(0, 0);
            }
            Demand demand = place.demand;
            if (demand != null) {
                Obstacle obstacle = obstacle(place, demand, rules);
                meet(place, obstacle != null ? obstacle : nextObstacle(demand, rules));
                if (obstacle != null) {
                    blocked.add(place, obstacle);
                }
            }
        }
        stalls.resolve(blocked, meter, this::resume);
        return blocked;
    }

    /// {@return where a client that has room stands until the next turn, so that no later one takes that room}
    private static Obstacle nextObstacle(Demand demand, PressureRules rules) {
        if (demand.isQuick()) {
            return demand.kind() == Kind.SHORT ? Obstacle.NO_ROOM_AT_ALL : Obstacle.RESERVE_IN_USE;
        }
        return rules.isMedium(demand.sizeBytes())
                ? Obstacle.NO_ROOM_FOR_MEDIUM
                : Obstacle.NO_ROOM_FOR_LONG;
    }

    private boolean isDue(QueuePlace place, PressureRules rules) {
        Demand demand = place.demand;
        return (place.backlogBytes > 0
                        && (place.holder.unreadBytes() <= meter.unaskedBytes()
                                || admitsBacklog(place.backlogBytes, rules)))
                || (demand != null && obstacle(place, demand, rules) == null);
    }

    private void resume(QueuePlace place, Turn turn) {
        remove(place);
        place.turn = turn;
        try {
            place.holder.resume();
        } finally {
            place.turn = Turn.USUAL;
        }
    }
}
