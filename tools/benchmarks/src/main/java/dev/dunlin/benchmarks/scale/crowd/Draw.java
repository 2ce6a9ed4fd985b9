// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.crowd;

import dev.dunlin.benchmarks.scale.data.Keys;
import dev.dunlin.benchmarks.scale.data.Shape;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// What a seed stands for.
///
/// @param evicts whether the nodes are caches, which evict the strings of `valueBytes`
/// @param fullPercent strings of `valueBytes` are added to the data of the loads, up to this share of `maxmemory`
/// @param lastSlot a migration moves the slots up to this one
/// @param lagMs how long a lagging replica is paused
/// @param loads each of another kind
public record Draw(
        long limitBytes,
        long maxmemoryBytes,
        boolean evicts,
        int fullPercent,
        int valueBytes,
        Event event,
        int lastSlot,
        int lagMs,
        List<Load> loads) {
    /// A cache gets more than it can hold.
    static final int OVERFULL_PERCENT = 105;

    private static final int REPLY_PART = 16;

    /// What happens while the crowd works.
    public enum Event {
        SAVE,
        LAG,
        MIGRATION,
        RESTART
    }

    /// {@return how many strings, in whole blocks, fit into so many bytes}
    public int stringsIn(long bytes) {
        // The overhead is a generous estimate, with which a cache might not overflow.
        int stringBytes = valueBytes + (evicts ? 0 : Load.OVERHEAD_BYTES);
        int strings = Math.toIntExact(Math.max(0, bytes) / stringBytes);
        return strings - strings % Shape.BLOCK_ITEMS;
    }

    /// {@return the size up to which a node must serve any reply} Only a hash is drawn larger.
    public long replyBytesMax() {
        return limitBytes / REPLY_PART;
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
                        "%s, limit %,d MB, maxmemory %,d MB; %s; %,d MB for the loads, then strings of %,d bytes up to %d%% of maxmemory",
                        evicts ? "a cache" : "no eviction",
                        limitBytes >> 20,
                        maxmemoryBytes >> 20,
                        during,
                        dataBytes() >> 20,
                        valueBytes,
                        fullPercent)
                + loads.stream().map(load -> "\n" + load.describe()).collect(Collectors.joining());
    }
}
