// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import dev.dunlin.base.cluster.Fields;
import dev.dunlin.base.cluster.SlotSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Says which migrations of some slots lie before the data that a follower has of them.
///
/// @param stamps by feed, that of its newest arrival at a time when the slots had not left the feed that they follow
public record KnownArrivals(SlotSet slots, SortedMap<String, Long> stamps) {
    /// All arrivals in a feed that was not there then are later ones.
    long stampOf(String feed) {
        return stamps.getOrDefault(feed, 0L);
    }

    KnownArrivals with(String feed, long stamp) {
        var next = new TreeMap<>(stamps);
        next.put(feed, stamp);
        return new KnownArrivals(slots, next);
    }

    static List<KnownArrivals> within(List<KnownArrivals> all, SlotSet wanted) {
        return all.stream()
                .map(each -> new KnownArrivals(each.slots.intersect(wanted), each.stamps))
                .filter(each -> !each.slots.isEmpty())
                .toList();
    }

    static KnownArrivals parse(String text) {
        String[] parts = Fields.split(text, ",", 2);
        var stamps = new TreeMap<String, Long>();
        Stream.of(parts[1].split(",", -1))
                .map(each -> Fields.split(each, "@", 2))
                .forEach(each -> stamps.put(each[0], Long.parseLong(each[1])));
        return new KnownArrivals(SlotSet.parse(parts[0]), stamps);
    }

    /// {@return the stored form}
    String encode() {
        return slots
                + ","
                + stamps.entrySet().stream()
                        .map(each -> each.getKey() + "@" + each.getValue())
                        .collect(Collectors.joining(","));
    }
}
