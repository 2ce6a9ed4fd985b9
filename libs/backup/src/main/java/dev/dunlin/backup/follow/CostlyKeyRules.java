// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.follow;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Decides when to copy the keys that would cost too much in every round: large ones that keep changing, and those that can change without
/// an announcement. Copying either kind takes at most 2% of the time. Only the last copy is needed for the result. The earlier ones measure
/// the pause, and let a comparison find keys equal that have come to rest.
///
/// Thread: one at a time.
public final class CostlyKeyRules {
    /// A large key, and how long its last copy took.
    public record LargeKey(String name, Duration time) {}

    private record LastCopy(long tookNs, long atNs) {}

    static final long LARGE_BYTES_MIN = 1 << 20;

    /// Beyond these, a large key is treated like any other.
    private static final int LARGE_KEYS_MAX = 1024;

    private static final int NAME_BYTES_MAX = 4096;

    private static final int REST_FACTOR = 50;
    private static final Duration SILENT_REST_MIN = Duration.ofSeconds(2);

    /// The oldest copy is first.
    private final Map<String, LastCopy> large = new LinkedHashMap<>();

    /// Those of the large keys whose copies are out of date.
    private final Set<String> deferred = new TreeSet<>();

    private LastCopy silentCopy = new LastCopy(0, 0);
    private long silentKeys;

    /// Takes a name that was announced. {@return whether it is large, and now waits until it is [#due]}
    boolean defer(String name) {
        if (large.containsKey(name)) {
            deferred.add(name);
            return true;
        }
        return false;
    }

    /// Takes a name that was copied from all databases.
    void onCopied(String name, long bytes, long tookNs, long nowNs) {
        deferred.remove(name);
        large.remove(name);
        if (bytes < LARGE_BYTES_MIN || name.length() > NAME_BYTES_MAX) {
            return;
        }
        large.put(name, new LastCopy(tookNs, nowNs));
        if (large.size() > LARGE_KEYS_MAX) {
            large.remove(
                    large.keySet().stream()
                            .filter(each -> !deferred.contains(each))
                            .findFirst()
                            .orElseThrow());
        }
    }

    /// A scan copies all keys.
    void onScan() {
        deferred.clear();
    }

    boolean isDeferred(String name) {
        return deferred.contains(name);
    }

    List<String> deferred() {
        return List.copyOf(deferred);
    }

    /// {@return the deferred keys to copy now} They share the 2%, so each rests the longer, the more of them there are.
    List<String> due(long nowNs) {
        List<Map.Entry<String, LastCopy>> waiting =
                large.entrySet().stream().filter(key -> deferred.contains(key.getKey())).toList();
        long restNs = REST_FACTOR * waiting.stream().mapToLong(key -> key.getValue().tookNs).sum();
        return waiting.stream()
                .filter(key -> nowNs - key.getValue().atNs >= restNs)
                .map(Map.Entry::getKey)
                .toList();
    }

    List<LargeKey> largeKeys() {
        return large.entrySet().stream()
                .map(key -> new LargeKey(key.getKey(), Duration.ofNanos(key.getValue().tookNs)))
                .toList();
    }

    /// @param listed how many silent keys there are after the copy, which drops the names of deleted ones
    void onSilentKeysCopied(long listed, long tookNs, long nowNs) {
        silentKeys = listed;
        silentCopy = new LastCopy(tookNs, nowNs);
    }

    /// {@return whether to copy the silent keys now} Once their number has doubled, the last copy says little about the pause.
    boolean areSilentKeysDue(long listed, long nowNs) {
        long restNs = Math.max(SILENT_REST_MIN.toNanos(), REST_FACTOR * silentCopy.tookNs);
        return listed > 2 * silentKeys || nowNs - silentCopy.atNs >= restNs;
    }

    Duration silentKeysTime() {
        return Duration.ofNanos(silentCopy.tookNs);
    }
}
