// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import java.util.Map;
import java.util.TreeMap;

/// What one client has noticed in a step: its longest gap and its errors.
///
/// A gap lasts from an acknowledged write to the next one, whatever failed between them. One that began before the step counts too, and the first one
/// begins with the journal. Gaps are measured by the client's clock, so it does not matter when its lines are read. Across a restart of the client,
/// they are measured by the clock of this process.
///
/// Pure.
///
/// @param writes writes acknowledged in this step
/// @param inARow writes acknowledged since the last failure or the start of the step
/// @param longest the longest gap that has ended
/// @param lastAtMs when the last write was acknowledged, by the client's clock
/// @param lastHeardNs when that line was read here, in `System.nanoTime`
/// @param errors how often each kind of error occurred
record ClientJournal(
        long writes,
        long inARow,
        Gap longest,
        long lastAtMs,
        long lastHeardNs,
        Map<String, Integer> errors) {
    private static final int ERROR_KINDS_MAX = 12;
    private static final long UNKNOWN = Long.MIN_VALUE;

    /// A time without an acknowledged write.
    ///
    /// @param endNs in `System.nanoTime`
    record Gap(long ms, long endNs) {}

    static ClientJournal beginningAt(long nowNs) {
        return new ClientJournal(0, 0, new Gap(0, 0), UNKNOWN, nowNs, Map.of());
    }

    /// {@return the journal of the next step} A gap that is open stays open.
    ClientJournal next() {
        return new ClientJournal(0, 0, new Gap(0, 0), lastAtMs, lastHeardNs, Map.of());
    }

    /// {@return the journal after a restart of the client, which may have another clock}
    ClientJournal restarted() {
        return new ClientJournal(writes, 0, longest, UNKNOWN, lastHeardNs, errors);
    }

    /// @param heardNs when the line was read, in `System.nanoTime`
    ClientJournal after(ClientEvent event, long heardNs) {
        if (event.error() != null) {
            return new ClientJournal(
                    writes, 0, longest, lastAtMs, lastHeardNs, counting(event.error()));
        }
        long gapMs =
                lastAtMs == UNKNOWN ? (heardNs - lastHeardNs) / 1_000_000 : event.atMs() - lastAtMs;
        Gap gap = gapMs > longest.ms() ? new Gap(gapMs, heardNs) : longest;
        return new ClientJournal(writes + 1, inARow + 1, gap, event.atMs(), heardNs, errors);
    }

    /// {@return the longest gap, which may be the one that is still open}
    Gap gap(long nowNs) {
        long openMs = (nowNs - lastHeardNs) / 1_000_000;
        return openMs > longest.ms() ? new Gap(openMs, nowNs) : longest;
    }

    /// Numbers in an error, such as slots, addresses and times, do not make a new kind.
    private Map<String, Integer> counting(String error) {
        var counted = new TreeMap<>(errors);
        String kind = error.replaceAll("[0-9]+", "#");
        counted.merge(
                counted.containsKey(kind) || counted.size() < ERROR_KINDS_MAX ? kind : "others",
                1,
                Integer::sum);
        return counted;
    }
}
