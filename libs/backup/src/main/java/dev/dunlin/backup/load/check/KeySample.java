// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.check;

import dev.dunlin.backup.load.model.KeyChanges;
import dev.dunlin.backup.load.model.KeyCount;
import dev.dunlin.backup.load.write.Output;
import dev.dunlin.backup.log.CommandText;
import dev.dunlin.backup.log.KeysOfWrite;
import dev.dunlin.backup.log.LoggedCommand;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The keys that the snapshots and logs of a source lead to, in limited memory. When there are too many, it keeps those
/// with half of the hash values. So it can tell for a key of the target too whether that belongs to the sample.
///
/// It runs no command, and so does not see that one empties a collection or shortens a TTL. After a log, all counts are
/// estimates.
///
/// Pure. Thread: any. A snapshot and its log may be read at the same time.
public final class KeySample {
    public static final int KEYS_MAX = 100_000;

    /// Flushes of further databases are ignored.
    private static final int FLUSHED_DATABASES_MAX = 64;

    /// @param name its beginning
    /// @param step the number of the last logged command that has changed it; 0 for none
    private record Key(int database, int slot, byte[] name, long step, boolean deleted) {}

    private final int keysMax;
    private final Map<Long, Key> byHash = new LinkedHashMap<>();

    /// The step of the last flush, by database and slot.
    private final Map<Integer, long[]> flushes = new HashMap<>();

    /// How many keys each one stands for. It is a power of two.
    private volatile long weight = 1;

    private long step;

    public KeySample(int keysMax) {
        this.keysMax = keysMax;
    }

    /// Takes a key of a snapshot.
    void add(int database, byte[] key) {
        put(database, key, 0, false);
    }

    /// Takes a command of a log.
    synchronized void apply(int database, List<byte[]> command) {
        String name = CommandText.name(command);
        if (name.equals("FLUSHALL") || name.equals("FLUSHDB")) {
            flush(SlotSet.ALL, name.equals("FLUSHALL") ? Output.ALL_DATABASES : database);
        } else if (name.equals("SWAPDB")) {
            step++;
        } else if (LoggedCommand.of(name, command) == LoggedCommand.KEYS) {
            step++;
            List<byte[]> keys = KeysOfWrite.of(command);
            for (int i = 0; i < keys.size(); i++) {
                boolean deleted =
                        name.equals("DEL")
                                || name.equals("UNLINK")
                                || (i == 0 && name.startsWith("RENAME"));
                put(database, keys.get(i), step, deleted);
            }
        }
    }

    synchronized void flush(SlotSet slots, int database) {
        step++;
        if (flushes.size() < FLUSHED_DATABASES_MAX || flushes.containsKey(database)) {
            long[] steps = flushes.computeIfAbsent(database, _ -> new long[Slot.COUNT]);
            slots.forEach(slot -> steps[slot] = step);
        }
    }

    private void put(int database, byte[] key, long atStep, boolean deleted) {
        long hash = hash(database, key);
        // Most keys of a large source end here, without the lock.
        if (isSampled(hash)) {
            byte[] name = Arrays.copyOf(key, Math.min(key.length, KeyCount.NAME_BYTES_MAX + 1));
            put(hash, new Key(database, Slot.ofKey(key), name, atStep, deleted));
        }
    }

    private synchronized void put(long hash, Key key) {
        if (isSampled(hash)) {
            byHash.merge(hash, key, (old, next) -> next.step >= old.step ? next : old);
        }
        while (byHash.size() > keysMax) {
            long before = weight;
            weight = 2 * before;
            byHash.keySet().removeIf(each -> !isSampled(each));
        }
    }

    private boolean isSampled(long hash) {
        return (hash & (weight - 1)) == 0;
    }

    private static long hash(int database, byte[] key) {
        long hash = mixed(database + 1L);
        for (byte each : key) {
            hash = mixed(hash + each);
        }
        return mixed(hash);
    }

    private static long mixed(long value) {
        long product = value * 0x9e3779b97f4a7c15L;
        return product ^ (product >>> 32);
    }

    synchronized boolean hasLog() {
        return step > 0;
    }

    /// {@return the keys that exist at the end}
    KeyCount present() {
        return count(key -> !key.deleted && !isFlushed(key));
    }

    KeyCount flushed() {
        return count(key -> !key.deleted && isFlushed(key));
    }

    private boolean isFlushed(Key key) {
        return Stream.of(key.database, Output.ALL_DATABASES)
                .map(flushes::get)
                .anyMatch(steps -> steps != null && steps[key.slot] > key.step);
    }

    private synchronized KeyCount count(Predicate<Key> wanted) {
        var counter = new KeyCount.Counter();
        byHash.values().stream().filter(wanted).forEach(key -> counter.add(key.database, key.name));
        return scaled(counter);
    }

    private KeyCount scaled(KeyCount.Counter counter) {
        return counter.times(weight).estimatedIf(hasLog());
    }

    /// Gets all keys of the target, once the source has been read.
    ///
    /// Thread: one.
    final class Comparison {
        private final boolean replaces;
        private final SlotSet keptSlots;
        private final Set<Key> inTarget = Collections.newSetFromMap(new IdentityHashMap<>());
        private final KeyCount.Counter overwritten = new KeyCount.Counter();
        private final KeyCount.Counter deleted = new KeyCount.Counter();
        private final KeyCount.Counter kept = new KeyCount.Counter();

        /// @param replaces whether keys that the source lacks are deleted
        /// @param keptSlots those in which the target's keys stay as they are
        Comparison(boolean replaces, SlotSet keptSlots) {
            this.replaces = replaces;
            this.keptSlots = keptSlots;
        }

        void add(int database, byte[] name) {
            long hash = hash(database, name);
            Key key = byHash.get(hash);
            if (!isSampled(hash) || (key != null && !inTarget.add(key))) {
                return;
            }
            boolean stays = keptSlots.contains(Slot.ofKey(name));
            if (key != null && !key.deleted && !isFlushed(key)) {
                (stays ? kept : overwritten).add(database, name);
            } else if (!stays && (replaces || key != null)) {
                deleted.add(database, name);
            }
        }

        KeyChanges.Difference result() {
            return new KeyChanges.Difference(
                    count(key -> !key.deleted && !isFlushed(key) && !inTarget.contains(key)),
                    scaled(overwritten),
                    scaled(deleted),
                    keptSlots.isEmpty() ? KeyCount.NONE : scaled(kept));
        }
    }
}
