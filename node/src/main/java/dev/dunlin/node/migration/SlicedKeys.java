// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.node.command.args.KeyName;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The long values of an atomic migration that go in slices. Each is kept up to date on the target until the migration ends.
///
/// Thread: owned by the node's loop.
final class SlicedKeys {
    /// The writers of a value wait for its next slices while its [ValueCopy#lagBytes] are above this.
    private static final long LAG_BYTES_MAX = 4L * Slice.WORK_BYTES;

    private final Map<KeyName, SlicedKey> all = new HashMap<>();

    /// Those that were not complete with their last slice, and those that were but have changed since.
    private final SequencedSet<SlicedKey> unfinished = new LinkedHashSet<>();

    private final SequencedSet<SlicedKey> changed = new LinkedHashSet<>();
    private final Set<KeyName> throttled = new HashSet<>();

    /// Those whose writers have waited long enough for the next slice.
    private final Set<KeyName> exempt = new HashSet<>();

    /// The one whose command is not complete.
    private @Nullable SlicedKey sending;

    private boolean last;

    void add(SlicedKey key) {
        all.put(key.name(), key);
        unfinished.add(key);
    }

    boolean contains(KeyName name) {
        return all.containsKey(name);
    }

    /// {@return whether the key is one of these}
    boolean changed(KeyName name) {
        SlicedKey key = all.get(name);
        if (key == null) {
            return false;
        }
        if (!unfinished.contains(key)) {
            changed.add(key);
        }
        if (key.lagBytes() > LAG_BYTES_MAX && !exempt.contains(name)) {
            throttled.add(name);
        }
        return true;
    }

    /// {@return the keys that clients write faster than they are sent}
    Set<KeyName> throttled() {
        return throttled;
    }

    /// Lets all writers go on until the next slice of their key.
    void endThrottling() {
        exempt.addAll(throttled);
        throttled.clear();
    }

    /// No client can use the keys any more, so the target gets their TTLs.
    void lastRound() {
        if (!last) {
            last = true;
            all.values().stream().filter(SlicedKey::hadTtl).forEach(key -> changed(key.name()));
        }
    }

    int changedCount() {
        return changed.size();
    }

    /// {@return whether a value that the target had completely now needs many slices}
    boolean hasLongChange() {
        return changed.stream().anyMatch(key -> key.isOutdated() || key.lagBytes() > LAG_BYTES_MAX);
    }

    SlicedKey nextChanged() {
        return changed.getFirst();
    }

    boolean hasUnfinished() {
        return !unfinished.isEmpty();
    }

    SlicedKey nextUnfinished() {
        return sending != null ? sending : unfinished.getFirst();
    }

    /// {@return whether only [#nextUnfinished] may be added to a batch}
    boolean isSending() {
        return sending != null;
    }

    /// Sends the next slice of a key. An outdated key is no longer one of these afterwards.
    SlicedKey.Progress advance(SlicedKey key, KeyBatch batch) {
        SlicedKey.Progress progress = key.advance(batch, last);
        sending = progress == SlicedKey.Progress.PIECE ? key : null;
        changed.remove(key);
        unfinished.remove(key);
        exempt.remove(key.name());
        switch (progress) {
            case PIECE, MORE -> unfinished.add(key);
            case OUTDATED, TOO_LONG -> {
                all.remove(key.name());
                key.close();
            }
            case CAUGHT_UP -> {}
        }
        if (key.lagBytes() <= LAG_BYTES_MAX || !contains(key.name())) {
            throttled.remove(key.name());
        }
        return progress;
    }

    void close() {
        all.values().forEach(SlicedKey::close);
        all.clear();
    }
}
