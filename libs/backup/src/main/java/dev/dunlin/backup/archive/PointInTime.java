// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import dev.dunlin.backup.Catalog;
import dev.dunlin.backup.StoredBackup;
import dev.dunlin.backup.feed.Write;
import dev.dunlin.backup.load.Input;
import dev.dunlin.backup.load.Load;
import dev.dunlin.backup.load.LoadCounts;
import dev.dunlin.backup.load.LogReplay;
import dev.dunlin.backup.load.Replay;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.run.ScratchFile;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.store.Store;
import dev.dunlin.base.cluster.SlotSet;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/// The data of a cluster at one time: a base backup, and the log from there to that time.
///
/// The log is downloaded and checked once, and is then read from a temporary file.
///
/// Thread: one at a time.
public final class PointInTime implements Input, Closeable {
    private static final int DOWNLOADS_AT_ONCE = 16;
    private static final int INTERVALS_SHOWN_MAX = 3;

    private final ArchiveLog log;
    private final ArchiveIndex.Base base;
    private final StoredBackup backup;
    private final long timeMs;
    private final ScratchFile file;

    /// Where each segment ends in the file.
    private final List<Long> ends = new ArrayList<>();

    private PointInTime(Store store, ArchiveIndex.Base base, long timeMs, Path scratch)
            throws IOException {
        this.log = new ArchiveLog(store);
        this.base = base;
        this.backup = new Catalog(store).named(base.name());
        this.timeMs = timeMs;
        this.file = new ScratchFile(scratch);
    }

    /// Throws if the archive does not have the time, or if its log is damaged before it.
    ///
    /// @param open closes the temporary file
    public static PointInTime open(
            Store store, Instant time, Path scratch, Resources open, Progress progress)
            throws IOException {
        ArchiveIndex index =
                new ArchiveLog(store)
                        .index(progress)
                        .orElseThrow(() ->
                                new BackupException(
                                        BackupException.Kind.NOT_FOUND,
                                        "there is no archive in " + store.address(""),
                                        "name the place of clusterctl archive; a backup is restored without --to-time"));
        long timeMs = time.toEpochMilli();
        if (index.restorable().stream().noneMatch(interval -> interval.contains(timeMs))) {
            throw notCovered(time, index.restorable());
        }
        PointInTime point =
                open.add(new PointInTime(store, index.baseFor(timeMs), timeMs, scratch));
        point.download(index.sequence(), progress);
        return point;
    }

    private static BackupException notCovered(
            Instant time, List<ArchiveIndex.Interval> restorable) {
        long timeMs = time.toEpochMilli();
        String nearest =
                restorable.stream()
                        .sorted(
                                Comparator.comparingLong(interval ->
                                        Math.min(
                                                Math.abs(interval.fromMs() - timeMs),
                                                Math.abs(interval.untilMs() - timeMs))))
                        .limit(INTERVALS_SHOWN_MAX)
                        .sorted(Comparator.comparingLong(ArchiveIndex.Interval::fromMs))
                        .map(interval ->
                                Instant.ofEpochMilli(interval.fromMs())
                                        + " to "
                                        + Instant.ofEpochMilli(interval.untilMs() - 1))
                        .collect(Collectors.joining(", and "));
        return new BackupException(
                BackupException.Kind.PRECONDITION,
                "the archive does not have the time "
                        + time
                        + (restorable.isEmpty()
                                ? ": it has no complete base backup yet"
                                : ": it has " + nearest),
                "name one of the times that clusterctl backup PLACE --list shows");
    }

    private void download(long newest, Progress progress) throws IOException {
        Progress.Phase phase =
                progress.begin("fetching the log", Math.max(1, timeMs - base.fromMs()));
        long previousSum = -1;
        for (long first = base.firstSegment(); first <= newest; first += DOWNLOADS_AT_ONCE) {
            List<Long> numbers =
                    LongStream.rangeClosed(first, Math.min(newest, first + DOWNLOADS_AT_ONCE - 1))
                            .boxed()
                            .toList();
            // Damage after the wanted time does not matter, so a failure counts only when its turn
            // comes.
            for (Servers.Attempt<ArchiveLog.Stored> fetched :
                    Parallel.map(numbers, DOWNLOADS_AT_ONCE, this::fetch)) {
                ArchiveLog.Stored segment = fetched.run();
                if (previousSum >= 0 && segment.index().previousSum() != previousSum) {
                    throw log.damaged(
                            segment.index().sequence(), "does not continue the segment before it");
                }
                previousSum = Segment.sum(segment.object());
                file.write(bytes(), segment.object(), 0, segment.object().length);
                ends.add(bytes() + segment.object().length);
                phase.bytes().add(segment.object().length);
                phase.done()
                        .add(
                                Math.max(
                                        0,
                                        segment.index().untilMs()
                                                - base.fromMs()
                                                - phase.done().sum()));
                if (segment.index().untilMs() > timeMs) {
                    return;
                }
            }
        }
        throw log.damaged(newest, "has changed while it was read");
    }

    private Servers.Attempt<ArchiveLog.Stored> fetch(long sequence) throws IOException {
        try {
            ArchiveLog.Stored segment = log.read(sequence);
            return () -> segment;
        } catch (BackupException e) {
            return () -> {
                throw e;
            };
        }
    }

    public Instant time() {
        return Instant.ofEpochMilli(timeMs);
    }

    public StoredBackup backup() {
        return backup;
    }

    /// Writes the base and then the log. {@return what was written}
    public LoadCounts loadInto(Load load) throws IOException {
        return load.run(backup.inputs(), List.of(this));
    }

    @Override
    public String name() {
        return "the log after " + backup.address();
    }

    @Override
    public long bytes() {
        return ends.isEmpty() ? 0 : ends.getLast();
    }

    @Override
    public SlotSet slots() {
        return SlotSet.ALL;
    }

    @Override
    public void read(Replay replay, Progress.Phase phase) throws IOException {
        for (int i = 0; i < ends.size(); i++) {
            long sequence = base.firstSegment() + i;
            byte[] object = file.read(i == 0 ? 0 : ends.get(i - 1), ends.get(i)).readAllBytes();
            var _ =
                    Segment.read(
                            object,
                            change -> {
                                if (change.timeMs() <= timeMs && !base.contains(sequence, change)) {
                                    replay(change.writes(), replay.log());
                                }
                            });
            phase.addBytes(object.length);
            Parallel.giveWay();
        }
    }

    /// Nobody uses the target before the end, so transactions need not stay whole on the way.
    private static void replay(List<Write> writes, LogReplay log) throws IOException {
        for (Write write : writes) {
            log.select(write.database());
            if (write instanceof Write.OnSlots onSlots && onSlots.clears()) {
                log.clear(onSlots.slots(), onSlots.clearsAllDatabases());
            } else {
                log.accept(write.words());
            }
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
