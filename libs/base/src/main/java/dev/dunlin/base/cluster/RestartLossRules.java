// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Notices that a primary serves from files that lack some of its writes (ADR 72). Pure.
///
/// While it serves, it keeps a [Served] apart from its data. At a start, it compares that with the files. The loss is only suspected
/// until the node serves, because a replica may have the writes.
public final class RestartLossRules {
    /// While clients write, [Served] is at most this old.
    static final long RECORD_MS = 60_000;

    /// `appendfsync everysec` may lose so much without a fault of the files.
    static final long SYNC_LAG_MS = 3_000;

    /// The time in the files is only so exact.
    private static final long ROUNDING_MS = 200;

    private static final int LOSSES_MAX = 8;

    private static final String SERVED = "served ";
    private static final String SUSPECTED = "suspected ";
    private static final String LOST = "lost ";

    public enum Role {
        /// It serves, and no other node vouches for its data.
        SERVING,
        /// A primary that does not serve now.
        WAITING,
        /// A replica, a primary without slots, or a member of a lossless shard.
        OTHER,
        /// The follower copies whatever it lacks.
        STANDBY
    }

    /// @param changes a number that changes with each write
    public record Tick(Role role, SlotSet slots, long keys, long changes, long unixMs) {}

    /// @param filesMs the Unix time up to which they have the writes; 0 if there are none
    /// @param saves whether the node has save points
    public record Loaded(long filesMs, long keys, boolean appendOnly, boolean saves, long unixMs) {}

    /// @param writeMs the node has made a write at this Unix time or later; 0 if none is known
    private record Served(long keys, long countedMs, long writeMs) {}

    private @Nullable Served served;
    private @Nullable RestartLoss suspected;

    /// The oldest first.
    private final List<RestartLoss> losses = new ArrayList<>();

    /// The last tick, if the node served then.
    private @Nullable Tick last;

    private long writeMs;
    private boolean recordDue;

    /// @param lines those of [#lines]; others are ignored
    /// @throws IllegalArgumentException if one is damaged
    public RestartLossRules(List<String> lines) {
        for (String line : lines) {
            String rest = line.substring(line.indexOf(' ') + 1);
            if (line.startsWith(SERVED)) {
                Fields fields = Fields.parse(rest);
                served =
                        new Served(
                                fields.number("keys"),
                                fields.number("counted"),
                                fields.number("write"));
            } else if (line.startsWith(SUSPECTED)) {
                suspected = loss(rest);
            } else if (line.startsWith(LOST)) {
                losses.add(loss(rest));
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
            lines.add(
                    SERVED
                            + new Fields()
                                    .add("keys", served.keys)
                                    .add("counted", served.countedMs)
                                    .add("write", served.writeMs));
        }
        if (suspected != null) {
            lines.add(SUSPECTED + suspected.encode());
        }
        losses.forEach(loss -> lines.add(LOST + loss.encode()));
        return lines;
    }

    public List<RestartLoss> losses() {
        return List.copyOf(losses);
    }

    /// A suspicion of an earlier start stays, because that start has written new files.
    public void loaded(Loaded loaded, List<KnownCopy> copies) {
        Served before = served;
        if (suspected == null && before != null && lacksWrites(loaded, before)) {
            suspected =
                    new RestartLoss(
                            loaded.unixMs,
                            SlotSet.ALL,
                            loaded.filesMs,
                            before.keys,
                            before.countedMs,
                            loaded.keys,
                            !loaded.appendOnly && (loaded.filesMs > 0 || !loaded.saves),
                            copies,
                            0);
            served = null;
        }
        writeMs = served == null ? 0 : Math.min(served.writeMs, loaded.filesMs);
    }

    private static boolean lacksWrites(Loaded loaded, Served before) {
        if (loaded.keys > 0) {
            return loaded.filesMs + (loaded.appendOnly ? SYNC_LAG_MS : ROUNDING_MS)
                    < before.writeMs;
        }
        return before.keys > 0
                && (loaded.filesMs == 0 || loaded.filesMs + ROUNDING_MS < before.writeMs);
    }

    /// {@return whether [#lines] has changed}
    public boolean tick(Tick tick) {
        Tick previous = last;
        last = tick.role == Role.SERVING ? tick : null;
        return switch (tick.role) {
            case SERVING -> serve(tick, previous);
            case WAITING -> false;
            case OTHER -> stopRecording();
            case STANDBY -> forget();
        };
    }

    private boolean serve(Tick tick, @Nullable Tick previous) {
        boolean confirmed = suspected != null;
        if (suspected != null) {
            // The oldest losses have the oldest backups to protect.
            if (losses.size() == LOSSES_MAX) {
                losses.removeLast();
            }
            losses.add(suspected.withSlots(tick.slots));
            suspected = null;
        }
        if (previous != null && previous.changes != tick.changes) {
            writeMs = previous.unixMs;
        }
        // After the clock was set back, later writes have earlier times.
        if (writeMs > tick.unixMs) {
            writeMs = 0;
        }
        if (!isRecordDue(tick)) {
            return confirmed;
        }
        recordDue = false;
        served = new Served(tick.keys, tick.unixMs, writeMs);
        return true;
    }

    private boolean isRecordDue(Tick tick) {
        Served stored = Objects.requireNonNullElse(served, new Served(0, 0, 0));
        if (served == null && tick.keys == 0) {
            return false;
        }
        return tick.keys > 2 * stored.keys
                || stored.countedMs > tick.unixMs
                || (writeMs != stored.writeMs
                        && (recordDue || tick.unixMs - stored.countedMs >= RECORD_MS));
    }

    /// Files that are older than this backup must be noticed, or it is replaced by one of them.
    public void backupMade() {
        recordDue = true;
    }

    /// See [RestartLoss#afterLoad].
    public void restored(SlotSet slots, long copyMs, long keptKeys) {
        losses.replaceAll(loss -> loss.afterLoad(slots, copyMs, keptKeys));
        losses.removeIf(loss -> loss.slots().isEmpty());
    }

    public void accept() {
        losses.clear();
    }

    /// {@return whether [#lines] has changed}
    public boolean forget() {
        boolean hadLosses = !losses.isEmpty();
        losses.clear();
        return stopRecording() || hadLosses;
    }

    private boolean stopRecording() {
        boolean changed = served != null || suspected != null;
        served = null;
        suspected = null;
        writeMs = 0;
        return changed;
    }
}
