// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pressure;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/// Chooses the clients that are disconnected for memory. A client that makes progress within its limits is chosen only if the room has
/// shrunk so fast that making others wait was not enough.
public final class DisconnectRules {
    /// How long a client may neither read nor send while others wait for its memory. The kernel shows a slow reader's progress only
    /// in bursts.
    public static final long STUCK_MS_MAX = 10_000;

    /// The same, if the reply of a write would be lost. A worker may ask for its next job, and finish the current one before it reads.
    static final long STUCK_WRITER_MS_MAX = 60_000;

    /// How long clients wait for memory that the queue has not given out.
    static final long WAIT_MS_MAX = 1_000;

    public enum Reason {
        STUCK,
        /// Messages cannot wait, so a subscriber that falls behind would keep others waiting for ever.
        BEHIND_ON_MESSAGES,
        LARGEST
    }

    public record Choice(Holder holder, Reason reason) {}

    private final Meter meter;
    private final PressureRules rules;
    private final List<Choice> choices = new ArrayList<>();
    private final List<QueuePlace> others;
    private long takenBytes;

    private DisconnectRules(Meter meter) {
        this.meter = meter;
        this.rules = meter.rules(0, 0);
        this.others = new ArrayList<>(meter.places());
        this.takenBytes = rules.takenBytes();
    }

    /// {@return whom to disconnect at this tick, so that the blocked clients get room}
    public static List<Choice> forBlocked(Blocked blocked, Meter meter) {
        if (!blocked.lackRoom()) {
            return List.of();
        }
        var chosen = new DisconnectRules(meter);
        // A part at each tick, because that may be enough.
        chosen.chooseStuck(chosen.takenBytes - chosen.rules.reserveBytes());
        long quickWaitMs =
                blocked.quick.isEmpty()
                        ? 0
                        : meter.nowMs() - blocked.quick.getFirst().waitsSinceMs();
        if (quickWaitMs > WAIT_MS_MAX) {
            chosen.chooseSubscribersInReserve();
        }
        if (quickWaitMs > STUCK_MS_MAX && !chosen.rules.admitsShort(0)) {
            // The data has grown into memory that slow readers hold, and no write can run.
            chosen.chooseReaders(chosen.rules.roomBytes());
        }
        if (blocked.stalledMs > WAIT_MS_MAX) {
            chosen.chooseSubscribersToFree(blocked.missingBytes);
        }
        return chosen.choices;
    }

    /// {@return whom to disconnect at once, because clients take more than [PressureRules#limitBytes]}
    ///
    /// @param isProtected whether a client has asked not to be disconnected
    public static List<Choice> forLimit(Meter meter, Predicate<Holder> isProtected) {
        var chosen = new DisconnectRules(meter);
        long hardLimitBytes = chosen.rules.hardLimitBytes();
        chosen.chooseStuck(chosen.rules.limitBytes());
        chosen.others.removeIf(place -> isProtected.test(place.holder()));
        chosen.chooseSubscribersInReserve();
        chosen.chooseReaders(hardLimitBytes);
        chosen.choose(_ -> true, DisconnectRules::bufferBytes, hardLimitBytes, Reason.LARGEST);
        return chosen.choices;
    }

    /// A client that waits for memory may be stuck because the node does not read the rest of its pipeline.
    private void chooseStuck(long keptBytes) {
        long smallBytes = meter.unaskedBytes();
        choose(
                place ->
                        bufferBytes(place) > smallBytes
                                && place.demand() == null
                                && place.holder().stuckMs()
                                        > (place.holder().hasUnreadWriteReply()
                                                ? STUCK_WRITER_MS_MAX
                                                : STUCK_MS_MAX),
                DisconnectRules::bufferBytes,
                keptBytes,
                Reason.STUCK);
    }

    /// Chooses none if that would not be enough. The pool's overhead for messages is freed with them.
    private void chooseSubscribersToFree(long missingBytes) {
        long messageBytes = messageBytes();
        long bytes =
                missingBytes <= messageBytes
                        ? missingBytes
                        : missingBytes - rules.overheadBytesMax(messageBytes);
        if (bytes <= messageBytes) {
            chooseSubscribers(rules.takenBytes() - bytes);
        }
    }

    private void chooseSubscribersInReserve() {
        chooseSubscribers(
                Math.max(
                        rules.roomBytes() - rules.reserveBytes(),
                        takenBytes - messageBytes() + rules.reserveBytes()));
    }

    /// A read can be repeated, but the reply of a write may be the only copy of a job.
    private void chooseReaders(long keptBytes) {
        choose(
                place ->
                        !place.holder().hasUnreadWriteReply()
                                && !rules.isMedium(place.holder().unreadBytes()),
                DisconnectRules::bufferBytes,
                keptBytes,
                Reason.LARGEST);
    }

    private long messageBytes() {
        return others.stream().mapToLong(place -> place.holder().messageBytes()).sum();
    }

    private void chooseSubscribers(long keptBytes) {
        choose(
                place -> place.holder().messageBytes() > 0,
                place -> place.holder().messageBytes(),
                keptBytes,
                Reason.BEHIND_ON_MESSAGES);
    }

    /// Chooses the largest of some clients, until all take no more than `keptBytes`.
    private void choose(
            Predicate<QueuePlace> among,
            ToLongFunction<QueuePlace> size,
            long keptBytes,
            Reason reason) {
        if (takenBytes <= keptBytes) {
            return;
        }
        Set<QueuePlace> chosen = new HashSet<>();
        for (QueuePlace place :
                others.stream()
                        .filter(among)
                        .sorted(Comparator.comparingLong(size).reversed())
                        .toList()) {
            if (takenBytes > keptBytes && bufferBytes(place) > 0) {
                takenBytes -= bufferBytes(place);
                chosen.add(place);
                choices.add(new Choice(place.holder(), reason));
            }
        }
        others.removeAll(chosen);
    }

    private static long bufferBytes(QueuePlace place) {
        return place.holder().bufferBytes();
    }
}
