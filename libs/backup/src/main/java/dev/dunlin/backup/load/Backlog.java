// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.backup.server.Tracking;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The keys of one shard that have changed, and wait to be copied again.
///
/// Thread: that of the [Tracking] adds, and any other takes.
final class Backlog implements Tracking.Listener {
    private final SlotSet slots;
    private final KeyQueue names;
    private long announcements;
    private @Nullable String gap;

    Backlog(SlotSet slots, KeyQueue names) {
        this.slots = slots;
        this.names = names;
    }

    /// A node also announces the keys of a slot that it is importing.
    @Override
    public synchronized void changed(String key) throws IOException {
        announcements++;
        if (gap == null
                && slots.contains(Slot.ofKey(key.getBytes(ISO_8859_1)))
                && !names.add(key)) {
            gap = "its backlog of changed keys is full";
        }
    }

    @Override
    public synchronized void flushed() {
        announcements++;
        gap = "a database was flushed";
    }

    synchronized long size() {
        return names.size();
    }

    /// {@return how many there have been, including repeated ones}
    synchronized long announcements() {
        return announcements;
    }

    /// {@return why it lacks changes, so that only a scan finds them}
    synchronized Optional<String> gap() {
        return Optional.ofNullable(gap);
    }

    synchronized List<byte[]> take(int countMax) throws IOException {
        return names.take(countMax);
    }

    /// Call it before a scan.
    synchronized void clear() {
        names.clear();
        gap = null;
    }
}
