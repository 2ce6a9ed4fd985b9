// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.check;

import dev.dunlin.backup.load.model.KeyChanges;
import dev.dunlin.backup.load.model.KeyCount;
import dev.dunlin.backup.load.model.LoadOptions;
import dev.dunlin.backup.load.replay.Pass;
import dev.dunlin.backup.load.write.Target;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.base.cluster.KnownCopy;
import dev.dunlin.base.cluster.SlotHold;
import dev.dunlin.base.feed.FeedStatus;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// Compares the keys that a check has read with those of the target. What the target refuses to tell is unknown, and
/// does not stop the load.
///
/// Thread: the caller's.
public record KeyComparison(
        Pass trial, KeySample sample, List<DryRunOutput> dryRuns, Progress progress) {
    /// @param repeatsKeys whether a key may have been read twice
    /// @param writtenLater see [KeyChanges#writtenLater]
    public KeyChanges run(boolean repeatsKeys, KeyCount writtenLater) throws IOException {
        boolean merges = trial.options().merges();
        KeyCount before = targetKeys();
        KeyCount source =
                sample.hasLog() || repeatsKeys ? sample.present() : sum(DryRunOutput::keys);
        KeyChanges.Difference keys;
        if (before.isNone() && trial.target().kept().isEmpty()) {
            keys = new KeyChanges.Difference(source, KeyCount.NONE, KeyCount.NONE, KeyCount.NONE);
        } else if (merges && !sample.hasLog()) {
            keys = asked(repeatsKeys);
        } else {
            keys = scanned(before);
        }
        return new KeyChanges(
                before,
                merges
                        ? before.plus(keys.added()).minus(keys.deleted())
                        : source.minus(KeyCount.NONE),
                keys,
                !merges,
                hasHeldSlots(),
                sample.flushed(),
                savedAt(),
                copiedUntil(),
                writtenLater);
    }

    private KeyCount targetKeys() throws IOException {
        try {
            return KeyCount.exactly(trial.target().keys());
        } catch (BackupException e) {
            noteUnknown(e);
            return KeyCount.UNKNOWN;
        }
    }

    private KeyChanges.Difference asked(boolean repeatsKeys) {
        KeyCount missing = sum(dryRun -> dryRun.existing().missing()).estimatedIf(repeatsKeys);
        KeyCount found = sum(dryRun -> dryRun.existing().found());
        found = found.estimatedIf(repeatsKeys && found.count() > 0);
        return trial.options().existing() == LoadOptions.Existing.KEEP
                ? new KeyChanges.Difference(missing, KeyCount.NONE, KeyCount.NONE, found)
                : new KeyChanges.Difference(
                        missing, found, sum(DryRunOutput::deleted), KeyCount.NONE);
    }

    private KeyChanges.Difference scanned(KeyCount before) throws IOException {
        Target target = trial.target();
        var comparison = sample.new Comparison(!trial.options().merges(), target.kept());
        var phase = progress.begin("comparing the keys", before.count());
        try {
            for (Shard shard : shards()) {
                target.forEachKey(
                        shard,
                        (database, key) -> {
                            comparison.add(database, key);
                            phase.done().increment();
                        });
            }
            return comparison.result();
        } catch (BackupException e) {
            noteUnknown(e);
            return KeyChanges.Difference.UNKNOWN;
        }
    }

    private void noteUnknown(BackupException why) throws IOException {
        // An interrupt closes the socket, and looks like a lost connection.
        Parallel.giveWay();
        progress.note("note: the target's keys cannot be compared: " + why.getMessage());
    }

    private List<Shard> shards() {
        Target target = trial.target();
        return target.shards().stream()
                .filter(shard -> !target.taken(shard.slots()).isEmpty())
                .toList();
    }

    private KeyCount sum(Function<DryRunOutput, KeyCount> count) {
        return dryRuns.stream().map(count).reduce(KeyCount.NONE, KeyCount::plus);
    }

    private Optional<Instant> savedAt() {
        return time(
                sample.hasLog()
                        ? 0
                        : dryRuns.stream().mapToLong(DryRunOutput::savedMs).min().orElse(0));
    }

    private boolean hasHeldSlots() throws IOException {
        for (Shard shard : shards()) {
            if (!SlotHold.of(trial.target().servers().info(shard).fields()).slots().isEmpty()) {
                return true;
            }
        }
        return false;
    }

    private Optional<Instant> copiedUntil() throws IOException {
        long untilMs = System.currentTimeMillis();
        for (Shard shard : shards()) {
            long nowMs = System.currentTimeMillis();
            Map<String, String> info = trial.target().servers().info(shard).fields();
            long lagMs = FeedStatus.of(info).archiveLagMs();
            long newestMs =
                    KnownCopy.of(info).stream()
                            .filter(copy ->
                                    copy.kind() == KnownCopy.Kind.BACKUP
                                            || copy.kind() == KnownCopy.Kind.ARCHIVE)
                            .filter(copy ->
                                    copy.slots().containsAll(trial.target().taken(shard.slots())))
                            .mapToLong(KnownCopy::timeMs)
                            .reduce(lagMs < 0 ? 0 : nowMs - lagMs, Math::max);
            untilMs = Math.min(untilMs, newestMs);
        }
        return time(untilMs);
    }

    private static Optional<Instant> time(long unixMs) {
        return unixMs > 0 ? Optional.of(Instant.ofEpochMilli(unixMs)) : Optional.empty();
    }
}
