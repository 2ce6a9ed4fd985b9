// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.crowd;

import dev.dunlin.benchmarks.scale.data.Keys;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// What a seed stands for.
///
/// @param fullPercent strings of `valueBytes` are added to the data of the loads, up to this share of `maxmemory`
/// @param lastSlot a migration moves the slots up to this one
/// @param lagMs how long a lagging replica is paused
/// @param loads each of another kind
public record Draw(
        int fullPercent, int valueBytes, Event event, int lastSlot, int lagMs, List<Load> loads) {
    /// What happens while the crowd works.
    public enum Event {
        SAVE,
        LAG,
        MIGRATION,
        RESTART
    }

    /// {@return how many strings fill so many bytes}
    public int stringsIn(long bytes) {
        return Math.toIntExact(Math.max(0, bytes) / (valueBytes + Load.OVERHEAD_BYTES));
    }

    /// {@return about how much memory the data of the loads takes}
    public long dataBytes() {
        return loads.stream().mapToLong(Load::dataBytes).sum();
    }

    /// {@return a line for the node and the event, and one for each load}
    public String describe() {
        String during =
                switch (event) {
                    case SAVE -> "a save";
                    case LAG -> "the replica is paused for " + lagMs / 1000 + " s";
                    case MIGRATION -> "slots " + Keys.FIRST_SLOT + "-" + lastSlot + " migrate";
                    case RESTART -> "the replica restarts";
                };
        return String.format(
                        Locale.ROOT,
                        "%s; %,d MB for the loads, then strings of %,d bytes up to %d%% of maxmemory",
                        during,
                        dataBytes() >> 20,
                        valueBytes,
                        fullPercent)
                + loads.stream().map(load -> "\n" + load.describe()).collect(Collectors.joining());
    }
}
