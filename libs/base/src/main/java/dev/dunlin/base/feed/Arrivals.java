// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.feed;

import dev.dunlin.base.cluster.Fields;
import dev.dunlin.base.cluster.SlotSet;
import java.util.ArrayList;
import java.util.List;

/// How a log has got its slots, so that a follower can trace them back to where it has last seen them (ADR 71). An entry stays when
/// its slots leave.
///
/// @param shardId by which a key-by-key migration names this log; empty for a node of 1.3.0, which notes no arrivals
/// @param entries the newest first
public record Arrivals(String shardId, List<SlotArrival> entries) {
    static final Arrivals NONE = new Arrivals("", List.of());

    static final int ENTRIES_MAX = 16;

    public long newestStamp() {
        return entries.isEmpty() ? 0 : entries.getFirst().stamp();
    }

    /// {@return the slots that have come after this stamp}
    public SlotSet after(long stamp) {
        return entries.stream()
                .filter(entry -> entry.stamp() > stamp)
                .map(SlotArrival::slots)
                .reduce(SlotSet.EMPTY, SlotSet::union);
    }

    Arrivals inShard(String id) {
        return new Arrivals(id, entries);
    }

    /// @param unixMs keeps the stamps rising after a restart from old files, which lack the newest one
    Arrivals adding(SlotSet slots, String source, String history, long unixMs) {
        if (slots.isEmpty()) {
            return this;
        }
        List<SlotArrival> all = new ArrayList<>(entries);
        all.addFirst(new SlotArrival(slots, Math.max(unixMs, newestStamp() + 1), source, history));
        if (all.size() > ENTRIES_MAX) {
            shorten(all);
        }
        return new Arrivals(shardId, List.copyOf(all));
    }

    /// Merges the oldest two entries that have one source, or else the oldest two. That can only add to a follower's doubts.
    private static void shorten(List<SlotArrival> all) {
        for (int newer = all.size() - 2; newer >= 0; newer--) {
            for (int older = newer + 1; older < all.size(); older++) {
                if (all.get(newer).source().equals(all.get(older).source())) {
                    merge(all, newer, older, all.get(newer).source());
                    return;
                }
            }
        }
        merge(all, all.size() - 2, all.size() - 1, SlotArrival.NOWHERE);
    }

    private static void merge(List<SlotArrival> all, int newer, int older, String source) {
        SlotArrival old = all.remove(older);
        SlotArrival kept = all.get(newer);
        all.set(
                newer,
                new SlotArrival(
                        kept.slots().union(old.slots()), kept.stamp(), source, old.history()));
    }

    static Arrivals of(Fields fields) {
        return new Arrivals(
                fields.optional("shard").orElse(""), fields.all("arrival", SlotArrival::parse));
    }

    Fields addTo(Fields fields) {
        if (!shardId.isEmpty()) {
            fields.add("shard", shardId);
        }
        return fields.addAll("arrival", entries, SlotArrival::encode);
    }
}
