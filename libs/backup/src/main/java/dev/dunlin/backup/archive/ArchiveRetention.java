// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import dev.dunlin.backup.run.Notices;
import dev.dunlin.backup.store.Store;
import dev.dunlin.backup.store.StoreProbe;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Drops old bases from the index, and later has them deleted.
///
/// Thread: the follower's. The deletion runs in the background.
final class ArchiveRetention implements Closeable {
    /// A restore that has chosen a base has so long to read it.
    private static final Duration RETIRED_TIME = Duration.ofHours(6);

    /// How often it looks for abandoned backups, and tries a store that does not delete.
    private static final Duration PERIOD = Duration.ofHours(1);

    /// Each segment repeats the bases that could not be deleted. Older ones count as abandoned instead.
    private static final int EXPIRED_MAX = 16;

    private final Store store;
    private final Duration keep;
    private final Duration period;
    private final Notices notices;
    private final Chore<Boolean> deletion;
    private List<ArchiveIndex.Retired> deleting = List.of();

    ArchiveRetention(Store store, Duration keep, Notices notices) {
        this.store = store;
        this.keep = keep;
        this.period = Collections.min(List.of(PERIOD, keep));
        this.notices = notices;
        this.deletion = new Chore<>("retention", "retention", notices);
    }

    /// Called before each segment is closed. {@return its index, without the bases that were dropped or deleted}
    ArchiveIndex update(ArchiveIndex next, long nowMs) {
        ArchiveIndex index = next;
        Optional<Boolean> deleted = deletion.poll();
        if (deleted.orElse(false)) {
            index = index.withoutRetired(deleting);
        } else if (deleted.isPresent()) {
            deletion.pause(period);
        }
        List<ArchiveIndex.Retired> expired = expired(index, nowMs);
        return index.withoutRetired(expired.subList(0, Math.max(0, expired.size() - EXPIRED_MAX)))
                .retiringBefore(keepFromMs(index, nowMs), nowMs);
    }

    /// Called when the store has a segment.
    void onStored(ArchiveIndex index, long nowMs) {
        List<ArchiveIndex.Retired> expired = expired(index, nowMs);
        if (!index.bases().isEmpty()
                && deletion.isDue(expired.isEmpty() ? period : Duration.ZERO)) {
            deleting = expired;
            deletion.begin(
                    () -> delete(new Pruning(store, index, expired, keepFromMs(index, nowMs))));
        }
    }

    private long keepFromMs(ArchiveIndex index, long nowMs) {
        return Math.min(nowMs, index.untilMs()) - keep.toMillis();
    }

    private List<ArchiveIndex.Retired> expired(ArchiveIndex index, long nowMs) {
        return index.retiredUntil(nowMs - Math.min(RETIRED_TIME.toMillis(), keep.toMillis()));
    }

    /// {@return false if the store does not delete} It tries in spite of the probe: a store may lock only new objects.
    private boolean delete(Pruning pruning) throws IOException {
        StoreProbe probe = StoreLimits.probe(store, notices);
        try {
            pruning.run(notices::info);
            return true;
        } catch (IOException e) {
            if (probe.deleteFailure() == null) {
                throw e;
            }
            return false;
        }
    }

    @Override
    public void close() {
        deletion.close();
    }
}
