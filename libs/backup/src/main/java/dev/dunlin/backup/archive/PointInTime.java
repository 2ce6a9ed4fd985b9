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
import dev.dunlin.backup.load.model.LaterWrite;
import dev.dunlin.backup.load.replay.Input;
import dev.dunlin.backup.load.replay.LogReplay;
import dev.dunlin.backup.load.replay.Replay;
import dev.dunlin.backup.load.write.Output;
import dev.dunlin.backup.load.write.Target;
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
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The data of a cluster at one time: a base backup, and the log from there to that time.
///
/// The log is downloaded and checked once, and is then read from a temporary file.
///
/// Thread: one at a time.
public final class PointInTime implements Input, Closeable {
    private static final int INTERVALS_SHOWN_MAX = 3;

    /// Asks for only the keys of some later writes and of their transactions, each as it was just before the first of those.
    ///
    /// @param overwrites whether existing keys are replaced, so that the rest of the log must be searched for their later writes
    public record Undo(WriteFilter writes, Instant until, boolean overwrites) {}

    private final ArchiveLog log;
    private final @Nullable Undo undo;
    private final ArchiveIndex.Base base;
    private final StoredBackup backup;
    private final RestorePoint point;
    private final ScratchFile file;

    /// Where each segment ends in the file.
    private final List<Long> ends = new ArrayList<>();

    private List<SlotOrigin> origins = List.of();

    /// Whether the file has all changes that are replayed.
    private boolean hasReachedEnd;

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
        try {
            boolean _ =
                    log.forEach(
                            base.firstSegment(),
                            newest,
                            segment -> {
                                keep(segment.object(), segment.index(), newest, phase);
                                return !hasReachedEnd || (undo != null && undo.overwrites);
                            });
        } catch (BackupException e) {
            if (!hasReachedEnd || e.kind() != BackupException.Kind.DAMAGED) {
                throw e;
            }
            progress.note(
                    "warning: some later writes can be found only by their values, because "
                            + e.getMessage());
        }
        // An undo may end with the last write of the log.
        if (!hasReachedEnd && undo == null && point.lastMarkMs() != RestorePoint.WHOLE_LOG) {
            throw log.damaged(newest, "has changed while it was read");
        }
        return this;
    }

    private void keep(byte[] segment, ArchiveIndex index, long newest, Progress.Phase phase)
            throws IOException {
        file.write(bytes(), segment, 0, segment.length);
        ends.add(bytes() + segment.length);
        if (point.lastMarkMs() == RestorePoint.WHOLE_LOG && index.sequence() == newest) {
            origins = new FeedRules(Cursor.parse(index.cursor())).origins();
        }
        phase.bytes().add(segment.length);
        phase.done().add(Math.max(0, index.untilMs() - base.fromMs() - phase.done().sum()));
        hasReachedEnd |= index.untilMs() > point.lastMarkMs();
    }

    /// {@return what is true of the writes that are undone; empty if this is no undo}
    public Optional<WriteSearch.Summary> undone() throws IOException {
        if (undo == null) {
            return Optional.empty();
        }
        var search = new WriteSearch(new WriteSearch.Query(undo.writes, false, 0));
        forEachChange(
                change -> {
                    if (isBetweenTheTimes(change)) {
                        search.accept(change);
                    }
                },
                _ -> {});
        return Optional.of(search.summary());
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
        forEachChange(
                change -> {
                    if (change.timeMs() <= point.lastMarkMs()) {
                        replay(change, replay.log());
                    } else {
                        noteLater(change, LaterWrite.AFTER, replay.log());
                    }
                },
                phase::addBytes);
    }

    private void forEachChange(Segment.Reader visitor, LongConsumer bytesRead) throws IOException {
        for (int i = 0; i < ends.size(); i++) {
            long sequence = base.firstSegment() + i;
            byte[] object = file.read(i == 0 ? 0 : ends.get(i - 1), ends.get(i)).readAllBytes();
            var _ =
                    Segment.read(
                            object,
                            change -> {
                                if (!base.contains(sequence, change)) {
                                    visitor.accept(change);
                                }
                            });
            bytesRead.accept(object.length);
            Parallel.giveWay();
        }
    }

    private boolean isBetweenTheTimes(Change change) {
        return change.timeMs() > point.timeMs() && change.timeMs() <= point.lastMarkMs();
    }

    /// No client sees the replay, so transactions need not stay whole on the way. But each is undone whole or not at all.
    private void replay(Change change, LogReplay log) throws IOException {
        WriteFilter undone =
                undo != null && isBetweenTheTimes(change) && undo.writes.matches(change)
                        ? undo.writes
                        : null;
        if (undone == null && isBetweenTheTimes(change)) {
            noteLater(change, LaterWrite.BETWEEN, log);
        }
        for (Write write : change.writes()) {
            if (undone != null) {
                forEachKey(write, undone.keysOf(write), log::saveForUndo);
            }
            log.select(write.database());
            if (write instanceof Write.OnSlots onSlots && onSlots.clears()) {
                log.clear(onSlots.slots(), onSlots.clearsAllDatabases(), undone != null);
            } else {
                log.accept(write.words());
            }
        }
    }

    private void noteLater(Change change, LaterWrite when, LogReplay log) throws IOException {
        if (undo == null || !undo.overwrites) {
            return;
        }
        for (Write write : change.writes()) {
            switch (write) {
                case Write.OnKeys _ ->
                        forEachKey(
                                write,
                                KeysOfWrite.of(write.words()),
                                (database, key) -> log.noteLaterWrite(database, key, when));
                case Write.OnSlots onSlots when onSlots.clears() ->
                        log.noteLaterFlush(
                                onSlots.slots(),
                                onSlots.clearsAllDatabases()
                                        ? Output.ALL_DATABASES
                                        : write.database(),
                                when);
                case Write.OnSlots _ -> {}
            }
        }
    }

    private static void forEachKey(Write write, List<byte[]> keys, Target.KeyVisitor visitor)
            throws IOException {
        for (byte[] key : keys) {
            for (int database : KeysOfWrite.databases(write.database(), write.words())) {
                visitor.visit(database, key);
            }
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
