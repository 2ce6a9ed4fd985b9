// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pressure;

import static java.util.Objects.requireNonNull;

import dev.dunlin.node.pressure.Demand.Kind;
import dev.dunlin.node.pressure.QueuePlace.Turn;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// Decides who goes on when clients lack room and nobody is freeing any, so that waiting would not help.
///
/// Thread: owned by the node's loop.
final class MemoryStallRules {
    /// The log or a snapshot may return memory within this time. After it, what does not fit is refused.
    static final long STALLED_MS_MAX = 10_000;

    /// What clients have just freed is missing from the room until a tick has returned it to the system.
    static final long RETURN_MS = 300;

    private static final long NOT_STALLED = -1;

    private static final Comparator<QueuePlace> MOST_INPUT_FIRST =
            Comparator.<QueuePlace>comparingLong(place -> -place.inputBytes())
                    .thenComparingLong(place -> place.ticket());

    /// The clients that may go on, one after the other, while all clients take at most `takenBytesMax`.
    record Relief(List<QueuePlace> places, Turn turn, long takenBytesMax) {
        static final Relief NONE = new Relief(List.of(), Turn.USUAL, 0);

        static Relief of(QueuePlace place, Turn turn) {
            return new Relief(List.of(place), turn, Long.MAX_VALUE);
        }
    }

    private final Overtakers overtakers;
    private long stalledSinceMs = NOT_STALLED;
    private boolean awaitsOvertakers;

    /// The least that clients have taken during this stall, and since when. Overtakers and disconnected clients can still lower it.
    private long leastTakenBytes;

    private long freedAtMs;

    /// As of the last time that clients lacked room.
    private Holdings holdings = new Holdings(0, 0, 0, 0);

    MemoryStallRules(Overtakers overtakers) {
        this.overtakers = overtakers;
    }

    /// {@return whether a demand fits if it ignores its mark and its turn}
    ///
    /// A client that holds input may take the reserve and the slack, because it can free that input only by finishing. A reply may not, except for the
    /// part that clients behind it cannot free before they get more.
    boolean fitsBeyondMark(QueuePlace place, Demand demand, PressureRules rules) {
        return demand.isQuick() || missingBytes(place, demand, rules) <= 0;
    }

    private long missingBytes(QueuePlace place, Demand demand, PressureRules rules) {
        if (demand.kind() == Kind.COPIES && place.inputBytes() > 0) {
            return demand.bytes() - rules.momentaryBytes();
        }
        long keptBytes = place.inputBytes() > 0 ? -rules.slackBytes() : keptByReply(place, rules);
        return rules.takenBytes() + demand.bytes() + keptBytes - rules.roomBytes();
    }

    /// {@return what a reply must leave of the room} The first bytes of requests are read without asking, so they count towards the
    /// reserve, and beyond it towards half of what short commands may add to the room.
    private long keptByReply(QueuePlace place, PressureRules rules) {
        long freeBytes = rules.reserveBytes() - holdings.unaskedBytes();
        long behindBytes = Math.max(0, overtakers.bytesBeside(place) - holdings.overtakingBytes());
        return freeBytes >= 0
                ? Math.max(0, freeBytes - behindBytes)
                : Math.max(freeBytes, -rules.shortExcessBytes() / 2);
    }

    private void ended() {
        stalledSinceMs = NOT_STALLED;
        awaitsOvertakers = false;
    }

    /// {@return whether a client lacks only the memory of overtakers} Then no more may overtake.
    boolean awaitsOvertakers() {
        return awaitsOvertakers;
    }

    Relief resolve(Blocked blocked, Meter meter) {
        if (!blocked.lackRoom()) {
            ended();
            return Relief.NONE;
        }
        holdings = Holdings.of(meter.places(), overtakers, meter.unaskedBytes());
        PressureRules rules = meter.rules(0, 0);
        if (holdings.freeingBytes() > rules.negligibleBytes()) {
            ended();
            return Relief.NONE;
        }
        Relief ofSized = resolveSized(blocked, meter);
        if (!ofSized.places.isEmpty()
                || holdings.overtakingBytes() > rules.negligibleBytes()
                || holdings.messageBytes() > rules.reserveBytes()) {
            return ofSized;
        }
        long takenBytesMax = rules.takenBytes() + rules.negligibleBytes() - holdings.freeingBytes();
        return new Relief(blocked.quick, Turn.BEYOND_MARK, takenBytesMax);
    }

    private Relief resolveSized(Blocked blocked, Meter meter) {
        PressureRules rules = meter.rules(0, 0);
        List<QueuePlace> candidates = candidates(blocked, meter);
        awaitsOvertakers = false;
        for (QueuePlace place : candidates) {
            long missingBytes = missingBytes(place, requireNonNull(place.demand()), rules);
            if (missingBytes <= 0) {
                ended();
                return Relief.of(place, Turn.BEYOND_MARK);
            }
            if (missingBytes <= holdings.overtakingBytes()) {
                ended();
                awaitsOvertakers = true;
                return Relief.NONE;
            }
            if (missingBytes <= holdings.freeingBytes()) {
                break;
            }
        }
        if (candidates.isEmpty()) {
            ended();
            return Relief.NONE;
        }
        noteStall(rules, meter.nowMs());
        // Refusing the one that holds most helps the others most.
        QueuePlace refused = candidates.stream().min(MOST_INPUT_FIRST).orElseThrow();
        blocked.stalledMs = meter.nowMs() - stalledSinceMs;
        blocked.missingBytes = missingBytes(refused, requireNonNull(refused.demand()), rules);
        long othersBytes = rules.takenBytes() - refused.holder().bufferBytes();
        long unchangedMs = meter.nowMs() - freedAtMs;
        boolean neverFits =
                blocked.missingBytes > othersBytes + rules.overheadBytesMax(othersBytes)
                        && rules.hasMostOfItsRoom()
                        && (rules.hasAllOfItsRoom() || unchangedMs > RETURN_MS)
                        && refused.backlogBytes() == 0;
        if (!neverFits && unchangedMs <= STALLED_MS_MAX) {
            return Relief.NONE;
        }
        return Relief.of(refused, Turn.LAST);
    }

    private void noteStall(PressureRules rules, long nowMs) {
        boolean begins = stalledSinceMs == NOT_STALLED;
        stalledSinceMs = begins ? nowMs : stalledSinceMs;
        if (begins || rules.takenBytes() < leastTakenBytes - rules.negligibleBytes() / 4) {
            leastTakenBytes = rules.takenBytes();
            freedAtMs = nowMs;
        }
    }

    /// {@return who may go beyond the mark, the best first} The first in the queue comes before those that hold input.
    ///
    /// At first only the largest input may grow, because memory that went to another might keep both from finishing. The others
    /// follow when neither the log nor subscribers seem to make room for it.
    private List<QueuePlace> candidates(Blocked blocked, Meter meter) {
        List<QueuePlace> waiting =
                Stream.concat(blocked.sized.stream(), blocked.behindInput.stream())
                        .filter(place -> place.demand() != null)
                        .toList();
        if (blocked.sized.isEmpty() || waiting.isEmpty()) {
            return List.of();
        }
        QueuePlace largest = Collections.min(waiting, MOST_INPUT_FIRST);
        boolean othersMayGrow =
                meter.nowMs() - largest.waitsSinceMs() > STALLED_MS_MAX / 2
                        && missingBytes(
                                        largest,
                                        requireNonNull(largest.demand()),
                                        meter.rules(0, 0))
                                > holdings.messageBytes();
        List<QueuePlace> candidates = new ArrayList<>();
        QueuePlace first = waiting.getFirst();
        if (!wantsInput(first) || largest.inputBytes() == 0) {
            candidates.add(first);
        }
        List<QueuePlace> holders =
                waiting.stream()
                        .filter(place -> place.inputBytes() > 0)
                        .sorted(MOST_INPUT_FIRST)
                        .toList();
        holders.stream()
                .filter(place -> !wantsInput(place) || place.inputBytes() == largest.inputBytes())
                .forEach(candidates::add);
        if (othersMayGrow) {
            // A pipeline frees its replies too, whereas a transaction ends by needing more.
            waiting.stream()
                    .filter(QueuePlace::hasBacklog)
                    .sorted(MOST_INPUT_FIRST)
                    .forEach(candidates::add);
            candidates.addAll(holders);
        }
        return candidates;
    }

    private static boolean wantsInput(QueuePlace place) {
        return place.demand() != null && place.demand().kind() == Kind.INPUT;
    }
}
