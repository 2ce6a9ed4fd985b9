// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pressure;

import java.util.LinkedHashMap;
import java.util.Map;

/// The memory of clients that were served although others had waited longer. While it is limited, those get their turn.
///
/// Thread: owned by the node's loop.
final class Overtakers {
    private final Map<QueuePlace, Long> places = new LinkedHashMap<>();
    private long totalBytes;

    void add(QueuePlace place, long bytes) {
        Long before = places.put(place, bytes);
        totalBytes += bytes - (before == null ? 0 : before);
    }

    void remove(QueuePlace place) {
        Long before = places.isEmpty() ? null : places.remove(place);
        totalBytes -= before == null ? 0 : before;
    }

    boolean contains(QueuePlace place) {
        return places.containsKey(place);
    }

    /// {@return what the other overtakers hold at most}
    long bytesBeside(QueuePlace place) {
        return totalBytes - places.getOrDefault(place, 0L);
    }

    /// Forgets what they have freed.
    ///
    /// @param smallBytes what any client may hold
    void measure(long smallBytes) {
        places.replaceAll((place, bytes) -> Math.min(bytes, place.holder().bufferBytes()));
        places.values().removeIf(bytes -> bytes <= smallBytes);
        totalBytes = places.values().stream().mapToLong(Long::longValue).sum();
    }

    void clear() {
        places.clear();
        totalBytes = 0;
    }
}
