// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import static java.util.Objects.requireNonNull;

import dev.dunlin.backup.TestBackups;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.backup.store.MemoryStore;
import dev.dunlin.backup.store.Store;
import dev.dunlin.backup.store.StoreProbe;
import dev.dunlin.base.service.Problem;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;

/// An archive in memory, with one segment for each second of a clock of its own.
final class TestArchive {
    final MemoryStore.Bucket bucket = new MemoryStore.Bucket();
    final Store store = new MemoryStore(bucket);
    final List<String> lines = new CopyOnWriteArrayList<>();
    final Progress progress = new Progress(lines::add);
    long nowMs = Duration.ofDays(1000).toMillis();
    private SegmentWriter writer;

    /// @param first the number of its first segment
    TestArchive(long first) throws IOException {
        var index =
                new ArchiveIndex(
                        first, 0, nowMs, "", List.of(), List.of(), List.of(), CheckState.NONE);
        store.put(LogNames.pathOf(first), new Segment().finish(index));
        writer = open(store);
    }

    static SegmentWriter open(Store store) throws IOException {
        return SegmentWriter.open(store, StoreProbe.run(store, LogNames.ROOT), 7, 1);
    }

    void restart(Store through) throws IOException {
        writer = open(through);
    }

    ArchiveIndex index() {
        return writer.index();
    }

    void append(UnaryOperator<ArchiveIndex> change) throws IOException {
        nowMs += 1000;
        ArchiveIndex next = change.apply(index().next(writer.sum(), nowMs, ""));
        writer.append(next, new Segment().finish(next));
    }

    /// Adds a base, and four segments.
    ArchiveIndex.Base addBase() throws IOException {
        long first = index().sequence() + 1;
        var base =
                new ArchiveIndex.Base(
                        TestBackups.write(store, nowMs, first),
                        nowMs + 1500,
                        first,
                        first + 1,
                        Map.of());
        append(index -> index);
        append(index -> index.withBase(base));
        append(index -> index);
        append(index -> index);
        return base;
    }

    /// {@return the bytes before}
    byte[] corrupt(String path) {
        byte[] before = requireNonNull(bucket.objects.get(path));
        bucket.objects.put(path, Arrays.copyOf(before, before.length / 2));
        return before;
    }

    List<ArchiveIndex.Interval> listed() throws IOException {
        return new ArchiveLog(store).index(progress).orElseThrow().restorable();
    }

    ArchiveSurvey.Intact verify() throws IOException {
        return new ArchiveSurvey(store, progress).verify().orElseThrow();
    }

    List<Problem.Kind> problems() {
        return progress.notices().health().problems().stream().map(Problem::kind).toList();
    }
}
