// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import static dev.dunlin.base.advice.Advice.clusterctl;
import static dev.dunlin.base.advice.Advice.commandName;

import dev.dunlin.backup.Catalog;
import dev.dunlin.backup.StoredBackup;
import dev.dunlin.backup.feed.Change;
import dev.dunlin.backup.feed.Cursor;
import dev.dunlin.backup.feed.FeedRules;
import dev.dunlin.backup.feed.Write;
import dev.dunlin.backup.load.SlotLoad;
import dev.dunlin.backup.load.replay.Input;
import dev.dunlin.backup.load.replay.LogReplay;
import dev.dunlin.backup.load.replay.Replay;
import dev.dunlin.backup.log.KeysOfWrite;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.run.ScratchFile;
import dev.dunlin.backup.store.Store;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.SlotOrigin;
import dev.dunlin.base.cluster.SlotSet;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The data of a cluster at one time: a base backup, and the log from there to that time.
///
/// The log is downloaded and checked once, and is then read from a temporary file.
///
/// Thread: one at a time.
public final class PointInTime implements Input, Closeable {
    private static final int INTERVALS_SHOWN_MAX = 3;

    /// Asks for only the keys of some later writes, each as it was just before the first of them.
    public record Undo(WriteFilter writes, Instant until) {}

    private final ArchiveLog log;
    private final @Nullable Undo undo;
    private final ArchiveIndex.Base base;
    private final StoredBackup backup;
    private final RestorePoint point;
    private final ScratchFile file;

    /// Where each segment ends in the file.
    private final List<Long> ends = new ArrayList<>();

    private List<SlotOrigin> origins = List.of();

    private PointInTime(Store store, RestorePoint point, @Nullable Undo undo, Path scratch)
            throws IOException {
        this.undo = undo;
        this.log = new ArchiveLog(store);
        this.base = point.base();
        this.backup = new Catalog(store).named(base.name());
        this.point = point;
        this.file = new ScratchFile(scratch);
    }

    /// Throws if the archive does not have the time, or if its log is damaged before it.
    ///
    /// @param time null for the newest
    /// @param open closes the temporary file
    public static PointInTime open(
            Store store, @Nullable Instant time, Path scratch, Resources open, Progress progress)
            throws IOException {
        return open(store, time, null, scratch, open, progress);
    }

    /// Same, but for an undo of writes after that time, if one is given.
    public static PointInTime open(
            Store store,
            @Nullable Instant time,
            @Nullable Undo undo,
            Path scratch,
            Resources open,
            Progress progress)
            throws IOException {
        ArchiveIndex index = new ArchiveLog(store).requireIndex(progress);
        RestorePoint point =
                (time == null
                                ? RestorePoint.latest(index)
                                : RestorePoint.at(index, time.toEpochMilli()))
                        .orElseThrow(() ->
                                notCovered(
                                        Objects.requireNonNullElseGet(time, Instant::now),
                                        index.restorable()));
        if (undo != null) {
            point = new RestorePoint(point.base(), point.timeMs(), undo.until.toEpochMilli());
        }
        return open.add(new PointInTime(store, point, undo, scratch))
                .download(index.sequence(), progress);
    }

    /// Same, but takes the newest earlier time if the archive lacks this one.
    public static PointInTime openOrEarlier(
            Store store, Instant time, Path scratch, Resources open, Progress progress)
            throws IOException {
        ArchiveIndex index = new ArchiveLog(store).requireIndex(progress);
        RestorePoint point =
                RestorePoint.atOrBefore(index, time.toEpochMilli())
                        .orElseThrow(() -> notCovered(time, index.restorable()));
        return open.add(new PointInTime(store, point, null, scratch))
                .download(index.sequence(), progress);
    }

    /// {@return all that an archive has of the slots of a recovery; empty if there is no archive, or if a backup beside it is newer}
    public static Optional<PointInTime> newestFor(
            SlotLoad load, Store store, Path scratch, Resources open, Progress progress)
            throws IOException {
        try {
            ArchiveIndex index =
                    new ArchiveSurvey(store, progress).forRestore().orElse(ArchiveIndex.EMPTY);
            RestorePoint point = RestorePoint.endOf(index, load.slots()).orElse(null);
            if (point == null || hasNewerBackup(store, point)) {
                return Optional.empty();
            }
            return Optional.of(
                    open.add(new PointInTime(store, point, null, scratch))
                            .download(index.sequence(), progress));
        } catch (BackupException e) {
            if (e.kind() != BackupException.Kind.DAMAGED) {
                throw e;
            }
            throw new BackupException(
                    e.kind(),
                    String.valueOf(e.getMessage()),
                    Advice.of(
                            "to load a base backup without the log, name it as PLACE/NAME; ",
                            clusterctl("backup PLACE --list"),
                            " shows the names"));
        }
    }

    private static boolean hasNewerBackup(Store store, RestorePoint point) throws IOException {
        return new Catalog(store)
                .states().entrySet().stream()
                        .filter(other -> other.getValue() == StoredBackup.State.COMPLETE)
                        .map(Map.Entry::getKey)
                        .filter(other ->
                                !other.isNamedPartial()
                                        && !other.name().equals(point.base().name()))
                        .flatMap(other -> other.time().stream())
                        .anyMatch(time -> time.toEpochMilli() > point.timeMs());
    }

    /// {@return the newest time that can be restored; empty if the store has no archive, or that has no time yet}
    public static Optional<Instant> latest(Store store, Progress progress) throws IOException {
        return new ArchiveSurvey(store, progress)
                .forRestore()
                .flatMap(RestorePoint::latest)
                .map(point -> Instant.ofEpochMilli(point.timeMs()));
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
                "name one of the times that " + commandName("backup PLACE --list") + " shows");
    }

    private PointInTime download(long newest, Progress progress) throws IOException {
        Progress.Phase phase =
                progress.begin("fetching the log", Math.max(1, point.timeMs() - base.fromMs()));
        boolean wantsMore =
                log.forEach(
                        base.firstSegment(),
                        newest,
                        segment -> {
                            long untilMs = segment.index().untilMs();
                            file.write(bytes(), segment.object(), 0, segment.object().length);
                            ends.add(bytes() + segment.object().length);
                            if (point.lastMarkMs() == RestorePoint.WHOLE_LOG
                                    && segment.index().sequence() == newest) {
                                origins =
                                        new FeedRules(Cursor.parse(segment.index().cursor()))
                                                .origins();
                            }
                            phase.bytes().add(segment.object().length);
                            phase.done()
                                    .add(Math.max(0, untilMs - base.fromMs() - phase.done().sum()));
                            return untilMs <= point.lastMarkMs();
                        });
        // An undo may end with the last write of the log.
        if (wantsMore && undo == null && point.lastMarkMs() != RestorePoint.WHOLE_LOG) {
            throw log.damaged(newest, "has changed while it was read");
        }
        return this;
    }

    public Instant time() {
        return Instant.ofEpochMilli(point.timeMs());
    }

    public StoredBackup backup() {
        return backup;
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
    public boolean undoesWrites() {
        return undo != null;
    }

    @Override
    public List<SlotOrigin> origins() {
        return origins;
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
                                if (change.timeMs() <= point.lastMarkMs()
                                        && !base.contains(sequence, change)) {
                                    replay(change, replay.log());
                                }
                            });
            phase.addBytes(object.length);
            Parallel.giveWay();
        }
    }

    /// No client sees the replay, so transactions need not stay whole on the way.
    private void replay(Change change, LogReplay log) throws IOException {
        for (Write write : change.writes()) {
            boolean undone = change.timeMs() > point.timeMs() && saveForUndo(write, log);
            log.select(write.database());
            if (write instanceof Write.OnSlots onSlots && onSlots.clears()) {
                log.clear(onSlots.slots(), onSlots.clearsAllDatabases(), undone);
            } else {
                log.accept(write.words());
            }
        }
    }

    /// {@return whether the write is to be undone}
    private boolean saveForUndo(Write write, LogReplay log) throws IOException {
        if (undo == null || !undo.writes.matches(write)) {
            return false;
        }
        for (byte[] key : undo.writes.keysOf(write)) {
            for (int database : KeysOfWrite.databases(write.database(), write.words())) {
                log.saveForUndo(database, key);
            }
        }
        return true;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
