// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pressure;

import dev.dunlin.node.pressure.Demand.Kind;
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
/// The queue runs no commands: a [Round] names the clients that should ask again.
///
/// Thread: owned by the node's loop.
public final class MemoryQueue {
    /// What keeps a demand waiting. Later demands that would meet the same obstacle wait behind it.
    enum Obstacle {
        NO_ROOM_AT_ALL,
        RESERVE_IN_USE,
        NO_ROOM_FOR_MEDIUM,
        NO_ROOM_FOR_LONG,
        OTHER_INPUT
    }

    /// @param durationMs 0 if no client has waited
    public record Waited(long durationMs, long endMs) {}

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
    private long longestWaitMs;
    private long longestWaitEndMs;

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
    public List<Holder> withBacklog() {
        return waiting.values().stream()
                .filter(QueuePlace::hasBacklog)
                .map(QueuePlace::holder)
                .toList();
    }

    /// See [MemoryStallRules#fitsBeyondMark].
    boolean fitsBeyondMark(QueuePlace place, Demand demand, PressureRules rules) {
        return stalls.fitsBeyondMark(place, demand, rules);
    }

    /// {@return whether a demand would overtake nobody}
    boolean isInOrder(QueuePlace place, Demand demand, PressureRules rules) {
        return !isBehind(place, Obstacle.NO_ROOM_FOR_LONG)
                && !(demand.kind() == Kind.INPUT && meetsOtherInput(place, demand, rules));
    }

    void admitted(QueuePlace place, Demand demand, boolean inOrder) {
        if (demand.isQuick()) {
            return;
        }
        if (inOrder) {
            overtakers.remove(place);
        } else {
            overtakers.add(place, demand.sizeBytes());
        }
    }

    /// {@return what keeps a demand waiting; null if it may go on}
    @Nullable Obstacle obstacle(QueuePlace place, Demand demand, PressureRules rules) {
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
                        || (rules.isAlone(place.inputBytes()) && rules.hasReserve(demand.bytes()));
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
        return first != null && (place.ticket() == 0 || first < place.ticket());
    }

    /// {@return whether no earlier client lacks room for a long or medium demand}
    boolean isFirst(QueuePlace place) {
        return !isBehind(place, Obstacle.NO_ROOM_FOR_LONG)
                && !isBehind(place, Obstacle.NO_ROOM_FOR_MEDIUM);
    }

    private boolean anyMeets(Obstacle obstacle) {
        return firstTickets.containsKey(obstacle);
    }

    void meet(QueuePlace place, Obstacle obstacle) {
        firstTickets.merge(obstacle, place.ticket(), Math::min);
    }

    private boolean anyLacksRoom() {
        return anyMeets(Obstacle.NO_ROOM_FOR_LONG) || anyMeets(Obstacle.NO_ROOM_FOR_MEDIUM);
    }

    /// {@return whether a client with unread replies may add so many}
    boolean admitsBacklog(long bytes, PressureRules rules) {
        return !rules.isShort(bytes) && !anyLacksRoom();
    }

    long nextTicket() {
        return ++lastNumber;
    }

    /// {@return whether it was not waiting before}
    boolean enter(QueuePlace place) {
        boolean isNew = waiting.put(place.ticket(), place) == null;
        if (isNew) {
            onChange.run();
        }
        return isNew;
    }

    void remove(QueuePlace place) {
        if (!waiting.isEmpty() && waiting.remove(place.ticket()) != null) {
            if (meter.nowMs() - place.waitsSinceMs() > longestWaitMs) {
                longestWaitEndMs = meter.nowMs();
                longestWaitMs = longestWaitEndMs - place.waitsSinceMs();
            }
            onChange.run();
        }
    }

    /// {@return the longest wait that has ended since the last call}
    public Waited takeLongestWait() {
        var longest = new Waited(longestWaitMs, longestWaitEndMs);
        longestWaitMs = 0;
        return longest;
    }

    void left(QueuePlace place) {
        overtakers.remove(place);
    }

    UnfinishedInput inputs() {
        return inputs;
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

    /// Begins to go through the waiting clients. The caller must take the round to its end.
    public Round serve() {
        firstTickets.clear();
        if (waiting.isEmpty()) {
            overtakers.clear();
        } else {
            overtakers.measure(meter.unaskedBytes());
        }
        return new Round(this, stalls, meter, List.copyOf(waiting.values()));
    }
}
