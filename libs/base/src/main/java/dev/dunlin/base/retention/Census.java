// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.retention;

import dev.dunlin.base.cluster.SlotSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// How much data a backup has. Releases up to 1.2.0 did not count by database or by shard, and their lists are empty.
///
/// @param bytes the size of its files; [#UNKNOWN_BYTES] for a backup that is only planned
/// @param databases the number of keys of each database that has any
/// @param keysBySlot the number of keys in each slot. It is not stored, so it is empty except in the run that has made the backup
public record Census(
        long keys,
        long bytes,
        Map<Integer, Long> databases,
        List<Part> shards,
        List<Integer> keysBySlot) {
    public static final long UNKNOWN_BYTES = -1;
    public static final Census NONE = new Census(0, 0, Map.of(), List.of());

    /// A small part of a large cluster, such as a database with a few jobs, may halve every day.
    private static final long LOST_KEYS_MIN = 100;

    private static final long LOST_BYTES_MIN = 1 << 20;

    /// The keys of one shard.
    public record Part(SlotSet slots, long keys) {}

    public Census {
        databases = Collections.unmodifiableMap(new TreeMap<>(databases));
        shards = List.copyOf(shards);
        keysBySlot = List.copyOf(keysBySlot);
    }

    public Census(long keys, long bytes, Map<Integer, Long> databases, List<Part> shards) {
        this(keys, bytes, databases, shards, List.of());
    }

    Census withKeysBySlot(List<Integer> counts) {
        return new Census(keys, bytes, databases, shards, counts);
    }

    /// {@return the census of these shards}
    ///
    /// @param keysByShard the number of keys in each database of each shard
    public static Census of(long bytes, List<Map.Entry<SlotSet, Map<Integer, Long>>> keysByShard) {
        Map<Integer, Long> databases = new TreeMap<>();
        List<Part> shards = new ArrayList<>();
        for (var shard : keysByShard) {
            shard.getValue().forEach((number, keys) -> databases.merge(number, keys, Long::sum));
            shards.add(new Part(shard.getKey(), sum(shard.getValue())));
        }
        return new Census(sum(databases), bytes, databases, shards);
    }

    private static long sum(Map<Integer, Long> databases) {
        return databases.values().stream().mapToLong(Long::longValue).sum();
    }

    /// {@return what is gone, if `later` lacks more than half of the keys or bytes, or of the keys of one database or shard}
    ///
    /// @param newest that of this run, which may be `later`. It can count the slots of a shard that has other slots in `later`
    Optional<String> dropTo(Census later, Census newest) {
        return dropTo(later)
                .or(() ->
                        shardDrop(
                                shards.stream()
                                        .filter(shard -> !later.hasShard(shard.slots))
                                        .toList(),
                                newest));
    }

    private boolean hasShard(SlotSet slots) {
        return shards.stream().anyMatch(shard -> shard.slots.equals(slots));
    }

    Optional<String> dropTo(Census later) {
        if (halved(keys, later.keys, 1)) {
            return Optional.of(drop(keys, later.keys, "keys"));
        }
        if (later.bytes != UNKNOWN_BYTES && halved(bytes, later.bytes, LOST_BYTES_MIN)) {
            return Optional.of(drop(bytes, later.bytes, "bytes"));
        }
        for (var database : databases.entrySet()) {
            long left = later.databases.getOrDefault(database.getKey(), 0L);
            if (!later.shards.isEmpty() && halved(database.getValue(), left, LOST_KEYS_MIN)) {
                return Optional.of(
                        drop(database.getValue(), left, "keys in database " + database.getKey()));
            }
        }
        return shardDrop(shards, later);
    }

    private static Optional<String> shardDrop(List<Part> shards, Census later) {
        for (Part shard : shards) {
            long left = later.keysAtMostIn(shard.slots);
            if (halved(shard.keys, left, LOST_KEYS_MIN)) {
                return Optional.of(drop(shard.keys, left, "keys in the slots " + shard.slots));
            }
        }
        return Optional.empty();
    }

    /// Without counts by slot, it counts every shard that has one of the slots, so that keys that have migrated are not missed.
    private long keysAtMostIn(SlotSet slots) {
        if (!keysBySlot.isEmpty()) {
            return IntStream.range(0, keysBySlot.size())
                    .filter(slots::contains)
                    .mapToLong(keysBySlot::get)
                    .sum();
        }
        if (shards.isEmpty()) {
            return Long.MAX_VALUE;
        }
        return shards.stream()
                .filter(shard -> shard.slots.intersects(slots))
                .mapToLong(Part::keys)
                .sum();
    }

    private static boolean halved(long before, long after, long lostMin) {
        return before - after > after && before - after >= lostMin;
    }

    private static String drop(long before, long after, String what) {
        return "a drop from " + before + " to " + after + " " + what;
    }
}
