// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import dev.dunlin.base.cluster.ResolvedLoss.Cause;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Notices that a shard serves without writes that its primary had before a restart (ADR 72). Pure.
///
/// While a primary serves, it keeps a [Served] apart from its data. At a start, it compares that with its files. The loss is only
/// suspected until the shard has a leader again, because a replica may have the writes. Replication offsets decide where they can be
/// compared, and times elsewhere.
public final class RestartLossRules {
    /// While clients write, [Served] is at most this old.
    static final long RECORD_MS = 60_000;

    /// `appendfsync everysec` may lose so much without a fault of the files. That does not excuse writes that a backup has.
    private static final long SYNC_LAG_MS = 3_000;

    /// The time in the files is only so exact.
    private static final long ROUNDING_MS = 200;

    private static final int LOSSES_MAX = 8;
    private static final int RESOLVED_MAX = 16;
    private static final long SAME_RECOVERY_MS = 1_000;

    private static final String SERVED = "served ";
    private static final String SUSPECTED = "suspected ";
    private static final String LOST = "lost ";
    private static final String RESOLVED = "resolved ";

    public enum Role {
        /// It serves, and no other node vouches for its data.
        SERVING,
        /// A primary that does not serve now.
        WAITING,
        REPLICA,
        /// A primary without slots, or a member of a lossless shard.
        OTHER,
        /// The follower copies whatever it lacks.
        STANDBY
    }

    /// @param slots those of its shard
    /// @param changes a number that changes with each write of a primary
    /// @param position the end of the last write; null while no offsets are counted
    /// @param successor what its primary had when it was a replica, and this node compared their data after its start; null if it has not
    public record Tick(
            Role role,
            SlotSet slots,
            long keys,
            long changes,
            @Nullable LogPosition position,
            @Nullable DataPosition successor,
            long unixMs) {}

    /// @param filesMs the Unix time up to which they have the writes; 0 if there are none
    /// @param position where they end; null if they do not say
    /// @param saves whether the node has save points
    public record Loaded(
            long filesMs,
            @Nullable LogPosition position,
            long keys,
            boolean appendOnly,
            boolean saves,
            long unixMs) {}

    /// The last write that the node is known to have had.
    ///
    /// @param unixMs it was made at this time or later; 0 if that is not known
    private record Write(long unixMs, @Nullable LogPosition position) {
        static final Write UNKNOWN = new Write(0, null);
    }

    /// @param backupMs the Unix time up to which a backup may have the writes; 0 without one, and in older stored records
    private record Served(long keys, long countedMs, Write write, long backupMs) {
        static Served parse(String text) {
            Fields fields = Fields.parse(text);
            return new Served(
                    fields.number("keys"),
                    fields.number("counted"),
                    new Write(
                            fields.number("write"),
                            fields.optional("position").map(LogPosition::parse).orElse(null)),
                    fields.optional("backup").map(Long::parseLong).orElse(0L));
        }

        String encode() {
            return new Fields()
                    .add("keys", keys)
                    .add("counted", countedMs)
                    .add("write", write.unixMs)
                    .add("backup", backupMs)
                    .addAll("position", Stream.ofNullable(write.position).toList())
                    .encode();
        }
    }

    private @Nullable Served served;
    private @Nullable RestartLoss suspected;

    /// Whether the suspicion is about damaged files. It is not stored, because they may be repaired before the next start.
    private boolean damaged;

    /// The oldest first.
    private final List<RestartLoss> losses = new ArrayList<>();

    /// The oldest first.
    private final List<ResolvedLoss> resolved = new ArrayList<>();

    private @Nullable Tick last;
    private long backupMs;
    private Write write = Write.UNKNOWN;
    private boolean recordDue;

    /// @param lines those of [#lines]; others are ignored
    /// @throws IllegalArgumentException if one is damaged
    public RestartLossRules(List<String> lines) {
        for (String line : lines) {
            String rest = line.substring(line.indexOf(' ') + 1);
            if (line.startsWith(SERVED)) {
                served = Served.parse(rest);
                backupMs = served.backupMs;
            } else if (line.startsWith(SUSPECTED)) {
                suspected = loss(rest);
            } else if (line.startsWith(LOST)) {
                losses.add(loss(rest));
            } else if (line.startsWith(RESOLVED)) {
                resolved.addAll(ResolvedLoss.parse(rest));
            }
        }
    }

    private static RestartLoss loss(String text) {
        return RestartLoss.parse(text)
                .orElseThrow(() -> new IllegalArgumentException("a line is damaged"));
    }

    /// {@return what must survive a restart}
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        if (served != null) {
            lines.add(SERVED + served.encode());
        }
        if (suspected != null && !damaged) {
            lines.add(SUSPECTED + suspected.encode());
        }
        losses.forEach(loss -> lines.add(LOST + loss.encode()));
        if (!resolved.isEmpty()) {
            lines.add(RESOLVED + ResolvedLoss.encode(resolved));
        }
        return lines;
    }

    public List<RestartLoss> losses() {
        return List.copyOf(losses);
    }

    /// {@return the fields of INFO}
    public Map<String, String> fields() {
        Map<String, String> fields = new LinkedHashMap<>();
        losses.forEach(loss -> fields.put(RestartLoss.FIELD_PREFIX + fields.size(), loss.encode()));
        if (!resolved.isEmpty()) {
            fields.put(ResolvedLoss.FIELD, ResolvedLoss.encode(resolved));
        }
        return fields;
    }

    /// A suspicion of an earlier start stays, because that start has written new files. Only offsets can show that the right ones are back.
    public void loaded(Loaded loaded, List<KnownCopy> copies) {
        Served before = served;
        if (before != null && (suspected == null || hasOffsetsOf(loaded, before.write))) {
            suspected = lacksWrites(loaded, before) ? loss(loaded, before, copies) : null;
        }
        write = new Write(loaded.filesMs, loaded.position);
    }

    /// The node has started without data, because its files are damaged.
    public void notLoaded(long unixMs, List<KnownCopy> copies) {
        damaged = suspected == null;
        loaded(new Loaded(0, null, 0, true, false, unixMs), copies);
    }

    private static RestartLoss loss(Loaded loaded, Served before, List<KnownCopy> copies) {
        return new RestartLoss(
                loaded.unixMs,
                SlotSet.ALL,
                loaded.filesMs,
                before.keys,
                before.countedMs,
                loaded.keys,
                !loaded.appendOnly && (loaded.filesMs > 0 || !loaded.saves),
                copies,
                0,
                RestartLoss.Kind.KEPT_SLOTS);
    }

    private static boolean hasOffsetsOf(Loaded loaded, Write write) {
        return loaded.position != null
                && write.position != null
                && loaded.position.history().equals(write.position.history());
    }

    private static boolean lacksWrites(Loaded loaded, Served before) {
        if (loaded.keys == 0 && before.keys == 0) {
            return false;
        }
        LogPosition files = loaded.position;
        LogPosition written = before.write.position;
        if (files != null && written != null && files.isComparableWith(written)) {
            return written.inShard().isAheadOf(files.inShard());
        }
        boolean mayLag = loaded.keys > 0 && loaded.appendOnly && loaded.filesMs >= before.backupMs;
        long toleranceMs = mayLag ? SYNC_LAG_MS : ROUNDING_MS;
        return (loaded.keys == 0 && loaded.filesMs == 0)
                || loaded.filesMs + toleranceMs < before.write.unixMs;
    }

    /// {@return whether [#lines] has changed}
    public boolean tick(Tick tick) {
        Tick previous = last;
        last = tick;
        return switch (tick.role) {
            case SERVING -> serve(tick, previous);
            case WAITING -> false;
            case REPLICA -> follow(tick, previous);
            case OTHER -> reset();
            case STANDBY -> forget();
        };
    }

    private boolean serve(Tick tick, @Nullable Tick previous) {
        boolean confirmed = suspected != null;
        if (suspected != null) {
            confirm(suspected.withSlots(tick.slots));
        }
        if (previous != null && previous.role == Role.SERVING && previous.changes != tick.changes) {
            write = new Write(previous.unixMs, tick.position);
        }
        // A backup may have the keys of new slots, and older files of this node do not.
        recordDue |= previous != null && !previous.slots.containsAll(tick.slots);
        // After the clock was set back, later writes have earlier times.
        if (write.unixMs > tick.unixMs) {
            write = new Write(0, write.position);
        }
        if (!isRecordDue(tick)) {
            return confirmed;
        }
        recordDue = false;
        served = new Served(tick.keys, tick.unixMs, write, backupMs);
        return true;
    }

    /// A replica stores nothing. It notes its last write for the time when it is promoted, because no client may write after that.
    private boolean follow(Tick tick, @Nullable Tick previous) {
        LogPosition noted = write.position;
        if (tick.position != null && (noted == null || noted.offset() != tick.position.offset())) {
            write = new Write(previous == null ? 0 : previous.unixMs, tick.position);
        }
        if (suspected != null && lacksWrites(tick.successor)) {
            confirm(suspected.withSlots(tick.slots).afterFailover());
            return true;
        }
        return stopRecording();
    }

    /// A replica that has taken over before this node could compare their data was elected in an ordinary failover, or chosen by an operator.
    private boolean lacksWrites(@Nullable DataPosition successor) {
        LogPosition written = served == null ? null : served.write.position;
        return successor != null && written != null && written.inShard().isAheadOf(successor);
    }

    /// Reports `loss` until it is restored or accepted.
    public void confirm(RestartLoss loss) {
        // The oldest losses have the oldest backups to protect.
        if (losses.size() == LOSSES_MAX) {
            losses.removeLast();
        }
        losses.add(loss);
        stopRecording();
    }

    private boolean isRecordDue(Tick tick) {
        Served stored = Objects.requireNonNullElse(served, new Served(0, 0, Write.UNKNOWN, 0));
        if (served == null && tick.keys == 0) {
            return false;
        }
        return tick.keys > 2 * stored.keys
                || stored.countedMs > tick.unixMs
                || (!write.equals(stored.write)
                        && (recordDue || tick.unixMs - stored.countedMs >= RECORD_MS));
    }

    /// Files that are older than this backup must be noticed, or it is replaced by one of them.
    ///
    /// The record changes at once, because the node may stop before the next tick. That tick adds the writes since the last one.
    public void backupMade(long unixMs) {
        backupMs = unixMs;
        recordDue = true;
        if (served != null && last != null && last.role == Role.SERVING) {
            served = new Served(last.keys, last.unixMs, write, backupMs);
        }
    }

    /// See [RestartLoss#afterLoad].
    public void restored(SlotSet slots, long copyMs, long keptKeys) {
        losses.replaceAll(loss -> loss.afterLoad(slots, copyMs, keptKeys));
        resolve(loss -> loss.slots().isEmpty());
    }

    public void accept() {
        resolve(_ -> true);
    }

    private void resolve(Predicate<RestartLoss> which) {
        losses.stream()
                .filter(which)
                .forEach(loss -> remember(new ResolvedLoss(Cause.RESTART, loss.restartMs())));
        losses.removeIf(which);
    }

    /// A recovery has declared a primary with slots lost. It does so for one after the other, and those count as one loss.
    public void primaryLost(long unixMs) {
        if (resolved.stream()
                .noneMatch(loss ->
                        loss.cause() == Cause.RECOVERY
                                && Math.abs(unixMs - loss.unixMs()) < SAME_RECOVERY_MS)) {
            remember(new ResolvedLoss(Cause.RECOVERY, unixMs));
        }
    }

    private void remember(ResolvedLoss loss) {
        resolved.add(loss);
        while (resolved.size() > RESOLVED_MAX) {
            resolved.removeFirst();
        }
    }

    /// {@return whether [#lines] has changed}
    public boolean forget() {
        boolean hadLosses = !losses.isEmpty() || !resolved.isEmpty();
        losses.clear();
        resolved.clear();
        return reset() || hadLosses;
    }

    private boolean reset() {
        write = Write.UNKNOWN;
        return stopRecording();
    }

    private boolean stopRecording() {
        boolean changed = served != null || suspected != null;
        served = null;
        suspected = null;
        damaged = false;
        return changed;
    }
}
